"""Clients that run in the background."""
import contextlib
import random
import threading
import traceback
from collections.abc import Callable, Iterator, Sequence

from server_process import PATIENCE

from .model import Model

# An action, and the mean of the random pause before it.
Step = tuple[Callable[[random.Random], object], float]


@contextlib.contextmanager
def under_load(steps: Sequence[Step], model: Model, seed: int) -> Iterator[None]:
    """Repeats each step on a thread of its own."""
    stop = threading.Event()
    finished = threading.Semaphore(0)

    def repeat(number: int) -> None:
        action, pause = steps[number]
        chance = random.Random(f"{seed}/{number}")
        try:
            while not stop.wait(chance.uniform(0, 2 * pause)):
                action(chance)
        except Exception:  # noqa: BLE001 - any error of a client fails the run
            model.fault(traceback.format_exc())
        finished.release()
        # A node dies with the thread that started it, so the threads stay until the script ends.
        threading.Event().wait()

    for number in range(len(steps)):
        threading.Thread(target=repeat, args=(number,), daemon=True).start()
    yield
    stop.set()
    if not all(finished.acquire(timeout=PATIENCE) for _ in steps):
        model.fault(f"a client was still retrying {PATIENCE} s after the load had ended")
