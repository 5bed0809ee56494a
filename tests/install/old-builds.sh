# Builds earlier revisions for the upgrade tests, and caches their binaries in target/versions/COMMIT.
# Source tests/support/tools.sh first.
# shellcheck shell=sh

# The commit of release 1.1.0, from which the tests upgrade.
# shellcheck disable=SC2034
PREVIOUS_RELEASE=8b6d1bbb
OLD_BUILDS=$PWD/target/versions

need_commit() {
    git cat-file -e "$1^{commit}" 2>/dev/null || impossible "this clone lacks the commit $1 (git fetch --unshallow)"
}

# old_build REVISION: prints the directory of its binaries.
old_build() { print "$OLD_BUILDS/$(git rev-parse "$1^{commit}" | cut -c1-8)"; }

# extract_revision REVISION DIRECTORY [PATH]
extract_revision() {
    rm -rf "$2"
    mkdir -p "$2"
    # Without -m, files get the commit's time, and Cargo would reuse the crates of the previous revision.
    git archive "$1" ${3:+"$3"} | tar -x -m -C "$2"
}

# Replaces the profiles in ./Cargo.toml. Revisions share compiled dependencies only if their profiles match.
use_cheapest_profile() {
    awk '/^\[/ { skip = /^\[profile/ } !skip' Cargo.toml >Cargo.toml.new
    cat Cargo.toml.new - >Cargo.toml <<'PROFILE'
[profile.dev]
debug = false
debug-assertions = false
overflow-checks = true
incremental = false

# Unoptimised hashes would cause timeouts.
[profile.dev.package]
argon2.opt-level = 3
blake2.opt-level = 3
crc32fast.opt-level = 1
sha2.opt-level = 3
PROFILE
}

# compile_revision REVISION DIRECTORY: the binaries do not include the web app.
compile_revision() (
    extract_revision "$1" "$OLD_BUILDS/source"
    cd "$OLD_BUILDS/source" || exit
    use_cheapest_profile
    cargo build --locked --target-dir ../target -p chatterbox
    # The rename keeps an interrupted copy out of the cache.
    mkdir binaries
    cp ../target/debug/chatterbox binaries/
    for part in replica gateway membership chatterctl; do ln -s chatterbox "binaries/$part"; done
    rm -rf "$2"
    mv binaries "$2"
)

# build_old REVISION: fills the directory that `old_build` prints, unless it is cached.
build_old() {
    need_commit "$1"
    cached=$(old_build "$1")
    [ -x "$cached/chatterbox" ] || compile_revision "$1" "$cached"
}
