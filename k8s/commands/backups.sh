# shellcheck shell=sh disable=SC2016 # Scripts in single quotes run in a pod.
# shellcheck disable=SC2034,SC2154 # The files of this directory share variables.
# `backup`, `backups`, `download` and `upload`: make, list and copy the backups in the claim `backups`.

makes_backups() { [ -n "$(field cronjob/backup '{.metadata.name}')" ]; }

require_backups() {
    require_installation
    makes_backups || fail "backups are turned off. Add components/backup to your overlay, or set the Helm value \
backups.enabled=true"
}

require_backup_name() {
    case $1 in
        "" | . | .. | */* | *[[:cntrl:]]*) fail "BACKUP=$1: must be the name of a backup. To list them: $(call backups)" ;;
    esac
}

# Opens the claim, and fails unless it has the backup $1.
open_backup() {
    require_backup_name "$1"
    require_backups
    open_disk backups
    on_disk backups 'test -f "./$1/backup.json"' "$1" 2>/dev/null || fail "the backups volume has no backup $1. To \
list the backups: $(call backups). For a local directory, include a slash, as in ./$1"
}

# Both write a backup as a tar archive. A pipe hides the failure of its first command, so they note
# their success for `was_sent`. Without COPYFILE_DISABLE macOS adds a file for each file's attributes.
send_directory() { COPYFILE_DISABLE=1 tar -c -f - -C "$1" . && : >"$work/sent"; }
send_from_claim() { on_disk backups 'tar -c -f - -C "./$1" .' "$1" && : >"$work/sent"; }
was_sent() { [ -e "$work/sent" ]; }

# Sets `pod` to the pod of the Job `job`.
has_job_pod() {
    pod=$(kube get pods --selector="job-name=$job" --sort-by=.metadata.creationTimestamp \
        --output=jsonpath='{.items[*].metadata.name}')
    pod=${pod%% *}
    [ -n "$pod" ]
}

backup() {
    require_backups
    refuse_during_restore
    require_machine_of backups
    job=backup-$(date -u +%Y%m%d-%H%M%S)
    kube create job "$job" --from=cronjob/backup
    retry "$STUCK_SECONDS" has_job_pod || fail "the Job has no pod; see: kubectl -n $SPACE describe job $job"
    result=0
    await_pod "$pod" "" || result=$?
    [ "$result" = 1 ] || kube_briefly logs "$pod" --all-containers || true
    [ "$result" != 0 ] || return 0
    [ "$result" = 1 ] || note "$pod: $(why_not_running "$pod" | sed 's/^Kubernetes reports no reason$/failed/')"
    # The Job would otherwise try again unobserved.
    kube delete job "$job" --wait=false >/dev/null
    fail "the backup failed"
}

backups() {
    require_backups
    # A pod would decide where the volume is made.
    if [ -z "$(field persistentvolumeclaim/backups '{.spec.volumeName}')" ]; then
        note "There is no backup yet. To make one: $(call backup)"
        return 0
    fi
    open_disk backups
    on_disk backups 'for name in *; do
        case $name in *.partial) ;; *) [ ! -f "./$name/backup.json" ] || printf "%s\n" "$name" ;; esac
    done'
}

remove_partial_download() { rm -rf "$partial"; }

# Copies a backup into the directory of the caller.
download() {
    name=${BACKUP:-}
    require_backup_name "$name"
    [ ! -e "$PWD/$name" ] || fail "$PWD/$name already exists"
    open_backup "$name"
    partial=$(mktemp -d "$PWD/.download.XXXXXX")
    at_exit=remove_partial_download
    if ! send_from_claim "$name" | (umask 077 && tar -x -f - -C "$partial") || ! was_sent; then
        fail "$name was not copied completely"
    fi
    chmod 700 "$partial"
    mv "$partial" "$PWD/$name"
    print "$PWD/$name"
}

# Prints the absolute path of the backup in the directory $1.
backup_directory() (
    [ -f "${1:-/dev/null}/backup.json" ] || fail "BACKUP=$1: must be a backup directory that contains backup.json"
    CDPATH='' cd -- "$1" && pwd
)

remove_partial_upload() { on_disk backups 'rm -rf upload.partial'; }

# Copies a backup from this machine into the claim. It gets its name only when it is whole.
upload() {
    directory=$(backup_directory "${BACKUP:-}")
    name=${directory##*/}
    require_backup_name "$name"
    require_backups
    open_disk backups
    at_exit=remove_partial_upload
    if ! send_directory "$directory" | into_pod backups shell \
        'rm -rf upload.partial; mkdir upload.partial; tar -x -o -f - -C upload.partial' || ! was_sent; then
        fail "$name was not copied completely"
    fi
    on_disk backups 'rm -rf "./$1"; mv upload.partial "./$1"' "$name"
    print "To restore this backup: BACKUP=$name $(call restore)"
}
