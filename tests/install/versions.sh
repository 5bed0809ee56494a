#!/bin/sh
# `make test-versions`: upgrades a cluster of the previous release to the work tree, one process at a time
# and under load. Its first run builds that release.
#
#   FROM=REVISION   upgrades from this commit or tag instead
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh
. tests/install/old-builds.sh

revision=${FROM:-$PREVIOUS_RELEASE}
need_repository
[ -z "${FROM:-}" ] || git rev-parse --verify --quiet "$FROM^{commit}" >/dev/null ||
    fail "FROM=$FROM is not a revision of this repository; give a commit or a tag"

npm_packages tests
step "work tree: build" cargo test --locked --no-run -p chatterbox
step "$revision: build" build_old "$revision"
step "$revision: rolling upgrade" env CHATTERBOX_OLD_PROGRAMS="$(old_build "$revision")" \
    cargo test --locked -p scenarios --test cluster -- --ignored --exact versions::two_versions_are_one_cluster
step "$revision: archiving during the upgrade" node tests/install/versions-archive.mjs "$(old_build "$revision")/chatterbox"
report_steps
