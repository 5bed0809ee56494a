# `make chaos` on pods: beside an installation, which it must leave alone, and for CHAOS_MINUTES (default 5).
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

drain_beside_an_installation() {
    cluster up
    before=$(pod_ids)
    # A cluster of processes or containers on this machine would come first.
    DATA=$work/none COMPOSE_PROJECT_NAME=none MODE=auto MINUTES=0.5 FAULTS=drain AT_LEAST_KINDS=1 \
        tests/chaos/run.sh >"$work/chaos" 2>&1 || fail "$(cat "$work/chaos")"
    holds "$(cat "$work/chaos")" 'because Chatterbox is installed there'
    [ "$(pod_ids)" = "$before" ] || fail "chaos has replaced pods of the installation"
    within 120 has_no_chaos_namespace
}

has_no_chaos_namespace() { spaces=$(kubectl get namespaces) && ! print "$spaces" | grep chatterbox-chaos; }

story_chaos() {
    SPACE=chatterbox
    step "chaos: drains beside an installation" drain_beside_an_installation
    remove_installation
    step "chaos: ${CHAOS_MINUTES:=5} minutes" env MODE=k8s MINUTES="$CHAOS_MINUTES" AT_LEAST_REPLACED=1 tests/chaos/run.sh
}
