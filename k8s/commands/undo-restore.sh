# shellcheck shell=sh disable=SC2016 # Scripts in single quotes run in a pod.
# shellcheck disable=SC2034,SC2154 # The files of this directory share variables.
# `undo-restore`: brings back the data that a restore has moved aside, and moves the present data aside
# in turn.

# Sets `from` to BACKUP or else to the newest directory, and `replicas` to enough pods for it. Fails
# unless a majority of its voters has it.
choose_earlier_data() {
    : >"$work/earlier"
    for claim in $claims; do
        [ "$(part_of "$claim")" = replica ] || continue
        on_disk "$claim" 'for name in before-restore-*; do
            [ ! -e "$name/replica/state.db" ] || echo "$name $(cat "$name/replicas" 2>/dev/null)"
        done' >>"$work/earlier" || return 1
    done
    names=$(cut -d' ' -f1 "$work/earlier" | sort -u)
    wanted=${BACKUP:-$(print "$names" | tail -n 1)}
    disks=$(awk -v name="$wanted" '$1 == name { count++ } END { print count + 0 }' "$work/earlier")
    size=$(awk -v name="$wanted" '$1 == name && $2 + 0 > 0 { print $2 + 0; exit }' "$work/earlier")
    size=${size:-$replicas}
    # An even number of replicas includes a standby.
    needed=$(((size + 1) / 2))
    if [ "$disks" -lt "$needed" ]; then
        note "error: only $disks replica disks have ${wanted:-data from before a restore}, and a quorum needs $needed."
        [ -z "$names" ] || note "Available on the disks: $(print "$names" | tr '\n' ' ')"
        return 1
    fi
    from=$wanted replicas=$((size > replicas ? size : replicas))
}

# A disk without the directory, such as a replaced one, starts empty.
swap_in_earlier_data() {
    for claim in $claims; do
        move_aside "$claim" "$aside"
        on_disk "$claim" '[ -e "$2/$1" ] || exit 0
            [ ! -e "$1" ] || { echo "cannot move $2/$1 back: $1 already exists" >&2; exit 1; }
            mv "$2/$1" "$1"
            rm -f "$2/replicas"
            rmdir "$2" || true
            sync' "$(part_of "$claim")" "$from"
    done
}

report_unfinished_undo() { refuse_during_restore; }

undo_restore() {
    case ${BACKUP:-} in
        "") ;;
        *[!a-zA-Z0-9-]*) fail "BACKUP=$BACKUP: must be a name such as before-restore-2026-12-20T03-00-00" ;;
        before-restore-*) ;;
        *) fail "BACKUP=$BACKUP: must be a name such as before-restore-2026-12-20T03-00-00, or empty for the newest" ;;
    esac
    require_installation
    read_marker
    # An interrupted run leaves the disks in different states, which only its own directory reconciles.
    [ "$interrupted" != restore ] || from=$aside
    [ -z "$from" ] || [ "${BACKUP:-$from}" = "$from" ] ||
        fail "recover from the interrupted $interrupted first: BACKUP=$from $(call undo-restore)"
    open_disks
    [ -n "$from$taken" ] || choose_earlier_data || fail "nothing was changed"
    print "This will stop Chatterbox and switch back to ${from:-${BACKUP:-the data from before the last restore}}."
    print "The current data will be kept on the disks."
    [ -n "$from" ] || print "The disks allow only one pod each, so they will be checked after Chatterbox stops."
    confirm undo-restore

    at_exit=report_unfinished_undo
    [ -n "$interrupted" ] || mark undo-restore
    stop_chat
    if [ "$interrupted" = restore ]; then
        # Disks that the restore has not reached still have the earlier data in place.
        [ -n "$moved" ] || for claim in $claims; do move_aside "$claim" "$from"; done
        aside=interrupted-restore-$(timestamp)
    fi
    if [ -n "$from" ] || choose_earlier_data; then
        mark undo-restore
        swap_in_earlier_data
    fi
    close_pods
    start_chat
    # The disks are consistent from here on. Data that had no quorum must not prevent the next restore.
    kube delete "$MARKER" >/dev/null
    [ -n "$from" ] || fail "no data was changed, and Chatterbox is starting again"
    print "Switched back to $from. The replaced data is in $aside."
    [ "${aside#before-restore-}" = "$aside" ] || print "To reverse this: BACKUP=$aside $(call undo-restore)"
    retry "$READY_SECONDS" has_quorum ||
        fail "the cluster has no quorum after switching back; see: $(call status), and docs/operate/restore.md#the-cluster-has-no-quorum"
    expect_running_cluster
    retry "$READY_SECONDS" has_ready_gateway || fail "$(gateway_remedy)"
    print "Chatterbox is running again as cluster $(viewed cluster_id)."
}
