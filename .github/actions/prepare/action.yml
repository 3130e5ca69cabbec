name: Prepare
description: Gives the Debian container what .ci/run expects.
runs:
  using: composite
  steps:
    # The runner's user owns the checkout, and the tests run as root.
    - run: git config --system --add safe.directory '*'
      shell: bash
    # Without systemd-analyze, tests pass without checking the service's units.
    - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends systemd
      shell: bash
      env:
        DEBIAN_FRONTEND: noninteractive
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
