# This workflow has not run on GitHub yet; only actionlint has checked it.
# It fails for a high or critical vulnerability that has a fix, in the image of the main branch or of the latest release.
# The exceptions are in .grype.yaml.
name: scan

on:
  schedule:
    - cron: "41 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  main:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
      - run: hack/get-maven.sh >>"$GITHUB_PATH"
      - run: mvn -B -Dmaven.test.skip=true package
      - run: docker build --pull --file src/main/docker/Dockerfile --tag localhost/operator:main .
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          image: docker:localhost/operator:main
          config: .grype.yaml
          severity-cutoff: high
          only-fixed: true
          output-format: table

  released:
    if: vars.IMAGE_REPOSITORY != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Find the latest release
        id: latest
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tag=$(gh release list --repo "$GITHUB_REPOSITORY" --json tagName,isLatest --jq '.[] | select(.isLatest).tagName')
          echo "version=${tag#v}" >>"$GITHUB_OUTPUT"
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        if: steps.latest.outputs.version != ''
        with:
          image: registry:${{ vars.IMAGE_REPOSITORY }}:${{ steps.latest.outputs.version }}
          config: .grype.yaml
          severity-cutoff: high
          only-fixed: true
          output-format: table
