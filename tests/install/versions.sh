#!/bin/sh
# `make test-versions`: upgrades a cluster of each release to the work tree, one process at a time and
# under load. No tier includes it, because its first run builds every release.
#
#   FROM=REVISION   upgrades only from this commit or tag
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh
. tests/install/old-builds.sh

# The oldest release that the archiver supports, according to CHANGELOG.md.
ARCHIVABLE=07c3d153

need_repository
[ -z "${FROM:-}" ] || git rev-parse --verify --quiet "$FROM^{commit}" >/dev/null ||
    fail "FROM=$FROM is not a revision of this repository; give a commit or a tag"

step "work tree: build" cargo test --locked --no-run -p chatterbox
for revision in ${FROM:-$(ls tests/scenarios/fixtures/released)}; do
    step "$revision: build" build_old "$revision"
    step "$revision: rolling upgrade" env CHATTERBOX_OLD_PROGRAMS="$(old_build "$revision")" \
        cargo test --locked -p scenarios --test cluster -- --ignored --exact versions::two_versions_are_one_cluster
    git merge-base --is-ancestor "$ARCHIVABLE" "$revision" || continue
    npm_packages tests
    step "$revision: archiving during the upgrade" node tests/install/versions-archive.mjs "$(old_build "$revision")/chatterbox"
done
report_steps
