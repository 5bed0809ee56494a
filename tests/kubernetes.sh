#!/bin/sh
# The manual for Kubernetes, followed on a real one: a single node in a network namespace, with its own
# containerd. Chats, restarts all pods, changes from `dev` to `prod`, makes a backup and returns to it.
#
# Needs root, the programs of `make setup`, the image (`make images`, or CHATTERBOX_IMAGE) and a running
# Docker engine to export it. Takes two minutes.
set -eu

cd "$(dirname "$0")/.."
. tests/tools.sh

IP=10.99.0.1
PODS=10.244.0.0/24
NAMESPACE=cbtest-kubernetes
IMAGE=${CHATTERBOX_IMAGE:-chatterbox:local}
[ "$(id -u)" = 0 ] || impossible "only root can start containers"
# Before the machine's own, because kubectl must match the version of the server.
PATH=$PWD/target/tools/bin:$PATH
need docker containerd iptables conntrack busybox /usr/lib/cni/bridge kubelet etcd coredns
docker image inspect "$IMAGE" >/dev/null 2>&1 || impossible "no Docker engine has the image $IMAGE (make images)"
work=$(mktemp -d /var/tmp/kubernetes.XXXXXX)
socket=$work/containerd.sock
# Five minutes for a pod would only hide a failure.
export READY_SECONDS=90

# --- A cluster of one node ----------------------------------------------------------------------

export KUBECONFIG=$work/super-admin.conf
inside() { nsenter "--net=/run/netns/$NAMESPACE" "$@"; }
containers() { inside ctr --address "$socket" --namespace k8s.io "$@"; }

processes='' containerd=''
# start PROGRAM ARGUMENT…: in a session of its own, so that Ctrl+C leaves its end to `cleanup`.
start() {
    setsid nsenter "--net=/run/netns/$NAMESPACE" "$@" >"$work/$1.log" 2>&1 &
    processes="$processes $!"
}

# within SECONDS COMMAND…: waits until the command succeeds.
within() {
    seconds=$1
    shift
    until "$@" >/dev/null 2>&1; do
        seconds=$((seconds - 1))
        [ "$seconds" -gt 0 ] || fail "failed for too long: $*"
        sleep 1
    done
}

