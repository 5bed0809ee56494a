#!/bin/sh
# Sets up a private project room: project-room.sh NAME TOPIC [MEMBER...]
# Needs curl and jq. Set CHATTERBOX_URL, and CHATTERBOX_TOKEN to a personal access token with write access.
set -eu
server=${CHATTERBOX_URL%/}
response=$(mktemp)
trap 'rm "$response"' EXIT

# A UUIDv7: the time in milliseconds, then random digits.
new_cid() {
    printf '%012x%s\n' "$(($(date +%s) * 1000))" "$(od -An -N9 -tx1 /dev/urandom | tr -d ' ')" |
        sed -E 's/(.{8})(.{4})(.{3})(.{3})/\1-\2-7\3-8\4-/'
}

# Prints the response, or fails with the server's error. curl retries after a broken connection or a temporary
# error, but does not wait for an hourly limit to end.
request() {
    status=$(curl --silent --show-error --max-time 20 --retry 5 --retry-all-errors --retry-max-time 60 \
        --output "$response" --write-out '%{http_code}' --header "Authorization: Bearer $CHATTERBOX_TOKEN" "$@") || return
    case $status in
    2??) cat "$response" ;;
    *) echo "status $status: $(cat "$response")" >&2 && return 1 ;;
    esac
}

# change METHOD PATH FIELDS [OPTION OF JQ...]. Retries repeat the same cid, so the change is made once.
change() {
    method=$1 path=$2 fields=$3
    shift 3
    body=$(jq --null-input --arg cid "$(new_cid)" "$@" "{\$cid} + $fields")
    request --request "$method" --header 'Content-Type: application/json' --data "$body" "$server/api/v1$path"
}

name=${1:?usage: project-room.sh NAME TOPIC [MEMBER...]} topic=${2?the topic is missing}
shift 2

users=
for member in "$@"; do
    people=$(request --get --data-urlencode "q=$member" "$server/api/v1/people")
    user=$(printf %s "$people" | jq --arg member "$member" '.people[] | select(.name == $member) | .id')
    users="$users ${user:?nobody is called $member}"
done

# shellcheck disable=SC2016 # jq expands these variables.
{
    room=$(change POST /rooms '{$name, private: true}' --arg name "$name")
    room=$(printf %s "$room" | jq .room)
    change PUT "/rooms/$room/topic" '{$topic}' --arg topic "$topic"
    for user in $users; do
        change POST "/rooms/$room/members" '{$user}' --argjson user "$user"
    done
    message=$(change POST "/rooms/$room/messages" '{body: "Welcome! Please introduce yourself in this thread."}')
    change POST "/rooms/$room/messages/$(printf %s "$message" | jq .seq)/pin" '{on: true}'
} >/dev/null
echo "$server/#/rooms/$room"
