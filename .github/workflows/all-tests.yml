name: All tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  # Its real Algorand blocks are not in the repository. Any other skipped test fails the run.
  MAY_SKIP: RecordedBlocksIT

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        target:
          - test SUITE=all PARTS=protocol
          - test SUITE=all PARTS=etcd
          - test SUITE=all PARTS=connect
          - test SUITE=all PARTS=pair
          - test SUITE=all PARTS=life-cycle
          - test SUITE=all PARTS=release
          - test SUITE=all PARTS=bench
          - test SUITE=all PARTS='check compose'
          - test SUITE=etcd RELEASE=3.6.17
          - test SUITE=etcd RELEASE=3.7.0
          - test SUITE=soak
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
