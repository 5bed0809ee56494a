#!/bin/sh
# `make test SUITE=kubernetes`: follows docs/operate/kubernetes*.md on three real nodes (tests/k8s/lab), with
# network policies, names that are cached for 30 s, and people who chat meanwhile.
#
#   ONLY=trial,strangers,upgrade,chart,chaos,archive,disasters
#                                              the stories to run; tests/k8s/stories has a file for each
#   FROM=REVISION                              the revision to upgrade from; by default the previous release
#   CHAOS_MINUTES=10                           the length of the chaos run; 5 by default
#   KEEP=1                                     uses a lab that runs, and leaves it as it is at the end
#   CHATTERBOX_PROGRAM=FILE                    uses this binary instead of building the work tree
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh
. tests/install/old-builds.sh
. tests/k8s/stories/observe.sh
. tests/k8s/stories/trial.sh
. tests/k8s/stories/strangers.sh
. tests/k8s/stories/upgrade.sh
. tests/k8s/stories/chart.sh
. tests/k8s/stories/chaos.sh
. tests/k8s/stories/disasters.sh
. tests/k8s/stories/archive.sh

# The stories `upgrade` and `chart` upgrade from this revision.
RELEASE=${FROM:-$PREVIOUS_RELEASE}
IMAGE=registry.example.org/chatterbox
STORIES=$(print "${ONLY:-trial,strangers,upgrade,chart,chaos,archive,disasters}" | tr , ' ')
# The default of ten minutes for a pod would only hide a failure.
export READY_SECONDS=240
export SPACE=chatterbox

lab() { tests/k8s/lab/lab.sh "$@"; }

build_programs() {
    [ -n "${CHATTERBOX_PROGRAM:-}" ] || docker/compile.sh quick
    # The other stories need the load generator.
    [ "$STORIES" = archive ] || [ "$STORIES" = strangers ] ||
        cargo build --locked -p chatterbox -p chaos -p interpose --bins --tests
    case " $STORIES " in *" upgrade "* | *" chart "*) build_old "$RELEASE" ;; esac
}

start_lab() {
    lab up
    eval "$(lab env)"
    lab image "$program" chatterbox:local "$IMAGE:current" "$IMAGE:next"
}

cleanup() {
    result=$?
    [ "$result" = 0 ] || [ -z "${LAB_MACHINE:-}" ] || kubectl get pods --all-namespaces --output=wide || true
    for process in $load $bucket $forward; do kill -KILL "$process" 2>/dev/null || true; done
    [ -n "${KEEP:-}" ] || lab down
    if [ "$result" = 0 ]; then rm -rf "$work"; else print "The histories are in $work."; fi
}

for story in $STORIES; do
    have "story_$story" || fail "there is no story '$story'; choose trial, strangers, upgrade, chart, chaos, archive or disasters"
done
[ "$(id -u)" = 0 ] || impossible "only root can start containers"
need helm kubelet curl
need_repository
[ -n "${KEEP:-}" ] || ! lab env >/dev/null 2>&1 || fail "a lab runs already: KEEP=1 uses it, tests/k8s/lab/lab.sh down removes it"
program=${CHATTERBOX_PROGRAM:-$PWD/target/quick/chatterbox}
work=$(mktemp -d)
load='' bucket='' forward=''
trap cleanup EXIT
trap 'exit 143' INT TERM
# The stories fill in the placeholders of this copy.
cp -r k8s "$work/"

step "programs" build_programs
step "lab" start_lab
for story in $STORIES; do "story_$story"; done
lab check
report_steps
[ ! -s "$work/pauses" ] || { echo; cat "$work/pauses"; }
