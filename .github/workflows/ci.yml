# `.ci/run workflow` checks this file with actionlint. It has not run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests install Debian's packages, and create network namespaces and containers.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install Git and Maven
        run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates git maven openjdk-17-jdk-headless
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Fetch a JDK that the tests can also run as an ordinary user
        run: |
          jdk=$(tools/fetch-jdk 25 /opt/dunlin-jdk)
          echo "JAVA25_HOME=$jdk" >>"$GITHUB_ENV"
      - run: .ci/run

  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.longpaths true
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: mvn --batch-mode package -DskipTests
      - run: testing/platforms/run native
      - name: Run the fast tests, without the static checks of the job ci
        run: env -u CI mvn --batch-mode --fail-at-end verify
