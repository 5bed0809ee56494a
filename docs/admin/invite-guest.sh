#!/bin/sh
# Prints an invitation link with which one guest joins one room: invitations.md.
set -eu

usage="usage: CHATTERBOX_TOKEN=TOKEN sh invite-guest.sh URL ROOM_NUMBER"
url=${1:?$usage}
room=${2:?$usage}
token=${CHATTERBOX_TOKEN:?$usage}

secret=$(openssl rand -hex 24)
# The id of the request is a UUIDv7: the time in milliseconds, followed by random digits.
cid=$(printf '%012x%s' "$(date +%s)000" "$(openssl rand -hex 9)" |
    sed -E 's/(.{8})(.{4})(.{3})(.{3})(.{12})/\1-\2-7\3-8\4-\5/')

if ! response=$(curl -sS --fail-with-body "${url%/}/api/v1/invitations" \
    -H "Authorization: Bearer $token" -H 'Content-Type: application/json' \
    -d "{\"cid\": \"$cid\", \"secret\": \"$secret\", \"uses\": 1, \"role\": \"guest\", \"room\": $room}"); then
    echo "$response" >&2
    exit 1
fi
echo "${url%/}/#/invitation/$secret"
