# The lab's addresses and names, and the helpers that its scripts share. A host is the control plane
# (number 0) or a node (1 to MAX_NODES). Each has a directory of its name in $LAB.
# shellcheck shell=sh disable=SC2034

MAX_NODES=5
NETWORK=10.198.0
MACHINE=$NETWORK.1
CONTROL_PLANE=$NETWORK.10
NAME_SERVER=$NETWORK.53
INGRESS=$NETWORK.80
PODS=10.244.0.0/16
INGRESS_POD=10.244.0.80
SERVICES=10.96.0.0/16
NAME_SERVICE=10.96.0.10
# The machine's end of its cable to the switch, and the cgroup of all pods.
LINK=chatterbox-lab
CGROUP=chatterbox-lab
# Enough for a machine that compiles at the same time.
START_SECONDS=180

host_name() { if [ "$1" = 0 ]; then echo control-plane; else echo "node-$1"; fi; }
host_address() { echo "$NETWORK.$((10 + $1))"; }
pod_range() { echo "10.244.$1.0/24"; }
on_switch() { nsenter "--net=$LAB/switch" "$@"; }

route_to_pods_of() { ip route replace "$(pod_range "$1")" via "$(host_address "$1")" ${2:+src "$2"}; }

# await WHAT COMMAND…: waits until the command succeeds, or ends the script with its last output.
await() {
    awaited=$1
    shift
    deadline=$(($(date +%s) + START_SECONDS))
    until last_output=$("$@" 2>&1); do
        if [ "$(date +%s)" -ge "$deadline" ]; then
            printf '%s\nerror: waited %s s for %s; the logs are in %s/*/log\n' \
                "$last_output" "$START_SECONDS" "$awaited" "$LAB" >&2
            exit 1
        fi
        sleep 0.5
    done
}

api_is_ready() { kubectl --request-timeout=5s get --raw /readyz; }
