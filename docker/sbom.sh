#!/bin/sh
# `make sbom`: lists the components of the image as CycloneDX, in one file for the program and
# one for the page. cargo-cyclonedx uses the features and the target of the image, npm the lock file of
# the page.
set -eu

cd "$(dirname "$0")/.."
. tests/support/tools.sh

OUT=${OUT:-target/sbom}

have cargo-cyclonedx || fail "cargo-cyclonedx is missing: cargo install --locked cargo-cyclonedx"
docker/cluster.sh need cargo npm || exit 1

mkdir -p "$OUT"
# cargo-cyclonedx writes a file beside the manifest of each member, from where ours is moved.
cargo cyclonedx --quiet --manifest-path services/cli/Cargo.toml --format json \
    --spec-version 1.5 --target x86_64-unknown-linux-gnu --override-filename chatterbox.cdx
mv services/cli/chatterbox.cdx.json "$OUT/"
find services proto tests -name chatterbox.cdx.json -delete
# Names our own crates relative to the repository instead of this machine's file system.
sed -i "s#file://$(pwd)#file://#g" "$OUT"/*.cdx.json
(cd web && npm sbom --omit=dev --package-lock-only --sbom-format=cyclonedx) >"$OUT/page.cdx.json"
for file in "$OUT"/*.cdx.json; do
    parts=$(grep -c '"purl"' "$file" || true)
    [ "$parts" -gt 0 ] || fail "$file names no package"
    ! grep -qF "$(pwd)" "$file" || fail "$file names a path of this machine"
    print "$file: $parts packages"
done
