# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # The files of this directory share variables.
# `replace-machine`: gives up a machine that is lost for good, with the disks that only it had.

# Names the machine and keeps the claim `backups` until the work is done, so that it can be repeated.
REPLACING=configmap/chatterbox-replace-machine

# Prints the claim `backups` without what ties it to its volume.
backups_manifest() {
    # shellcheck disable=SC2016 # The variables are those of the template.
    kube get persistentvolumeclaim backups --output=go-template='apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
  labels:{{range $key, $value := .metadata.labels}}
    {{printf "%q: %q" $key $value}}{{end}}
  annotations:{{range $key, $value := .metadata.annotations}}
    {{printf "%q: %q" $key $value}}{{end}}
spec:{{if ne (printf "%v" .spec.storageClassName) "<nil>"}}
  storageClassName: {{printf "%q" .spec.storageClassName}}{{end}}
' | grep -Ev '^    "(pv|volume|volume\.beta)\.kubernetes\.io/(bind|bound|selected|storage-(prov|resiz))'
    field persistentvolumeclaim/backups \
        '  accessModes: {.spec.accessModes}{"\n"}  resources: {.spec.resources}{"\n"}  selector: {.spec.selector}{"\n"}' |
        sed '/: $/d'
}

# A machine whose kubelet is dead may still vote, so its replicas are not counted.
do_others_have_quorum() {
    has_quorum || return 1
    others=$(print "$view" | tr '{' '\n' | awk -F'"' -v doomed=" $doomed " '
        /"role":"(leader|follower)"/ {
            for (i = 1; i < NF; i++) if ($i == "address") pod = $(i + 2)
            sub(/[.:].*/, "", pod)
            if (!index(doomed, " data-" pod " ") && !seen[pod]++) count++
        }
        END { print count + 0 }')
    [ "$((others * 2))" -gt "$(viewed voters)" ]
}

# A claim ends only when no scheduled pod has it, and a dead kubelet never confirms the end of a pod.
is_claim_gone() {
    [ "$(field "persistentvolumeclaim/$1" '{.metadata.uid}')" = "$2" ] || return 0
    for pod in $(pods_with_claim "$1" | awk -F'|' -v machine="$machine" '$3 == machine { print $1 }'); do
        kube delete pod "$pod" --ignore-not-found --force --grace-period=0 --wait=false 2>/dev/null
    done
    return 1
}

delete_disk() (
    uid=$(field "persistentvolumeclaim/$1" '{.metadata.uid}')
    kube delete persistentvolumeclaim "$1" --ignore-not-found --wait=false
    retry "$STUCK_SECONDS" is_claim_gone "$1" "$uid" ||
        fail "the claim $1 is still terminating; see: kubectl -n $SPACE describe persistentvolumeclaim $1"
    # A pod that was created while the old claim ended has no claim. Its successor gets a new one.
    if [ "$1" != backups ] && [ -z "$(field "persistentvolumeclaim/$1" '{.metadata.uid}')" ]; then
        kube delete pod "${1#data-}" --ignore-not-found --wait=false
    fi
)

create_backups_claim() (
    manifest=$(field "$REPLACING" '{.data.backups}')
    [ -n "$manifest" ] || exit 0
    if [ -z "$(field persistentvolumeclaim/backups '{.metadata.uid}')" ]; then
        if [ -n "$(helm_release)" ]; then manager=helm; else manager=chatterbox; fi
        # `create` would rewrite the annotation of the last apply, and the next apply would then try to remove
        # the storage class, which cannot be changed.
        print "$manifest" | kube apply --server-side --field-manager="$manager" --filename=-
        print "The new backups volume is empty. Make a backup once all voters are up: $(call backup)"
    fi
    # Helm would try the same with a default class, unless that field has a second manager.
    kube apply --server-side --field-manager=chatterbox-class --filename=- >/dev/null <<CLASS
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {$(print "$manifest" | grep '^  storageClassName:' || true)}
CLASS
)

lacks_spare_machine() (
    needs_own_machines || exit 1
    usable=$(kubectl get nodes --output=jsonpath='{range .items[*]}{.status.conditions[?(@.type=="Ready")].status}{.spec.unschedulable}{"\n"}{end}' |
        grep -cx True)
    [ "$usable" -lt "$(size_of statefulset/replica)" ]
)

is_replica_unplaced() {
    kube get pods --selector="$OURS,app.kubernetes.io/component=replica" \
        --output=jsonpath='{.items[*].status.conditions[?(@.type=="PodScheduled")].message}' | grep -q anti-affinity
}

# Fails the command at once if the new replica has nowhere to go.
is_healed() {
    # A cluster autoscaler or a new volume may need a moment, also when there are enough machines.
    if lacks_spare_machine || { [ "$(($(now) - deleted))" -ge "$STUCK_SECONDS" ] && is_replica_unplaced; }; then
        fail "each replica needs its own machine, and none is free. Add one, then run this again: $again"
    fi
    [ -z "${WITHOUT_QUORUM:-}" ] || return 0
    is_ready statefulset/membership && is_ready statefulset/replica && do_all_vote && has_ready_gateway
}

# Sets `doomed` to the claims that only this machine can serve, and fails unless it may be given up.
check_machine() {
    state=$(machine_state "$machine")
    case $state in
        ready) fail "the machine $machine is ready. To take it out of service, use kubectl drain." ;;
        unknown) fail "cannot read the node $machine: this command needs permission to read and taint nodes" ;;
    esac
    doomed=''
    claims=$(data_claims)
    for claim in $claims backups; do
        holder=$(machine_of_claim "$claim")
        [ "$holder" != "$machine" ] || doomed="${doomed:+$doomed }$claim"
    done
    [ "$state" = lost ] || [ -n "$doomed" ] || [ "$(field "$REPLACING" '{.data.machine}')" = "$machine" ] ||
        [ -n "$(kube get pods --field-selector="spec.nodeName=$machine" --output=name)" ] ||
        fail "there is no machine $machine, and no pod or disk refers to it; see: kubectl get nodes"
    [ -z "$doomed" ] || [ -n "${WITHOUT_QUORUM:-}" ] || retry "$CALL_SECONDS" do_others_have_quorum ||
        fail "the other voters have no quorum, so the disks of $machine may have the only copy of some messages. \
Nothing was changed. Follow docs/operate/restore.md#the-cluster-has-no-quorum. To discard these disks and restore a backup:
  WITHOUT_QUORUM=1 $again
  BACKUP=NAME $(call restore)"
}

