# `make lint`: the formatters, linters and type checks that decide about a change.
# shellcheck shell=sh

# new_files PATTERN: the files whose path matches, except those that are older than their linter.
new_files() {
    git ls-files --cached --others --exclude-standard | grep -E "$1" | grep -vxFf tests/lint/exempt.txt |
        while read -r file; do
            [ ! -f "$file" ] || print "$file"
        done
}

# check_new PATTERN COMMAND…: runs the command on these files, if there are any.
check_new() {
    need_repository
    files=$(new_files "$1")
    shift
    print "$(print "$files" | grep -c . || true) files"
    [ -z "$files" ] || print "$files" | tr '\n' '\0' | xargs -0 "$@"
}

lint_format() {
    cargo fmt --version >/dev/null || impossible "rustfmt is missing (rustup component add rustfmt)"
    cargo fmt --all --check
    cargo fmt --manifest-path tests/bench/load/Cargo.toml --check
    cargo fmt --manifest-path tests/fuzz/Cargo.toml --check
}

lint_rust() {
    cargo clippy --version >/dev/null || impossible "clippy is missing (rustup component add clippy)"
    cargo clippy --locked --workspace --all-targets --all-features -- --deny warnings
}

lint_types() {
    npm_packages web
    in_directory web npm run check
}

lint_api_types() {
    npm_packages tests/lint
    node tests/api/web-types.mjs --check
}

lint_scripts() {
    npm_packages tests/lint
    check_new '\.(ts|tsx|js|mjs|css)$' tests/lint/node_modules/.bin/biome ci --colors=off --config-path tests/lint --error-on-warnings
}

lint_shell() {
    need shellcheck
    check_new '\.sh$|^\.ci/run$' shellcheck --external-sources
}

lint_python() {
    python_venv target/lint-venv ruff==0.17.8
    check_new '\.py$' target/lint-venv/bin/ruff check --no-cache
    check_new '\.py$' target/lint-venv/bin/ruff format --no-cache --check --line-length 110
}

lint_workflows() {
    need actionlint
    actionlint .github/workflows/*.yml
}

lint_markers() {
    need_repository
    node tests/api/compatibility/check-markers.mjs
}

tier_lint() {
    check "lint: compatibility markers" lint_markers
    check "lint: rustfmt" lint_format
    check "lint: types of the web app" lint_types
    check "lint: generated types" lint_api_types
    check "lint: Biome" lint_scripts
    check "lint: ShellCheck" lint_shell
    check "lint: ruff" lint_python
    check "lint: actionlint" lint_workflows
    # The benchmark uses crates of the workspace, but has a lock file of its own.
    check "lint: the benchmark's lock file" cargo update --quiet --workspace --locked --manifest-path tests/bench/load/Cargo.toml
    check "lint: clippy" lint_rust
}
