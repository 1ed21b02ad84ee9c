"""Checks that a log gives the same entries and errors however it reaches Sigyn.

__main__      `make check SUITE=own-entries FILES=DIR`, for any log files
doors         reads a log with logq and logship, or pushes it line by line
layouts       wraps lines as Docker, kubectl, CloudWatch and others export them
protocols     encodes pushes
clock         gives lines their times, and divides them into batches
frames        recognizes stack traces, independently of the programs
comparison    finds the differences from logq's reading of the bare file
own_logs      the logs of the tests
"""
