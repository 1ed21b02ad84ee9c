"""Runs every test_*.py of one folder of scripts/test. The tests mostly wait, so several run at once, each in a worker process."""
import argparse
import io
import multiprocessing
import sys
import time
import unittest
from collections import defaultdict
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

HERE = Path(__file__).parent


def tests_of(suite):
    for member in suite:
        yield from tests_of(member) if isinstance(member, unittest.TestSuite) else [member]


def batches(suite):
    """Returns lists of test names. The tests of a class with a shared fixture stay together."""
    grouped = defaultdict(list)
    for test in tests_of(suite):
        has_fixture = type(test).setUpClass.__func__ is not unittest.TestCase.setUpClass.__func__
        grouped[type(test) if has_fixture else test.id()].append(test.id())
    return list(grouped.values())


def run(names):
    """Returns the report of the tests, or nothing if all of them ran and passed."""
    start, output = time.monotonic(), io.StringIO()
    result = unittest.TextTestRunner(output).run(unittest.defaultTestLoader.loadTestsFromNames(names))
    has_passed = result.wasSuccessful() and result.testsRun == len(names) and not result.skipped
    title = names[0] if len(names) == 1 else names[0].rpartition(".")[0]
    print(f"{'ok' if has_passed else 'FAILED'}  {title} ({time.monotonic() - start:.1f} s)", flush=True)
    return "" if has_passed else output.getvalue()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder")
    parser.add_argument("--jobs", type=int, default=3)
    arguments = parser.parse_args()
    if not (HERE / arguments.folder / "__init__.py").exists():
        sys.exit(f"cannot discover the tests of {arguments.folder}: expected the file {HERE / arguments.folder / '__init__.py'}")
    loader = unittest.TestLoader()
    suite = loader.discover(HERE / arguments.folder, top_level_dir=HERE)
    if loader.errors or not suite.countTestCases():
        sys.exit("".join(loader.errors) or f"there are no tests in {arguments.folder}")
    # gRPC's client does not survive a fork.
    with ProcessPoolExecutor(arguments.jobs, multiprocessing.get_context("spawn")) as pool:
        failures = list(filter(None, pool.map(run, batches(suite))))
    print(*failures, f"{arguments.folder}: {suite.countTestCases()} tests, {'FAILED' if failures else 'all passed'}", sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
