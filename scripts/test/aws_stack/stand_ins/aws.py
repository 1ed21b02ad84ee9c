"""The real AWS CLI without garbage collection, which takes much of a short call's CPU time."""

import gc
import importlib
import os
import sys

gc.disable()
status = importlib.import_module("awscli.clidriver").main()
sys.stdout.flush()
os._exit(status or 0)
