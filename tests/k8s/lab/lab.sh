#!/bin/sh
# A throw-away Kubernetes with several nodes on this machine. README.md beside this file describes it.
set -eu

code=$(realpath "$(dirname "$0")")
LAB=$(realpath --canonicalize-missing "${LAB:-/var/tmp/chatterbox-lab}")
caller=$PWD
cd "$code/../../.."
. tests/support/tools.sh
. tests/k8s/lab/layout.sh
. tests/k8s/lab/machine.sh
# Before the machine's own programs, because kubectl must match the version of the server.
PATH=$LAB/bin:$PWD/target/tools/bin:$PATH
cd "$caller"
export LAB KUBECONFIG="$LAB/kubeconfig"

DEFAULT_NODES=3
# The path of a node's socket must fit into the 108 bytes of a socket address.
MAX_PATH_LENGTH=70

usage() {
    cat >&2 <<TEXT
usage: lab.sh COMMAND        (the state is in \$LAB: $LAB)
  up [NODES]                 starts the lab, more nodes (up to $MAX_NODES), or nodes that are off
  env                        prints the variables for its users: eval "\$(lab.sh env)"
  image PROGRAM NAME...      makes an image from a built program and puts it on all nodes
  load IMAGE [NAME...]       puts an image of the Docker engine on all nodes
  cut N | mend N             pulls the cable of node N, or plugs it in
  off N                      ends all processes of node N at once
  check                      fails if a daemon has crashed or network rules could not be loaded
  down                       removes the lab with all its data
TEXT
    exit 2
}

exists() { [ -e "$LAB/nodes" ] && [ -e "$LAB/code/host.sh" ]; }
need_lab() { is_on 0 || fail "no lab runs in $LAB; start it with 'lab.sh up', or set LAB"; }
nodes() { cat "$LAB/nodes"; }

# need_number VALUE HIGHEST WHAT
need_number() {
    case $1 in [1-9]) [ "$1" -gt "$2" ] || return 0 ;; esac
    fail "'$1' is no $3; choose 1 to $2"
}

need_node() {
    need_lab
    need_number "$1" "$(nodes)" "node of this lab"
}

# A node that was off only briefly still has the condition Ready of its previous run.
is_ready() {
    state=$(kubectl --request-timeout=5s get node "node-$1" --output \
        'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{end} {.spec.taints[*].key}') ||
        return 1
    print "$state"
    case $state in
    *node.kubernetes.io/not-ready* | *node.kubernetes.io/unreachable*) return 1 ;;
    True*) [ "$(date +%s --date "$(print "$state" | cut -d' ' -f2)")" -ge "$(cat "$LAB/node-$1/started")" ] ;;
    *) return 1 ;;
    esac
}

# resolves [COMMAND…]: asks by the Service's address, so that an answer also proves kube-proxy's rules.
resolves() { "$@" timeout 2 busybox nslookup -type=a kubernetes.default.svc.cluster.local "$NAME_SERVICE"; }

up() {
    case $LAB in
    *[!A-Za-z0-9/._-]* | /run/* | /var/log/*) fail "LAB=$LAB: choose a path of letters, digits and ._- outside /run and /var/log" ;;
    esac
    [ "${#LAB}" -le "$MAX_PATH_LENGTH" ] || fail "LAB=$LAB: choose a path of at most $MAX_PATH_LENGTH characters"
    [ $# = 0 ] || need_number "$1" "$MAX_NODES" "number of nodes"
    if exists; then
        is_on 0 || fail "the control plane of the lab in $LAB has ended; remove the lab with 'lab.sh down'"
        [ "${1:-0}" -le "$(nodes)" ] || echo "$1" >"$LAB/nodes"
    else
        check_machine
        make_state
        echo "${1:-$DEFAULT_NODES}" >"$LAB/nodes"
        make_certificates
        make_switch
        start_host 0
    fi
    # The enforcers of the nodes need the rights that objects.yaml grants before this Service.
    await "the control plane" kubectl --request-timeout=5s get service kube-dns --namespace kube-system
    for node in $(seq "$(nodes)"); do is_on "$node" || start_host "$node"; done
    for node in $(seq "$(nodes)"); do
        if is_plugged_in "$node"; then
            await "node-$node to be Ready" is_ready "$node"
            await "names on node-$node" resolves nsenter --net --target "$(process_of "$node")"
        else
            print "node-$node stays cut off."
        fi
    done
    await "the machine's way to Services" resolves
    await "Traefik" busybox nc -w 2 "$INGRESS" 80 -e true
    await "the default service account" kubectl get serviceaccount default --namespace default
    print "The lab runs with $(nodes) nodes: eval \"\$($0 env)\""
}

print_env() {
    need_lab
    print "export KUBECONFIG='$KUBECONFIG'"
    print "export PATH='$LAB/bin':\"\$PATH\""
    print "export LAB_INGRESS=$INGRESS"
    print "export LAB_MACHINE=$MACHINE"
}

images() {
    need_lab
    "$LAB/python" -B "$code/images.py" "$@"
}

# cable NUMBER SETTING…
cable() {
    node=$1
    shift
    need_node "$node"
    is_on "$node" || fail "node-$node is off; start it with 'lab.sh up'"
    on_switch ip link set "node-$node" "$@"
}

check() {
    need_lab
    for node in $(seq "$(nodes)"); do
        # `off` removes this file.
        [ ! -e "$LAB/node-$node/process" ] || is_on "$node" || fail "node-$node has crashed; see $LAB/node-$node/log"
    done
    [ ! -s "$LAB/failures" ] || fail "daemons of the lab have crashed ($LAB/failures):
$(tail -n 30 "$LAB/failures")"
}

[ "$(id -u)" = 0 ] || impossible "only root can start containers"
case ${1:-}:$# in
up:[12])
    shift
    up "$@"
    ;;
env:1) print_env ;;
image:[12] | load:1) usage ;;
image:*)
    shift
    need strip
    [ -f "$1" ] || fail "there is no program $1"
    images program "$@"
    ;;
load:*)
    shift
    need docker
    images docker "$@"
    ;;
cut:2) cable "$2" nomaster ;;
mend:2) cable "$2" master switch ;;
off:2)
    need_node "$2"
    stop_host "$2"
    rm -f "$LAB/node-$2/process"
    ;;
check:1) check ;;
down:1) if exists; then remove_lab; else print "There is no lab in $LAB."; fi ;;
*) usage ;;
esac
