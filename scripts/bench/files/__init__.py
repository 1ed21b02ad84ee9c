"""The benchmark of a folder of log files.

__main__   the command `make bench SUITE=files`, and its report
logs       reads the files, repeats them, and encodes the pushes
storing    measures ingest and merges
searches   chooses, runs and checks the searches
"""
