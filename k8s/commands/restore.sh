# shellcheck shell=sh disable=SC2016 # Scripts in single quotes run in a pod.
# shellcheck disable=SC2034,SC2154 # The files of this directory share variables.
# `restore`: makes a new cluster from a backup or the archive.
#
# Everything that can fail for a reason of its own happens while the chat still runs: the backup goes
# to the disk of replica-0 and becomes a replica's data there, and a pod starts on every other disk.
# After the stop there are only renames. replica-0 is then the only voter, and the others, with empty
# disks, copy its state and begin to vote.

FIRST=data-replica-0
# On that disk: STAGING/backup is the copy of the backup, STAGING/replica the data made from it.
STAGING=restore-staging
# Space that must stay free beside both, so that the running replica still accepts messages.
RESERVE_KIB=262144

# Sets `source` to s3, directory or claim, and for the last two `kib` to the size of the backup.
find_backup() {
    backup=${BACKUP:-}
    case $backup in
        "" | *[[:cntrl:]]*) fail "BACKUP must be the name of a backup, a directory such as ./NAME, or \
s3://BUCKET/FOLDER/NAME. To list the names: $(call backups)" ;;
        s3://*) source=s3 ;;
        */* | . | ..) source=directory ;;
        *) if [ -d "$backup" ] && ! makes_backups; then source=directory; else source=claim; fi ;;
    esac
    case $source in
        s3) makes_backups || fail "the S3 credentials come from the backup CronJob, which is missing. Turn on \
backups to S3, or download the backup with chatterbox backup fetch and restore that directory." ;;
        directory)
            backup=$(backup_directory "$backup")
            kib=$(du -sk "$backup" | awk '{ print $1; exit }')
            ;;
        claim)
            open_backup "$backup"
            kib=$(on_disk backups 'du -sk "./$1" | cut -f1' "$backup")
            ;;
    esac
}

# Creates the pod on the disk of replica-0, with the arguments of `create_disk_pod`. If the claim admits
# only one pod, the new one is assigned to the machine first, so the next replica-0 has to wait for it.
take_first_disk() {
    if is_taken "$FIRST"; then
        create_disk_pod "$FIRST" "$@" && kube delete pod replica-0 --ignore-not-found --wait=false
    else
        create_disk_pod "$FIRST" "$@"
    fi
}

check_first_disk() {
    [ -n "$(field "persistentvolumeclaim/$FIRST" '{.metadata.name}')" ] ||
        fail "the claim $FIRST is missing; Kubernetes creates it with the pod replica-0"
    is_taken "$FIRST" || return 0
    if has_quorum; then
        doomed=$FIRST
        do_others_have_quorum || fail "the disk of replica-0 allows only one pod, and stopping replica-0 to check \
the backup would break the quorum. Wait until the other replicas are ready: $(call status)"
    fi
    print "The disk of replica-0 allows only one pod, so replica-0 will be stopped while the backup is prepared."
}

# Starts the pod whose init containers receive or fetch the backup, and then restore it with the
# options $1 ….
create_staging_pod() {
    cluster=$(setting statefulset/replica CHATTERBOX_REPLICA_CLUSTER)
    case $(setting statefulset/replica CHATTERBOX_REPLICA_ADVERTISE) in
        *.replica:*) address=replica-0.replica:1061 ;;
        *) address=replica-0:1061 ;;
    esac
    begin_steps
    input=/disk/$STAGING/backup
    case $source in
        s3)
            borrow_access cronjob/backup "$JOB_POD"
            add_step fetch backup fetch "$backup" "$input"
            ;;
        archive)
            borrow_access "$ARCHIVER" .spec.template
            input=$backup
            ;;
    esac
    add_last_step restore restore "$input" --cluster "${cluster:-chatterbox}" --voter "/disk/$STAGING/replica=$address" \
        ${END_SESSIONS:+--end-sessions} ${KEEP_ACCESS:+--keep-access} ${private_key:+--work "/disk/$STAGING"} "$@"
    take_first_disk "$steps" "$volumes" "$labels" "$account"
}

send_backup() {
    free=$(in_pod "$FIRST" receive 'df -Pk . | tail -n 1' </dev/null | awk '{ print $(NF - 2) }')
    copies=2
    [ -z "$private_key" ] || copies=3
    needed=$((kib * copies + RESERVE_KIB))
    [ "$free" -ge "$needed" ] || fail "the disk of replica-0 has $((free / 1024)) MiB free, and this restore needs \
$((needed / 1024)) MiB. Enlarge the disk, or replace it if it is full of data from earlier restores."
    if ! "$1" "$backup" | into_pod "$FIRST" receive 'mkdir "$1"; tar -x -o -f - -C "$1"' "$STAGING/backup" ||
        ! was_sent; then
        fail "the backup was not copied completely to the disk of replica-0"
    fi
}

# Makes the data of replica-0, and sets `restored` to the id of the new cluster.
stage() {
    print "preparing the backup on the disk of replica-0"
    create_staging_pod "$@"
    await_disk "$FIRST" receive
    staged=yes
    in_pod "$FIRST" receive 'rm -rf "$1"; mkdir "$1"' "$STAGING" </dev/null
    case $source in
        directory) send_backup send_directory ;;
        claim) send_backup send_from_claim ;;
    esac
    run_steps "$FIRST"
    report=$(kube_briefly logs "disk-$FIRST" --container=restore)
    restored=$(print "$report" | sed -n 's/^New cluster .* (\([^)]*\)), restore generation.*/\1/p')
    [ -n "$restored" ] || fail "chatterbox restore did not report a new cluster: $report"
    # The rest of the report tells how to start a cluster by hand.
    print "$report" | sed -e '/^New cluster /,$d' -e 's/use --keep-access/set KEEP_ACCESS=1/'
    on_disk "$FIRST" 'rm -rf "$1/backup"; sync' "$STAGING"
}

