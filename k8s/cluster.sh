#!/bin/sh
# The commands of `make k8s-…`: kubectl calls in the right order.
#
#   OVERLAY=dev|prod k8s/cluster.sh up|down|status|roll
#   REPLICAS=5       k8s/cluster.sh scale
#   AUTHORITY=DIR    k8s/cluster.sh certificates
#                    k8s/cluster.sh backups
#   BACKUP=NAME      k8s/cluster.sh restore|download
#   BACKUP=DIR       k8s/cluster.sh upload
set -eu

# Relative to the caller, who may be in another directory.
absolute() { case $1 in "" | /*) print "$1" ;; *) print "$PWD/$1" ;; esac; }
print() { printf '%s\n' "$*"; }
fail() { printf 'error: %s\n' "$*" >&2; exit 1; }

start=$PWD
AUTHORITY=$(absolute "${AUTHORITY:-}")
CHATTERCTL=$(absolute "${CHATTERCTL:-}")
cd "$(dirname "$0")/.."
OVERLAY=${OVERLAY:-dev}
# The namespace: that of the overlays, or another one into which their objects were put.
SPACE=${SPACE:-chatterbox}
# How long a pod may take to become ready.
READY_SECONDS=${READY_SECONDS:-600}

kube() { kubectl --namespace "$SPACE" "$@"; }
# Runs `chatterbox` in the membership pod, which knows all other services.
ctl() { kube exec membership-0 -- /usr/local/bin/chatterbox "$@"; }

command -v kubectl >/dev/null 2>&1 || fail "kubectl is missing: https://kubernetes.io/docs/tasks/tools/"
[ -d "k8s/overlays/$OVERLAY" ] || fail "OVERLAY=$OVERLAY does not exist; choose one of: $(cd k8s/overlays && echo *)"

# Issues certificates for all roles from an authority in the directory AUTHORITY, which must be
# kept. Repeated calls renew certificates that expire soon, and the services load them without a
# restart.
certificates() {
    [ -n "$AUTHORITY" ] || fail "AUTHORITY names the directory of the authority, which is created if it is missing: \
AUTHORITY=DIR k8s/cluster.sh certificates"
    program=${CHATTERCTL:-target/release/chatterbox}
    [ -x "$program" ] || fail "$program is missing: make programs"
    "$program" ca ensure --dir "$AUTHORITY" --cluster chatterbox
    kubectl get namespace "$SPACE" >/dev/null 2>&1 || kubectl apply -f k8s/base/namespace.yaml
    for role in replica gateway membership operator; do
        kube create secret generic "$role-tls" --dry-run=client --output=yaml \
            --from-file="$AUTHORITY/$role/ca.crt" --from-file="$AUTHORITY/$role/tls.crt" \
            --from-file="$AUTHORITY/$role/tls.key" | kube apply -f -
    done
}

# --- Applying an overlay ----------------------------------------------------------------------

# Without its Secret a pod would wait for ever, and only its events would show why.
check_certificates() {
    print "$rendered" | grep -q 'secretName: replica-tls' || return 0
    ! print "$rendered" | grep -q '^apiVersion: cert-manager.io/' || return 0
    for role in replica gateway membership operator; do
        kube get secret "$role-tls" >/dev/null 2>&1 || fail "the Secret $role-tls is missing: \
AUTHORITY=DIR k8s/cluster.sh certificates, or OVERLAY=prod-cert-manager"
    done
}

# A replica with TLS cannot talk to one without, so replacing the pods one by one would end with two
# that cannot elect a leader.
check_encryption() {
    set -- "$(kube get statefulset replica --ignore-not-found --output=json)"
    [ -n "$1" ] || return 0
    running=$(print "$1" | grep -c '"CHATTERBOX_REPLICA_TLS"' || true)
    wanted=$(print "$rendered" | grep -c 'name: CHATTERBOX_REPLICA_TLS$' || true)
    [ "$((running > 0))" = "$((wanted > 0))" ] || fail "OVERLAY=$OVERLAY differs from the running cluster in its \
TLS, so all services have to stop first: make k8s-down. The messages stay."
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
    [ -n "$fixed" ] || fail "$errors"
    for name in $fixed; do
        kube delete statefulset "$name" --cascade=orphan
    done
    print "$manifests" | kubectl apply --filename=-
}

# Kubernetes uses the size in a StatefulSet for new disks only.
enlarge_disks() {
    size=$(kube get statefulset replica \
        --output=jsonpath='{.spec.volumeClaimTemplates[0].spec.resources.requests.storage}')
    kube get persistentvolumeclaims --selector=app.kubernetes.io/component=replica \
        --output=jsonpath='{range .items[*]}{.metadata.name} {.spec.resources.requests.storage}{"\n"}{end}' |
        while read -r claim present; do
            [ "$present" != "$size" ] || continue
            error=$(kube patch persistentvolumeclaim "$claim" --type=merge --patch \
                "{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"$size\"}}}}" 2>&1) ||
                print "$claim keeps its size of $present instead of $size: $error"
        done
}

# Prints the next action for the pods of the StatefulSet $1: `done`, `wait REASON` or `delete POD…`.
next_action() {
    set -- "$1" "$(kube get statefulset "$1" --output=jsonpath='{.metadata.generation}|{.status.observedGeneration}|{.spec.replicas}|{.status.updateRevision}')"
    # Per pod: name, revision, start of its process, reason why it has none, readiness, deletion.
    kube get pods --selector="app.kubernetes.io/component=$1" --output=jsonpath='{range .items[*]}{.metadata.name}|{.metadata.labels.controller-revision-hash}|{.status.containerStatuses[0].state.running.startedAt}|{.status.containerStatuses[0].state.waiting.reason}|{.status.conditions[?(@.type=="Ready")].status}|{.metadata.deletionTimestamp}{"\n"}{end}' |
        awk -F'|' -v set="$2" '
            BEGIN { split(set, is, "|") }
            $1 == "" { next }
            { pods++ }
            $6 != "" { ends = $1; next }
            $2 != is[4] && $3 == "" { stopped = stopped " " $1; next }
            $2 != is[4] && $5 != "True" { lags = $1; next }
            $2 != is[4] { old = $1; next }
            $5 != "True" { starts = $1 ($4 == "" ? "" : " (" $4 ")") }
            END {
                # Without an answer every pod would look old.
                if (is[1] != is[2] || is[4] == "") print "wait Kubernetes has not seen the change"
                else if (ends != "") print "wait " ends " has not ended"
                # These vote for nothing, so any number of them may go at once.
                else if (stopped != "") print "delete" stopped
                else if (pods < is[3]) print "wait " is[3] - pods " pods are missing"
                else if (starts != "") print "wait " starts " is not ready"
                else if (lags != "") print "delete " lags
                else if (old != "") print "delete " old
                else print "done"
            }'
}

# Replaces the pods of the StatefulSet $1 that have an old template, one at a time, and waits until
# all are ready. A template that does not start stops this at its first pod.
replace_pods() {
    waited=0
    while :; do
        action=$(next_action "$1")
        limit=$READY_SECONDS
        case $action in
            done) return 0 ;;
            delete*)
                # Unquoted on purpose: several names.
                # shellcheck disable=SC2086
                kube delete pod --wait=false ${action#delete }
                waited=0
                ;;
            # Rarely ends without a change of the image or the settings.
            *Image* | *CrashLoop*) limit=$((READY_SECONDS / 5)) ;;
        esac
        [ "$waited" -lt "$limit" ] || fail "${action#wait } after $waited s, and the pods after it \
were not replaced. Look at: kubectl -n $SPACE describe pods. To return, run make k8s-up with the earlier image."
        sleep 2
        waited=$((waited + 2))
    done
}

# Membership comes first, because the chat goes on without it: an image that does not start stops
# there. The highest ordinal is replaced first, so if pod 0 leads, leadership changes only once.
replace_all() {
    replace_pods membership
    case $(next_action replica) in
        "delete replica-"*)
            found=$(nodes_at replica-0) || found=
            node=$(print "$found" | id_of .)
            [ -z "$node" ] || ctl node transfer-leader "r$node" || print "leadership was not transferred; continuing"
            ;;
    esac
    replace_pods replica
    kube rollout status deployment/gateway --timeout="${READY_SECONDS}s"
}

up() {
    rendered=$(kubectl kustomize "k8s/overlays/$OVERLAY") || exit 1
    check_certificates
    check_encryption
    apply
    enlarge_disks
    replace_all
    print "The page: kubectl -n $SPACE port-forward service/gateway 1050:80, then http://localhost:1050"
}

# Deletes everything but the namespace and the claims, which hold all messages and backups.
down() {
    # All voters have to start again, so `up` needs their number.
    replicas=$(kube get statefulset replica --ignore-not-found --output=jsonpath='{.spec.replicas}')
    [ "${replicas:-0}" = 0 ] || kubectl annotate namespace "$SPACE" --overwrite "$SIZE=$replicas"
    kubectl delete -k "k8s/overlays/$OVERLAY" --ignore-not-found --dry-run=client --output=name |
        grep -v -e '^namespace/' -e '^persistentvolumeclaim/' | while read -r object; do
            kube delete "$object" --ignore-not-found
        done
    print "The disks are kept: kubectl -n $SPACE get persistentvolumeclaims"
}

status() {
    kube get pods --output=wide
    ctl status || true
    ctl node list
}

# Prints the nodes, one per line, that are at the address of pod $1. Tries again for a while, because
# no replica answers during an election, which a change of the voters may cause.
nodes_at() {
    tries=0
    until nodes=$(ctl node list --json 2>&1); do
        tries=$((tries + 1))
        [ "$tries" -lt 15 ] || fail "membership-0 cannot list the nodes: $nodes"
        sleep 2
    done
    print "$nodes" | tr '{' '\n' | grep "\"address\":\"$1\.replica:1061\"" || true
}

# Prints the id of the last of these nodes, such as 1030, if it matches $1.
id_of() { grep "$1" | sed -n 's/.*"node":\([0-9]*\).*/\1/p' | tail -n 1; }

# Succeeds while a replica from ordinal $1 to below $2 votes.
still_vote() {
    ordinal=$1
    while [ "$ordinal" -lt "$2" ]; do
        found=$(nodes_at "replica-$ordinal") || exit 1
        [ -z "$(print "$found" | id_of '"voter":true')" ] || return 0
        ordinal=$((ordinal + 1))
    done
    return 1
}

SERVICES='app.kubernetes.io/component in (membership, replica, gateway)'

# Waits until all pods are ready, because no change may begin in a degraded cluster.
wait_ready() { kube wait --for=condition=Ready pod --selector="$SERVICES" --timeout=120s; }

# `prod` puts every replica on a machine of its own. Without a right to list the machines nothing is
# checked.
check_machines() {
    spread='{.spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution}'
    [ -n "$(kube get statefulset replica --output=jsonpath="$spread")" ] || return 0
    machines=$(kubectl get nodes --output=name 2>/dev/null | wc -l)
    [ "$machines" -eq 0 ] || [ "$machines" -ge "$1" ] ||
        fail "$1 replicas need $1 machines, and this cluster has $((machines))"
}

scale() {
    target=${REPLICAS:?give the number of voters: make k8s-scale REPLICAS=5}
    case $target in
        3 | 5 | 7) ;;
        *) fail "REPLICAS=$target: must be 3, 5 or 7" ;;
    esac
    check_machines "$target"
    wait_ready
    present=$(kube get statefulset replica --output=jsonpath='{.spec.replicas}')
    # Scaling down: drains the replicas to be removed, so that they stop voting first.
    ordinal=$target
    while [ "$ordinal" -lt "$present" ]; do
        found=$(nodes_at "replica-$ordinal") || exit 1
        node=$(print "$found" | id_of .)
        [ -z "$node" ] || ctl node drain "r$node"
        ordinal=$((ordinal + 1))
    done
    if [ "$target" -lt "$present" ]; then
        print "waiting until the drained replicas have stopped voting"
        # Membership waits a minute between two changes of the voters.
        tries=0
        while still_vote "$target" "$present"; do
            tries=$((tries + 1))
            [ "$tries" -lt 120 ] || fail "some drained replicas still vote; see: make k8s-status"
            sleep 5
        done
    fi
    kube scale statefulset replica --replicas="$target"
    kube wait --for=jsonpath='{.status.readyReplicas}'="$target" statefulset/replica --timeout="${READY_SECONDS}s"
    # Scaling up: the new replicas catch up, then vote. An address that was drained before is
    # undrained once membership knows its new node.
    ordinal=$present
    while [ "$ordinal" -lt "$target" ]; do
        found=$(nodes_at "replica-$ordinal") || exit 1
        node=$(print "$found" | id_of '"draining":true')
        [ -z "$node" ] || ctl node undrain "r$node"
        ordinal=$((ordinal + 1))
    done
}

