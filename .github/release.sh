#!/bin/sh
# The steps of workflows/release.yml that also run outside GitHub.
#
#   release.sh check TAG               fails unless the workspace and the chart have the tag's version
#   release.sh chart REPOSITORY OUT    packages the chart with REPOSITORY as its image; needs helm
#   release.sh manifests TAG OUT       archives the committed k8s/, for use without a checkout
#   release.sh checksums OUT           writes OUT/SHA256SUMS
#
#   CHART=DIRECTORY                    by default k8s/chart
set -eu

root=$(cd "$(dirname "$0")/.." && pwd)
CHART=${CHART:-$root/k8s/chart}

fail() { printf 'error: %s\n' "$*" >&2; exit 1; }

# require_version PLACE FOUND WANTED
require_version() {
    [ "$2" = "$3" ] || fail "$1 is '$2', but the tag says $3: correct it, commit, and tag again"
}

check() {
    printf '%s\n' "$1" | grep -Eqx 'v[0-9]+\.[0-9]+\.[0-9]+' || fail "the tag '$1' is not vX.Y.Z"
    found=$(sed -n '/^\[workspace.package\]/,/^version/s/^version = "\(.*\)"/\1/p' "$root/Cargo.toml")
    require_version "version in Cargo.toml" "$found" "${1#v}"
    for key in version appVersion; do
        found=$(sed -n "s/^$key: *[\"']\{0,1\}\([^\"' ]*\).*/\1/p" "$CHART/Chart.yaml")
        require_version "$key in Chart.yaml" "$found" "${1#v}"
    done
}

chart() {
    case $1 in
        '' | *[!a-z0-9._:/-]*) fail "'$1' is no image repository: write it like ghcr.io/owner/chatterbox" ;;
    esac
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    cp -RL "$CHART" "$work/chart"
    # Other images have a key `repository` too, so only the block `image` is changed.
    awk -v repository="$1" '
        /^[^ #]/ { in_image = /^image:/ }
        in_image && /^  repository:/ { $0 = "  repository: \"" repository "\""; changed++ }
        { print }
        END { exit changed != 1 }
    ' "$CHART/values.yaml" >"$work/chart/values.yaml" || fail "values.yaml has no image.repository"
    helm package "$work/chart" --destination "$2"
}

manifests() {
    name=chatterbox-${1#v}-k8s
    mkdir -p "$2"
    git -C "$root" archive --format=tar.gz --prefix="$name/" HEAD k8s LICENSE >"$2/$name.tar.gz"
}

checksums() {
    cd "$1"
    rm -f SHA256SUMS
    sums=$(sha256sum -- *)
    printf '%s\n' "$sums" >SHA256SUMS
}

case "${1:-} $#" in
    "check 2") check "$2" ;;
    "chart 3") chart "$2" "$3" ;;
    "manifests 3") manifests "$2" "$3" ;;
    "checksums 2") checksums "$2" ;;
    *) fail "usage: release.sh check TAG | chart REPOSITORY OUT | manifests TAG OUT | checksums OUT" ;;
esac
