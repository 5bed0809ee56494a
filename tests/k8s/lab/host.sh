#!/bin/sh
# Process 1 of a host, in fresh namespaces: prepares its network and mounts, then runs its daemons. When
# this process ends, the kernel ends all others of the host, pods included.
#
#   host.sh NUMBER
set -eu

cd "$(dirname "$0")"
# shellcheck source=tests/k8s/lab/layout.sh
. ./layout.sh

number=$1
name=$(host_name "$number")
address=$(host_address "$number")
home=$LAB/$name

# /proc is still the machine's, so this is the id by which the machine knows this process. The start time
# tells it from a later process with the same id.
record_process() {
    read -r status </proc/self/stat
    echo "$status" | cut -d' ' -f1,22 >"$home/process.new"
    mv "$home/process.new" "$home/process"
    mount -t proc proc /proc
}

# There is no default route, so nothing leaves the lab.
connect() {
    hostname "$name"
    ip link set lo up
    # With a fixed hardware address, the ARP caches of the other hosts stay right after a restart.
    ip link add eth0 address "02:00:0a:c6:00:1$number" type veth peer name "$name" netns "$LAB/switch"
    on_switch ip link set "$name" master switch up
    ip address add "$address/24" dev eth0
    ip link set eth0 up
    # A connection needs a route before kube-proxy's rules can change its destination.
    ip route add "$SERVICES" dev eth0
    for other in $(seq 0 "$MAX_NODES"); do
        [ "$other" = "$number" ] || route_to_pods_of "$other"
    done
    # These settings belong to the network namespace. A redirect would lead the machine past kube-proxy.
    sysctl --quiet --write net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1 \
        net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0
}

# daemon NAME COMMAND…: keeps the command running, and records each of its ends for `lab.sh check`.
daemon() {
    log=$home/log/$1.log
    label=$1
    shift
    while :; do
        result=0
        "$@" >>"$log" 2>&1 || result=$?
        {
            echo "$name: $label ended with status $result at $(date +%T); the end of $log:"
            tail -n 5 "$log"
        } >>"$LAB/failures"
        sleep 2
    done &
}

start_proxy() {
    cat >"$home/kube-proxy.yaml" <<YAML
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: $KUBECONFIG}
clusterCIDR: $PODS
hostnameOverride: $name
# Zero leaves the machine's settings as they are.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
YAML
    daemon kube-proxy kube-proxy --config "$home/kube-proxy.yaml"
}

record_process
connect
mount -t tmpfs tmpfs /run
if [ "$number" = 0 ]; then
    # shellcheck source=tests/k8s/lab/control-plane.sh
    . ./control-plane.sh
else
    # shellcheck source=tests/k8s/lab/node.sh
    . ./node.sh
fi
# A waiting shell also reaps the orphans that process 1 inherits.
wait
