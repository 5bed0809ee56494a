# What the lab adds to the machine, and its removal: the state, the switch and the hosts' processes.
# Sourced by lab.sh.
# shellcheck shell=sh disable=SC2154

# The programs that the lab remembers, so that another checkout uses the same ones.
PROGRAMS="kubeadm kubectl kubelet kube-apiserver kube-controller-manager kube-scheduler kube-proxy etcd coredns traefik"

check_machine() {
    # shellcheck disable=SC2086
    need $PROGRAMS containerd ctr runc iptables conntrack busybox /usr/lib/cni/bridge ip unshare sysctl python3
    [ -d /sys/fs/cgroup/memory ] || impossible "the lab needs cgroup v1, and this machine has only v2"
    [ -e /proc/sys/net/bridge ] || impossible "the lab needs a kernel module: modprobe br_netfilter"
    ! ip link show "$LINK" >/dev/null 2>&1 ||
        fail "another lab runs on this machine: $(cat "/sys/class/net/$LINK/ifalias"); set LAB to use or stop it"
    # `down` deletes the directory.
    [ -z "$(ls -A "$LAB" 2>/dev/null)" ] || fail "$LAB is not empty and holds no lab; set LAB to a new directory"
}

# The hosts run a copy of the scripts, so the checkout may change or go while the lab runs.
make_state() {
    mkdir -p "$LAB/bin"
    chmod 700 "$LAB"
    echo 0 >"$LAB/nodes"
    cp -r "$code" "$LAB/code"
    for program in $PROGRAMS helm; do
        ! have "$program" || ln -s "$(realpath "$(command -v "$program")")" "$LAB/bin/$program"
    done
    ln -s "$(python3 -c 'import sys; print(sys.executable)')" "$LAB/python"
    for directory in /var/lib/kubelet /var/lib/cni; do
        [ ! -d "$directory" ] || continue
        mkdir "$directory"
        echo "$directory" >>"$LAB/mount-points"
    done
    "$LAB/python" -B "$code/images.py" base
}

make_certificates() {
    cat >"$LAB/kubeadm.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $CONTROL_PLANE}
nodeRegistration: {name: control-plane, criSocket: "unix://$LAB/unused.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubelet --version | cut -d' ' -f2)
certificatesDir: $LAB/pki
encryptionAlgorithm: ECDSA-P256
networking: {serviceSubnet: $SERVICES}
YAML
    kubeadm init phase certs all --config "$LAB/kubeadm.yaml" >/dev/null
    for user in super-admin controller-manager scheduler; do
        kubeadm init phase kubeconfig "$user" --config "$LAB/kubeadm.yaml" --kubeconfig-dir "$LAB" >/dev/null
    done
    # Users get a copy, so that a change of its context does not reach the daemons.
    cp "$LAB/super-admin.conf" "$KUBECONFIG"
}

# The switch has a network namespace of its own, where the firewall of a Docker engine does not see it.
make_switch() {
    touch "$LAB/switch"
    unshare "--net=$LAB/switch" sysctl --quiet --write net.bridge.bridge-nf-call-iptables=0
    on_switch ip link add switch up type bridge
    ip link add "$LINK" type veth peer name machine netns "$LAB/switch"
    ip link set "$LINK" alias "$LAB" up
    on_switch ip link set machine master switch up
    ip address add "$MACHINE/24" dev "$LINK"
    ip route add "$SERVICES" via "$CONTROL_PLANE"
    for number in $(seq "$MAX_NODES"); do route_to_pods_of "$number"; done
}

# process_of NUMBER: prints the id of the host's process 1, or fails if the host is off.
process_of() {
    read -r id started 2>/dev/null <"$LAB/$(host_name "$1")/process" || return 1
    [ "$(cut -d' ' -f22 "/proc/$id/stat" 2>/dev/null)" = "$started" ] || return 1
    echo "$id"
}

is_on() { process_of "$1" >/dev/null; }
is_off() { ! is_on "$1"; }
is_plugged_in() { on_switch ip -oneline link show "$(host_name "$1")" | grep -q 'master switch'; }

start_host() {
    name=$(host_name "$1")
    mkdir -p "$LAB/$name/log"
    [ "$1" = 0 ] || kubeadm kubeconfig user --config "$LAB/kubeadm.yaml" --org system:nodes \
        --client-name "system:node:$name" >"$LAB/$name/kubelet.conf"
    date +%s >"$LAB/$name/started"
    on_switch ip link delete "$name" 2>/dev/null || true
    env -i LAB="$LAB" API="$CONTROL_PLANE" KUBECONFIG="$LAB/super-admin.conf" HOME="$LAB/$name" PATH="$PATH" \
        setsid --fork unshare --mount --net --pid --ipc --uts --fork "$LAB/code/host.sh" "$1" \
        </dev/null >>"$LAB/$name/log/host.log" 2>&1
    await "the start of $name" is_on "$1"
    await "the cable of $name" is_plugged_in "$1"
}

# The cable goes first: a machine that loses power does not close its connections.
stop_host() {
    process=$(process_of "$1") || return 0
    on_switch ip link set "$(host_name "$1")" nomaster || true
    kill -KILL "$process"
    await "the end of $(host_name "$1")" is_off "$1"
}

remove_cgroups() {
    for group in /sys/fs/cgroup/*/"$CGROUP"; do
        [ ! -d "$group" ] || find "$group" -depth -type d -exec rmdir {} + || return 1
    done
}

remove_lab() {
    for number in $(seq "$MAX_NODES" -1 0); do stop_host "$number"; done
    # After a restart of the machine, link and cgroups may belong to a lab in another directory.
    if [ "$(cat "/sys/class/net/$LINK/ifalias" 2>/dev/null)" = "$LAB" ]; then
        await "the removal of the cgroups" remove_cgroups
        # The routes go with the link.
        ip link delete "$LINK"
    fi
    ! mountpoint --quiet "$LAB/switch" || umount "$LAB/switch"
    [ ! -e "$LAB/mount-points" ] || xargs rmdir --ignore-fail-on-non-empty <"$LAB/mount-points" || true
    rm -rf --one-file-system "$LAB"
}
