# A lost machine, and restores: refused ones, an interrupted one, and one from S3 into a new cluster.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

BUCKET_PORT=19000
FOLDER=s3://backups/chat

bucket_url() { print "http://$LAB_MACHINE:$BUCKET_PORT"; }

start_bucket() {
    s3_server
    target/s3-venv/bin/moto_server --host "$LAB_MACHINE" --port "$BUCKET_PORT" >"$work/bucket.log" 2>&1 &
    bucket=$!
    within 60 curl --fail --silent --noproxy '*' --request PUT "$(bucket_url)/backups"
}

# install_with_bucket OPTION…
install_with_bucket() {
    kubectl create namespace "$SPACE"
    kube create secret generic backup-s3 --from-literal=AWS_ACCESS_KEY_ID=test --from-literal=AWS_SECRET_ACCESS_KEY=test
    install_chart k8s/chart current \
        --set "backups.s3.url=$FOLDER,backups.s3.endpoint=$(bucket_url),backups.s3.existingSecret=backup-s3" \
        --set backups.s3.region=us-east-1,backups.s3.unencrypted=true,membership.settings.change_pause_ms=3000 "$@"
    create_owner "$(kube exec membership-0 -- /usr/local/bin/chatterbox setup-link | secret_of_link)"
    open_sign_up
}

back_up() {
    holds "$(chat Gus 'before the backup')" 'Gus: before the backup'
    under_load "disasters: a backup" "$PAUSE_MAX_MS" cluster backup
    backup=$(cluster backups)
    holds "$(chat Hal 'after the backup')" 'Hal: after the backup'
}

refuse_restores_that_cannot_run() {
    before=$(pod_ids)
    (cd "$work" && BACKUP=$backup k8s/cluster.sh download)
    cp -r "$work/$backup" "$work/damaged"
    printf damage | dd of="$work/damaged/state.db" bs=1 seek=5000 conv=notrunc status=none
    refuses 'Nothing was changed' answering restore "BACKUP=$work/damaged" restore
    refuses 'has no backup' answering restore BACKUP=2020-01-01T03-00-00Z restore
    refuses "$backup" answering restore "BACKUP=$FOLDER" restore
    refuses 'Nothing was changed' answering no "BACKUP=$backup" restore
    [ "$(pod_ids)" = "$before" ] || fail "a refused restore has stopped replicas"
}

is_not_ready() { [ "$(kubectl get node "$1" --output=jsonpath='{.status.conditions[?(@.type=="Ready")].status}')" != True ]; }

# The worst machine to lose has membership and the backups, and as one of three also a replica.
move_membership_to_the_backups() {
    machine=$(value persistentvolumeclaim/backups '{.metadata.annotations.volume\.kubernetes\.io/selected-node}')
    [ "$(node_of membership-0)" != "$machine" ] || return 0
    kubectl cordon --selector="kubernetes.io/hostname!=$machine"
    kube delete --wait=false persistentvolumeclaim/data-membership-0
    kube delete pod membership-0
    within 120 kube wait --for=condition=Ready pod/membership-0
    kubectl uncordon --selector="kubernetes.io/hostname!=$machine"
}

lose_a_machine() {
    lost=$(node_of membership-0)
    refuses 'is ready' answering "$lost" "MACHINE=$lost" replace-machine
    lab cut "${lost#node-}"
    within 120 is_not_ready "$lost"
    holds "$(cluster status 2>&1)" "MACHINE=$lost"
    refuses 'replace-machine' answering restore "BACKUP=$backup" restore
    refuses 'Add one' answering "$lost" "MACHINE=$lost" replace-machine
    lab up 4
    lab off "${lost#node-}"
    answering "$lost" "MACHINE=$lost" replace-machine
    kubectl delete node "$lost"
    cluster status
    cluster backup
    # The claim `backups` was made again behind Helm's back.
    helm upgrade chat k8s/chart --namespace "$SPACE" --reuse-values
}

restore_and_return() {
    BACKUP=$work/$backup "$work/k8s/cluster.sh" upload
    answering restore "BACKUP=$backup" restore
    room=$(chat Ida 'after the restore')
    holds "$room" 'Gus: before the backup' 'Ida: after the restore'
    ! print "$room" | grep -q Hal || fail "a later message is in the restored chat"
    answering undo-restore BACKUP= undo-restore
    holds "$(chat Jon 'after the way back')" 'Hal: after the backup' 'Jon: after the way back'
}

has_stopped() { [ "$(value statefulset/replica '{.spec.replicas}')" = 0 ]; }

interrupt_a_restore() {
    rolled_out
    print restore >"$work/answer"
    BACKUP=$backup "$work/k8s/cluster.sh" restore <"$work/answer" >"$work/interrupted" 2>&1 &
    restoring=$!
    within 120 has_stopped
    kill -TERM "$restoring"
    if wait "$restoring"; then fail "the restore has ended before the signal"; fi
    holds "$(cat "$work/interrupted")" 'cluster.sh undo-restore'
    refuses 'undo-restore' cluster status
    answering undo-restore BACKUP= undo-restore
    holds "$(chat Kim 'after the interruption')" 'Jon: after the way back' 'Kim: after the interruption'
    # The restores have changed the sizes behind Helm's back.
    helm upgrade chat k8s/chart --namespace "$SPACE" --reuse-values --set gateway.replicas=3
}

restore_from_the_bucket() {
    remove_installation
    SPACE=new-chat
    install_with_bucket --set replica.storage.accessMode=ReadWriteOncePod
    answering restore "BACKUP=$FOLDER/$backup" restore
    holds "$(chat Lea 'in the new cluster')" 'Gus: before the backup' 'Lea: in the new cluster'
    rolled_out
    voters_are 3
    # The restore must leave the number of replicas to Helm.
    helm template chat k8s/chart --namespace "$SPACE" --show-only templates/replica.yaml \
        --set replica.storage.accessMode=ReadWriteOncePod,standbys=1 |
        kube apply --server-side --field-manager=helm --dry-run=server --filename=-
    # A backup reads every file, and says if one is missing.
    made=$(cluster backup)
    ! print "$made" | grep incomplete || fail "files are missing"
}

story_disasters() {
    SPACE=chat
    step "disasters: a bucket" start_bucket
    step "disasters: helm install" install_with_bucket --set membership.settings.replace_after_ms=15000
    step "disasters: a backup" back_up
    step "disasters: restores that cannot run" refuse_restores_that_cannot_run
    step "disasters: membership beside the backups" move_membership_to_the_backups
    # Those whose gateway was on that machine wait until Kubernetes takes it out of the Service.
    step "disasters: a lost machine" under_load "disasters: a lost machine" 60000 lose_a_machine
    step "disasters: a restore and the way back" restore_and_return
    step "disasters: an interrupted restore" interrupt_a_restore
    step "disasters: from S3 into a new cluster" restore_from_the_bucket
    remove_installation
}
