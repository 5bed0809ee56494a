# Continuous archiving: a wrong retention policy is undone, an encrypted backup is restored, and the
# archiver leaves a lost node.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

# new_key FILE: prints the public key.
new_key() { "$program" backup keygen --output "$1" >&2 && "$program" backup keygen --confirm "$1"; }

# with_key FILE WORD…: runs cluster.sh with a private key, and confirms a restore.
with_key() (
    export IDENTITY="$work/$1"
    shift
    print restore | cluster "$@"
)

old_messages_are() { [ "$(as_owner GET '/search?q=minutes' | grep -c 'of 2020')" = "$1" ]; }
timelines_are() { [ "$(cluster archive list | grep -c '^Timeline')" = "$1" ]; }
archiver_nodes() {
    kube get pods --selector=app.kubernetes.io/component=archiver --field-selector=status.phase=Running \
        --output=jsonpath='{range .items[*]}{.spec.nodeName}{"\n"}{end}'
}
has_archiver_beside() { archiver_nodes | grep -vx "$1"; }

turn_archiving_on() {
    refuses 'archive.url' cluster archive list
    recipient=$(new_key "$work/key.txt")
    helm upgrade chat k8s/chart --namespace "$SPACE" --reuse-values --wait \
        --set "archive.url=s3://backups/archive,backups.recipients={$recipient}"
    within 60 timelines_are 1
}

# Only an import can create a message that is old enough to expire.
import_an_old_message() {
    sign_in_owner
    as_owner POST '/import?format=mattermost&mode=import' --data-binary @- <<'EXPORT'
{"type": "version", "version": 1}
{"type": "team", "team": {"name": "old", "display_name": "old", "type": "O", "allow_open_invite": true}}
{"type": "channel", "channel": {"team": "old", "name": "board", "display_name": "board", "type": "O"}}
{"type": "user", "user": {"username": "ned", "teams": [{"name": "old", "channels": [{"name": "board"}]}]}}
{"type": "post", "post": {"team": "old", "channel": "board", "user": "ned", "message": "minutes of 2020", "create_at": 1600000000000}}
EXPORT
    within 20 old_messages_are 1
}

set_a_wrong_policy() {
    holds "$(chat Oli 'before the policy')" 'Oli: before the policy'
    as_owner PUT /retention --json "{\"cid\": \"$(new_cid)\", \"days\": 1}"
    holds "$(chat Pam 'after the policy')" 'Pam: after the policy'
    within 120 old_messages_are 0
    cluster backup
    backup=$(cluster backups)
}

# Searches the Kubernetes objects, and the disks and logs of all nodes.
has_no_private_key() {
    grep '^AGE-SECRET-KEY-' "$work/key.txt" >"$work/secret"
    ! kube get all,configmaps --output=yaml | grep -qFf "$work/secret" || return 1
    ! grep -rlsFf "$work/secret" --devices=skip --exclude-dir=containerd "${LAB:-/var/tmp/chatterbox-lab}" | grep . || return 1
    ! kube get pods --output=name | grep disk-
}

undo_the_policy() {
    entry=$(with_key key.txt archive list --audit | awk '/retention/ { print $1; exit }')
    before=$(pod_ids)
    new_key "$work/wrong.txt"
    refuses IDENTITY cluster archive restore
    refuses 'Nothing was changed' with_key wrong.txt archive restore
    holds "$(with_key key.txt archive restore --before-audit "$entry" --dry-run)" 'messages: 1'
    [ "$(pod_ids)" = "$before" ] || fail "a dry run or a rejected restore has stopped replicas"
    with_key key.txt archive restore --before-audit "$entry"
    room=$(chat Quin 'after the restore')
    holds "$room" 'Oli: before the policy' 'Quin: after the restore'
    ! print "$room" | grep -q Pam || fail "a later message is in the restored chat"
    within 20 old_messages_are 1
    holds "$(as_owner GET /retention)" '"days":0'
    within 60 timelines_are 2
    with_key key.txt archive check
    chat_status --json | grep -q '"restore_tested_ms":[1-9]' || fail "the test restore was not recorded"
}

restore_an_encrypted_backup() {
    refuses IDENTITY answering restore "BACKUP=$backup" restore
    (export BACKUP="$FOLDER/$backup" && with_key key.txt restore)
    holds "$(chat Rae 'after the backup')" 'Pam: after the policy' 'Rae: after the backup'
    within 30 has_no_private_key
}

lose_the_archiver_node() {
    lost=$(archiver_nodes)
    lab cut "${lost#node-}"
    # Kubernetes needs up to 50 s to notice.
    within 90 has_archiver_beside "$lost"
    lab mend "${lost#node-}"
    kubectl wait --for=condition=Ready "node/$lost" --timeout=120s
}

story_archive() {
    SPACE=chat
    step "archive: a bucket" start_bucket
    step "archive: helm install" install_with_bucket
    step "archive: turn it on" turn_archiving_on
    step "archive: an old message" import_an_old_message
    step "archive: a wrong retention policy" set_a_wrong_policy
    step "archive: restore to just before it" undo_the_policy
    step "archive: an encrypted backup" restore_an_encrypted_backup
    step "archive: a lost node" lose_the_archiver_node
    remove_installation
    # The next story starts with an empty bucket.
    kill "$bucket"
    wait "$bucket" || true
    bucket=''
}
