#!/bin/sh
# Starts coturn in the `turn` container of compose.yaml. The secret goes into a file, because every user of the
# machine can read a process's arguments.
set -eu

: "${CHATTERBOX_GATEWAY_TURN_SECRET:?see docs/operate/turn.md}" "${CHATTERBOX_TURN_IP:?see docs/operate/turn.md}"
own=$(hostname -I | cut -d ' ' -f 1)

umask 077
cat "$(dirname "$0")/turnserver.conf" - >/tmp/turnserver.conf <<TEXT
static-auth-secret=$CHATTERBOX_GATEWAY_TURN_SECRET
relay-ip=$own
external-ip=$CHATTERBOX_TURN_IP/$own
no-tls
log-file=stdout
pidfile=/tmp/turnserver.pid
userdb=/tmp/turndb
TEXT
exec turnserver -c /tmp/turnserver.conf
