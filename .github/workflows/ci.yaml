# This workflow has not run on GitHub yet; only actionlint has checked it.
# It leaves out the end-to-end runs of .ci/run, because their cluster needs Debian, root and namespaces of its own.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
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
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl default-jdk-headless gcc git jq libc6-dev make \
            maven openssl procps python3-venv
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: make test
      - run: make lint
      - run: make dist dist-test
