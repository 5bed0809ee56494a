# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # The files of this directory share variables.
# Pods with a shell on one claim each, because the image of Chatterbox has no shell. The pod on the
# claim NAME is disk-NAME and mounts it at /disk. No pod has two claims, which may be on two machines.

JOB_POD=.spec.jobTemplate.spec.template
# Ends the shell of a pod that a killed command has left. A week is enough to copy many terabytes through it.
POD_LIFE_SECONDS=604800
DEFAULT_SHELL_IMAGE=busybox:1.37
# In place of a claim: the pod gets an empty directory, and may run wherever the archiver may.
NO_CLAIM=archive

shell_image() (
    image=${SHELL_IMAGE:-$(field cronjob/backup '{.metadata.annotations.chatterbox/shell-image}')}
    # A CronJob without the annotation makes the backup in an init container, and then runs a shell.
    if [ -z "$image" ] && [ -n "$(field cronjob/backup "{$JOB_POD.spec.initContainers}")" ]; then
        image=$(field cronjob/backup "{$JOB_POD.spec.containers[0].image}")
    fi
    [ -n "$image" ] || image=$(field "$ARCHIVER" '{.metadata.annotations.chatterbox/shell-image}')
    print "${image:-$DEFAULT_SHELL_IMAGE}"
)

# Prints the container $1 with the image $2 and the command $3. $4 are further mounts, $5 further fields.
container() {
    print "{name: $1, image: $(yaml_word "$2"), command: $3, ${5:-}
      resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 1Gi}},
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}},
      volumeMounts: [${4:-} {name: disk, mountPath: /disk}]}"
}

# Prints the machine on which a service or a backup uses the claim $1.
machine_using() {
    pods_with_claim "$1" |
        awk -F'|' '$1 !~ /^disk-/ && $3 != "" && ($2 == "Running" || $2 == "Pending") { print $3; exit }'
}

# Succeeds if the claim $1 admits only one pod, and has one.
is_taken() {
    field "persistentvolumeclaim/$1" '{.spec.accessModes}' | grep -q ReadWriteOncePod && [ -n "$(machine_using "$1")" ]
}

require_machine_of() (
    for machine in $(machine_using "$1") $(machine_of_claim "$1" 2>/dev/null || true); do
        ! is_lost "$machine" || fail "the disk $1 is unreachable because $(lost_machine_remedy "$machine")"
    done
)

# Creates the pod on the claim $1. Optional: init containers $2, further volumes $3, labels $4, and
# further fields $5.
create_disk_pod() (
    require_machine_of "$1" || exit 1
    disk="persistentVolumeClaim: {claimName: $1}"
    case $1 in
        "$NO_CLAIM") owner=$ARCHIVER spec=.spec.template.spec disk='emptyDir: {}' ;;
        backups) owner=cronjob/backup spec=$JOB_POD.spec ;;
        data-membership-*) owner=statefulset/membership spec=.spec.template.spec ;;
        *) owner=statefulset/replica spec=.spec.template.spec ;;
    esac
    keys='securityContext imagePullSecrets tolerations nodeSelector' paths=''
    # The first pod decides where a new volume is made, so it has to go where the owner would.
    [ -n "$(field "persistentvolumeclaim/$1" '{.spec.volumeName}')" ] || keys="$keys affinity"
    for key in $keys; do paths="$paths  $key: {$spec.$key}{\"\\n\"}"; done
    inherited=$(field "$owner" "$paths") || exit 1
    labels=${4:-'{app.kubernetes.io/name: chatterbox, app.kubernetes.io/component: restore}'}
    kube delete pod "disk-$1" --ignore-not-found --timeout="${STUCK_SECONDS}s" >/dev/null || exit 1
    print "disk-$1" >>"$work/pods"
    kube create --filename=- >/dev/null <<POD
apiVersion: v1
kind: Pod
metadata:
  name: disk-$1
  labels: $labels
spec:
$inherited
  ${5:-}
  nodeName: "$(machine_using "$1")"
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  enableServiceLinks: false
  initContainers: [${2:-}]
  containers: [$(container shell "$(shell_image)" "[sleep, '$POD_LIFE_SECONDS']")]
  volumes: [${3:-} {name: disk, $disk}]
POD
)

# Waits until the container $2 of the pod $1 runs, or until the pod has ended if $2 is empty. Returns 2
# if the pod has failed. A container may run for any time, because a large backup takes long.
await_pod() (
    since=$(now)
    while :; do
        state=$(field "pod/$1" '{.status.phase}|{.spec.nodeName}|{.status.conditions[?(@.type=="PodScheduled")].reason} {.status..state.waiting.reason}|{range .status.initContainerStatuses[*]} {.name}={.state.running.startedAt}{end}{range .status.containerStatuses[*]} {.name}={.state.running.startedAt}{end}') || exit 1
        limit=$READY_SECONDS
        case $state in
            "") fail "the pod $1 was deleted" ;;
            Succeeded*) exit 0 ;;
            Failed*) exit 2 ;;
        esac
        machine=$(print "$state" | cut -d'|' -f2)
        ! is_lost "$machine" || fail "the pod $1 is not running because $(lost_machine_remedy "$machine")"
        case $state in
            *" $2="[0-9]*) exit 0 ;;
            *=[0-9]*) since=$(now) ;;
            *Unschedulable* | *Image* | *ConfigError*) limit=$STUCK_SECONDS ;;
        esac
        [ "$(($(now) - since))" -le "$limit" ] || fail "the pod $1 did not start: $(why_not_running "$1")"
        sleep 1
    done
)

# Waits until the container $2 (default: shell) runs in the pod on the claim $1.
await_disk() {
    await_pod "disk-$1" "${2:-shell}" && return 0
    [ $? = 2 ] || return 1
    for step in $(field "pod/disk-$1" '{.spec.initContainers[*].name}'); do
        kube_briefly logs "disk-$1" --container="$step" >&2 2>/dev/null || true
    done
    note "error: the pod disk-$1 has failed: $(why_not_running "disk-$1" | sed 's/^Kubernetes reports no reason$/see above/')"
    return 1
}

open_disk() { create_disk_pod "$1" && await_disk "$1"; }
is_open() { grep -qx "disk-$1" "$work/pods" 2>/dev/null; }

# Succeeds while the machine of the pod of `in_pod` answers.
is_pod_in_reach() { ! is_lost "$(field "pod/$pod" '{.spec.nodeName}')"; }

# Runs the script $3 in /disk, in the container $2 of the pod on the claim $1. The script gets $4 … as
# arguments, so they stay text. It may run for any time, while its machine answers.
in_pod() (
    pod=disk-$1 name=$2 script=$3
    shift 3
    kube_while is_pod_in_reach exec ${with_input:+--stdin} "$pod" --container="$name" -- \
        sh -ec "umask 077; cd /disk; $script" sh "$@"
)

# Like `in_pod`, with the standard input of the caller.
into_pod() (
    with_input=1
    in_pod "$@"
)

# Like `in_pod` for the container `shell`.
on_disk() (
    claim=$1
    shift
    in_pod "$claim" shell "$@" </dev/null
)

close_pods() {
    [ -s "$work/pods" ] || return 0
    # shellcheck disable=SC2046 # Several names.
    kube delete pod $(sort -u "$work/pods") --ignore-not-found --timeout="${CALL_SECONDS}s" >/dev/null || true
    rm -f "$work/pods"
}
