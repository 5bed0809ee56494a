#!/bin/sh
# Starts, shows and stops a cluster on this machine: as containers with compose, or as processes
# with `chatterbox up`. `make up`, `make down` and similar targets call it.
#
#   cluster.sh up | demo | down | status | logs | setup-link | images | wipe | need PROGRAM… | compose WORD…
#
# MODE=auto|compose|local   BUILD=quick|release   PORT=1050   DATA=data   READY_SECONDS=120
# CHATTERBOX_TRIAL=0|1, and the variables at the top of compose.yaml
set -eu

cd "$(dirname "$0")/.."

# setting NAME: prints a variable as Compose sees it: from the environment, or else from docker/.env.
setting() {
    printenv "$1" && return 0
    [ -f docker/.env ] || return 0
    tr -d '\r' <docker/.env | sed -n -E "s/^[[:space:]]*(export +)?$1 *= *//p" | tail -n 1 |
        sed -E -e "s/^\"([^\"]*)\".*|^'([^']*)'.*/\\1\\2/" -e t -e 's/[[:space:]]+(#.*)?$//'
}

MODE=${MODE:-auto}
PORT=${PORT:-1050}
DATA=${DATA:-data}
READY_SECONDS=${READY_SECONDS:-120}
PROJECT=$(setting COMPOSE_PROJECT_NAME)
PROJECT=${PROJECT:-chatterbox}
# The variables of the last `up`, so that a new shell turns off neither HTTPS nor the archive. A restore renames the
# project in docker/.env and must keep them, so only a name in the environment stands for another cluster.
CLUSTER=${COMPOSE_PROJECT_NAME:-chatterbox}
REMEMBERED=docker/.remembered/$CLUSTER
if [ "$MODE" != local ] && [ -f "$REMEMBERED" ] &&
    { [ "$PROJECT" != "$CLUSTER" ] || docker volume inspect "${PROJECT}_membership" >/dev/null 2>&1; }; then
    while IFS= read -r line; do
        name=${line%%=*}
        printenv "$name" >/dev/null || grep -qsE "^[[:space:]]*(export +)?$name *=" docker/.env || export "${line?}"
    done <"$REMEMBERED"
fi
IMAGE=$(setting CHATTERBOX_IMAGE)
IMAGE=${IMAGE:-chatterbox:local}
BUILD=${BUILD:-}
# The link that `up` leaves to the build that it has started, or else the build of `make programs`.
PROGRAM=target/bin/chatterbox
[ -x "$PROGRAM" ] || PROGRAM=target/release/chatterbox
CERTIFICATE=$(setting CHATTERBOX_CERTIFICATE)
ARCHIVE_TO=$(setting CHATTERBOX_ARCHIVE_TO)
PROFILES=$(setting COMPOSE_PROFILES)
PUBLISH=$(setting CHATTERBOX_PUBLISH)
# 1 once `choose_trial` has decided on a trial.
trial=0

# An exported variable hides the one in docker/.env.
[ -n "$PUBLISH" ] || export CHATTERBOX_PUBLISH="127.0.0.1:$PORT"
[ -z "$ARCHIVE_TO" ] || export COMPOSE_PROFILES="${PROFILES:+$PROFILES,}archive"

print() { printf '%s\n' "$*"; }
fail() { printf 'error: %s\n' "$*" >&2; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }

# --- Prerequisites ----------------------------------------------------------------------------

node_is_recent() {
    node -e 'const [major, minor] = process.versions.node.split(".").map(Number);
        process.exit(major > 20 || (major === 20 && minor >= 19) ? 0 : 1)'
}

# Lists all missing programs and how to install them before it fails.
need() {
    missing=0
    for program in "$@"; do
        if [ "$program" = node ] && have node && ! node_is_recent; then
            missing=1
            print "too old: node $(node --version). Install Node.js 20.19 or newer: https://nodejs.org"
        fi
        have "$program" && continue
        missing=1
        case $program in
            cargo) print "missing: cargo. Install Rust: https://rustup.rs" ;;
            node | npm) print "missing: $program. Install Node.js 20.19 or newer: https://nodejs.org" ;;
            cc) print "missing: cc, which is needed to compile SQLite. On Debian: apt-get install gcc libc6-dev" ;;
            *) print "missing: $program" ;;
        esac
    done >&2
    [ "$missing" = 0 ]
}

