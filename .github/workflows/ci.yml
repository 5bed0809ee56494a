# The tiers of .ci/run for every change, and the heavier tiers every night. See also deployment.yml.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  CARGO_INCREMENTAL: "0"
  KEEP_GOING: "1"

jobs:
  make:
    name: ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        tier: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
          && '["quick", "more", "lint"]' || '["browser", "sso", "cluster"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Debian, whose packages `make setup` knows. Some tests mount a small disk to fill it.
    container:
      image: rust:1.95-bookworm
      options: --init --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    env:
      TIER: ${{ matrix.tier }}
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v4
        with:
          node-version: 20
          cache: npm
          cache-dependency-path: "**/package-lock.json"
      # Caches compiled dependencies. All test tiers use the same ones, and Clippy has its own.
      - uses: Swatinem/rust-cache@v2
        with:
          # The action's own key ignores the root manifest, which has the profiles.
          shared-key: ${{ matrix.tier == 'lint' && 'lint' || 'test' }}-${{ hashFiles('Cargo.toml') }}
          save-if: ${{ github.event_name == 'push' }}
      # The cache keeps the directories of the tools in target, but not their files.
      - run: rm -rf target/tools target/*-venv
      # For actionlint and geckodriver, which Debian lacks.
      - uses: mamba-org/setup-micromamba@v2
      - run: make setup FOR="$TIER"
      - run: make test SUITE="$TIER"
