# This workflow has not run on GitHub yet; only actionlint has checked it.
# A tag vVERSION builds the image once, tries it on amd64 and arm64, and publishes it with target/dist. A manual run publishes nothing.
# The repository variable IMAGE_REPOSITORY names the image as REGISTRY/NAME. The secrets REGISTRY_USER and REGISTRY_PASSWORD log in.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

concurrency: release-${{ github.ref }}

env:
  IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}
  PROJECT_URL: ${{ github.server_url }}/${{ github.repository }}

jobs:
  test:
    uses: ./.github/workflows/ci.yaml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    outputs:
      # The other jobs ask for this ID, because an artifact can be replaced under its name.
      artifact: ${{ steps.upload.outputs.artifact-id }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        if: github.event_name == 'push'
        run: |
          version=$(make -s version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but pom.xml has the version $version."; exit 1; }
      - name: Check that the image has a name
        run: |
          [[ $IMAGE_REPOSITORY == */* ]] || { echo "Set the repository variable IMAGE_REPOSITORY to REGISTRY/NAME."; exit 1; }
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
      - run: hack/get-maven.sh >>"$GITHUB_PATH"
      # The release has no image.tar, because that would be another image than the published one.
      - name: Build the files
        run: |
          tag=v$(make -s version)
          make dist dist-test DIST_IMAGE=false IMAGE_NAME="$IMAGE_REPOSITORY" DIST_URL="$PROJECT_URL/releases/download/$tag"
          hack/release/notes.sh "$PROJECT_URL/blob/$tag" >target/notes.md
      # The Dockerfile runs no command, so the other architecture needs no emulation.
      - name: Build the image
        run: |
          docker buildx create --use
          docker buildx build --pull --platform linux/amd64,linux/arm64 --file src/main/docker/Dockerfile --provenance=false \
            --label "org.opencontainers.image.source=$PROJECT_URL" --label "org.opencontainers.image.revision=$GITHUB_SHA" \
            --label "org.opencontainers.image.version=$(make -s version)" --output type=oci,dest=target/candidate.tar .
          mkdir target/candidate
          tar -xf target/candidate.tar -C target/candidate
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        id: upload
        with:
          name: release
          path: |
            target/candidate
            target/dist
            target/notes.md
          retention-days: 7

  try:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          artifact-ids: ${{ needs.build.outputs.artifact }}
          path: target
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
      - run: hack/get-maven.sh >>"$GITHUB_PATH"
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          install_only: true
          # The action's default brings Kubernetes 1.35.0, where an unready pod stops the update of a Parallel StatefulSet.
          # This version of kind brings Kubernetes 1.37.0.
          version: v0.33.0
          kubectl_version: v1.37.0
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends skopeo
      - run: hack/release/extract.sh
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          image: docker-archive:target/dist/image.tar
          config: .grype.yaml
          severity-cutoff: high
          only-fixed: true
          output-format: table
      - run: make dist-quickstart
        id: quickstart
      - name: Show the pods and the operator's log
        if: failure() && steps.quickstart.outcome == 'failure'
        env:
          KUBECONFIG: target/quickstart.kubeconfig
        run: |
          tail -n 40 target/e2e-tutorial/*.txt
          kubectl get pods --all-namespaces -o wide
          kubectl logs -n redis-maintenance -l app.kubernetes.io/name=redis-maintenance-operator --prefix --tail=200

  # This job alone can write, so it runs no build and no test.
  publish:
    if: github.event_name == 'push'
    needs: [test, build, try]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      id-token: write # The signature names this workflow.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          artifact-ids: ${{ needs.build.outputs.artifact }}
          path: target
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends skopeo
      - name: Publish and sign the image
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${IMAGE_REPOSITORY%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_PASSWORD"
          image=$(hack/release/publish.sh)
          cosign verify "$image" --certificate-oidc-issuer https://token.actions.githubusercontent.com \
            --certificate-identity "$PROJECT_URL/.github/workflows/release.yaml@$GITHUB_REF"
          printf '\n%s\n' "The image is \`$image\`." >>target/notes.md
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file target/notes.md target/dist/*
