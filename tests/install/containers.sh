#!/bin/sh
# `make test SUITE=containers`: builds docker/Dockerfile and checks the image. Then it starts a cluster with
# `make up`, kills a replica, replaces the image, restores a backup and an archive, and checks who can sign up.
#
#   containers.sh [PROGRAM]     puts this program into the image instead of compiling one
#
# Needs a running Docker engine and the base images; where they cannot be pulled, tests/standins.sh makes
# fake ones. With WHERE_POSSIBLE=1 it succeeds with a message if one is missing. The image is called
# chatterbox:test, so that the one of `make up` stays as it is.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

IMAGE=chatterbox:test
export CHATTERBOX_IMAGE="$IMAGE"
# Compressed, as registries store it and nodes pull it.
SIZE_MAX_MB=40
PROJECT=chatterbox-test
RESTORED=chatterbox-test-restored
PUBLIC=chatterbox-test-public
# The network of another computer, and its image.
LAN=chatterbox-test-lan
NODE=$(sed -n 's/^ARG NODE_IMAGE=//p' docker/Dockerfile)
PORT=${PORT:-1150}
unset CHATTERBOX_TRIAL
work=$(mktemp -d)

cleanup() {
    [ -n "${KEEP:-}" ] || {
        for each in "$PROJECT" "$RESTORED" "$PUBLIC"; do
            compose "$each" --profile operator --profile archive down --volumes >/dev/null 2>&1 || true
        done
    }
    docker network rm "$LAN" >/dev/null 2>&1 || true
    docker rmi "$IMAGE-public" >/dev/null 2>&1 || true
    # The archive belongs to the containers' user.
    [ ! -d "$work/archive" ] || docker run --rm -v "$work:/mnt" --entrypoint rm "$NODE" -rf /mnt/archive || true
    rm -rf "$work"
}
trap cleanup EXIT
# Without this, a signal would end the script without its cleanup.
trap 'exit 143' INT TERM

# compose PROJECT ARGUMENT…
compose() {
    project=$1
    shift
    COMPOSE_PROJECT_NAME=$project docker/cluster.sh compose "$@"
}

# Prints the container of a service, whose name differs between compose v1 and v2.
container() {
    docker ps -aq --filter "label=com.docker.compose.project=$1" \
        --filter "label=com.docker.compose.service=$2" --filter label=com.docker.compose.oneoff=False
}

require_engine() {
    need docker
    need curl openssl
    need_repository
    docker compose version >/dev/null 2>&1 || need docker-compose
    docker version >/dev/null 2>&1 || impossible "no Docker engine answers (systemctl start docker)"
}

base_images() {
    for name in $(sed -n -E 's/^ARG (NODE|RUST|RUNTIME)_IMAGE=//p' docker/Dockerfile); do
        docker image inspect "$name" >/dev/null 2>&1 || timeout 300 docker pull --quiet "$name" ||
            impossible "$name cannot be pulled (tests/standins.sh makes a fake one)"
    done
}

# An engine in a chroot starts containers, but a second process sees the files of the machine. It
# fails to enter a directory that only the container has.
require_exec() {
    probe=$(docker run --detach --rm --workdir /only-in-the-container --entrypoint sleep "$NODE" 60)
    can_exec=yes
    docker exec "$probe" true || can_exec=
    docker kill "$probe" >/dev/null
    [ -n "$can_exec" ] || impossible "docker exec does not work on this machine"
}

# A program of this machine may need a newer C library than the image has. Then one is compiled.
use_program() {
    runtime=$(sed -n 's/^ARG RUNTIME_IMAGE=//p' docker/Dockerfile)
    [ -x "$1" ] && cp "$1" "$work/chatterbox" &&
        docker run --rm -v "$work/chatterbox:/chatterbox:ro" "$runtime" /chatterbox --version || return 0
    export PROGRAM_IMAGE=chatterbox:program
    tar -c -C "$work" chatterbox | docker import - "$PROGRAM_IMAGE"
}

