# How the stories use a chat on Kubernetes, and see what happens to it.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

# What the manual promises for upgrades and drains.
PAUSE_MAX_MS=2000
OWNER_PASSWORD='seven lanterns in the harbour'

kube() { kubectl --namespace "$SPACE" "$@"; }
cluster() { "$work/k8s/cluster.sh" "$@"; }
value() { kube get "$1" --output=jsonpath="$2"; }
node_of() { value "pod/$1" '{.spec.nodeName}'; }
pod_ids() { kube get pods --selector=app.kubernetes.io/component=replica --output=jsonpath='{.items[*].metadata.uid}'; }
gateway_url() { print "http://$(value service/gateway '{.spec.clusterIP}')"; }
chat_status() { kube exec replica-1 -- /usr/local/bin/chatterbox status --replica http://replica-1:1061 "$@"; }

# within SECONDS COMMAND…: waits until the command succeeds.
within() {
    within_until=$(($(date +%s) + $1))
    shift
    until "$@" >"$work/attempt" 2>&1; do
        [ "$(date +%s)" -lt "$within_until" ] || fail "failed for too long: $*
$(cat "$work/attempt")"
        sleep 2
    done
}

# answering WORD VARIABLE=VALUE COMMAND: a command of cluster.sh that asks before it acts.
answering() { print "$1" | env KEEP_ACCESS=1 "$2" "$work/k8s/cluster.sh" "$3"; }

new_cid() { python3 -c 'import time, uuid; print(uuid.UUID(f"{int(time.time() * 1000):012x}7{uuid.uuid4().hex[13:]}"))'; }
await_gateway() { within 60 curl --fail --silent --max-time 2 "$(gateway_url)/health/ready"; }

# credentials NAME [INVITATION]: prints the body of a sign-up or sign-in.
credentials() {
    printf '{"cid": "%s", "name": "%s", "password": "%s"%s}' "$(new_cid)" "$1" "$OWNER_PASSWORD" \
        "${2:+, \"invitation\": \"$2\"}"
}

# post URL BODY CURL-OPTION…: prints the response with its headers.
post() (
    url=$1 body=$2
    shift 2
    curl --silent --show-error --include --insecure --noproxy '*' --max-time 30 --json "$body" "$@" "$url"
)

# Reads text with a setup link, and prints the link's secret.
secret_of_link() { sed -n 's|.*/#/invitation/||p'; }

# create_owner [SECRET]
# COMPAT(1.1): only 1.1.0 needs no setup link. Make SECRET required, and pass it in the stories `upgrade` and `chart`.
create_owner() {
    await_gateway
    holds "$(post "$(gateway_url)/api/v1/sign-up" "$(credentials Mia "${1:-}")")" '"role":"owner"'
}

sign_in_owner() {
    await_gateway
    owner_token=$(post "$(gateway_url)/api/v1/sign-in" "$(credentials Mia)" | sed -n 's/.*chatterbox_session=\([^;]*\).*/\1/p')
}

# as_owner METHOD PATH CURL-OPTION…
as_owner() (
    method=$1 path=$2
    shift 2
    curl --silent --show-error --fail-with-body --noproxy '*' --request "$method" \
        --header "Authorization: Bearer $owner_token" "$@" "$(gateway_url)/api/v1$path"
)

# Lets the stories' users sign up without an invitation.
open_sign_up() {
    sign_in_owner
    as_owner PATCH /settings --json "{\"cid\": \"$(new_cid)\", \"sign_up\": \"open\"}"
}

# chat NAME TEXT: sends the text to #general and prints the room.
chat() {
    await_gateway
    send_line "$2" env HOME="$work" XDG_CONFIG_HOME="$work" "$program" chat --url "$(gateway_url)" --name "$1"
}

# voters_are NUMBER: succeeds if so many replicas vote, and all of them answer.
voters_are() {
    seen=$(chat_status --json) && print "$seen" | grep -q "\"up\":$1[,}]" && print "$seen" | grep -q "\"voters\":$1[,}]"
}

rolled_out() {
    for object in statefulset/membership statefulset/replica deployment/gateway; do
        kube rollout status "$object" --timeout="${READY_SECONDS}s"
    done
    # People move to another gateway only when theirs ends.
    within 60 no_pod_ends
}

no_pod_ends() { [ -z "$(kube get pods --output=jsonpath='{.items[*].metadata.deletionTimestamp}')" ]; }

# runs_only IMAGE: all pods of the services have this image.
runs_only() {
    images=$(kube get pods --selector='app.kubernetes.io/component in (membership, replica, gateway)' \
        --output=jsonpath='{range .items[*]}{.spec.containers[0].image}{"\n"}{end}' | sort -u)
    [ "$images" = "$1" ] || fail "the pods run $images, not $1"
}

# under_load NAME PAUSE-IN-MS COMMAND…: runs the command while eight people chat and send files. No
# message may be lost, doubled or reordered, and sending may not pause for longer.
under_load() {
    load_name=$1 load_out=$(mktemp -d "$work/load.XXXXXX")
    target/debug/checked-load --gateway "$(gateway_url)" --out "$load_out/run" --pause-max-ms "$2" \
        >"$load_out/said" 2>&1 &
    load=$!
    shift 2
    within 60 grep -x ready "$load_out/said"
    "$@"
    kill -TERM "$load"
    wait "$load" || fail "$load_name: $(cat "$load_out/said")"
    load=''
    print "$load_name: $(grep '^acknowledged=' "$load_out/said")" | tee -a "$work/pauses"
}

# measured NAME COMMAND…: a step that may pause sending only as long as the manual promises.
measured() {
    measured_name=$1
    shift
    step "$measured_name" under_load "$measured_name" "$PAUSE_MAX_MS" "$@"
}

# Removes the installation with its disks, and its objects that have no namespace.
remove_installation() {
    kubectl delete validatingadmissionpolicies,validatingadmissionpolicybindings --all
    kubectl delete namespace "$SPACE" --timeout=120s
}
