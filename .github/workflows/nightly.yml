name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency: nightly

jobs:
  nightly:
    runs-on: ubuntu-latest
    # The suite needs about a day on two cores, and a hosted runner stops after six hours.
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    timeout-minutes: 355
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
      - name: Install the servers, and run only one small test
        run: .ci/run manual/layout
      - name: Run this part of the suite
        # This leaves time to keep the logs.
        timeout-minutes: 330
        env:
          PART: ${{ matrix.part }}/${{ strategy.job-total }}
          REQUIRE_ENGINES: '1'
        run: |
          for server in seaweedfs prometheus kubernetes; do PATH="$PATH:$HOME/.cache/bluemarble/$server/bin"; done
          npm run nightly -- --part "$PART"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.part }}
          path: |
            .bluemarble-release/*/*.log
            bluemarble-chaos
            bluemarble-sim
          retention-days: 14
          include-hidden-files: true
