# The daemons of the control plane, sourced by host.sh. Everything that must survive the loss of any node
# runs here: names, the Ingress controller, the volumes' provisioner and the machine's way to Services.
# shellcheck shell=sh disable=SC2154

pki=$LAB/pki

start_api_server() {
    # A single member needs no quick heartbeat.
    daemon etcd etcd --data-dir "$home/etcd" --unsafe-no-fsync --heartbeat-interval 500 --election-timeout 2500
    daemon kube-apiserver kube-apiserver --advertise-address="$address" --etcd-servers=http://127.0.0.1:2379 \
        --allow-privileged --authorization-mode=Node,RBAC --client-ca-file="$pki/ca.crt" \
        --enable-admission-plugins=NodeRestriction,PodSecurity,ValidatingAdmissionPolicy \
        --tls-cert-file="$pki/apiserver.crt" --tls-private-key-file="$pki/apiserver.key" \
        --kubelet-client-certificate="$pki/apiserver-kubelet-client.crt" \
        --kubelet-client-key="$pki/apiserver-kubelet-client.key" --kubelet-preferred-address-types=InternalIP \
        --service-account-issuer=https://kubernetes.default.svc --service-account-key-file="$pki/sa.pub" \
        --service-account-signing-key-file="$pki/sa.key" --service-cluster-ip-range="$SERVICES"
}

start_controllers() {
    daemon kube-controller-manager kube-controller-manager --kubeconfig="$LAB/controller-manager.conf" \
        --use-service-account-credentials --service-account-private-key-file="$pki/sa.key" \
        --root-ca-file="$pki/ca.crt" --leader-elect=false --secure-port=0 --flex-volume-plugin-dir="$home/plugins"
    daemon kube-scheduler kube-scheduler --kubeconfig="$LAB/scheduler.conf" --leader-elect=false --secure-port=0
    daemon volumes "$LAB/python" volumes.py
}

start_name_server() {
    ip address add "$NAME_SERVER/24" dev eth0
    cat >"$home/Corefile" <<CONFIG
.:53 {
    bind $NAME_SERVER
    errors
    kubernetes cluster.local in-addr.arpa {
        kubeconfig $KUBECONFIG
        ttl 30
    }
    cache 30
}
CONFIG
    daemon coredns coredns -conf "$home/Corefile"
}

start_ingress_controller() {
    ip address add "$INGRESS/24" dev eth0
    # A controller is normally a pod, so its connections come from the pod network.
    ip address add "$INGRESS_POD/32" dev eth0
    for node in $(seq "$MAX_NODES"); do route_to_pods_of "$node" "$INGRESS_POD"; done
    daemon traefik traefik --entrypoints.web.address="$INGRESS:80" \
        --entrypoints.websecure.address="$INGRESS:443" --entrypoints.websecure.http.tls=true \
        --providers.kubernetesingress.ingressendpoint.ip="$INGRESS" \
        --global.checknewversion=false --global.sendanonymoususage=false
}

create_objects() {
    sed "s/NAME_SERVICE/$NAME_SERVICE/; s/NAME_SERVER/$NAME_SERVER/" objects.yaml | kubectl apply --filename=-
}

start_api_server
# This kube-proxy looks for a Node of its name for half a minute before it works, so it starts early.
start_proxy
await "the API server" api_is_ready
await "the lab's objects" create_objects
start_controllers
start_name_server
start_ingress_controller
