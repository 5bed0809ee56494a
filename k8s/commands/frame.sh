# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # The files of this directory share variables.
# What all commands share: output, questions, time limits, and the cleaning up at the end.
#
# POSIX sh has no local variables, so a function that needs some has a subshell as its body: ( … ).
# `fail` then ends only that subshell, and `set -e` the rest. Since `set -e` is off inside a condition,
# functions that are called in one check their steps themselves.

# How long a call into a pod may take. One to a dead machine would take minutes.
CALL_SECONDS=30
POLL_SECONDS=2

print() { printf '%s\n' "$*"; }
note() { print "$*" >&2; }
fail() { note "error: $*"; exit 1; }
now() { date +%s; }
timestamp() { date -u +%Y-%m-%dT%H-%M-%S; }
kube() { kubectl --namespace "$SPACE" "$@"; }

# Prints the fields $2 (a JSONPath) of the object $1, or nothing if it does not exist.
field() { kube get "$1" --ignore-not-found --output=jsonpath="$2"; }

# Prints how the operator calls the command $1 for this installation.
call() {
    if [ "$SPACE" = chatterbox ]; then print "$0 $1"; else print "SPACE=$SPACE $0 $1"; fi
}

# Prints $1 as a word of a container's command, in which Kubernetes would expand $(NAME).
yaml_word() { print "'$(print "$1" | sed -e "s/'/''/g" -e 's/\$/$$/g')'"; }

confirm() {
    printf 'Type "%s" to continue: ' "$1"
    read -r answer || answer=
    [ "$answer" = "$1" ] || fail "cancelled because you did not type \"$1\""
}

# Repeats the command $2 … until it succeeds, for at most $1 seconds.
retry() {
    retry_until=$(($(now) + $1))
    shift
    until "$@"; do
        [ "$(now)" -lt "$retry_until" ] || return 1
        sleep "$POLL_SECONDS"
    done
}

# Runs kubectl with the arguments $2 …, and ends it once the function $1 fails, which is given the
# seconds that have passed. macOS has no `timeout`.
kube_while() (
    condition=$1 began=$(now)
    shift
    # A command in the background gets no input unless it is passed explicitly, and ignores Ctrl+C.
    exec 3<&0
    kubectl --namespace "$SPACE" "$@" <&3 &
    process=$!
    trap 'kill "$process" 2>/dev/null; exit 130' INT TERM HUP
    while sleep "$POLL_SECONDS" && kill -0 "$process"; do
        "$condition" "$(($(now) - began))" || kill "$process"
    done </dev/null >/dev/null 2>&1 3<&- &
    wait "$process"
)

is_in_time() { [ "$1" -lt "$CALL_SECONDS" ]; }

# For short calls that a kubelet answers: `exec` and `logs`.
kube_briefly() { kube_while is_in_time "$@" </dev/null; }

# Runs at every end. A command sets `at_exit` to a function that has to run before its pods go.
finish() {
    code=$?
    trap - EXIT
    set +e
    ("$at_exit")
    close_pods
    rm -rf "$work"
    exit "$code"
}

prepare() {
    command -v kubectl >/dev/null 2>&1 || fail "kubectl is missing: https://kubernetes.io/docs/tasks/tools/"
    case $READY_SECONDS in
        0* | *[!0-9]*) fail "READY_SECONDS=$READY_SECONDS: must be a number of seconds, such as 600" ;;
    esac
    # How long a fault may last that rarely ends by itself, such as an image that does not start.
    STUCK_SECONDS=$((READY_SECONDS / 5))
    work=$(mktemp -d)
    at_exit=true
    trap finish EXIT
    trap 'exit 130' INT TERM HUP
}
