# Decides where `make chaos` runs, and prints that. tests/chaos/run.sh sources this file.
# shellcheck shell=sh

# A cluster that takes longer to answer counts as not running.
PROBE_SECONDS=3

# probe COMMAND…: runs a command that may be missing or hang, without its errors.
probe() {
    have "$1" || return 1
    if have timeout; then set -- timeout "$PROBE_SECONDS" "$@"; fi
    "$@" 2>/dev/null </dev/null
}

processes_run() {
    [ -d "${DATA:-data}" ] || return 1
    for program in target/bin/chatterbox target/release/chatterbox; do
        if probe "$program" status --data "${DATA:-data}" >/dev/null; then return 0; fi
    done
    return 1
}

containers_run() {
    [ -n "$(probe docker ps --quiet \
        --filter "label=com.docker.compose.project=${COMPOSE_PROJECT_NAME:-chatterbox}")" ]
}

# The compose mode enters the network namespaces of its containers and reads their volumes.
can_break_containers() {
    [ "$(id -u)" = 0 ] && [ -d "$(probe docker info --format '{{.DockerRootDir}}')/volumes" ]
}

# installations SCOPE: prints "NAMESPACE IMAGE PULL_SECRET…" for each Chatterbox in a scope of kubectl.
installations() {
    pod=.spec.template.spec
    probe kubectl get statefulsets "$1" --request-timeout="${PROBE_SECONDS}s" \
        --selector=app.kubernetes.io/name=chatterbox,app.kubernetes.io/component=replica \
        --output=jsonpath="{range .items[*]}{.metadata.namespace} {$pod.containers[0].image} {$pod.imagePullSecrets[*].name}{\"\\n\"}{end}"
}

# Sets `context`, `space`, `image` and `secrets`. Without an installation the last three are empty.
find_installation() {
    found=
    if context=$(probe kubectl config current-context); then
        # A user may lack the right to list all namespaces.
        found=$(installations --all-namespaces || installations "--namespace=${SPACE:-chatterbox}") || found=
    fi
    read -r space image secrets <<FOUND
$(print "$found" | grep -v '^chatterbox-chaos-' || true)
FOUND
}

# Sets MODE and `why` by the cluster that is up. One on this machine comes before Kubernetes.
follow_cluster() {
    if containers_run; then
        MODE=compose why="a compose cluster is up"
        can_break_containers || MODE=local why="$why, but breaking containers needs root on Docker's machine"
    elif processes_run; then
        MODE=local why="a cluster of local processes is up"
    elif [ -n "$space" ]; then
        MODE=k8s why="Chatterbox is installed there in the namespace $space"
        return
    else
        MODE=local why="no cluster is up"
    fi
    [ -z "$space" ] || why="$why (this machine comes before the Chatterbox in the Kubernetes context $context)"
}

# Sets MODE and `pull_secrets`, and CHATTERBOX_IMAGE if an installation on Kubernetes names it.
choose_mode() {
    MODE=${MODE:-auto} pull_secrets='' space=''
    why="MODE=$MODE was given"
    case $MODE in
        auto) find_installation && follow_cluster ;;
        k8s) find_installation ;;
        local | compose) ;;
        *) fail "MODE is '$MODE'; it must be auto, local, compose or k8s" ;;
    esac
    case $MODE in
        local) where="local processes" others="MODE=compose or MODE=k8s" ;;
        compose) where="containers" others="MODE=local or MODE=k8s" ;;
        k8s)
            where="pods in the Kubernetes context ${context:-(none)}" others="MODE=local or MODE=compose"
            CHATTERBOX_IMAGE=${CHATTERBOX_IMAGE:-$image}
            for secret in $secrets; do
                pull_secrets=${pull_secrets:+$pull_secrets,}$space/$secret
            done
            ;;
    esac
    print "Chaos runs on $where, because $why. It starts a cluster of its own and leaves yours alone. $others chooses otherwise."
}
