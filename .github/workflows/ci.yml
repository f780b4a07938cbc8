# `.ci/run workflow` checks this file with actionlint. It has not run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run `.ci/run --full`.
  schedule:
    - cron: "23 2 * * 1"
  workflow_dispatch:

permissions:
  contents: read

# Each kind of event has its own group, so a push does not cancel a full run.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    env:
      FULL: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
      LANG: C.UTF-8
      # The runner changes HOME, but Java's user.home stays /root. Scripts and tests must agree on this directory.
      XDG_CACHE_HOME: /root/.cache
    # The tests install Debian's packages, and create network namespaces and containers.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private --shm-size=2g
      volumes:
        # The tests keep the state of containerd and Docker here. The container's own file system is overlayfs, which
        # cannot hold the writable layers of other containers.
        - /tmp
        - /lib/modules:/lib/modules:ro
    steps:
      - name: Install the programs that the next steps need
        run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates curl git kmod libatomic1 default-jdk-headless
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The slow tests build the newest release from its commit.
          persist-credentials: false
      - name: Prepare for nested containers
        run: |
          chmod 1777 /tmp
          .ci/delegate-cgroups
          modprobe br_netfilter # A ClusterIP needs it between pods on one bridge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Fetch Temurin to where the tests can also run it as an ordinary user
        run: |
          jdk=$(tools/fetch-jdk --from adoptium 25 /opt/dunlin-jdk)
          echo "JAVA25_HOME=$jdk" >>"$GITHUB_ENV"
      - run: .ci/run ${{ env.FULL == 'true' && '--full' || '' }}
        timeout-minutes: ${{ env.FULL == 'true' && 300 || 90 }}
      - name: Keep the results
        if: always()
        uses: actions/upload-artifact@v6
        with:
          name: results-${{ github.run_attempt }}
          path: |
            benchmarks/target/*.json
            benchmarks/target/hot-loop.txt
            target/ci-steps.txt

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
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn --batch-mode package -DskipTests
      - run: testing/platforms/run native
      - name: Run the fast tests, without the static checks of the job ci
        run: env -u CI mvn --batch-mode --fail-at-end verify
