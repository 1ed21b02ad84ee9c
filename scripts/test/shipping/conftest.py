"""Names the tests of this folder that `make test` runs."""

CORE_MODULES = {
    "test_docker",
    "test_entries",
    "test_failing_sources",
    "test_files",
    "test_intake",
    "test_origins",
    "test_outages",
    "test_reload",
    "test_services",
}


def pytest_itemcollected(item):
    is_left_out = item.get_closest_marker("outside") or item.get_closest_marker("slow")
    if item.path.stem in CORE_MODULES and not is_left_out:
        item.add_marker("core")
