name: test

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

# The tests need root on Debian. Simulated nodes also need namespaces and loop devices.
jobs:
  check:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: apt-get update && apt-get install -y git maven openjdk-17-jdk-headless
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run

  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev
    strategy:
      fail-fast: false
      matrix:
        part: [commands, inspect, schedule, year, launcher, simulator, histories, shell, recover, recover-random]
    steps:
      - run: apt-get update && apt-get install -y bzip2 curl gcc git maven npm openjdk-17-jdk-headless
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-go@v5
        with: {go-version: stable, cache: false}
      - uses: mamba-org/setup-micromamba@v2
      - uses: dtolnay/rust-toolchain@stable
      - run: |
          PATH=$(.ci/tools --all)
          ./jbang test --part ${{ matrix.part }}
