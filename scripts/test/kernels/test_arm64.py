"""Cross-compiles the C kernels for arm64, and runs them under qemu-user."""

import shutil
import subprocess
from pathlib import Path

import pytest

from harness import installed
from server_process import ROOT

SHIMS = "Sources/Shared/CShims"
SOURCES = [
    "Tests/Shared/CKernels/kernels.c",
    *(f"{SHIMS}/{name}.c" for name in ("checksum", "search", "marks", "grams")),
]
FLAGS = ["-O2", "-Wall", "-Werror", "-Wno-nullability-completeness", "-D_GNU_SOURCE"]
# The headers of the compression libraries are the same for every architecture.
ARM64 = ["--target=aarch64-linux-gnu", "-fuse-ld=lld", "-static", "-idirafter", "/usr/include"]
INSTRUCTIONS = {
    "crc_arm": "crc32cx",
    "shim_find": "shrn",
    "shim_find_folded": "shrn",
    "shim_find_gram": "tbl",
    "shim_json_string_end": "shrn",
}


def output(*command):
    return subprocess.check_output(command, cwd=ROOT, text=True)


@pytest.fixture
def llvm():
    installed("setup/system-packages", "build", "arm64")
    for program in filter(None, map(shutil.which, ("swift", "clang"))):
        for directory in Path(program).resolve().parent, Path(program).parent:
            if (directory / "clang").exists():
                return directory
    pytest.skip("needs clang: put the Swift toolchain on the PATH")


@pytest.mark.programs()
def test_crc_and_neon_instructions_give_the_results_of_this_machine(llvm, tmp_path):
    native = tmp_path / "native"
    arm64 = tmp_path / "arm64"
    trace = tmp_path / "trace"
    compiler = [llvm / "clang", *FLAGS, f"-I{SHIMS}/include", *SOURCES]
    output(*compiler, "-o", native)
    output(*compiler, *ARM64, "-o", arm64)
    emulated = output("qemu-aarch64", "-cpu", "neoverse-n1", "-d", "in_asm", "-D", trace, arm64)
    assert emulated == output(native)
    # Equal results would also come from the scalar fallbacks.
    executed = trace.read_text().splitlines()
    for name, instruction in INSTRUCTIONS.items():
        assembly = output(llvm / "llvm-objdump", f"--disassemble-symbols={name}", arm64)
        assert instruction in assembly.split(), name
        assert f"IN: {name}" in executed
