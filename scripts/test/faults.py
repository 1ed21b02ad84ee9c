"""Runs scripts that reproduce known faults, and reports which of them are present.

    FOLDER/server/*.sh URL          against a server that was just started and is empty
    FOLDER/OTHER/*.sh PROGRAMS      with the directory of the built programs; they start servers themselves
Each prints a line and exits with 0 if the behaviour is right.
"""
import argparse
import contextlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from node import configured_node
from server_process import ROOT

INTERPRETERS = {".sh": "bash", ".py": sys.executable}


def run_script(script: Path, argument: str, timeout: float) -> tuple[bool, str]:
    """Returns whether the script passed, and its last line."""
    # A file, because a server that outlives its script would keep a pipe open.
    with tempfile.TemporaryFile() as output:
        process = subprocess.Popen([INTERPRETERS[script.suffix], script, argument], env=dict(os.environ, AWS_EC2_METADATA_DISABLED="true"),
                                   stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        try:
            status = process.wait(timeout)
        except subprocess.TimeoutExpired:
            return False, f"timed out after {timeout:g} s"
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        output.seek(0)
        return status == 0, output.read().decode(errors="replace").strip().split("\n")[-1]


def check(script: Path, binaries: str, timeout: float) -> bool:
    if script.parent.name == "server":
        server = configured_node(binaries, Path(ROOT, "config/sigyn.yaml"), Path(ROOT, ".work/faults"), script.stem)
        try:
            server.start()
            passed, last_line = run_script(script, server.url, timeout)
        finally:
            server.stop()
    else:
        passed, last_line = run_script(script, binaries, timeout)
    print(f"{'right' if passed else 'WRONG'}  {script.parent.name}/{script.stem}: {last_line[:300]}\n", end="", flush=True)
    return passed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", required=True, type=os.path.abspath, help="directory of the built programs")
    parser.add_argument("--faults", required=True, type=Path, help="directory with one subdirectory of scripts for each area")
    parser.add_argument("--directory", default="", help="only the scripts in this subdirectory")
    parser.add_argument("--only", default="", help="only scripts whose DIRECTORY/NAME contains this")
    parser.add_argument("--jobs", type=int, default=1, help="scripts that run at once; those that measure time need 1")
    parser.add_argument("--timeout", type=float, default=300, help="seconds for each script")
    arguments = parser.parse_args()
    available = sorted(path for path in arguments.faults.glob("*/*") if path.suffix in INTERPRETERS)
    if not available:
        sys.exit(f"faults: cannot run: there are no scripts at {arguments.faults} (set FAULTS=path; see docs/design/testing.md)")
    scripts = [path for path in available
               if arguments.directory in ("", path.parent.name) and arguments.only in f"{path.parent.name}/{path.name}"]
    if not scripts:
        sys.exit("faults: no script matches; directories: " + ", ".join(sorted({path.parent.name for path in available})))
    if missing := [tool for tool in ("curl", "jq") if shutil.which(tool) is None]:
        sys.exit("faults: the scripts need " + " and ".join(missing))
    with ThreadPoolExecutor(arguments.jobs) as pool:
        results = list(pool.map(lambda script: check(script, arguments.binaries, arguments.timeout), scripts))
    print(f"faults: {results.count(True)} right, {results.count(False)} wrong")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
