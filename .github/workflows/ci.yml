name: CI

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    runs-on: ubuntu-24.04
    # .ci/run installs Debian's packages as root. Ubuntu has Chromium only as a snap.
    container:
      image: node:26-bookworm
      options: --init --shm-size=9g # --init reaps the engines that the tests kill
    timeout-minutes: 90
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade test needs the release tags and .ci/previous-commit.
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends procps
      - uses: ./.github/actions/setup-java
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          retention-days: 14
          path: |
            target/*.log
            **/target/*-reports/

  # These jobs cover the other "Platforms" of docs/how-to/install.md.
  platform:
    strategy:
      fail-fast: false
      matrix:
        include:
          - runner: ubuntu-24.04-arm
            install: sudo apt-get update -q && sudo apt-get install -q -y mariadb-server-core
          - runner: macos-15
            install: brew install mariadb@11.4
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup-java
      - run: ${{ matrix.install }}
      - run: mvn -B verify -Dtest.tags=smoke -Dtest.unitTags=
      - name: Build the images, which starts two nodes in each
        if: runner.os == 'Linux'
        run: |
          docker build .
          docker build --build-arg ENGINE=postgresql .
