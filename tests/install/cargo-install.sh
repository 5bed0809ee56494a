#!/bin/sh
# Installs the program into target/installed as a user does who has only the address of the repository: by
# `cargo install --git`, without a built page. For tests/install/package.sh.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

need_repository
root=$PWD/target/installed
sources=$root/chatterbox-package-test
# With fixed dates the same files are the same commit, which Cargo does not compile again.
export GIT_AUTHOR_DATE=2026-01-01T00:00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
copy_tracked "$sources" Cargo.toml Cargo.lock docs/use proto services tests web

# Cargo assumes that files from Git never change, and would reuse our crates as an earlier commit had them.
commit=$(git -C "$sources" rev-parse HEAD)
if [ -d "$root/build" ] && ! grep -qsx "$commit" "$root/commit"; then
    cargo clean --quiet --workspace --release --target-dir "$root/build"
fi
print "$commit" >"$root/commit"

# Without optimisation, in a fifth of the time.
CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_DEBUG=false CARGO_PROFILE_RELEASE_STRIP=symbols \
    cargo install --quiet --locked --git "file://$sources" chatterbox --root "$root" --target-dir "$root/build"
version=$("$root/bin/chatterbox" --version)
print "$version" | grep -qF "$(printf '(commit %.12s)' "$commit")" || fail "'$version' does not name commit $commit"