# Checks size, labels, user, programs, and that there is no shell.
check_image() {
    docker save --output "$work/image.tar" "$IMAGE"
    bytes=$(gzip <"$work/image.tar" | wc -c)
    print "$IMAGE: $((bytes / 1000000)) MB compressed, limit $SIZE_MAX_MB MB"
    [ "$bytes" -le $((SIZE_MAX_MB * 1000000)) ] || fail "the image is too large"
    for label in title version revision created licenses; do
        value=$(docker image inspect --format "{{index .Config.Labels \"org.opencontainers.image.$label\"}}" "$IMAGE")
        [ -n "$value" ] || fail "the image has no label org.opencontainers.image.$label"
    done
    [ "$(docker image inspect --format '{{.Config.User}}' "$IMAGE")" = 65532:65532 ] ||
        fail "the image does not run as 65532"
    for program in chatterbox replica gateway membership chatterctl; do
        # With any user, without a writable directory, a network or privileges.
        docker run --rm --user 54321:54321 --read-only --network none --cap-drop ALL \
            --security-opt no-new-privileges "$IMAGE" "/usr/local/bin/$program" --version
    done
    # A prebuilt binary keeps its own commit.
    if [ -z "${PROGRAM_IMAGE:-}" ]; then
        revision=$(docker image inspect --format '{{index .Config.Labels "org.opencontainers.image.revision"}}' "$IMAGE")
        [ "$revision" = unknown ] ||
            docker run --rm "$IMAGE" /usr/local/bin/chatterbox --version | grep -F "$(printf %.12s "$revision")" ||
            fail "the binary does not name commit $revision"
    fi
    for shell in /bin/sh /bin/bash /busybox/sh; do
        ! docker run --rm --entrypoint "$shell" "$IMAGE" -c true 2>/dev/null ||
            fail "the image contains a shell: $shell"
    done
}

up() {
    MODE=compose PORT=$1 COMPOSE_PROJECT_NAME=$2 ${MAKE:-make} --no-print-directory up
}

# Checks that every container has the restrictions of compose.yaml, and that only the gateway
# publishes a port, on loopback.
check_containers() {
    for id in $(docker ps -q --filter "label=com.docker.compose.project=$PROJECT"); do
        found=$(docker inspect --format \
            '{{.HostConfig.ReadonlyRootfs}} {{.HostConfig.CapDrop}} {{.HostConfig.Privileged}} {{.HostConfig.SecurityOpt}}' "$id")
        name=$(docker inspect --format '{{slice .Name 1}}' "$id")
        [ "$found" = 'true [ALL] false [no-new-privileges:true]' ] || fail "$name: $found"
        pid=$(docker inspect --format '{{.State.Pid}}' "$id")
        owner=$(awk '/^Uid:/ { print $2 }' "/proc/$pid/status")
        [ "$owner" = 65532 ] || fail "$name runs as $owner"
    done
    open=$(docker ps --filter "label=com.docker.compose.project=$PROJECT" --format '{{.Ports}}' |
        tr ',' '\n' | sed -n 's/^ *\(.*:[0-9]*\)->\([0-9]*\)\/tcp/\1 \2/p' | sort -u)
    [ "$open" = "127.0.0.1:$PORT 1050" ] || fail "published ports: $open"
    print "$(docker ps -q --filter "label=com.docker.compose.project=$PROJECT" | wc -l) containers with one published port: $PORT"
}

# chat PROJECT NAME TEXT: sends the text to #general and prints the room as NAME sees it.
chat() {
    gateway=$(container "$1" gateway-1)
    send_line "$3" timeout 30 docker exec -i -e XDG_STATE_HOME=/tmp "$gateway" \
        /usr/local/bin/chatterbox chat --name "$2"
}

kill_one() {
    holds "$(chat "$PROJECT" Ana 'before the crash')" 'Ana: before the crash'
    docker kill --signal KILL "$(container "$PROJECT" replica-1)" >/dev/null
    holds "$(chat "$PROJECT" Ben 'two of three')" 'Ana: before the crash' 'Ben: two of three'
    # Docker does not restart a container after `docker kill`, so `make up` has to.
    up "$PORT" "$PROJECT"
    holds "$(chat "$PROJECT" Cem 'three again')" \
        'Ana: before the crash' 'Ben: two of three' 'Cem: three again'
}

# An upgrade and a removal: only the volumes are left of the old cluster.
replace_image() {
    MODE=compose PORT=$PORT COMPOSE_PROJECT_NAME=$PROJECT ${MAKE:-make} --no-print-directory down
    [ -z "$(container "$PROJECT" replica-1)" ] || fail "a container is left after make down"
    # Refused while another cluster on this machine uses the image.
    docker rmi "$IMAGE" >/dev/null || true
    up "$PORT" "$PROJECT"
    holds "$(chat "$PROJECT" Eve 'a new image')" 'Ana: before the crash' 'Cem: three again' 'Eve: a new image'
}

# Follows docs/operate/backup.md and restore.md.
backup_and_restore() {
    # It checks at its start whether a backup is due.
    docker restart "$(container "$PROJECT" backup)" >/dev/null
    timeout 60 sh -c 'until docker logs "$0" 2>&1 | grep "; verified"; do sleep 1; done' \
        "$(container "$PROJECT" backup)" || fail "there is no daily backup"
    PORT=$((PORT + 1)) compose "$RESTORED" up --no-start
    docker run --rm -v "${PROJECT}_backups:/old:ro" -v "${RESTORED}_replica-1:/r1" \
        -v "${RESTORED}_replica-2:/r2" -v "${RESTORED}_replica-3:/r3" "$IMAGE" \
        /usr/local/bin/chatterbox restore /old/backups --cluster chatterbox \
        --voter /r1=replica-1:1061 --voter /r2=replica-2:1061 --voter /r3=replica-3:1061
    up $((PORT + 1)) "$RESTORED"
    holds "$(chat "$RESTORED" Dora 'after the restore')" \
        'Ana: before the crash' 'Ben: two of three' 'Cem: three again' 'Dora: after the restore'
}