# --- The trial --------------------------------------------------------------------------------

# choose_trial CLUSTER EXPOSURE: sets `trial`. EXPOSURE says why other computers may reach the gateway, or is
# empty. A trial lets every request for the host name localhost sign up, and any client can send that name.
choose_trial() {
    wanted=$(setting CHATTERBOX_TRIAL)
    trial=0
    # A new shell must not open a cluster that its operator has closed.
    closed=docker/.remembered/$1.closed
    case $wanted in
        0 | false) mkdir -p "${closed%/*}" && touch "$closed" ;;
        1 | true)
            [ -z "$2" ] || fail "CHATTERBOX_TRIAL=$wanted would let strangers sign up, because $2. Unset CHATTERBOX_TRIAL"
            rm -f "$closed"
            trial=1
            ;;
        "") [ -n "$2" ] || [ "$BUILD" = release ] || [ -f "$closed" ] || trial=1 ;;
        *) fail "CHATTERBOX_TRIAL is '$wanted'; it must be 0 or 1" ;;
    esac
}

# Reads lines of NAME=VALUE or NAME: VALUE, and prints the first gateway setting that implies remote users.
public_setting() {
    grep -E '^ *CHATTERBOX_GATEWAY_(PUBLIC_TLS|PUBLIC_URL|PUBLIC_ORIGINS|TRUSTED_PROXIES)(=|: )' |
        grep -v -E -e "(=|: )(null|''|\"\")?\$" -e 'URL(=|: )https?://(localhost|127\.0\.0\.1)(:[0-9]+)?/?$' |
        sed -n '1s/^ *\([A-Z_]*\).*/\1 is set/p'
}

# Reads the merged configuration, which includes docker/.env and the operator's edits of compose.yaml.
# Compose v2 prints host_ip before target; v1 prints a port with an address on one line.
compose_exposure() {
    configuration=$(compose config) || exit 1
    print "$configuration" | awk '
        /target: 1050$/ && previous !~ /host_ip: .?(127\.|::1.?$)/ || /:1050\/tcp.?$/ && !/- .?(127\.|\[?::1\]?:[0-9]*:1050)/ {
            print "a gateway is published beyond loopback (CHATTERBOX_PUBLISH or CHATTERBOX_PUBLISH_SECOND)"
            found = 1
            exit
        }
        { previous = $0 }
        END { exit !found }' || print "$configuration" | public_setting
}

# `chatterbox up` remembers --host, --domain and the settings in the data directory.
local_exposure() {
    if grep -qs '"version": 2' "$DATA/cluster.json" ||
        grep -s -m 1 '"host":' "$DATA/cluster.json" | grep -q -v -e '"127\.' -e '"::1"'; then
        print "the cluster in $DATA accepts connections from other computers"
    else
        # The stored settings, in the form of variables.
        stored=$("$PROGRAM" settings --data "$DATA" 2>/dev/null |
            awk '/^gateway\./ && $2 != "-" && $2 != "[]" { sub(/\./, "_", $1); print "CHATTERBOX_" toupper($1) "=" $2 }')
        { env; print "$stored"; } | public_setting
    fi
}

# --- Docker -----------------------------------------------------------------------------------

engine_answers() { have docker && docker version --format '{{.Server.Version}}' >/dev/null 2>&1; }

# Compose v2 is a plugin of docker, v1 a program of its own.
compose() {
    [ "$trial" = 0 ] || set -- -f docker/trial.yaml "$@"
    [ -z "$CERTIFICATE" ] || set -- -f docker/https.yaml "$@"
    case $ARCHIVE_TO in
        "" | s3://*) ;;
        /*) set -- -f docker/archive-directory.yaml "$@" ;;
        *) fail "CHATTERBOX_ARCHIVE_TO is '$ARCHIVE_TO'; Compose needs s3://BUCKET/FOLDER or an absolute path" ;;
    esac
    if docker compose version >/dev/null 2>&1; then
        docker compose -p "$PROJECT" -f docker/compose.yaml "$@"
    else
        docker-compose -p "$PROJECT" -f docker/compose.yaml "$@"
    fi
}

have_compose() { docker compose version >/dev/null 2>&1 || have docker-compose; }

# Prints the command that builds with BuildKit. Clients before 23 have it built in, later ones need
# the buildx plugin; if a machine has both, either works.
builder() {
    if docker buildx version >/dev/null 2>&1; then
        print "docker buildx build --load"
        return 0
    fi
    saved=$IFS
    IFS=:
    for directory in $PATH; do
        client=$directory/docker
        [ -x "$client" ] || continue
        major=$("$client" --version 2>/dev/null | sed -n 's/^Docker version \([0-9]*\)\..*/\1/p')
        if [ "${major:-99}" -lt 23 ]; then
            IFS=$saved
            print "env DOCKER_BUILDKIT=1 $client build"
            return 0
        fi
    done
    IFS=$saved
    return 1
}