replace_machine() {
    machine=${MACHINE:-}
    case $machine in
        "" | -* | *[!a-z0-9.-]*) fail "MACHINE=$machine: must be the name of a node, as in kubectl get nodes" ;;
    esac
    case ${WITHOUT_QUORUM:-} in "" | 1) ;; *) fail "WITHOUT_QUORUM=$WITHOUT_QUORUM: must be 1 or empty" ;; esac
    again="MACHINE=$machine $(call replace-machine)"
    require_installation
    check_machine
    print "The machine $machine must be switched off, and must never rejoin with its old disks."
    [ "$state" = missing ] || print "It will be marked out of service, which terminates its pods in all namespaces."
    print "These claims will be deleted with their data and recreated empty on another machine: ${doomed:-none}"
    ! lacks_spare_machine || print "Its replica needs a spare machine, and there is none yet."
    confirm "$machine"
    # The question may have been open for long.
    announced=$doomed
    check_machine
    [ "$doomed" = "$announced" ] || fail "the list of affected disks has changed; run this again: $again"

    case " $doomed " in
        *" backups "*) manifest=$(backups_manifest) ;;
        *) manifest=$(field "$REPLACING" '{.data.backups}') ;;
    esac
    kube create configmap "${REPLACING#*/}" --from-literal="machine=$machine" --from-literal="backups=$manifest" \
        --dry-run=client --output=yaml | kube apply --filename=- >/dev/null
    [ "$state" = missing ] ||
        kubectl taint nodes "$machine" --overwrite node.kubernetes.io/out-of-service=nodeshutdown:NoExecute
    for claim in $doomed; do delete_disk "$claim"; done
    create_backups_claim
    deleted=$(now)
    [ -n "${WITHOUT_QUORUM:-}" ] || print "waiting until all voters are up"
    retry "$READY_SECONDS" is_healed ||
        fail "some voters are still not up after $READY_SECONDS s; see: $(call status). To wait longer: $again"
    kube delete "$REPLACING" >/dev/null
    if [ -n "${WITHOUT_QUORUM:-}" ]; then
        print "After replacing every lost machine, run: BACKUP=NAME $(call restore)"
    else
        print "All voters are up. To remove the old node: kubectl delete node $machine --ignore-not-found"
    fi
}