# api PATH CURL_OPTION…
api() {
    route=$1
    shift
    curl -fsS -b "$work/cookies" -c "$work/cookies" -H "Origin: http://127.0.0.1:$PORT" "$@" \
        "http://127.0.0.1:$PORT/api/v1/$route"
}

keygen() {
    docker run --rm --user "$(id -u)" -v "$work:/mnt" "$IMAGE" /usr/local/bin/chatterbox backup keygen "$@"
}

# Follows docs/operate/backup.md and restore.md, and deletes all volumes before the restore.
archive_and_restore() {
    compose "$RESTORED" down --volumes
    mkdir -m 777 "$work/archive"
    keygen --output /mnt/key.txt
    CHATTERBOX_BACKUP_RECIPIENTS=$(keygen --confirm /mnt/key.txt)
    export CHATTERBOX_BACKUP_RECIPIENTS CHATTERBOX_ARCHIVE_TO="$work/archive"
    up "$PORT" "$PROJECT"
    timeout 60 sh -c 'until docker logs "$0" 2>&1 | grep "stored a base backup"; do sleep 1; done' \
        "$(container "$PROJECT" archiver)" || fail "the archiver made no base backup"
    check_containers
    api sign-up -H 'Content-Type: application/json' -d '{"cid":"019aaf3e-6b7c-7a00-8000-000000000001","name":"Fay"}'
    head -c 1500000 /dev/urandom >"$work/upload"
    file=$(api files/upload -T "$work/upload" | sed -n 's/.*"id":"\([0-9]*\)".*/\1/p')
    holds "$(chat "$PROJECT" Gus 'after the base backup')" 'Gus: after the base backup'
    compose "$PROJECT" --profile operator --profile archive down --volumes
    compose "$RESTORED" up --no-start
    # The new project has no certificates yet.
    compose "$RESTORED" run --rm --no-deps -T archiver /usr/local/bin/chatterbox \
        archive check "$CHATTERBOX_ARCHIVE_TO" --identity /dev/stdin <"$work/key.txt"
    compose "$RESTORED" run --rm --no-deps -T -v "${RESTORED}_replica-1:/r1" \
        -v "${RESTORED}_replica-2:/r2" -v "${RESTORED}_replica-3:/r3" archiver /usr/local/bin/chatterbox \
        restore "$CHATTERBOX_ARCHIVE_TO" --identity /dev/stdin --cluster chatterbox \
        --voter /r1=replica-1:1061 --voter /r2=replica-2:1061 --voter /r3=replica-3:1061 <"$work/key.txt"
    up "$PORT" "$RESTORED"
    holds "$(chat "$RESTORED" Hal 'from the archive')" \
        'Ana: before the crash' 'Gus: after the base backup' 'Hal: from the archive'
    api "files/$file" | cmp - "$work/upload"
    holds "$(COMPOSE_PROJECT_NAME=$RESTORED docker/cluster.sh status)" 'newest archived change'
}

# sign_up NETWORK URL HOST [INVITATION]: signs up from a container, with this Host header. Prints the new
# account's role, or else the error code.
sign_up() {
    network=$1
    shift
    docker run --rm --interactive --network "$network" "$NODE" node --input-type=module - "$@" <tests/install/sign-up.mjs
}

# answers EXPECTED COMMAND…
answers() {
    expected=$1
    shift
    answer=$("$@")
    [ "$answer" = "$expected" ] || fail "$*: $answer, not $expected"
}

locally() { sign_up host "http://127.0.0.1:$PORT" "${1:-localhost:$PORT}"; }

check_trial() {
    docker network create "$LAN" >/dev/null
    machine=$(docker network inspect --format '{{(index .IPAM.Config 0).Gateway}}' "$LAN")
    answers ECONNREFUSED sign_up "$LAN" "http://$machine:$PORT" localhost
    answers sign_up_closed locally chat.example.org
    answers owner locally
    answers member locally
    holds "$(MODE=compose COMPOSE_PROJECT_NAME=$PROJECT docker/cluster.sh demo)" "Open http://localhost:$PORT"
}

# up_with VARIABLE=VALUE…: CARGO_PROFILE saves the release build.
up_with() {
    CARGO_PROFILE=quick ${MAKE:-make} --no-print-directory up MODE=compose PORT="$PORT" COMPOSE_PROJECT_NAME="$PROJECT" "$@"
}

