# Runs the linters, `make test` and the assertions for each pull request, and every night all tests, with all random seeds, crash rounds and the sanitizers.
name: test

on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: test-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    # In a container the default is sh.
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      # The tests of logship's bundle mount /proc in a namespace of their own, which Docker's default profiles deny.
      options: --privileged
    timeout-minutes: 300
    steps:
      - name: Prepare the container
        run: |
          apt-get update
          apt-get install -y --no-install-recommends make curl bzip2
          # The checkout belongs to the runner's user.
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The linters tell old files from new ones by earlier commits.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
      - run: make lint
      - run: make ${{ github.event_name == 'pull_request' && 'test check SUITE=assertions' || 'check SUITE=all' }}
      - name: Crash rounds
        if: github.event_name != 'pull_request' && !cancelled()
        run: |
          make crash ROUNDS=1000
          make crash ROUNDS=200 STORE=s3
          make check SUITE=cluster-crash ROUNDS=200
      - name: AWS stacks
        if: github.event_name != 'pull_request' && !cancelled()
        run: make check SUITE=stack
      - name: Logging recipes
        if: github.event_name != 'pull_request' && !cancelled()
        run: make check SUITE=languages
      - name: The weeks
        if: github.event_name != 'pull_request' && !cancelled()
        run: make weeks
      - name: The recordings
        if: github.event_name != 'pull_request' && !cancelled()
        run: make recordings
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-logs
          path: .work/**/*.log
          # The name .work counts as hidden.
          include-hidden-files: true

  sanitize:
    if: github.event_name != 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        sanitizer: [address, thread]
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      options: --privileged
    timeout-minutes: 300
    steps:
      - name: Prepare the container
        run: |
          apt-get update
          apt-get install -y --no-install-recommends make
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: make sanitize SANITIZER=${{ matrix.sanitizer }}
