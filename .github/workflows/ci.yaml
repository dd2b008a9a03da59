# This workflow has not run on GitHub yet; only actionlint has checked it.
# It leaves out the end-to-end runs of .ci/run, because their cluster needs Debian, root and namespaces of its own.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 180 || 60 }}
    # The tests take some of their servers from Debian's packages.
    container:
      image: debian:trixie
      options: --init
    env:
      LANG: C.UTF-8
      REQUIRE_API_SERVER: "true"
      REQUIRE_SERVERS: "true"
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl gcc git jq libc6-dev make \
            maven openjdk-25-jdk-headless openssl procps python3-venv
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # make test-all builds earlier operators from the history.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: hack/get-maven.sh >>"$GITHUB_PATH"
      - run: make test
        if: github.event_name != 'schedule'
      # The run's ID is new each night, and stays the same when a failed run is repeated.
      - run: make test-all SEEDS=all SEED="$GITHUB_RUN_ID"
        if: github.event_name == 'schedule'
      - run: make lint
      - run: make dist dist-test