# Each start is closed although the one before was a trial. Leaving a variable out does not open it again.
forget_trial() {
    up_with BUILD=release
    answers sign_up_closed locally
    for variable in CHATTERBOX_TRIAL=0 CHATTERBOX_GATEWAY_TRUSTED_PROXIES=10.0.0.1; do
        up_with CHATTERBOX_TRIAL=1
        answers member locally
        up_with "$variable"
        answers sign_up_closed locally
        up_with
        answers sign_up_closed locally
    done
    up_with CHATTERBOX_GATEWAY_TRUSTED_PROXIES=
    answers member locally
    CHATTERBOX_TRIAL=1 PORT=$PORT compose "$PROJECT" up -d --no-build
    curl -fsS --retry 30 --retry-all-errors --retry-delay 1 "http://127.0.0.1:$PORT/health/ready"
    answers sign_up_closed locally
    up "$PORT" "$PROJECT"
}

# public_up [VARIABLE=VALUE]: `make up` in a copy of the sources, whose docker/.env has all settings.
public_up() {
    env -u CHATTERBOX_IMAGE -u PORT -u CHATTERBOX_ARCHIVE_TO CHATTERBOX_COMMIT="$(git rev-parse HEAD)" \
        "${MAKE:-make}" --no-print-directory -C "$work/copy" up MODE=compose "$@"
}

strangers_get_no_account() {
    for host in "$machine:$PORT" localhost "127.0.0.1:$PORT"; do
        answers sign_up_closed sign_up "$LAN" "$url" "$host"
    done
}

publish() {
    compose "$RESTORED" --profile operator --profile archive down --volumes
    copy_tracked "$work/copy" .
    mkdir "$work/certificate"
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=chat.example.org -days 1 \
        -keyout "$work/certificate/tls.key" -out "$work/certificate/tls.crt" 2>/dev/null
    chmod -R a+rX "$work/certificate"
    cat >"$work/copy/docker/.env" <<SETTINGS
COMPOSE_PROJECT_NAME=$PUBLIC
CHATTERBOX_IMAGE="$IMAGE-public"
CHATTERBOX_PUBLISH=$machine:$PORT # for the office
SETTINGS
    refuses 'beyond loopback' public_up CHATTERBOX_TRIAL=1
    print "CHATTERBOX_CERTIFICATE='$work/certificate'" >>"$work/copy/docker/.env"
    refuses 'PUBLIC_TLS is set' public_up CHATTERBOX_TRIAL=1 "CHATTERBOX_PUBLISH=127.0.0.1:$PORT"
    url=https://$machine:$PORT
    started=$(public_up BUILD=quick)
    holds "$started" "ready:  $url" "$url/#/invitation/"
    answers "$IMAGE-public" docker inspect --format '{{.Config.Image}}' "$(container "$PUBLIC" gateway-1)"
    strangers_get_no_account
    holds "$("$work/copy/docker/cluster.sh" setup-link)" "$url/#/invitation/"
    secret=$(print "$started" | sed -n 's|.*/#/invitation/||p')
    answers owner sign_up "$LAN" "$url" "$machine:$PORT" "$secret"
    answers sign_up_closed sign_up "$LAN" "$url" "$machine:$PORT" "$secret"
    strangers_get_no_account
    started=$(public_up BUILD=quick)
    ! print "$started" | grep -e invitation -e setup-link || fail "make up offers a setup link to a team with an owner"
}

lose_volumes() {
    compose "$PUBLIC" down
    docker volume rm "${PUBLIC}_replica-1" "${PUBLIC}_replica-2" "${PUBLIC}_replica-3" "${PUBLIC}_membership"
    refuses 'the volumes of all its replicas are missing' public_up
    refuses 'the volumes of all its replicas are missing' compose "$PUBLIC" up -d --no-build
    docker volume rm "${PUBLIC}_started"
    holds "$(public_up BUILD=quick)" "$url/#/invitation/"
}

step "engine" require_engine
chmod 755 "$work"
step "base images" base_images
step "processes in containers" require_exec
[ $# = 0 ] || step "image: the given program" use_program "$1"
# With the profile of `make up`, which follows, the program is compiled once.
step "image: build" env CARGO_PROFILE=quick docker/cluster.sh images
step "image: check" check_image
step "cluster: make up" up "$PORT" "$PROJECT"
step "cluster: restrictions" check_containers
step "cluster: a trial for this computer" check_trial
step "cluster: the trial is not remembered" forget_trial
step "cluster: kill a replica" kill_one
step "cluster: replace the image" replace_image
step "cluster: backup and restore" backup_and_restore
step "cluster: archive and restore" archive_and_restore
step "cluster: published by docker/.env" publish
step "cluster: lost volumes" lose_volumes
printf '\n%s\nThe image and the containers work.\n' "$TIMES"
