# The overlays: a trial, more and fewer voters, and the way to production.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

# use_tag TAG: as an operator who edits the overlay `prod`.
use_tag() { sed -i "s/newTag: [^}]*}/newTag: $1}/" "$work/k8s/overlays/prod/kustomization.yaml"; }
production() { OVERLAY=prod "$work/k8s/cluster.sh" "$@"; }

start_trial() {
    # Each change of the voters would wait for a minute.
    sed -i 's/REPLACE_AFTER_MS=15000/&, CHATTERBOX_MEMBERSHIP_CHANGE_PAUSE_MS=3000/' \
        "$work/k8s/overlays/dev/kustomization.yaml"
    started=$(${MAKE:-make} --no-print-directory -C "$work" --file "$PWD/Makefile" k8s-up)
    holds "$started" 'port-forward service/gateway 1050:http, then open http://localhost:1050' 'This is a trial'
}

sign_up_through_a_port_forward() {
    kubectl --namespace "$SPACE" port-forward service/gateway :http >"$work/forward" &
    forward=$!
    within 30 grep 127.0.0.1 "$work/forward"
    url=http://localhost:$(sed -n 's/.*127.0.0.1:\([0-9]*\).*/\1/p' "$work/forward")
    holds "$(post "$url/api/v1/sign-up" "$(credentials Mia)")" '"role":"owner"'
    holds "$(post "$url/api/v1/sign-up" "$(credentials Max)")" '"role":"member"'
    kill "$forward"
    forward=''
    refuses 'timed out' post "$(gateway_url)/api/v1/sign-up" "$(credentials Eve)" --header 'Host: localhost' --max-time 3
    # The other steps connect to the Service.
    kube create --filename=- <<POLICY
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: users}
spec: {podSelector: {matchLabels: {app.kubernetes.io/component: gateway}}, ingress: [{ports: [{port: http}]}]}
POLICY
    open_sign_up
    holds "$(chat Ana 'hello')" 'Ana: hello'
}

scale_up_and_down() {
    REPLICAS=5 "$work/k8s/cluster.sh" scale
    voters_are 5
    # The overlay still says three.
    cluster up
    voters_are 5
    REPLICAS=3 "$work/k8s/cluster.sh" scale
    within 60 no_pod_ends
    within 60 lists_only_three_replicas
}

lists_only_three_replicas() {
    kube exec membership-0 -- /usr/local/bin/chatterbox status >"$work/status" &&
        ! grep -E 'replica-[34]|0\.0\.0\.0' "$work/status"
}

go_to_production() {
    use_tag current
    AUTHORITY=$work/authority CHATTERCTL=$program "$work/k8s/cluster.sh" certificates
    refuses 'make k8s-down' production up
    cluster down
    production up 2>"$work/warnings" || fail "$(cat "$work/warnings")"
    holds "$(cat "$work/warnings")" 'cannot resize the disks'
    holds "$(chat Ben 'with TLS')" 'Ana: hello' 'Ben: with TLS'
    refuses 'this would stop voters' kube patch statefulset replica --patch '{"spec": {"replicas": 2}}'
}

report_no_false_success() {
    kube scale deployment/gateway --replicas=0
    within 60 no_pod_ends
    refuses 'no gateway is running' cluster status
    production down
    kube delete persistentvolumeclaims --selector='app.kubernetes.io/component in (membership, replica)'
    refuses 'the cluster id in this namespace has changed' production up
    found=$(chat_status --json | sed -n 's/.*"cluster_id":"\([^"]*\)".*/\1/p')
    started=$(ACCEPT_CLUSTER=$found OVERLAY=prod "$work/k8s/cluster.sh" up)
    holds "$started" 'https://chat.example.org/#/invitation/'
    holds "$(post "$(gateway_url)/api/v1/sign-up" "$(credentials Eve)" --header 'Host: localhost')" sign_up_closed
    create_owner "$(print "$started" | secret_of_link)"
    started=$(production up)
    ! print "$started" | grep -e invitation -e setup-link || fail "up offers a setup link to a team with an owner"
}

story_trial() {
    SPACE=chatterbox
    step "trial: make k8s-up" start_trial
    step "trial: sign up through a port forward" sign_up_through_a_port_forward
    step "trial: five voters, then three" under_load "trial: five voters, then three" 10000 scale_up_and_down
    step "trial: to production" go_to_production
    step "trial: no success without a gateway or the data" report_no_false_success
    remove_installation
}
