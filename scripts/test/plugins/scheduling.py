"""Leaves out the long tests unless `-m` names them, and distributes the others over workers."""

import re
import unittest

import pytest

# Ends the description of such a marker in pytest.ini.
ON_REQUEST = "only if selected"
# These folders have single tests that take minutes. xdist itself starts the groups before them.
SLOW_FOLDERS = {"accidents", "health", "kubernetes", "sharing"}
# Only one worker imports the large packages of each of these folders.
GROUPED_FOLDERS = {"agents", "aws_stack"}
# `-m core` imports only these folders, because others need more than `make test` installs.
CORE_FOLDERS = {"shipping", "upgrades", "web"}
LEFT_OUT = pytest.StashKey[set[str]]()


def pytest_load_initial_conftests(early_config, args):
    if early_config.pluginmanager.has_plugin("xdist"):
        args.insert(0, "--dist=loadgroup")


def pytest_ignore_collect(collection_path, config):
    is_core_file = collection_path.parent.name in CORE_FOLDERS
    if config.option.markexpr == "core" and collection_path.is_file() and not is_core_file:
        return True
    return None


def has_class_fixture(test_class):
    set_up = getattr(test_class, "setUpClass", unittest.TestCase.setUpClass)
    return set_up.__func__ is not unittest.TestCase.setUpClass.__func__


def pytest_itemcollected(item):
    if item.path.parent.name in GROUPED_FOLDERS:
        item.add_marker(pytest.mark.xdist_group(item.path.parent.name))
    elif has_class_fixture(item.cls):
        item.add_marker(pytest.mark.xdist_group(item.cls.__name__))


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    lines = config.getini("markers")
    on_request = {line.partition(":")[0] for line in lines if line.endswith(ON_REQUEST)}
    named = set(re.findall(r"(?<!not )\b\w+", config.option.markexpr))
    left_out = config.stash.setdefault(LEFT_OUT, set())
    selected = []
    for item in items:
        if item.get_closest_marker("core") and item.path.parent.name not in CORE_FOLDERS:
            raise pytest.UsageError(f"{item.nodeid} is marked core: add its folder to CORE_FOLDERS")
        markers = on_request & {marker.name for marker in item.iter_markers()}
        if markers and not markers & named:
            left_out |= markers
            config.hook.pytest_deselected(items=[item])
        else:
            selected.append(item)
    items[:] = sorted(selected, key=lambda item: item.path.parent.name not in SLOW_FOLDERS)


def pytest_report_collectionfinish(config):
    markers = ", ".join(sorted(config.stash.get(LEFT_OUT, ())))
    return [f"left out unless -m names them: {markers}"] if markers else []
