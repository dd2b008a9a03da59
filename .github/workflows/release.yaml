# This workflow has not run on GitHub yet; only actionlint has checked it.
# A tag vVERSION publishes the image for amd64 and arm64, and target/dist as a release.
# The repository variable IMAGE_REPOSITORY names the image as REGISTRY/NAME. The secrets REGISTRY_USER and REGISTRY_PASSWORD log in.
name: release

on:
  push:
    tags: ["v*"]

permissions: {}

env:
  IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}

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
      - name: Check that the image has a name
        run: |
          [[ $IMAGE_REPOSITORY == */* ]] || { echo "Set the repository variable IMAGE_REPOSITORY to REGISTRY/NAME."; exit 1; }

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
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - name: Set the addresses
        run: |
          {
            echo "IMAGE_NAME=$IMAGE_REPOSITORY:$(make -s version)"
            echo "DIST_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
          } >>"$GITHUB_ENV"
      # The release has no image.tar, because that would be another image than the published one.
      - run: make dist dist-test DIST_IMAGE=false
      # The Dockerfile runs no command, so the other architecture needs no emulation.
      - name: Publish the image
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${IMAGE_REPOSITORY%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_PASSWORD"
          docker buildx create --use
          docker buildx build --platform linux/amd64,linux/arm64 --file src/main/docker/Dockerfile --tag "$IMAGE_NAME" --push \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file CHANGELOG.md target/dist/*
