# The mounts and daemons of a node, sourced by host.sh.
# shellcheck shell=sh disable=SC2154

socket=$home/containerd.sock
# The weight of eight processes. By default all pods together would weigh as much as one kubelet.
CPU_SHARES=8192

# The kubelet and the network plugins use these paths whatever their settings are.
mount_disks() {
    for path in /var/lib/kubelet /var/lib/cni /var/log; do
        mkdir -p "$home/disk$path"
        mount --bind "$home/disk$path" "$path"
    done
}

# The kubelet insists on writing these settings of the whole machine, so it gets copies.
shield_sysctls() {
    for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops \
        kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
        [ -e "/proc/sys/$setting" ] || continue
        cat "/proc/sys/$setting" >"/run/${setting##*/}"
        mount --bind "/run/${setting##*/}" "/proc/sys/$setting"
    done
}

make_cgroups() {
    # shellcheck disable=SC2013
    for hierarchy in $(awk '$3 == "cgroup" { print $2 }' /proc/self/mounts); do
        for group in "$hierarchy/$CGROUP" "$hierarchy/$CGROUP/$name"; do
            mkdir -p "$group"
            # A new cpuset has no processors and no memory.
            for file in cpuset.cpus cpuset.mems; do
                [ ! -e "$group/$file" ] || cat "$hierarchy/$file" >"$group/$file"
            done
        done
        [ ! -e "$hierarchy/cpu.shares" ] || echo "$CPU_SHARES" >"$hierarchy/$CGROUP/cpu.shares"
    done
}

start_containerd() {
    mkdir -p "$home/cni"
    cat >"$home/cni/pods.conflist" <<JSON
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$(pod_range "$number")"}}]}
JSON
    cat >"$home/containerd.toml" <<TOML
version = 2
root = "$home/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
  address = "$socket"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/pause:local"
  stats_collect_period = 300
  # In some sandboxes even root may not lower it.
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "$home/cni"
TOML
    daemon containerd containerd --config "$home/containerd.toml"
    await containerd ctr --address "$socket" version
}

start_kubelet() {
    echo "nameserver $NAME_SERVER" >"$home/resolv.conf"
    cat >"$home/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: $LAB/pki/ca.crt}}
cgroupDriver: cgroupfs
cgroupRoot: /$CGROUP/$name
clusterDNS: [$NAME_SERVICE]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix://$socket
failCgroupV1: false
failSwapOn: false
resolvConf: $home/resolv.conf
volumePluginDir: $home/plugins
# A full disk of the machine must not evict pods, or delete images that no registry could give back.
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
# Measuring disks costs processor time, which tests that measure pauses need.
localStorageCapacityIsolation: false
volumeStatsAggPeriod: -1s
YAML
    daemon kubelet kubelet --config "$home/kubelet.yaml" --kubeconfig "$home/kubelet.conf" \
        --node-ip "$address" --housekeeping-interval 60s
}

mount_disks
shield_sysctls
# Volumes that the kubelet mounts must reach containers. The mounts are already apart from the machine's.
mount --make-rshared /
make_cgroups
start_containerd
"$LAB/python" images.py restore "$name"
await "the API server" api_is_ready
daemon policies "$LAB/python" enforcer.py "$name" "$NAME_SERVER"
# No pod may run before the policies apply.
await "the network policies" iptables --table security --list-rules ingress
start_kubelet
start_proxy
