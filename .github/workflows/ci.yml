# The targets of .ci/run for every change, and the heavier tiers every night. See also deployment.yml.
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
    name: make ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        target: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
          && '["test", "test-more", "lint"]' || '["test-browser", "test-sso", "test-cluster"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Debian, whose packages `make setup` knows. Some tests mount a small disk to fill it.
    container:
      image: rust:1.95-bookworm
      options: --init --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    env:
      TARGET: ${{ matrix.target }}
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
          shared-key: ${{ matrix.target == 'lint' && 'lint' || 'test' }}-${{ hashFiles('Cargo.toml') }}
          save-if: ${{ github.event_name == 'push' }}
      # The cache keeps the directories of the tools in target, but not their files.
      - run: rm -rf target/tools target/*-venv
      # For actionlint and geckodriver, which Debian lacks.
      - uses: mamba-org/setup-micromamba@v2
      - run: make setup FOR="${TARGET#test-}"
      - run: make "$TARGET"
