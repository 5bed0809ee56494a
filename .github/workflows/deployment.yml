# The install and Kubernetes tiers, every week.
name: Deployment

on:
  schedule:
    - cron: "43 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  make:
    name: make test SUITE=${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        tier: [install, kubernetes]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      TIER: ${{ matrix.tier }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build an earlier release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo apt-get update && sudo apt-get install --yes debootstrap debian-archive-keyring qemu-system-x86
      - run: rustup toolchain install
      - run: sudo env PATH="$(rustc --print sysroot)/bin:$PATH" .github/vm.sh "make setup FOR=$TIER && make test SUITE=$TIER"
