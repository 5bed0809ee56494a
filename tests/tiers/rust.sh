# Divides the Rust tests between `make test` and `make test SUITE=more`. Each test runs in exactly one of them.
# shellcheck shell=sh

# `make test` runs the tests of these packages, except those whose names contain a word of SLOW_TESTS.
QUICK_PACKAGES="chatterbox-paxos chatterbox-paxos-wal machine simulator life scripts chatterbox"
SLOW_TESTS="
    reaches_every_fault_with_five_nodes one_way_link sleep::
    apply::properties:: apply::crash::
    backup::series:: bugs:: files::limits:: files::replacement:: sends_files_from_a_script
    ten_leader_kills any_other_step supervisor_commands::
    _of_34fe70b _of_2925fb2b _of_07c3d153 backup_of_6904fd17
    reaches_every_goal equal_snapshots_of_equal_states ignores_the_time_of_commits
    paused_in_its_sleep basic9_under_load from_its_last_disk failpoints::
    link_to_the_leader_is_down whole_length_of_an_outage
    never_returns_flipped_bits finds_what_a_scan_finds replies_like_the_model after_a_crash_at_any_moment
"

# Most tests wait for processes and timers, so the cores serve twice as many.
RUST_TEST_THREADS=${RUST_TEST_THREADS:-$(($(getconf _NPROCESSORS_ONLN) * 2))}
export RUST_TEST_THREADS

# The lists below are split into words on purpose.
# shellcheck disable=SC2046,SC2086
{
    # test_quick_packages OPTION…
    test_quick_packages() { cargo test --locked $(printf ' -p %s' $QUICK_PACKAGES) "$@"; }

    # test_other_packages OPTION…: the other default members of the workspace.
    test_other_packages() {
        members=$(cargo tree --locked --depth 0 --prefix none)
        others=$(print "$members" | awk 'NF { print $1 }' | grep -vxF "$(printf '%s\n' $QUICK_PACKAGES)")
        cargo test --locked $(printf ' -p %s' $others) "$@"
    }

    quick_rust_tests() { test_quick_packages --no-fail-fast -- $(printf ' --skip %s' $SLOW_TESTS); }

    slow_rust_tests() { test_quick_packages --no-fail-fast -- $SLOW_TESTS; }
}

# The generated descriptions of the HTTP API and the MCP tools. The feature `openapi` compiles the gateway again.
api_description() { cargo test --locked -p gateway -p gateway-mcp --lib --features openapi "$@"; }
