name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        job: ["", long 1 2 3 4, long 5 6 7 8, long 9 10 11 12]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs Debian's packages, some of which Ubuntu lacks.
    container:
      image: debian:13
      options: --init --cap-add NET_ADMIN --shm-size 2g
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates curl bzip2 libatomic1 libicu-dev procps tzdata
      - uses: actions/checkout@v5
        with:
          # The history tells the lint which files are new, and selects the part of the long tests.
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.job }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-results${{ matrix.job }}
          path: |
            artifacts/test/*.*
            artifacts/test/*/debug

  smoke:
    strategy:
      fail-fast: false
      matrix:
        runner: [windows-2025, macos-15, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: dotnet test
      - name: Run the demo, with a migration and a restart
        if: ${{ !cancelled() }}
        run: dotnet test --project tests/EndToEnd --no-build --filter DemoSmokeTests