cleanup() {
    result=$?
    [ "$result" = 0 ] || tail -n 5 "$work"/*.log
    timeout 60 nsenter "--net=/run/netns/$NAMESPACE" kubectl delete namespace chatterbox >/dev/null 2>&1 || true
    # Their data is not needed again. Without a kubelet, containers stay stopped.
    # shellcheck disable=SC2086
    kill -KILL $processes 2>/dev/null || true
    for task in $(containers tasks list --quiet 2>/dev/null); do
        containers tasks delete --force "$task" >/dev/null 2>&1 || true
    done
    [ -z "$containerd" ] || kill "$containerd"
    wait
    grep -o " $work/[^ ]*" /proc/self/mounts | sort -r | xargs -r umount
    ip netns delete "$NAMESPACE" 2>/dev/null || true
    rm -rf "$work"
}

start_network() {
    ip netns add "$NAMESPACE"
    ip -n "$NAMESPACE" link set lo up
    ip -n "$NAMESPACE" link add node type veth peer name other
    ip -n "$NAMESPACE" address add "$IP/24" dev node
    ip -n "$NAMESPACE" link set other up
    ip -n "$NAMESPACE" link set node up
    # kube-proxy and the pods expect one.
    ip -n "$NAMESPACE" route add default via 10.99.0.254
}

start_control_plane() {
    cat >"$work/kubeadm.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $IP}
nodeRegistration: {name: node}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubelet --version | cut -d' ' -f2)
certificatesDir: $work/pki
YAML
    inside kubeadm init phase certs all --config "$work/kubeadm.yaml"
    inside kubeadm init phase kubeconfig all --config "$work/kubeadm.yaml" --kubeconfig-dir "$work"
    pki=$work/pki
    start etcd --data-dir "$work/etcd" --unsafe-no-fsync
    start kube-apiserver --advertise-address="$IP" --etcd-servers=http://127.0.0.1:2379 --allow-privileged=true \
        --authorization-mode=Node,RBAC --client-ca-file="$pki/ca.crt" \
        --tls-cert-file="$pki/apiserver.crt" --tls-private-key-file="$pki/apiserver.key" \
        --kubelet-client-certificate="$pki/apiserver-kubelet-client.crt" \
        --kubelet-client-key="$pki/apiserver-kubelet-client.key" --kubelet-preferred-address-types=InternalIP \
        --service-account-issuer=https://kubernetes.default.svc --service-account-key-file="$pki/sa.pub" \
        --service-account-signing-key-file="$pki/sa.key" --service-cluster-ip-range=10.96.0.0/16
    within 60 inside kubectl get --raw /readyz
    # For `kubectl exec` and `kubectl logs`.
    inside kubectl create clusterrolebinding admins --clusterrole=cluster-admin --group=kubeadm:cluster-admins
    start kube-controller-manager --kubeconfig="$work/controller-manager.conf" --use-service-account-credentials \
        --service-account-private-key-file="$pki/sa.key" --root-ca-file="$pki/ca.crt" --leader-elect=false
    start kube-scheduler --kubeconfig="$work/scheduler.conf" --leader-elect=false
}

start_node() {
    mkdir "$work/cni"
    cat >"$work/cni/pods.conflist" <<JSON
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "isGateway": true,
 "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "$PODS", "routes": [{"dst": "0.0.0.0/0"}]}}]}
JSON
    cat >"$work/containerd.toml" <<TOML
version = 2
root = "$work/containerd"
state = "$work/state"
[grpc]
  address = "$socket"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/pause:local"
  # In some sandboxes even root may not lower it.
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "$work/cni"
TOML
    start containerd --config "$work/containerd.toml"
    containerd=$! processes=${processes% *}
    echo "nameserver $IP" >"$work/resolv.conf"
    cat >"$work/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: $work/pki/ca.crt}}
cgroupDriver: cgroupfs
clusterDNS: [$IP]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix://$socket
failSwapOn: false
resolvConf: $work/resolv.conf
YAML
    cat >"$work/proxy.yaml" <<YAML
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: $work/super-admin.conf}
clusterCIDR: $PODS
# These settings belong to the machine.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
YAML
    printf '.:53 {\n bind %s\n kubernetes cluster.local {\n kubeconfig %s\n }\n}\n' \
        "$IP" "$work/super-admin.conf" >"$work/Corefile"
    within 30 test -S "$socket"
    load_images
    start kubelet --config "$work/kubelet.yaml" --kubeconfig "$work/kubelet.conf" --hostname-override node \
        --node-ip "$IP" --root-dir "$work/kubelet"
    start kube-proxy --config "$work/proxy.yaml" --hostname-override node
    start coredns -conf "$work/Corefile"
    within 60 inside kubectl wait --for=condition=Ready node/node --timeout=1s
}

# The image under test, and a small one for pause containers and the shell of the backups.
load_images() {
    mkdir -p "$work/busybox/bin"
    cp "$(command -v busybox)" "$work/busybox/bin/"
    for name in $(busybox --list); do ln -s busybox "$work/busybox/bin/$name" 2>/dev/null || true; done
    tar -c -C "$work/busybox" . | docker import --change 'ENV PATH=/bin' --change 'CMD ["sleep", "999999999"]' - chatterbox:pause
    docker save "$IMAGE" chatterbox:pause >"$work/images.tar"
    docker rmi chatterbox:pause
    containers images import "$work/images.tar"
    # Only this node gets the names of the manifests: the machine's own images keep theirs.
    containers images tag docker.io/library/chatterbox:pause docker.io/library/pause:local docker.io/library/busybox:1.37
    [ "$IMAGE" = chatterbox:local ] || containers images tag "docker.io/library/$IMAGE" docker.io/library/chatterbox:local
}

make_disks() {
    cat <<YAML
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
YAML
    for disk in 1 2 3 4 5; do
        mkdir -p "$work/disks/$disk"
        cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk-$disk}
spec:
  capacity: {storage: 50Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: $work/disks/$disk}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node]}]}]
YAML
    done
}

# --- The manual ---------------------------------------------------------------------------------

kube() { inside kubectl --namespace chatterbox "$@"; }
commands() { inside "$work/checkout/k8s/cluster.sh" "$@"; }

# chat NAME TEXT: sends the text to #general and prints the room.
chat() {
    { print "$2"; sleep 2; } |
        kube exec --stdin deployment/gateway -- /usr/local/bin/chatterbox chat --name "$1"
}

try_it() {
    commands up
    holds "$(chat Ana 'hello')" 'Ana: hello'
    commands roll
    kube delete pod replica-0 --now
    holds "$(chat Ben 'two of three')" 'Ana: hello' 'Ben: two of three'
}

go_to_production() {
    # All replicas have to share the only node.
    sed -i '/spread.yaml/d' "$work/checkout/k8s/overlays/prod/kustomization.yaml"
    containers images tag docker.io/library/chatterbox:local \
        registry.example.org/chatterbox:0.1.0
    commands down
    AUTHORITY=$work/authority CHATTERCTL=$program commands certificates
    OVERLAY=prod commands up
    refused=$(kube patch statefulset replica --patch '{"spec": {"replicas": 2}}' 2>&1) &&
        fail "kubectl may remove voters"
    print "$refused" | grep -q 'this would stop voters' || fail "$refused"
    holds "$(chat Cem 'with TLS')" 'Ana: hello' 'Ben: two of three' 'Cem: with TLS'
}

back_up_and_restore() {
    kube create job --from=cronjob/backup backup-now
    kube wait --for=condition=complete job/backup-now --timeout=120s
    holds "$(chat Dora 'after the backup')" 'Dora: after the backup'
    backup=$(commands backups 2>/dev/null | tail -n 1)
    echo restore | BACKUP=$backup commands restore
    holds "$(chat Eve 'after the restore')" 'Ana: hello' 'Cem: with TLS' 'Eve: after the restore'
}

trap cleanup EXIT
trap 'exit 143' INT TERM
mkdir "$work/checkout"
cp -r k8s "$work/checkout/"
# Issues the certificates.
id=$(docker create "$IMAGE")
program=$work/chatterbox
docker cp "$id:/usr/local/bin/chatterbox" "$program"
docker rm "$id" >/dev/null
step "network" start_network
step "control plane" start_control_plane
step "node" start_node
make_disks | inside kubectl apply --filename=-
step "a trial" try_it
step "production" go_to_production
step "backup and restore" back_up_and_restore
report_steps
