# Upgrades by `kubectl apply` alone, beginning with the manifests and the program of the release.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

install_the_release() {
    old_program=$(old_build "$RELEASE")/chatterbox
    extract_revision "$RELEASE" "$work/released" k8s
    # The release's overlay names this tag.
    lab image "$old_program" "$IMAGE:$("$old_program" --version | cut -d ' ' -f 2)"
    AUTHORITY=$work/authority CHATTERCTL=$old_program "$work/released/k8s/cluster.sh" certificates
    OVERLAY=prod "$work/released/k8s/cluster.sh" up
    create_owner
    holds "$(chat Cem 'in the release')" 'Cem: in the release'
    kube create job --from=cronjob/backup backup-now
    kube wait --for=condition=complete job/backup-now --timeout=120s
    # The autoscaler adds the second gateway.
    kube wait --for=jsonpath='{.status.readyReplicas}'=2 deployment/gateway --timeout=120s
}

apply_tag() {
    use_tag "$1"
    kubectl apply -k "$work/k8s/overlays/prod" >/dev/null
}

upgrade_to() {
    apply_tag "$1"
    rolled_out
    runs_only "$IMAGE:$1"
}

survive_a_missing_image() {
    use_tag missing
    refuses 'roll back that change' env READY_SECONDS=60 OVERLAY=prod "$work/k8s/cluster.sh" up
    use_tag next
    production up
    rolled_out
    runs_only "$IMAGE:next"
}

# Kubernetes alone would stop replica-2 here, and with it the chat.
refuse_an_update_while_a_voter_is_down() {
    machine=$(node_of replica-0)
    kubectl cordon "$machine"
    kube delete pod replica-0
    kube wait --for=jsonpath='{.status.readyReplicas}'=2 statefulset/replica --timeout=60s
    refuses 'a replica is not ready' kube rollout restart statefulset/replica
    # An apply that changes nothing passes.
    apply_tag next
    kube annotate statefulset replica chatterbox/update-anyway=yes
    kube set image statefulset/replica "replica=$IMAGE:current" --dry-run=server
    kube annotate statefulset replica chatterbox/update-anyway-
    kubectl uncordon "$machine"
    rolled_out
}

restore_a_backup_of_the_release() {
    cluster backup
    [ "$(cluster backups | wc -l)" = 2 ] || fail "there are not two backups: $(cluster backups)"
    holds "$(chat Dora 'after the backups')" 'Dora: after the backups'
    answering restore "BACKUP=$(cluster backups | head -n 1)" restore
    open_sign_up
    room=$(chat Eve 'after the restore')
    holds "$room" 'Cem: in the release' 'Eve: after the restore'
    ! print "$room" | grep -q Dora || fail "a later message is in the restored chat"
}

story_upgrade() {
    SPACE=chatterbox
    step "upgrade: install $RELEASE" install_the_release
    measured "upgrade: from $RELEASE" upgrade_to current
    step "upgrade: open sign-up" open_sign_up
    measured "upgrade: kubectl apply of a new tag" upgrade_to next
    measured "upgrade: an image that does not start" survive_a_missing_image
    measured "upgrade: while a voter is down" refuse_an_update_while_a_voter_is_down
    measured "upgrade: make k8s-roll" cluster roll
    step "upgrade: a backup of $RELEASE" restore_a_backup_of_the_release
    remove_installation
}
