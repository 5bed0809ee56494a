# Shared functions of the test scripts, which source this file from the repository's root: steps,
# reports of what cannot run, and a copy of the sources for tests that modify them.
# shellcheck shell=sh

# `make setup` puts the programs that Debian lacks here. Servers are in sbin, which users may not search.
PATH=$PATH:$PWD/target/tools/bin:/usr/sbin

# The load generator is a workspace of its own (tests/bench/load/Cargo.toml). It shares the target
# directory, to reuse compiled dependencies.
# shellcheck disable=SC2034
LOAD="--manifest-path tests/bench/load/Cargo.toml --target-dir target --locked"

print() { printf '%s\n' "$*"; }
fail() { printf '\nerror: %s\n' "$*" >&2; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }

# not_run WHAT REASON: reports a part that this machine cannot run. A tier lists these at its end
# (tests/tiers/report.sh); the Rust and browser tests append to the same file.
not_run() {
    print "not run: $1: $2"
    [ -z "${NOT_RUN_FILE:-}" ] || print "$1: $2" >>"$NOT_RUN_FILE"
}

# The exit status of a suite that cannot run at all.
IMPOSSIBLE=77

# impossible REASON…: ends a suite that this machine cannot run. A tier lists it as not run. A script
# that was started by itself fails, unless WHERE_POSSIBLE=1.
impossible() {
    if [ -n "${RUNNING_SUITE:-}" ]; then
        not_run "$RUNNING_SUITE" "$*"
        exit "$IMPOSSIBLE"
    fi
    [ -n "${WHERE_POSSIBLE:-}" ] || fail "$*"
    print "not run: $*"
    exit 0
}

# need PROGRAM…: ends the suite as not run if one is missing.
need() {
    for needed in "$@"; do
        have "$needed" || impossible "$needed is missing (make setup)"
    done
}

# step NAME COMMAND…: runs a part of a script under a heading, and records its duration. The first
# command that fails ends the script, also inside a function. That is why the command stands alone:
# under `if`, `!`, `&&` or `||` the shell would ignore `set -e` in everything that it calls.
TIMES=
step() {
    step_name=$1
    shift
    printf '\n=== %s\n' "$step_name"
    step_began=$(date +%s)
    "$@"
    TIMES="$TIMES$(printf '%5d s  %s' $(($(date +%s) - step_began)) "$step_name")
"
}

report_steps() { printf '\n%s' "$TIMES"; }

# holds OUTPUT LINE…: fails unless the output contains each line once.
holds() {
    text=$1
    shift
    for line in "$@"; do
        times=$(print "$text" | grep -cF "$line" || true)
        [ "$times" = 1 ] || { print "$text"; fail "'$line' appears $times times"; }
    done
}

# refuses TEXT COMMAND…: the command must fail, and say this.
refuses() {
    expected=$1
    shift
    if said=$("$@" 2>&1); then fail "this succeeded: $*
$said"; fi
    print "$said" | grep -qF -- "$expected" || fail "'$expected' is missing in: $said"
}

# send_line TEXT COMMAND…: sends the text with a `chatterbox chat` command, and prints its output. Stdin
# stays open until the message is shown, for at most 30 seconds: with stdin closed, the client exits on
# the acknowledgement, which can arrive before the message.
send_line() (
    text=$1
    shift
    run=$(mktemp -d)
    trap 'rm -r "$run"' EXIT
    {
        print "$text"
        for _ in $(seq 300); do
            if [ -e "$run/status" ] || grep -qsF ": $text" "$run/output"; then break; fi
            sleep 0.1
        done
    } | {
        status=0
        "$@" >"$run/output" || status=$?
        print "$status" >"$run/status"
    }
    cat "$run/output"
    exit "$(cat "$run/status")"
)

# python_venv DIRECTORY PACKAGE…: a Python environment with these packages, kept for the next run.
python_venv() {
    venv=$1
    shift
    [ "$(cat "$venv/packages" 2>/dev/null)" != "$*" ] || return 0
    python3 -c 'import ensurepip' 2>/dev/null || impossible "Python with venv is missing (make setup)"
    rm -rf "$venv"
    python3 -m venv "$venv"
    "$venv/bin/pip" install --quiet --disable-pip-version-check --retries 1 "$@" ||
        impossible "$* cannot be installed from PyPI"
    print "$*" >"$venv/packages"
}

# Installs moto, an S3 server, as target/s3-venv/bin/moto_server.
s3_server() { python_venv target/s3-venv 'moto[s3]==5.2.7' flask flask-cors; }

# Whether protoc is installed with the definitions that come with it: Debian has two packages.
has_protoc() {
    protoc_test=$(mktemp -d)
    printf 'syntax = "proto3";\nimport "google/protobuf/descriptor.proto";\n' >"$protoc_test/a.proto"
    found=yes
    protoc -I "$protoc_test" -o /dev/null "$protoc_test/a.proto" 2>/dev/null || found=
    rm -rf "$protoc_test"
    [ -n "$found" ]
}

llvm_version() { rustc -vV | sed -n 's/^LLVM version: \([0-9]*\).*/\1/p'; }

# Prints the llvm-profdata that fits the compiler: the format of a profile changes with LLVM.
llvm_profdata() {
    for tool in "$(rustc --print target-libdir)/../bin/llvm-profdata" "llvm-profdata-$(llvm_version)"; do
        ! command -v "$tool" || return 0
    done
    return 1
}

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
    # The inner shell expands its own arguments.
    # shellcheck disable=SC2016
    git ls-files -z --cached --others --exclude-standard -- "$@" |
        xargs -0 -I FILE sh -c '[ ! -e "$1" ] || cp --parents "$1" "$2"' copy FILE "$copy"
    git -C "$copy" init --quiet
    git -C "$copy" add --all --force
    git -C "$copy" -c user.name=copy -c user.email=copy@localhost \
        commit --quiet --message copy
}

has_chromium() {
    for name in "${CHROMIUM:-}" chromium chromium-browser google-chrome google-chrome-stable; do
        ! have "$name" || return 0
    done
    return 1
}

# Installs the packages of directory $1 if its lock file is newer than the installation.
npm_packages() { ${MAKE:-make} --no-print-directory "$1/node_modules/.package-lock.json"; }

in_directory() {
    directory=$1
    shift
    (
        cd "$directory" || exit
        "$@"
    )
}