# Prints why containers cannot be used here, or nothing.
compose_obstacle() {
    if ! have docker; then
        print "docker is not installed"
    elif ! engine_answers; then
        print "the Docker engine is not responding (check with: docker version)"
    elif ! have_compose; then
        print "neither 'docker compose' nor docker-compose is installed"
    elif ! builder >/dev/null; then
        print "docker cannot build with BuildKit here: install the buildx plugin (docker-buildx)"
    fi
}

# build_image PROFILE: an argument of compile.sh, which CARGO_PROFILE overrides.
build_image() {
    # --git-dir ignores another project's repository around an unpacked source archive.
    revision=${CHATTERBOX_COMMIT:-$(git --git-dir=.git rev-parse --verify HEAD 2>/dev/null || echo unknown)}
    # The time of the commit, so that the same sources give the same image and `make up` does not
    # restart a running cluster.
    created=$(git --git-dir=.git log -1 --format=%cI 2>/dev/null || echo 1970-01-01T00:00:00Z)
    profile=${CARGO_PROFILE:-$1}
    print "Building $IMAGE (the first $profile build takes $(docker/compile.sh "$profile" --duration)) …"
    # Unquoted on purpose: `builder` prints several words.
    # shellcheck disable=SC2046
    $(builder) -f docker/Dockerfile -t "$IMAGE" \
        --build-arg REVISION="$revision" --build-arg CREATED="$created" \
        --build-arg CARGO_PROFILE="$profile" --build-arg OPT_LEVEL --build-arg PROGRAM_IMAGE .
}

# Without those of `compose run`, such as `operator backup`, which end and stay.
containers() {
    docker ps -aq --filter "label=com.docker.compose.project=$PROJECT" \
        --filter label=com.docker.compose.oneoff=False "$@"
}

# Compose ignores running containers whose profile is not named, so this names all profiles.
compose_all() {
    compose --profile two-gateways --profile standby --profile archive --profile turn --profile observe \
        --profile operator "$@"
}

# One line per container: name, then its health, or its state when it does not run.
container_states() {
    state='{{if and .State.Running .State.Health}}{{.State.Health.Status}}{{else}}{{.State.Status}}{{end}}'
    # shellcheck disable=SC2046
    docker inspect --format "{{slice .Name 1}} $state" $(containers) | sort
}

# Containers without a health check, such as Prometheus, count when they run.
wait_healthy() {
    waited=0
    while :; do
        states=$(container_states)
        total=$(print "$states" | wc -l)
        healthy=$(print "$states" | grep -c -e ' healthy$' -e ' running$' || true)
        if [ "$healthy" -eq "$total" ]; then
            print "  $healthy of $total healthy after $waited s"
            return 0
        fi
        if [ "$waited" -ge "$READY_SECONDS" ]; then
            print "Not ready after $READY_SECONDS s:" >&2
            print "$states" >&2
            compose logs --tail 20 >&2
            fail "the cluster did not become healthy. Inspect it with 'make logs', or stop it with 'make down'"
        fi
        [ $((waited % 5)) -ne 0 ] || print "  $healthy of $total healthy …"
        sleep 1
        waited=$((waited + 1))
    done
}

# Compose would create the missing volumes, and the replicas would form a new, empty cluster.
refuse_lost_volumes() {
    volumes=$(docker volume ls -q)
    print "$volumes" | grep -q -x -e "${PROJECT}_membership" -e "${PROJECT}_started" || return 0
    # The standby's volume does not count: Compose v1 creates it even if there is no standby.
    print "$volumes" | grep -q -x "${PROJECT}_replica-[0-9]*" ||
        fail "the Compose project $PROJECT had a cluster, but the volumes of all its replicas are missing.
  To restore a backup, see docs/operate/restore.md#docker-compose
  To start an empty cluster, first run: make down && docker volume rm --force ${PROJECT}_started ${PROJECT}_membership"
}

