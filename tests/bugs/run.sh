#!/bin/sh
# `make zoo`: plants known bugs into a copy of the sources, one at a time, and checks that the test
# that protects against each fails. ONLY=001,061 selects some; the copy is in target/zoo.
#
# A patch begins with `# bug:` (what is wrong), `# run:` (the arguments of `cargo test` that select
# the test) and `# expect:` (what may find it: invariants of the simulator or names of tests),
# and continues as `git diff` writes it. `# run: leaks` selects the leak test instead of a Rust test.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh
COPY=$PWD/target/zoo/copy
export CARGO_TARGET_DIR="$PWD/target/zoo/target"
FAILED=0

header() { sed -n "s/^# $1: //p" "$2"; }

is_selected() {
    [ -n "${ONLY:-}" ] || return 0
    case ",$ONLY," in *",$(basename "$1" | cut -c1-3),"*) return 0 ;; *) return 1 ;; esac
}

# Like `detect`, for the leak test. It prints `leak` only if a marker has leaked.
detect_leak() {
    cd "$COPY"
    cargo build -p chatterbox -p interpose -p unify --quiet >"$COPY/../log" 2>&1 || { echo unbuilt; return; }
    ln -sfn "$CARGO_TARGET_DIR" target
    if tests/api/run.sh leaks >"$COPY/../log" 2>&1; then return; fi
    if grep -q 'markers leaked' "$COPY/../log"; then echo leak; else echo failed; fi
}

# detect RUN: builds, then runs the test. Prints nothing when it passes, `unbuilt` when it does not
# compile, and otherwise the invariant or the test that failed. A bug may loop or allocate for ever,
# so both have a limit.
detect() {
    [ "$1" != leaks ] || { detect_leak; return; }
    cd "$COPY"
    # $1 is several words.
    # shellcheck disable=SC2086
    cargo test $1 --no-run --quiet >"$COPY/../log" 2>&1 || { echo unbuilt; return; }
    status=0
    # shellcheck disable=SC2086
    (ulimit -v 4194304; exec timeout 300 cargo test $1) >"$COPY/../log" 2>&1 || status=$?
    [ "$status" -ne 0 ] || return 0
    found=$(sed -n -e 's/^VIOLATION .* invariant=\([^ ]*\) .*/\1/p' \
        -e 's/^test \(.*::\)\{0,1\}\([^ ]*\) \.\.\. FAILED$/\2/p' "$COPY/../log" | sort -u | paste -sd' ' -)
    [ "$status" -ne 124 ] || found=timeout
    echo "${found:-failed}"
}

# Whether one of the findings $1 is among the expected ones $2.
is_expected() {
    for found in $1; do
        case " $2 " in *" $found "*) return 0 ;; esac
    done
    return 1
}

copy_tracked "$COPY" . ':!web' ':!docs'
# The gateway embeds the web app.
${MAKE:-make} --no-print-directory page
mkdir "$COPY/web"
cp -R web/dist "$COPY/web/"

print "Without a bug, every test has to pass:"
for patch in tests/bugs/*.patch; do
    is_selected "$patch" && header run "$patch"
done | sort -u >"$COPY/../runs"
[ -s "$COPY/../runs" ] || fail "no patch of tests/bugs has one of the numbers $ONLY"
while read -r run; do
    found=$(detect "$run" </dev/null)
    [ -z "$found" ] || fail "$run fails without a bug: $found"
    print "  passed: $run"
done <"$COPY/../runs"

for patch in tests/bugs/*.patch; do
    is_selected "$patch" || continue
    name=$(basename "$patch" .patch)
    git -C "$COPY" apply "$PWD/$patch" || { print "$name: does not apply"; FAILED=1; continue; }
    found=$(detect "$(header run "$patch")")
    expected=$(header expect "$patch")
    if is_expected "$found" "$expected"; then
        print "$name: found by $found"
    else
        print "$name: NOT FOUND by $expected: ${found:-every test passed}"
        FAILED=1
    fi
    git -C "$COPY" apply --reverse "$PWD/$patch"
done
exit "$FAILED"
