name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  # Its real Algorand blocks are not in the repository. Any other skipped test fails the run.
  MAY_SKIP: RecordedBlocksIT

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        target: [check, test, test SUITE=ci, test SUITE=production]
    steps:
      - uses: actions/checkout@v5
        with:
          # The API check and the upgrade tests build the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: make ${{ matrix.target }}
      # The reports also have the time of each test.
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.target }}-logs
          path: |
            target/*.log
            **/target/*-reports
            integration-tests/target/it/**/*.log
            integration-tests/target/it/**/output
          retention-days: 7

  # The scripts must work with Bash 3.2 and the BSD tools.
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: make dist
      - run: tar -xzf build/dist/picsou-*.tar.gz -C build && build/picsou-*/picsou --version