# The Cargo profile of the existing image, or nothing.
image_build() { docker image inspect --format '{{index .Config.Labels "chatterbox.build"}}' "$IMAGE" 2>/dev/null || true; }

has_volumes() { engine_answers && docker volume inspect "${PROJECT}_membership" >/dev/null 2>&1; }

remember_variables() {
    names='CHATTERBOX_(ARCHIVE_(TO|WINDOW|BASE_EVERY)|BACKUP_RECIPIENTS|CERTIFICATE|TURN_IP|GATEWAY_[A-Z_]+)'
    case $ARCHIVE_TO in s3://*) names="$names|AWS_[A-Z0-9_]+" ;; esac
    mkdir -p "${REMEMBERED%/*}"
    (umask 077 && env | grep -E "^($names)=" | grep -v '_DEMO=' >"$REMEMBERED") || true
}

# Fails before the build, like check_local.
check_compose() {
    existing=$(image_build)
    case $existing in
        release | dist)
            [ "$BUILD" != quick ] ||
                fail "$IMAGE is a release build, which BUILD=quick would overwrite. Omit BUILD, or set CHATTERBOX_IMAGE"
            BUILD=release
            CARGO_PROFILE=${CARGO_PROFILE:-$existing}
            ;;
        *) BUILD=${BUILD:-quick} ;;
    esac
    refuse_lost_volumes
    exposure=$(compose_exposure)
    choose_trial "$CLUSTER" "$exposure"
}

# running SERVICE: prints the id of its container.
running() { containers --filter status=running --filter "label=com.docker.compose.service=$1"; }

# Prints the URL of the web app, as the running gateway has it.
compose_url() {
    gateway=$(running gateway-1)
    [ -n "$gateway" ] || fail "no gateway is running; see: make status"
    variables=$(docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$gateway")
    print "$variables" | sed -n 's/^CHATTERBOX_GATEWAY_PUBLIC_URL=//p' | grep . && return 0
    scheme=http
    ! print "$variables" | grep -q '^CHATTERBOX_GATEWAY_PUBLIC_TLS=.' || scheme=https
    docker port "$gateway" 1050/tcp |
        sed -n -E -e 's/^(0\.0\.0\.0|127\.0\.0\.1|\[?::1?\]?)(:[0-9]+)$/localhost\2/' -e "1s|^|$scheme://|p"
}

setup_link() {
    url=$(compose_url)
    compose run --rm --no-deps -T operator setup-link --url "$url" </dev/null
}

how_to_sign_up() {
    if [ "$trial" = 1 ]; then
        print "This is a trial: on this computer, sign up with any name. The first account is the owner."
    elif link=$(setup_link 2>&1); then
        # Compose adds its own progress messages.
        print "$link" | grep -B 1 '/#/invitation/'
    elif ! print "$link" | grep -q 'has an owner'; then
        print "If the team has no owner yet, get a setup link: docker/cluster.sh setup-link"
    fi
}

# A new image may migrate the data, which the old one can then restore only from a backup.
back_up_before_upgrade() {
    old=$(running membership)
    [ -n "$old" ] && [ "$trial" != 1 ] || return 0
    [ "$(docker inspect --format '{{.Image}}' "$old")" != "$(docker image inspect --format '{{.Id}}' "$IMAGE")" ] || return 0
    compose run --rm --no-deps -T backup /usr/local/bin/chatterbox backup --into /data/backups </dev/null ||
        print "WARNING: there is no backup from before this upgrade."
}

up_compose() {
    [ -z "$PUBLISH" ] || [ "$PORT" = 1050 ] || [ "$PORT" = "${PUBLISH##*:}" ] ||
        print "PORT=$PORT has no effect, because CHATTERBOX_PUBLISH is $PUBLISH."
    remember_variables
    back_up_before_upgrade
    print "Starting the containers …"
    compose up -d --no-build --remove-orphans || fail \
        "compose failed. If the port is taken: make up PORT=1060"
    # Compose leaves a trial's second gateway running if its profile is now off.
    [ "$trial" = 1 ] || for gateway in $(containers --filter label=chatterbox.trial); do
        docker rm --force --volumes "$gateway" >/dev/null
    done
    wait_healthy
    replica=$(container_states | sed -n 's/^\([^ ]*replica[^ ]*\) .*/\1/p' | head -n 1)
    # Docker restarts a container after a crash, but not after `docker kill`.
    welcome "docker kill -s KILL $replica" " (make up restarts it)"
    [ "${CARGO_PROFILE:-quick}" != quick ] || [ -n "${PROGRAM_IMAGE:-}" ] || recommend_release compose
}

# --- Local processes --------------------------------------------------------------------------

# Fails before the build, which takes minutes, on what would otherwise be found after it.
check_local() {
    case $(readlink target/bin/chatterbox) in
        ../release/*) BUILD=${BUILD:-release} ;;
        *) BUILD=${BUILD:-quick} ;;
    esac
    need cargo node npm cc ||
        fail "build tools are missing. Install them, or install Docker so that 'make up' can build in a container"
    [ "$MODE" = local ] || [ -z "$PUBLISH$CERTIFICATE" ] ||
        fail "CHATTERBOX_PUBLISH and CHATTERBOX_CERTIFICATE need Docker Compose. To start without them: make up MODE=local"
    choose_trial "local-${DATA##*/}" "$(local_exposure)"
    # With data, the port may belong to this very cluster.
    [ -d "$DATA" ] || node -e 'require("node:net").createServer().on("error", () => process.exit(1))
        .listen(Number(process.argv[1]), "127.0.0.1", () => process.exit(0))' -- "$PORT" 2>/dev/null ||
        fail "port $PORT cannot be used; choose another one: make up PORT=1060"
}

