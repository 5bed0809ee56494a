# shellcheck shell=sh
# `up` and `down`: apply an overlay, and delete its objects.

# Fails unless the overlay may be used here. $1 and $2 stand around the release in Helm's command.
require_overlay() {
    [ -d "$K8S/overlays/$OVERLAY" ] ||
        fail "OVERLAY=$OVERLAY does not exist; choose one of: $(cd "$K8S/overlays" && echo *)"
    release=$(helm_release)
    [ -z "$release" ] || fail "Helm manages this installation; use: helm -n $SPACE $1 $release${2:+ $2}"
    refuse_during_restore
}

# Without its Secret a pod would wait for ever, and only its events would show why.
check_certificates() {
    print "$rendered" | grep -q 'secretName: replica-tls' || return 0
    ! print "$rendered" | grep -q '^apiVersion: cert-manager.io/' || return 0
    for role in replica gateway membership operator; do
        kube get secret "$role-tls" >/dev/null 2>&1 || fail "the Secret $role-tls is missing. Run \
AUTHORITY=DIR k8s/cluster.sh certificates, or use OVERLAY=prod-cert-manager"
    done
}

# A replica with TLS cannot talk to one without, so replacing the pods one by one would end with two
# that cannot elect a leader.
check_encryption() {
    set -- "$(kube get statefulset replica --ignore-not-found --output=json)"
    [ -n "$1" ] || return 0
    running=$(print "$1" | grep -c '"CHATTERBOX_REPLICA_TLS"' || true)
    wanted=$(print "$rendered" | grep -c 'name: CHATTERBOX_REPLICA_TLS$' || true)
    [ "$((running > 0))" = "$((wanted > 0))" ] || fail "OVERLAY=$OVERLAY would turn TLS on or off in a running \
cluster. Stop all services first with make k8s-down. Your data is kept."
}

# A trial lets every request for the host name localhost sign up, and any client can send that name.
check_trial() {
    print "$rendered" | grep -q -E 'CHATTERBOX_(GATEWAY_)?TRIAL: "(true|1)"' || return 0
    ! print "$rendered" | grep -q -E '^kind: (Ingress|HTTPRoute)$|^  type: (NodePort|LoadBalancer)$' ||
        fail "OVERLAY=$OVERLAY is a trial, so strangers could sign up through its Ingress, HTTPRoute, NodePort or \
LoadBalancer. Base the overlay on prod, or remove CHATTERBOX_GATEWAY_TRIAL from it."
}

# A stopped cluster is remembered at its namespace.
SIZE=chatterbox/replicas

# Prints the manifests with at least as many pods as the cluster has, or had when it was stopped: only
# `scale` removes voters, because it drains them before.
keep_size() {
    sizes=$(kube get statefulsets,deployments \
        --output=jsonpath='{range .items[*]}{.kind}/{.metadata.name}={.spec.replicas} {end}') || exit 1
    case $sizes in
        *StatefulSet/replica=[1-9]*) ;;
        *) sizes="$sizes StatefulSet/replica=$(kubectl get namespace "$SPACE" --ignore-not-found \
            --output=jsonpath="{.metadata.annotations.$SIZE}")" ;;
    esac
    print "$rendered" | awk -v sizes="$sizes" '
        BEGIN { n = split(sizes, all, " "); for (i = 1; i <= n; i++) { split(all[i], one, "="); size[one[1]] = one[2] } }
        /^[a-zA-Z]/ { part = $1 }
        /^kind:/ { kind = $2 }
        part == "metadata:" && /^  name:/ { name = $2 }
        part == "spec:" && /^  replicas:/ && size[kind "/" name] + 0 > $2 + 0 { $0 = "  replicas: " size[kind "/" name] }
        { print }'
}

apply() {
    manifests=$(keep_size) || exit 1
    if { errors=$(print "$manifests" | kubectl apply --filename=- 2>&1 >&3); } 3>&1; then
        # Warnings.
        [ -z "$errors" ] || print "$errors" >&2
        return 0
    fi
    # Kubernetes never changes some fields of a StatefulSet, such as the size of new disks. A new
    # object with the same name adopts the pods and finds the disks.
    fixed=$(print "$errors" | sed -n \
        's/.*StatefulSet[a-z.]* "\([^"]*\)" is invalid: spec: Forbidden: updates to statefulset spec.*/\1/p')
    [ -n "$fixed" ] || case $errors in
        *'"backups" is forbidden: only dynamically'* | *'"backups" is invalid: spec.resources'*)
            fail "cannot resize the backups volume: set the size in your overlay to the volume's current size"
            ;;
        *) fail "$errors" ;;
    esac
    for name in $fixed; do
        kube delete statefulset "$name" --cascade=orphan
    done
    print "$manifests" | kubectl apply --filename=-
}

