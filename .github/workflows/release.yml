# Publishes the image, the chart and the packages of a tag vX.Y.Z. See "Releasing" in CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

env:
  CARGO_INCREMENTAL: "0"

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    # The same container as in ci.yml.
    container:
      image: rust:1.95-bookworm
      options: --init --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .github/release.sh check "$GITHUB_REF_NAME"
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: make setup FOR=test
      - run: make test SUITE=quick,more

  packages:
    needs: test
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    permissions:
      contents: read
    # The packages need the glibc that they are built with, and Debian 12 has an older one than the runner.
    container: rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: rustup component add llvm-tools
      - run: VERSION="${GITHUB_REF_NAME#v}" make package PGO=1
      - if: matrix.architecture == 'amd64'
        run: |
          cargo install --locked cargo-cyclonedx
          OUT=target/package make sbom
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.architecture }}
          path: target/package/
          if-no-files-found: error

  # Each architecture is built on a runner of its own, because emulation compiles too slowly.
  image:
    needs: test
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build and push the image of this architecture
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/chatterbox:$version-$ARCHITECTURE
          docker build --file docker/Dockerfile --tag "$image" \
            --build-arg VERSION="$version" --build-arg REVISION="$(git rev-parse HEAD)" \
            --build-arg CREATED="$(git log -1 --format=%cI)" \
            --label org.opencontainers.image.source="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker run --rm "$image" /usr/local/bin/chatterbox --version | grep -F "$(git rev-parse HEAD | cut -c1-12)"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$image"

  # The version gets its image and its chart only after everything has been built.
  registry:
    needs: [packages, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Publish the image of both architectures and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          owner=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}
          image=$owner/chatterbox:${GITHUB_REF_NAME#v}
          .github/release.sh chart "$owner/chatterbox" target/chart
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          helm push target/chart/*.tgz "oci://$owner/charts"

  release:
    needs: registry
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: packages-*
          merge-multiple: true
          path: target/assets
      - run: .github/release.sh manifests "$GITHUB_REF_NAME" target/assets
      - run: .github/release.sh checksums target/assets
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes target/assets/*
        env:
          GH_TOKEN: ${{ github.token }}