# link_program DIRECTORY: links the program and its parts to the build.
link_program() {
    mkdir -p "$1"
    ln -sf "../$BUILD/chatterbox" "$1/chatterbox"
    for part in replica gateway membership chatterctl; do
        ln -sf chatterbox "$1/$part"
    done
}

build_local() {
    check_local
    print "[1/3] Building the web app …"
    # The list of the page's files would push everything else off the screen.
    output=$(${MAKE:-make} --no-print-directory --silent page 2>&1) || fail "cannot build the web app:
$output"
    print "[2/3] Compiling the server ($BUILD build) …"
    docker/compile.sh "$BUILD"
    PROGRAM=target/bin/chatterbox
    link_program target/bin
    # Scripts call target/release/chatterbox after `make up`. A release build there is left alone.
    if [ "$BUILD" = release ]; then
        ${MAKE:-make} --no-print-directory --silent programs
    elif [ -L target/release/chatterbox ] || [ ! -e target/release/chatterbox ]; then
        link_program target/release
    fi
}

up_local() {
    print "[3/3] Starting the cluster …"
    # Prints its own next steps.
    CHATTERBOX_TRIAL=$trial "$PROGRAM" up --data "$DATA" --port "$PORT"
    recommend_release local
}

# --- Commands ---------------------------------------------------------------------------------

# $1: a command that kills a replica. $2: how to restart it, unless that is automatic.
welcome() {
    url=$(compose_url)
    printf '\nChatterbox is ready:  %s\n' "$url"
    how_to_sign_up
    cat <<TEXT

Try next:
  make status       show the leader and its followers
  $1
                    kill a replica while you chat: nothing is lost${2:-}
  make logs         follow the logs
  make down         stop the cluster and keep the data
TEXT
}

# $1: the MODE that was started.
recommend_release() {
    [ "$BUILD" = release ] || cat <<TEXT

This is the quick build, which is mostly unoptimised and meant for trials.
For production or benchmarks, use the release build ($(docker/compile.sh release --duration)):
  make down && make up MODE=$1 BUILD=release
TEXT
}

up() {
    case $BUILD in
        "" | quick | release) ;;
        *) fail "BUILD is '$BUILD'; it must be quick or release" ;;
    esac
    case $MODE in
        local)
            build_local
            up_local
            ;;
        compose)
            obstacle=$(compose_obstacle)
            [ -z "$obstacle" ] || fail "$obstacle"
            check_compose
            build_image "$BUILD"
            up_compose
            ;;
        auto)
            obstacle=$(compose_obstacle)
            [ -n "$obstacle" ] || check_compose
            if [ -n "$obstacle" ]; then
                print "Containers are not available: $obstacle. Starting local processes instead."
            elif build_image "$BUILD"; then
                up_compose
                return 0
            elif has_volumes; then
                fail "the image cannot be built (see above). Local processes would not have the data of $PROJECT"
            else
                # Behind a firewall, an engine often cannot pull the base images.
                print "The image cannot be built (see above). Starting local processes instead;"
                print "set MODE=compose to turn off this fallback."
            fi
            build_local
            up_local
            ;;
        *) fail "MODE is '$MODE'; it must be auto, compose or local" ;;
    esac
}

