name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  # A group keeps only one waiting run, so each push gets its own.
  group: ci-${{ github.event_name == 'pull_request' && github.ref || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # The budgets of allocated bytes hold only for the V8 of the pinned Node.js.
      image: node:26-bookworm
      # Tests create network namespaces, and wait until killed processes are gone.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          # The formatter's check compares with an early commit.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/run
        env:
          TEST_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}

  # A fault between subjects may show only here, after the merge.
  whole-suite:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    timeout-minutes: 120
    container:
      # The budgets of allocated bytes hold only for the V8 of the pinned Node.js.
      image: node:26-bookworm
      # Tests create network namespaces, and wait until killed processes are gone.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          # The formatter's check compares with an early commit.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/run --nightly --part "$PART"
        env:
          PART: ${{ matrix.part }}/${{ strategy.job-total }}