# Restarts everything, the replicas one by one.
roll() {
    wait_ready
    kube rollout restart statefulset/membership statefulset/replica deployment/gateway
    replace_all
}

# --- Backups ----------------------------------------------------------------------------------

# Starts the command $3 (a YAML list) with the image $2 in the pod $1, which mounts the claims $4 ….
# In a subshell, because its variables would overwrite those of the callers.
start_on_disks() (
    name=$1 image=$2 command=$3 mounts='' volumes=''
    shift 3
    for claim in "$@"; do
        case $claim in backups) path=/backups ;; *) path=/data ;; esac
        mounts="$mounts{name: $claim, mountPath: $path}, "
        volumes="$volumes{name: $claim, persistentVolumeClaim: {claimName: $claim}}, "
    done
    kube delete pod "$name" --ignore-not-found >&2
    kube apply --filename=- >&2 <<POD
apiVersion: v1
kind: Pod
metadata: {name: $name, labels: {app.kubernetes.io/component: restore}}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532,
     fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: task
      image: $image
      command: $command
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts: [$mounts]
  volumes: [$volumes]
POD
)

# Does the same, waits until the command ends, and prints its output.
run_on_disks() (
    start_on_disks "$@"
    name=$1 waited=0
    # A restore takes minutes for a large backup.
    while :; do
        phase=$(kube get pod "$name" --output=jsonpath='{.status.phase}')
        case $phase in
            Succeeded) break ;;
            # A program that is missing in the image leaves no log.
            Failed) fail "$name: $(kube logs "$name") $(kube get pod "$name" \
                --output=jsonpath='{.status.containerStatuses[0].state.terminated.message}')" ;;
            Pending) [ "$waited" -lt "$READY_SECONDS" ] || fail "$name does not start; see: kubectl -n $SPACE describe pod $name" ;;
        esac
        sleep 1
        waited=$((waited + 1))
    done
    kube logs "$name"
    kube delete pod "$name" >&2
)