# Fills the cluster with sample data, and starts one first if none is running. Its admins may inject
# faults from the cluster panel.
demo() {
    export CHATTERBOX_DEMO=true CHATTERBOX_REPLICA_DEMO=true CHATTERBOX_GATEWAY_DEMO=true
    if ! compose_runs && ! local_runs_now; then
        up
    fi
    if compose_runs; then
        url=$(compose_url)
        # Only /tmp is writable, so the passwords of the sample accounts are lost with the
        # container. `chatterbox demo` then reports that it cannot sign in.
        summary=$(docker exec -e XDG_STATE_HOME=/tmp "$(running gateway-1)" /usr/local/bin/chatterbox demo)
        # The summary has the port inside the container.
        print "$summary" | sed "s|http://localhost:1050|$url|"
    else
        "$PROGRAM" demo --url "http://localhost:$PORT"
    fi
}

compose_runs() {
    [ "$MODE" != local ] && engine_answers && have_compose && [ -n "$(containers)" ]
}
local_runs() { [ "$MODE" != compose ] && [ -x "$PROGRAM" ] && [ -d "$DATA" ]; }

local_runs_now() { local_runs && "$PROGRAM" status --data "$DATA" >/dev/null 2>&1; }

# Stops containers and local processes unless MODE names one, because `up` may have used either.
down() {
    stopped=0
    if compose_runs; then
        compose_all down --remove-orphans
        stopped=1
    fi
    if local_runs && [ -d "$DATA/logs" ]; then
        "$PROGRAM" down --data "$DATA"
        stopped=1
    fi
    [ "$stopped" = 1 ] || print "Nothing is running."
}

status() {
    if compose_runs; then
        container_states
        # These services know the address of membership.
        running=$(docker ps --filter "label=com.docker.compose.project=$PROJECT" --filter status=running \
            --format '{{.ID}} {{.Label "com.docker.compose.service"}}' |
            awk '$2 ~ /^(gateway|replica|standby|membership)/ { print $1; exit }')
        [ -z "$running" ] || docker exec "$running" /usr/local/bin/chatterbox status || true
    elif local_runs; then
        "$PROGRAM" status --data "$DATA"
    else
        print "Nothing is running. Start it: make up"
    fi
}

logs() {
    if compose_runs; then
        compose_all logs -f --tail 100
    elif local_runs; then
        tail -n 50 -F "$DATA"/*/*.log
    else
        print "Nothing is running. Start it: make up"
    fi
}

# Deletes the volumes of the containers. Local data is deleted by `chatterbox purge`, which
# recognises its own files and asks first.
wipe() {
    if [ "$MODE" != local ] && engine_answers && have_compose &&
        [ -n "$(docker volume ls -q --filter "label=com.docker.compose.project=$PROJECT")" ]; then
        print "This deletes every message, account and file in the volumes of $PROJECT."
        printf 'Type "delete" to continue: '
        read -r answer || answer=
        [ "$answer" = delete ] || fail "nothing was deleted"
        compose_all down --volumes --remove-orphans
        rm -f "$REMEMBERED"
        print "Deleted."
    fi
    if local_runs; then
        "$PROGRAM" purge --data "$DATA"
    fi
}

command=${1:-}
[ $# -eq 0 ] || shift
case $command in
    up) up ;;
    demo) demo ;;
    down) down ;;
    status) status ;;
    logs) logs ;;
    setup-link) if compose_runs; then setup_link; else "$PROGRAM" setup-link --data "$DATA"; fi ;;
    wipe) wipe ;;
    images)
        obstacle=$(compose_obstacle)
        [ -z "$obstacle" ] || fail "$obstacle"
        build_image dist
        ;;
    need) need "$@" ;;
    compose)
        # These commands create missing volumes.
        case " $* " in *" up "* | *" run "* | *" create "*) refuse_lost_volumes ;; esac
        compose "$@"
        ;;
    *) fail "usage: cluster.sh up|demo|down|status|logs|setup-link|images|wipe|need PROGRAM…|compose WORD…" ;;
esac
