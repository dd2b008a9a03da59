# This workflow has not run on GitHub yet; only actionlint has checked it.
# A tag vVERSION publishes the image for amd64 and arm64 in the owner's container registry, and target/dist as a release.
name: release

on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          version=$(make -s version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but pom.xml has the version $version."; exit 1; }

  test:
    needs: tag
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yaml

  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - name: Derive the addresses from the repository
        run: |
          {
            echo "IMAGE_NAME=ghcr.io/${GITHUB_REPOSITORY,,}:$(make -s version)"
            echo "DIST_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
          } >>"$GITHUB_ENV"
      # The release has no image.tar, because that would be another image than the published one.
      - run: make dist dist-test DIST_IMAGE=false
      # The Dockerfile runs no command, so the other architecture needs no emulation.
      - name: Publish the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx create --use
          docker buildx build --platform linux/amd64,linux/arm64 --file src/main/docker/Dockerfile --tag "$IMAGE_NAME" --push \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file CHANGELOG.md target/dist/*