# The image with a shell that also cleans up after backups.
shell_image() {
    image=$(kube get cronjob backup --ignore-not-found \
        --output=jsonpath='{.spec.jobTemplate.spec.template.spec.containers[0].image}') || exit 1
    [ -n "$image" ] || fail "this cluster makes no backups: its overlay lacks components/backup"
    print "$image"
}

backups() {
    image=$(shell_image) || exit 1
    run_on_disks backups "$image" '[ls, /backups]' backups
}

# Starts a pod with a shell that has the backups, for `tar`.
open_backups() {
    image=$(shell_image) || exit 1
    start_on_disks backups "$image" '[sleep, "86400"]' backups
    kube wait --for=condition=Ready pod/backups --timeout="${READY_SECONDS}s" >&2
}

# Copies a backup into the directory of the caller.
download() {
    backup=${BACKUP:?give the name of a backup: BACKUP=NAME k8s/cluster.sh download. To list them: k8s/cluster.sh backups}
    [ ! -e "$start/$backup" ] || fail "$start/$backup exists"
    open_backups
    (umask 077 && kube exec backups -- tar -c -C /backups "$backup" | tar -x -C "$start")
    kube delete pod backups --grace-period=1 >&2
    [ -f "$start/$backup/backup.json" ] || fail "$backup did not arrive; see: k8s/cluster.sh backups"
    print "$start/$backup"
}