# A pod whose init container has failed runs nothing, so a new one is needed then.
remove_staging() {
    for name in shell receive; do
        ! in_pod "$FIRST" "$name" 'rm -rf "$1"' "$STAGING" </dev/null 2>/dev/null || return 0
    done
    take_first_disk >/dev/null && await_disk "$FIRST" && on_disk "$FIRST" 'rm -rf "$1"' "$STAGING"
}

abandon_restore() {
    if [ -n "$staged" ] && [ -z "$private_key" ] &&
        kube_briefly logs "disk-$FIRST" --container=restore 2>/dev/null | grep -q -e --identity; then
        note "With this script, set IDENTITY=FILE instead of passing --identity."
    fi
    [ -z "$staged" ] || remove_staging ||
        note "The directory $STAGING stays on the disk of replica-0 until the next restore."
    note "Nothing was changed."
    [ -z "$interrupted" ] || note "From an earlier run: $(ways_on restore)"
}

report_unfinished_restore() { note "error: $(ways_on restore)"; }

swap_in_backup() {
    later=interrupted-restore-$(timestamp)
    for claim in $claims; do
        move_aside "$claim" "$aside"
        # Data that are still in place come from an interrupted restore, and may have new messages.
        on_disk "$claim" '[ ! -e "$1" ] || { mkdir -p "$2"; mv "$1" "$2/$1"; sync; }' "$(part_of "$claim")" "$later"
    done
    moved=yes
    mark restore
    on_disk "$FIRST" 'mv "$1/replica" replica; rm -rf "$1"; sync' "$STAGING"
    close_pods
}

is_restored_running() { has_quorum && [ "$(viewed cluster_id)" = "$restored" ] && [ "$(viewed formed)" = true ]; }

require_restored() {
    retry "$READY_SECONDS" is_restored_running ||
        fail "the restored cluster $restored is not running; see: kubectl -n $SPACE logs replica-0"
}

restore() {
    [ $# = 0 ] || fail "restore takes no options. For a point in time, use: $(call 'archive restore')"
    restore_from find_backup
}

# The function $1 sets `source` and `backup`. $2 … are options of `chatterbox restore`.
restore_from() {
    find_source=$1
    shift
    read_identity
    case ${END_SESSIONS:-},${KEEP_ACCESS:-} in , | 1, | ,1 | 1,1) ;; *) fail "END_SESSIONS and KEEP_ACCESS must be 1 or empty" ;; esac
    require_installation
    read_marker
    [ "$interrupted" != undo-restore ] || fail "$(ways_on undo-restore)"
    staged=''
    at_exit=abandon_restore
    for claim in $(data_claims); do require_machine_of "$claim"; done
    "$find_source"
    check_first_disk
    stage "$@"
    open_disks
    print "The backup is valid. This will stop Chatterbox and restore $backup. Newer messages will be missing."
    print "The current data will be kept on the disks, in $aside."
    confirm restore

    mark restore
    at_exit=report_unfinished_restore
    stop_chat
    swap_in_backup
    # replica-0 is alone until membership knows its cluster: three empty disks would form a new one.
    kube scale statefulset/membership statefulset/replica --replicas=1
    await_rollout membership
    await_rollout replica
    require_restored
    start_chat
    retry "$READY_SECONDS" has_ready_gateway || fail "$(gateway_remedy)"
    require_restored
    expect_running_cluster
    kube delete "$MARKER" >/dev/null
    at_exit=true
    print "Chatterbox is running again as cluster $restored. It has no redundancy until the other replicas \
become voters, which takes a few minutes. To check: $(call status)"
    print "To undo this restore: BACKUP=$aside $(call undo-restore)"
}
