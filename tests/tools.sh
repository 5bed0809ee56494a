# Shared functions of the test scripts, which source this file from the repository's root: timed
# steps, installation of missing tools, and a copy of the sources for tests that modify them.

# Failpoints stop a process at the worst moment; only tests compile them in. All Cargo commands use
# the same features, because different ones would compile the dependencies again.
# shellcheck disable=SC2034
FEATURES="--workspace --locked --features replica/failpoints"

# build_programs OPTION…: builds the programs together with their tests, whose dependencies add
# features: without them, twelve crates are built twice. `--lib` is for tests/interpose, whose library
# no program links. $FEATURES is several words.
# shellcheck disable=SC2086
build_programs() { cargo build $FEATURES --lib --bins --tests "$@"; }

# The load generator is a workspace of its own (tests/load/Cargo.toml). It shares the target
# directory, because it starts the programs that it measures from there.
# shellcheck disable=SC2034
LOAD="--manifest-path tests/load/Cargo.toml --target-dir target --locked"

print() { printf '%s\n' "$*"; }
fail() { printf '\nerror: %s\n' "$*" >&2; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }

# impossible REASON…: ends a suite that this machine cannot run; with WHERE_POSSIBLE=1 as a success.
impossible() {
    [ -n "${WHERE_POSSIBLE:-}" ] || fail "$*"
    print "skipped: $*"
    exit 0
}

# step NAME COMMAND…: runs the command under a heading and records its duration. With KEEP_GOING=1 a
# failure is recorded instead of returned, and `report_steps` fails at the end. Scripts that a step
# starts must not inherit that: their own steps build on each other.
keep_going=${KEEP_GOING:-}
unset KEEP_GOING
TIMES=
FAILED_STEPS=
step() {
    step_name=$1
    shift
    printf '\n=== %s\n' "$step_name"
    step_began=$(date +%s)
    if ! "$@"; then
        printf '\nFAILED: %s\n' "$step_name" >&2
        [ -n "$keep_going" ] || return 1
        FAILED_STEPS="$FAILED_STEPS
  $step_name"
    fi
    TIMES="$TIMES$(printf '%5d s  %s' $(($(date +%s) - step_began)) "$step_name")
"
}

report_steps() {
    printf '\n%s' "$TIMES"
    [ -z "$FAILED_STEPS" ] || fail "these steps failed:$FAILED_STEPS"
}

# holds OUTPUT LINE…: fails unless the output contains each line once.
holds() {
    text=$1
    shift
    for line in "$@"; do
        times=$(print "$text" | grep -cF "$line" || true)
        [ "$times" = 1 ] || { print "$text"; fail "“$line” appears $times times"; }
    done
}

# need_package PROGRAM PACKAGES…: installs the packages if the program is missing and this user may
# (root on Debian); otherwise fails with the command to run.
need_package() {
    program=$1
    shift
    have "$program" && return 0
    install_for "$program" "$@"
    have "$program" || fail "$program is still missing after installing $*"
}

# install_for NAME PACKAGES…: the same for something that is not a program.
install_for() {
    program=$1
    shift
    if have apt-get && [ "$(id -u)" = 0 ]; then
        print "$program is missing; installing $*"
        apt_log=$(mktemp)
        if ! { apt-get update && DEBIAN_FRONTEND=noninteractive \
            apt-get install -y --no-install-recommends "$@"; } >"$apt_log" 2>&1; then
            tail -n 20 "$apt_log"
            fail "$program is missing, and apt-get could not install $*"
        fi
        rm -f "$apt_log"
    else
        fail "$program is missing. On Debian: apt-get install $*"
    fi
}

# python_venv DIRECTORY PACKAGE…: a Python environment with these packages, kept for the next run.
python_venv() {
    venv=$1
    shift
    [ "$(cat "$venv/packages" 2>/dev/null)" != "$*" ] || return 0
    need_package python3 python3 python3-venv
    python3 -c 'import ensurepip' 2>/dev/null || install_for "Python's venv" python3-venv
    rm -rf "$venv"
    # Joined, because the shell ignores `set -e` where the caller checks the result.
    python3 -m venv "$venv" &&
        "$venv/bin/pip" install --quiet --disable-pip-version-check "$@" &&
        print "$*" >"$venv/packages"
}

# Whether protoc is installed with the definitions that come with it: Debian has two packages.
has_protoc() {
    protoc_test=$(mktemp -d)
    printf 'syntax = "proto3";\nimport "google/protobuf/descriptor.proto";\n' >"$protoc_test/a.proto"
    found=yes
    protoc -I "$protoc_test" -o /dev/null "$protoc_test/a.proto" 2>/dev/null || found=
    rm -rf "$protoc_test"
    [ -n "$found" ]
}

need_protoc() { has_protoc || install_for protoc protobuf-compiler libprotobuf-dev; }

need_repository() {
    git rev-parse --git-dir >/dev/null 2>&1 || impossible "these sources are not in a git repository"
}

# copy_tracked COPY PATHSPEC…: copies the files of the work tree that git tracks into a repository
# of their own, where patches can be applied and reverted.
copy_tracked() {
    copy=$1
    shift
    rm -rf "$copy"
    mkdir -p "$copy"
    git ls-files -z --cached --others --exclude-standard -- "$@" |
        xargs -0 -I FILE sh -c '[ ! -e "$1" ] || cp --parents "$1" "$2"' copy FILE "$copy"
    git -C "$copy" init --quiet
    git -C "$copy" add --all --force
    git -C "$copy" -c user.name=copy -c user.email=copy@localhost \
        commit --quiet --message copy
}

find_chromium() {
    for name in chromium chromium-browser google-chrome google-chrome-stable; do
        have "$name" && { command -v "$name"; return 0; }
    done
    return 1
}

# Installs the packages of directory $1 if its lock file is newer than the installation.
npm_packages() { ${MAKE:-make} --no-print-directory "$1/node_modules/.package-lock.json"; }

in_directory() {
    directory=$1
    shift
    (cd "$directory" && "$@")
}
