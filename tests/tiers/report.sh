# Runs the suites of a tier and reports each as passed, failed or not run. Tests: tests/lint/tidy.
# shellcheck shell=sh

begin_report() {
    results=$(mktemp -d)
    trap 'rm -rf "$results"' EXIT
    trap 'exit 130' HUP INT TERM
    NOT_RUN_FILE=$results/not-run
    # For the deep check at the end of a test's cluster: tests/scenarios/src/cluster/deep_check.rs.
    FINDINGS_FILE=$results/findings
    export NOT_RUN_FILE FINDINGS_FILE
    touch "$results/started" "$results/passed" "$results/failed" "$NOT_RUN_FILE"
}

has_failed() { [ -s "$results/failed" ]; }

# suite NAME COMMAND…: runs the command, unless an earlier tier of this run has.
suite() {
    suite_name=$1
    shift
    ! grep -qxF "$suite_name" "$results/started" || return 0
    print "$suite_name" >>"$results/started"
    if has_failed && [ -z "${KEEP_GOING:-}" ]; then
        print "$suite_name: an earlier suite failed (KEEP_GOING=1 goes on)" >>"$NOT_RUN_FILE"
        return 0
    fi
    printf '\n=== %s\n' "$suite_name"
    suite_began=$(date +%s)
    # The subshell stands alone: under `if` or `||` the shell would ignore `set -e` inside it, and
    # only the last command of a function could fail.
    set +e
    (
        set -e
        export SUITE="$suite_name"
        "$@"
    )
    suite_status=$?
    set -e
    if [ -s "$FINDINGS_FILE" ]; then
        cat "$FINDINGS_FILE" >&2
        rm "$FINDINGS_FILE"
        suite_status=1
    fi
    if [ "$suite_status" = 0 ]; then
        outcome=passed
    elif [ "$suite_status" = "$IMPOSSIBLE" ] && grep -qF "$suite_name: " "$NOT_RUN_FILE"; then
        return 0
    else
        outcome=failed
        print "FAILED: $suite_name" >&2
    fi
    printf '%5d s  %s\n' $(($(date +%s) - suite_began)) "$suite_name" >>"$results/$outcome"
}

# list HEADING FILE
list() {
    [ -s "$2" ] || return 0
    printf '\n%s\n' "$1"
    sed 's/^/  /' "$2"
}

count() { grep -c '' "$1" || true; }

# Fails if a suite has failed, or in CI if something was not run.
end_report() {
    list Passed: "$results/passed"
    list Failed: "$results/failed"
    list "Not run:" "$NOT_RUN_FILE"
    printf '\n%s passed, %s failed, %s not run.\n' \
        "$(count "$results/passed")" "$(count "$results/failed")" "$(count "$NOT_RUN_FILE")"
    ! has_failed || exit 1
    if [ -n "${CI:-}" ] && [ -s "$NOT_RUN_FILE" ]; then
        fail "in CI every test of the tier has to run; 'make setup' installs what they need"
    fi
}