# Copies a backup from this machine to the others, for `restore`.
upload() {
    backup=${BACKUP:?give the directory of a backup: BACKUP=DIR k8s/cluster.sh upload}
    backup=$(cd "$start" && cd "$backup" && pwd) || exit 1
    [ -f "$backup/backup.json" ] || fail "$backup is no backup"
    open_backups
    tar -c -C "$(dirname "$backup")" "$(basename "$backup")" | kube exec -i backups -- tar -x -o -C /backups
    kube delete pod backups --grace-period=1 >&2
    print "To return to it: BACKUP=$(basename "$backup") k8s/cluster.sh restore"
}

# Makes a new cluster from a backup. Only the disk of replica-0 has to be at hand for that: it becomes
# the only voter, and the others, with empty disks, copy its state and begin to vote. So each disk may
# be on a machine of its own.
restore() {
    backup=${BACKUP:?give the name of a backup: BACKUP=NAME k8s/cluster.sh restore. To list them: k8s/cluster.sh backups}
    tools=$(shell_image) || exit 1
    image=$(kube get statefulset replica --output=jsonpath='{.spec.template.spec.containers[0].image}')
    # A wrong name must not stop the chat.
    run_on_disks restore "$tools" "[ls, /backups/$backup/backup.json]" backups
    print "This stops the chat and returns it to the backup $backup: later messages are gone from it."
    print "The present data stay on the disks, in before-restore-…"
    printf 'Type "restore" to continue: '
    read -r answer || answer=
    [ "$answer" = restore ] || fail "nothing was changed"
    replicas=$(kube get statefulset replica --output=jsonpath='{.spec.replicas}')
    gateways=$(kube get deployment gateway --output=jsonpath='{.spec.replicas}')
    kube scale deployment/gateway statefulset/membership statefulset/replica --replicas=0
    while [ -n "$(kube get pods --selector="$SERVICES" --output=name)" ]; do sleep 1; done
    aside=before-restore-$(date -u +%Y-%m-%dT%H-%M-%S)
    for claim in $(kube get persistentvolumeclaims --selector="$SERVICES" --output=jsonpath='{.items[*].metadata.name}'); do
        run_on_disks restore "$tools" \
            "[sh, -ec, 'cd /data; mkdir $aside; for part in replica membership; do [ ! -e \$part ] || mv \$part $aside; done']" "$claim"
    done
    run_on_disks restore "$image" "[/usr/local/bin/chatterbox, restore, /backups/$backup, --cluster, chatterbox, \
--voter, '/data/replica=replica-0.replica:1061']" backups data-replica-0
    # Alone at first: enough replicas with empty disks would form a new cluster of their own.
    kube scale statefulset/membership statefulset/replica --replicas=1
    replace_pods membership
    replace_pods replica
    # A restore that was interrupted has left no replicas to count.
    kube scale statefulset/replica --replicas="$((replicas > 3 ? replicas : 3))"
    kube scale deployment/gateway --replicas="$((gateways > 1 ? gateways : 1))"
    replace_pods replica
    kube rollout status deployment/gateway --timeout="${READY_SECONDS}s"
    print "The chat is back. The other replicas begin to vote within some minutes: make k8s-status"
}

case ${1:-} in
    up | down | status | scale | roll | certificates | backups | restore | download | upload) "$1" ;;
    *) fail "usage: k8s/cluster.sh up|down|status|scale|roll|certificates|backups|restore|download|upload" ;;
esac
