# Runs the suites of a tier. Each suite writes its output to a log, which is printed only if it fails.
# Tests: tests/lint/tidy.
# shellcheck shell=sh

# begin_report LOG_DIRECTORY
begin_report() {
    logs=$1
    results=$(mktemp -d)
    progress_pid=''
    trap 'stop_progress; rm -rf "$results"' EXIT
    trap 'exit 130' HUP INT TERM
    NOT_RUN_FILE=$results/not-run
    # For the deep check at the end of a test's cluster: tests/scenarios/src/cluster/deep_check.rs.
    FINDINGS_FILE=$results/findings
    export NOT_RUN_FILE FINDINGS_FILE
    mkdir -p "$logs"
    touch "$results/started" "$results/failed" "$NOT_RUN_FILE"
    total_passed=0 total_failed=0 total_noun=checks
    print "Logs: $logs"
}

has_failed() { [ -s "$results/failed" ]; }

# suite NAME COMMAND…: runs tests with Cargo or Node.js, and counts them. Fails if there are none.
suite() { run_logged suite "$@"; }

# check NAME COMMAND…: runs a linter or a test script, which counts as one test.
check() { run_logged check "$@"; }

# prepare NAME COMMAND…: builds or installs something, which counts only if it fails.
prepare() { run_logged prepare "$@"; }

# run_logged KIND NAME COMMAND…: runs the command, unless an earlier tier of this run has.
run_logged() {
    suite_kind=$1 suite_name=$2
    shift 2
    ! grep -qxF "$suite_name" "$results/started" || return 0
    print "$suite_name" >>"$results/started"
    if has_failed && [ -z "${KEEP_GOING:-}" ]; then
        print "$suite_name: an earlier suite failed (KEEP_GOING=1 goes on)" >>"$NOT_RUN_FILE"
        return 0
    fi
    suite_log=$logs/$(printf %s "$suite_name" | tr -cs 'A-Za-z0-9' -).log
    : >"$suite_log"
    suite_began=$(date +%s)
    not_run_before=$(count "$NOT_RUN_FILE")
    show_progress &
    progress_pid=$!
    # The subshell stands alone: under `if` or `||` the shell would ignore `set -e` inside it, and
    # only the last command of a function could fail.
    set +e
    (
        set -e
        export RUNNING_SUITE="$suite_name"
        "$@"
    ) </dev/null >>"$suite_log" 2>&1
    suite_status=$?
    set -e
    stop_progress
    if [ -s "$FINDINGS_FILE" ]; then
        cat "$FINDINGS_FILE" >>"$suite_log"
        rm "$FINDINGS_FILE"
        suite_status=1
    fi
    report_suite
}

# A terminal gets one line that is redrawn every second. A file or pipe gets a new line at growing intervals.
show_progress() {
    next_line=30
    while sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
        elapsed=$(($(date +%s) - suite_began))
        [ -t 1 ] || [ "$elapsed" -ge "$next_line" ] || continue
        latest=$(tail -n 30 "$suite_log" | sed -nE 's/^ *((Compiling|Checking|Running|test|ok|===) )/\1/p' | tail -n 1)
        line=$(printf '%-7s %4d s  %s  %s' running "$elapsed" "$suite_name" "$latest" | tr -cd ' -~')
        if [ -t 1 ]; then printf '\r\033[K%.79s' "$line"; else printf '%.120s\n' "$line"; fi
        next_line=$((elapsed < 150 ? elapsed * 3 : elapsed + 300))
    done
}

stop_progress() {
    [ -n "$progress_pid" ] || return 0
    kill -KILL "$progress_pid" 2>/dev/null || true
    wait "$progress_pid" 2>/dev/null || true
    progress_pid=''
    [ ! -t 1 ] || printf '\r\033[K'
}

# counted_tests LOG: prints the numbers of passed and failed tests, from the summaries of Cargo and Node.js.
counted_tests() {
    awk '
        { gsub(/\033\[[0-9;]*m/, "") }
        /^test result: / { passed += $4; failed += $6 }
        /^(#|ℹ) pass [0-9]+$/ { passed += $3 }
        /^(#|ℹ) (fail|cancelled) [0-9]+$/ { failed += $3 }
        END { print passed + 0, failed + 0 }
    ' "$1"
}

# Adds the suite that has just ended to the totals, and prints its line.
report_suite() {
    if [ "$suite_status" = "$IMPOSSIBLE" ] && grep -qF "$suite_name: " "$NOT_RUN_FILE"; then return 0; fi
    passed=0 failed=0 detail=''
    if [ "$suite_kind" = suite ]; then
        counts=$(counted_tests "$suite_log")
        passed=${counts% *} failed=${counts#* } detail=" (${counts% *} passed)" total_noun=tests
        if [ "$suite_status $counts" = "0 0 0" ]; then
            # Its tests may all have reported that they cannot run here.
            [ "$(count "$NOT_RUN_FILE")" = "$not_run_before" ] || return 0
            print "error: this suite ran no test; check the names that select its tests" >>"$suite_log"
            suite_status=1
        fi
    elif [ "$suite_kind $suite_status" = "check 0" ]; then
        passed=1
    fi
    # A crash, a compiler error or a finding of the deep check is in no runner's summary.
    [ "$suite_status" = 0 ] || [ "$failed" != 0 ] || failed=1
    total_passed=$((total_passed + passed)) total_failed=$((total_failed + failed))
    outcome=ok
    if [ "$failed" != 0 ]; then
        outcome=FAILED
        printf '\n=== %s\n' "$suite_name"
        cat "$suite_log"
        {
            print "$suite_name ($suite_log)"
            sed -nE 's/^test (.*) \.\.\. FAILED$/  \1/p; s/^ *not ok [0-9]+ - /  /p; s/^ *✖ (.*) \([0-9.]+ms\)$/  \1/p' "$suite_log" |
                awk '!seen[$0]++'
        } >>"$results/failed"
    fi
    printf '%-7s %4d s  %s%s\n' "$outcome" $(($(date +%s) - suite_began)) "$suite_name" "$detail"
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
    list Failed: "$results/failed"
    list "Not run:" "$NOT_RUN_FILE"
    totals="$total_passed $total_noun passed, $total_failed failed, $(count "$NOT_RUN_FILE") not run."
    # A run that only builds has nothing to count.
    [ "$totals" = "0 checks passed, 0 failed, 0 not run." ] || printf '\n%s\n' "$totals"
    ! has_failed || exit 1
    if [ -n "${CI:-}" ] && [ -s "$NOT_RUN_FILE" ]; then
        fail "in CI every test of the tier has to run; 'make setup' installs what they need"
    fi
}
