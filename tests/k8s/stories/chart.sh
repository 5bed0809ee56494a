# The chart: an upgrade from a release's own chart, a drain of each node, and a replaced disk.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

# install_chart CHART TAG OPTION…
install_chart() {
    chart=$1 tag=$2
    shift 2
    helm install chat "$chart" --namespace "$SPACE" --create-namespace --wait --timeout "${READY_SECONDS}s" \
        --set "image.repository=$IMAGE,image.tag=$tag" "$@"
}

# page SCHEME: the status of the page behind the Ingress.
page() {
    curl --silent --insecure --noproxy '*' --max-time 5 --output /dev/null --write-out '%{http_code}' \
        --connect-to "chat.example.org::$LAB_INGRESS:" "$1://chat.example.org/"
}
has_page() { [ "$(page https)" = 200 ]; }

install_the_released_chart() {
    extract_revision "$RELEASE" "$work/released" k8s/chart
    lab image "$(old_build "$RELEASE")/chatterbox" "$IMAGE:released"
    install_chart "$work/released/k8s/chart" released \
        --set ingress.enabled=true,ingress.host=chat.example.org,ingress.className=traefik
    # The pods comply with the strictest profile, as the upgrade will show.
    kubectl label namespace "$SPACE" pod-security.kubernetes.io/enforce=restricted
    create_owner
    holds "$(chat Fay 'before the upgrade')" 'Fay: before the upgrade'
}

# The steps of docs/operate/kubernetes.md#upgrade.
upgrade_chart() {
    certificate=$(value secret/replica-tls '{.data}')
    cluster status
    cluster backup
    helm upgrade chat k8s/chart --namespace "$SPACE" --reset-then-reuse-values --wait --timeout "${READY_SECONDS}s" \
        --set image.tag=current,gateway.settings.sends_burst=40,membership.settings.replace_after_ms=20000
    rolled_out
    runs_only "$IMAGE:current"
    [ "$(value secret/replica-tls '{.data}')" = "$certificate" ] || fail "the upgrade has replaced a certificate"
}

has_recorded_a_backup() { chat_status --json | grep '"last_backup_ms":[1-9]'; }

check_the_upgraded_chart() {
    open_sign_up
    holds "$(chat Finn 'after the upgrade')" 'Fay: before the upgrade' 'Finn: after the upgrade'
    cluster backup
    within 10 has_recorded_a_backup
    for pod in replica-0 membership-0 deployment/gateway; do
        holds "$(kube logs "$pod")" 'mutual TLS between the services'
    done
    within 30 has_page
    [ "$(page http)" = 404 ] || fail "the Ingress answers plain HTTP with $(page http)"
    refuses 'helm uninstall' helm upgrade chat k8s/chart --namespace "$SPACE" --reuse-values --set tls.source=none
}

# from_a_stranger HOST PORT: connects from a pod that is none of ours.
from_a_stranger() { kubectl exec stranger -- nc -w 3 "$1.$SPACE" "$2" -e true; }

admit_strangers_only_to_the_page() {
    kubectl run stranger --image=busybox:1.37 -- sleep 600
    kubectl wait --for=condition=Ready pod/stranger --timeout=60s
    from_a_stranger gateway 80
    refuses 'timed out' from_a_stranger replica-0 1061
    refuses 'timed out' from_a_stranger membership 1051
    kubectl delete pod stranger --now
}

drain_each_node() {
    for machine in node-1 node-2 node-3; do
        # The next drain begins at once, so only the disruption budget protects the quorum.
        kubectl drain "$machine" --ignore-daemonsets --delete-emptydir-data --timeout="${READY_SECONDS}s"
        kubectl uncordon "$machine"
    done
    rolled_out
}

# As when a drain and an update each stop one: the second has to wait for the first to come back.
delete_two_voters() {
    kube delete pod replica-0 replica-2
    rolled_out
}

# evict POD: asks as a drain does, and changes nothing.
evict() {
    printf '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}' "$1" |
        kubectl create --raw "/api/v1/namespaces/$SPACE/pods/$1/eviction?dryRun=All" --filename=-
}

is_a_standby() { chat_status | grep 'replica-2:1061' | grep -E 'standby|learner'; }

replace_a_disk() {
    kube delete --wait=false persistentvolumeclaim/data-replica-2
    kube delete pod replica-2
    within 60 is_a_standby
    refuses 'disruption budget' evict replica-0
    kube wait --for=condition=Ready pod/replica-2 --timeout="${READY_SECONDS}s"
    voters_are 3
    within 30 evict replica-0
}

story_chart() {
    SPACE=chat
    step "chart: helm install of $RELEASE" install_the_released_chart
    measured "chart: helm upgrade from $RELEASE" upgrade_chart
    step "chart: data, backups, TLS and Ingress" check_the_upgraded_chart
    step "chart: network policies" admit_strangers_only_to_the_page
    measured "chart: a drain of each node" drain_each_node
    measured "chart: two voters at once" delete_two_voters
    measured "chart: a new disk" replace_a_disk
    remove_installation
}
