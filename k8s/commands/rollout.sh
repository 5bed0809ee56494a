# shellcheck shell=sh
# `roll`, and the wait for Kubernetes to replace the pods of a changed template.

# Prints `done`, `delete POD…` or `wait FINISHED POD REASON` for the pods of the service $1. FINISHED
# counts the pods that are new and ready, and POD is `-` if no single pod is to blame.
rollout_state() (
    case $1 in
        gateway) object=deployment/gateway ;;
        *) object=statefulset/$1 ;;
    esac
    set=$(field "$object" '{.metadata.generation}|{.status.observedGeneration}|{.spec.replicas}|{.status.updateRevision}|{.status.replicas}|{.status.updatedReplicas}|{.status.readyReplicas}') || exit 1
    # Per pod: name, revision, start of its process, reason why it has none, readiness, deletion, phase.
    listed=$(kube get pods --selector="$OURS,app.kubernetes.io/component=$1" --output=jsonpath='{range .items[*]}{.metadata.name}|{.metadata.labels.controller-revision-hash}|{.status.containerStatuses[0].state.running.startedAt}|{.status.containerStatuses[0].state.waiting.reason}|{.status.conditions[?(@.type=="Ready")].status}|{.metadata.deletionTimestamp}|{.status.phase}{"\n"}{end}') || exit 1
    print "$listed" | awk -F'|' -v set="$set" -v service="$1" '
        BEGIN { split(set, is, "|"); stateless = service == "gateway" }
        $1 == "" || (stateless && ($6 != "" || $7 == "Failed" || $7 == "Succeeded")) { next }
        $6 != "" { ends = $1; next }
        # Kubernetes waits for ever for such a pod, also after its image was taken back. It has no vote.
        $2 != is[4] && ($3 == "" || (service == "membership" && $5 != "True")) { stuck = stuck " " $1; next }
        $5 != "True" { if (starts == "" || $4 != "") starts = $1 ($4 == "" ? "" : " (" $4 ")"); next }
        $2 != is[4] { old = $1; next }
        { finished++ }
        END {
            wait = "wait " (stateless ? is[6] + 0 : finished + 0) " "
            if (is[1] != is[2] || (!stateless && is[4] == "")) print wait "- Kubernetes has not seen the change"
            else if (stuck != "") print "delete" stuck
            else if (stateless && is[5] + 0 == is[3] && is[6] + 0 == is[3] && is[7] + 0 == is[3]) print "done"
            else if (starts != "") print wait starts " is not ready"
            else if (ends != "") print wait ends " is still terminating"
            else if (old != "") print wait old " was not replaced"
            else if (stateless || finished < is[3] + 0) print wait "- pods of " service " are missing"
            else print "done"
        }'
)

# Waits until all pods of the service $1 are new and ready. Each pod has READY_SECONDS for that.
await_rollout() (
    since=$(now) most=0
    while :; do
        state=$(rollout_state "$1") || exit 1
        limit=$READY_SECONDS pod=- problem="the $1 pods have not started"
        case $state in
            done) exit 0 ;;
            delete*)
                # shellcheck disable=SC2086 # Several names.
                kube delete pod --wait=false --ignore-not-found ${state#delete }
                ;;
            *)
                state=${state#wait }
                finished=${state%% *} problem=${state#* }
                pod=${problem%% *} problem=${problem#- }
                [ "$finished" -le "$most" ] || most=$finished since=$(now)
                case $problem in *Image* | *CrashLoop* | *ConfigError*) limit=$STUCK_SECONDS ;; esac
                ;;
        esac
        waited=$(($(now) - since))
        if [ "$waited" -ge "$limit" ]; then
            [ "$pod" = - ] || note "$pod: $(why_not_running "$pod")"
            fail "$problem after $waited s. See: $(call status), and kubectl -n $SPACE describe pods. If a new \
image or setting is the cause, roll back that change."
        fi
        sleep "$POLL_SECONDS"
    done
)

# Restarts everything, the replicas one by one.
roll() {
    require_installation
    refuse_during_restore
    require_all_ready
    kube rollout restart statefulset/membership statefulset/replica deployment/gateway
    ! has_archiver || kube rollout restart "$ARCHIVER"
    for name in membership replica gateway; do await_rollout "$name"; done
    require_chat
}
