# shellcheck shell=sh
# `status`, and how the other commands learn the state of the chat: from any pod that answers.

PROGRAM=/usr/local/bin/chatterbox
# The annotation of the namespace that names the cluster which `up` expects.
CLUSTER_ID=chatterbox/cluster-id

# Runs `chatterbox` in the membership pod, which has the operator's certificate.
ctl() { kube_briefly exec membership-0 -- "$PROGRAM" "$@"; }

# Runs `chatterbox status` with the flags $2 … in the pod $1. The replicas are named, because
# membership may be down, and each as it advertises itself, because it would otherwise be listed twice.
status_in() (
    pod=$1
    shift
    for address in $(kube get pods --selector="$OURS,app.kubernetes.io/component=replica" \
        --output=jsonpath='{range .items[*]}{.metadata.name} {.spec.containers[0].env[?(@.name=="CHATTERBOX_REPLICA_ADVERTISE")].value}{"\n"}{end}' |
        awk 'NF { print $1 ($2 ~ /\.replica:/ ? ".replica" : "") ":1061" }'); do
        set -- "$@" --replica "http://$address"
    done
    kube_briefly exec "$pod" -- "$PROGRAM" status --membership http://membership:1051 "$@"
)

# Sets `view` to the status in JSON and `viewer` to the pod that gave it. Succeeds if there is a quorum.
# A pod that is cut off sees none, so the next one is asked.
has_quorum() {
    view='' viewer=''
    for candidate in $(kube get pods --selector="$OURS,app.kubernetes.io/component in (membership, replica)" \
        --output=jsonpath='{range .items[*]}{.metadata.name}|{.spec.nodeName}|{.status.containerStatuses[0].state.running.startedAt}|{.metadata.deletionTimestamp}{"\n"}{end}' |
        awk -F'|' '$3 != "" && $4 == "" { print $1 "|" $2 }'); do
        ! is_lost "${candidate#*|}" || continue
        candidate_view=$(status_in "${candidate%|*}" --json 2>/dev/null) || true
        case $candidate_view in *'"cluster_id":'*) view=$candidate_view viewer=${candidate%|*} ;; esac
        [ "$(viewed quorum)" != true ] || return 0
    done
    return 1
}

# Prints the number, truth value or simple text that `view` has under the key $1.
viewed() { print "$view" | sed -n "s/.*\"$1\":\"\{0,1\}\([^\",}]*\).*/\1/p"; }

do_all_vote() { has_quorum && [ "$(viewed up)" = "$(viewed voters)" ]; }

require_chat() {
    retry "$STUCK_SECONDS" has_quorum ||
        fail "the replicas have no quorum; see: $(call status), and docs/operate/restore.md#the-cluster-has-no-quorum"
    retry "$STUCK_SECONDS" has_ready_gateway || fail "$(gateway_remedy)"
}

gateway_remedy() {
    if [ "$(size_of deployment/gateway)" = 0 ]; then
        print "no gateway is running; start one with: kubectl -n $SPACE scale deployment/gateway --replicas=1"
    else
        print "no gateway is ready; see: kubectl -n $SPACE describe pods -l app.kubernetes.io/component=gateway"
    fi
}

remembered_cluster() { field "namespace/$SPACE" "{.metadata.annotations.$CLUSTER_ID}"; }
remember_cluster() { kubectl annotate namespace "$SPACE" --overwrite "$CLUSTER_ID=$1" >/dev/null; }

# Prints the machines that do not answer and have a pod or a disk of this installation.
lost_machines() (
    {
        kube get pods --selector="$SERVICES" --output=jsonpath='{range .items[*]}{.spec.nodeName}{"\n"}{end}'
        for claim in $(data_claims) backups; do machine_of_claim "$claim" 2>/dev/null || true; done
    } | sort -u | while read -r machine; do
        if is_lost "$machine"; then print "$machine"; fi
    done
)

status() {
    require_installation
    kube get pods --output=wide
    has_quorum || true
    if [ -n "$viewer" ]; then
        status_in "$viewer" 2>&1 | sed '/^command terminated with exit code/d'
        [ "$viewer" != membership-0 ] || [ "$(viewed quorum)" != true ] || ctl node list || true
    fi
    for machine in $(lost_machines); do note "warning: $(lost_machine_remedy "$machine")"; done
    refuse_during_restore
    [ -n "$viewer" ] || fail "no replica or membership pod is responding; see: kubectl -n $SPACE describe pods"
    [ "$(viewed quorum)" = true ] || fail "the replicas have no quorum; see docs/operate/restore.md#the-cluster-has-no-quorum"
    has_ready_gateway || fail "$(gateway_remedy)"
}
