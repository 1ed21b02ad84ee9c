import contextlib

import pytest

from entries.doors import JOINING, Doors


@pytest.fixture(scope="session")
def doors(tmp_path_factory):
    """The programs, with a server that joins lines. Each test writes to services of its own."""
    with contextlib.closing(Doors(tmp_path_factory.mktemp("doors"), JOINING)) as doors:
        yield doors