# Kubernetes uses the size in a StatefulSet for new disks only.
enlarge_disks() (
    request='{.spec.resources.requests.storage}' kept=''
    size=$(field statefulset/replica '{.spec.volumeClaimTemplates[0].spec.resources.requests.storage}')
    for claim in $(data_claims | grep replica); do
        [ "$(field "persistentvolumeclaim/$claim" "$request")" = "$size" ] ||
            kube patch persistentvolumeclaim "$claim" --type=merge 2>/dev/null \
                --patch="{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"$size\"}}}}" ||
            kept="${kept:+$kept, }$claim"
    done
    [ -z "$kept" ] || note "Kubernetes cannot resize the disks $kept to $size, so they keep their size until you \
replace them one by one (docs/operate/kubernetes-maintenance.md)."
)

# Replicas that have all lost their disks form a new cluster, which looks healthy and has no messages.
check_identity() {
    known=$(remembered_cluster)
    found=$(viewed cluster_id)
    [ -z "$known" ] || [ "$known" = "$found" ] || [ "${ACCEPT_CLUSTER:-}" = "$found" ] ||
        fail "the cluster id in this namespace has changed from $known to $found. Unless you \
ran a restore, the running cluster is new and empty.
  To restore a backup:  BACKUP=NAME $(call restore)
  To keep this cluster: ACCEPT_CLUSTER=$found OVERLAY=$OVERLAY $(call up)"
    remember_cluster "$found"
}

# Prints the URL under which the installation is published, or nothing.
public_url() (
    setting deployment/gateway CHATTERBOX_GATEWAY_PUBLIC_URL | grep . && exit 0
    host=$(field ingress/gateway '{.spec.rules[0].host}')
    # Fails in a cluster without the Gateway API.
    [ -n "$host" ] || host=$(field httproute/gateway '{.spec.hostnames[0]}' 2>/dev/null) || true
    print "${host:+https://$host}"
)

welcome() {
    url=$(public_url)
    trial=$(setting deployment/gateway CHATTERBOX_GATEWAY_TRIAL)
    if [ -n "$url" ] && [ "$trial" != true ]; then
        print "Ready: $url"
    else
        url=http://localhost:1050
        [ -z "$(setting deployment/gateway CHATTERBOX_GATEWAY_PUBLIC_TLS)" ] || url=https://localhost:1050
        print "Ready. Run kubectl -n $SPACE port-forward service/gateway 1050:http, then open $url"
    fi
    if [ "$trial" = true ]; then
        print "This is a trial: sign up with any name. The first account is the owner."
    elif link=$(ctl setup-link --url "$url" 2>&1); then
        print "$link"
    elif ! print "$link" | grep -q 'has an owner'; then
        print "If the team has no owner yet, get a setup link: kubectl -n $SPACE exec membership-0 -- $PROGRAM \
setup-link --url $url"
    fi
}

up() {
    require_overlay upgrade "$K8S/chart --reuse-values"
    rendered=$(kubectl kustomize "$K8S/overlays/$OVERLAY")
    check_certificates
    check_encryption
    check_trial
    apply
    enlarge_disks
    # An autoscaler does not scale from 0.
    [ "$(size_of deployment/gateway)" != 0 ] || kube scale deployment/gateway --replicas=1
    for name in membership replica gateway; do await_rollout "$name"; done
    require_chat
    check_identity
    ! has_archiver || kube rollout status "$ARCHIVER" --timeout="${STUCK_SECONDS}s" ||
        fail "Chatterbox is running, but the archiver has not started; see: kubectl -n $SPACE logs $ARCHIVER"
    welcome
}

# Deletes everything but the namespace and the claims, which hold all messages and backups.
down() {
    require_overlay uninstall
    # All voters have to start again, so `up` needs their number.
    replicas=$(size_of statefulset/replica)
    [ "${replicas:-0}" = 0 ] || kubectl annotate namespace "$SPACE" --overwrite "$SIZE=$replicas"
    objects=$(kubectl delete --kustomize="$K8S/overlays/$OVERLAY" --ignore-not-found --dry-run=client --output=name)
    for object in $objects; do
        case $object in
            namespace/* | persistentvolumeclaim/*) ;;
            *) kube delete "$object" --ignore-not-found --timeout="${READY_SECONDS}s" ;;
        esac
    done
    print "The disks are kept: kubectl -n $SPACE get persistentvolumeclaims"
}
