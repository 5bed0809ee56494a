#!/bin/sh
# Compares the answers of a real gateway with the description of the HTTP API, by Schemathesis as the owner of
# the workspace. It sends random requests for SECONDS_MAX=40.
#
#   schema.sh [OPTION…]  options of `schemathesis run`, such as --seed 7 or --include-path /search
#
# Needs Python and PyPI; with WHERE_POSSIBLE=1 it succeeds with a message if one is missing. It starts
# target/debug/chatterbox, and sends nothing to other hosts.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

PORT=${PORT:-1350}
SECONDS_MAX=${SECONDS_MAX:-40}
URL=http://127.0.0.1:$PORT/api/v1
program=$PWD/target/debug/chatterbox
venv=$PWD/target/api-venv
[ -x "$program" ] || fail "$program is missing: cargo test --no-run"
work=$(mktemp -d)
stop() {
    "$program" down --data "$work/data" >/dev/null 2>&1 || true
    rm -rf "$work"
}
trap stop EXIT
trap 'exit 1' HUP INT TERM

need curl
python_venv "$venv" schemathesis==4.32.5

# The limits protect a gateway from what this test does.
start() {
    env CHATTERBOX_TRIAL=1 CHATTERBOX_GATEWAY_ARGON2_MEMORY_KIB=8 CHATTERBOX_GATEWAY_ARGON2_PASSES=1 \
        CHATTERBOX_GATEWAY_SENDS_PER_SECOND=100000 CHATTERBOX_GATEWAY_SENDS_BURST=100000 \
        CHATTERBOX_GATEWAY_SIGN_UPS_PER_SECOND=100000 \
        CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE=100000 \
        CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS=100000 \
        CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ADDRESS=100000 \
        "$program" up --replicas 1 --gateways 1 --port "$PORT" --data "$work/data"
}

sign_up() {
    TOKEN=$(curl -si "$URL/sign-up" -H 'Content-Type: application/json' \
        -d '{"cid":"019aaf3e-6b7c-7a00-8000-000000000001","name":"Ana"}' |
        sed -n 's/.*chatterbox_session=\([^;]*\).*/\1/p')
    [ -n "$TOKEN" ] || fail "the sign-up failed"
}

# A `min_slot` that the cluster has not reached is answered with 503 after some seconds. A request with the
# `cid` of another one gets the answer of that one.
settings() {
    cat >"$work/schemathesis.toml" <<END
hooks = "$work/hooks.py"

[parameters]
"query.min_slot" = 0
END
    cat >"$work/hooks.py" <<'END'
import re
import uuid

import schemathesis

schemathesis.serializer.alias("application/offset+octet-stream", "application/octet-stream")


@schemathesis.hook
def before_call(context, case, kwargs):
    body = case.body
    if isinstance(body, dict) and re.fullmatch("[-0-9a-f]{14}7[-0-9a-f]{21}", str(body.get("cid"))):
        cid = str(uuid.uuid4())
        case.body = {**body, "cid": f"{cid[:14]}7{cid[15:]}"}
END
}

# Not whether the gateway refuses all that the description does not allow, and nothing else: it cannot
# express, for example, that a message needs a text or a file.
CHECKS=not_a_server_error,status_code_conformance,content_type_conformance
CHECKS=$CHECKS,response_headers_conformance,response_schema_conformance,ignored_auth
CHECKS=$CHECKS,unsupported_method,allow_header_conformance,use_after_free,ensure_resource_availability

# Without what has the gateway send requests to invented addresses, and without what would end the session.
check() {
    (cd "$work" && "$venv/bin/schemathesis" --config-file "$work/schemathesis.toml" run \
        "$URL/openapi.json" --url "$URL" --header "Authorization: Bearer $TOKEN" \
        --exclude-path /me/push --exclude-path-regex '^/(outgoing-hooks|rooms/[{]room[}]/commands)' \
        --exclude-path /sign-out --exclude-path /me/deactivate --exclude-path '/me/sessions/{id}' \
        --checks "$CHECKS" --phases fuzzing --max-time "$SECONDS_MAX" --seed 1 --workers 2 \
        --warnings off "$@")
}

step "API: cluster" start
sign_up
settings
step "API: answers" check "$@"
step "API: deep check" "$program" verify --deep --data "$work/data"
report_steps
