import contextlib

import pytest

from entries.doors import Doors


@pytest.fixture(scope="session")
def doors(tmp_path_factory):
    """The programs, with a server. Each test writes to services of its own."""
    with contextlib.closing(Doors(tmp_path_factory.mktemp("doors"), {})) as doors:
        yield doors
