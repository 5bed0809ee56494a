#!/bin/sh
# Checks which commit a build reports, and that a new commit recompiles only the binary. Builds the macro
# in services/cli/commit with real Git and Cargo, for a binary that only prints the commit.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset CARGO_TARGET_DIR CHATTERBOX_COMMIT
export GIT_CONFIG_GLOBAL=/dev/null

package="$work/a clone/services/cli"
mkdir -p "$package/src" "$package/tests"
cp -R services/cli/commit "$package"
cp rust-toolchain.toml "$work/a clone"
{
    printf '[workspace]\nresolver = "3"\nmembers = ["services/cli"]\n[workspace.lints]\n'
    sed -n '/^\[workspace.package\]/,/^$/p' Cargo.toml
} >"$work/a clone/Cargo.toml"
cat >"$package/Cargo.toml" <<'TOML'
package = { name = "probe", edition = "2024" }
dependencies.commit.path = "commit"
TOML
print 'fn main() { println!("{}", commit::hash!()); }' >"$package/src/main.rs"
touch "$package/tests/quick.rs"

commit() { git -c user.name=test -c user.email=test@localhost commit --quiet --allow-empty --message change; }
head_hash() { git rev-parse HEAD | cut -c1-12; }

# Prints the names of the crates that had to be compiled.
build() {
    cargo build --offline --verbose --bins --test quick 2>"$work/log" || fail "$(cat "$work/log")"
    sed -n 's/.* --crate-name \([a-z]*\) .*/\1/p' "$work/log" | xargs
}

# expect CASE COMMIT [CRATES]: a build reports COMMIT and compiles exactly CRATES. The next compiles nothing.
expect() {
    compiled=$(build)
    [ "$(target/debug/probe)" = "$2" ] || fail "$1: the commit is $(target/debug/probe), not $2"
    [ "$compiled" = "${3-$compiled}" ] || fail "$1: compiled '$compiled', not '$3'"
    compiled=$(build)
    [ -z "$compiled" ] || fail "$1: compiled '$compiled' again"
    print "ok: $1"
}

expect_new_commit() {
    commit
    expect "$1" "$(head_hash)" probe
}

cd "$work/a clone"
git init --quiet
git add .
expect "no commits" unknown
expect_new_commit "first commit"
git add Cargo.lock
expect "staged file" "$(head_hash)" ""
git pack-refs --all
expect "packed branch" "$(head_hash)"
expect_new_commit "commit on a packed branch"

git worktree add --quiet ../worktree
(
    cd ../worktree
    expect "worktree" "$(head_hash)"
    expect_new_commit "commit in a worktree"
    git checkout --quiet --detach HEAD~1
    expect "detached HEAD" "$(head_hash)" probe
    export CHATTERBOX_COMMIT=0123456789abcdef
    expect "CHATTERBOX_COMMIT" 0123456789ab probe
    export CHATTERBOX_COMMIT=unknown
    expect "CHATTERBOX_COMMIT without a hash" "$(head_hash)" probe
)
expect "commit on another branch" "$(head_hash)" ""

archived=$(head_hash)
git archive --prefix=archive/ HEAD | tar -x
git checkout-index --all --prefix=copy/
commit
(cd archive && expect "archive inside another repository" "$archived")
(cd copy && expect "copy inside another repository" unknown)
