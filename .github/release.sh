#!/bin/sh
# The steps of workflows/release.yml that also run outside GitHub.
#
#   release.sh check TAG               fails unless every file that names the version has that of the tag
#   release.sh upstream                fails if upstream has a newer release of a pinned image or native library
#   release.sh chart REPOSITORY OUT    packages the chart with REPOSITORY as its image; needs helm
#   release.sh manifests TAG OUT       archives the committed k8s/, for use without a checkout
#   release.sh checksums OUT           writes OUT/SHA256SUMS
#
#   CHART=DIRECTORY                    by default k8s/chart
#   UPSTREAM=URL                       where the upstream repositories are, by default https://github.com
set -eu

root=$(cd "$(dirname "$0")/.." && pwd)
CHART=${CHART:-$root/k8s/chart}

fail() { printf 'error: %s\n' "$*" >&2; exit 1; }

# require_version FILE SED-SCRIPT: every line that the script selects has the version $wanted.
require_version() {
    found=$(sed -n "$2" "$1" | grep -Eo '[0-9]+\.[0-9]+\.[0-9]+[-+.0-9A-Za-z]*' | sort -u | xargs)
    [ "$found" != "$wanted" ] || return 0
    printf "%s has version '%s'\n" "${1#"$root"/}" "$found" >&2
    differs=yes
}

check() {
    printf '%s\n' "$1" | grep -Eqx 'v[0-9]+\.[0-9]+\.[0-9]+' || fail "the tag '$1' is not vX.Y.Z"
    wanted=${1#v}
    differs=
    require_version "$CHART/Chart.yaml" '/^version:/p'
    require_version "$CHART/Chart.yaml" '/^appVersion:/p'
    cd "$root"
    for file in Cargo.toml tests/fuzz/Cargo.toml tests/bench/load/Cargo.toml; do
        require_version "$file" '/^version = /p'
    done
    # Our own crates are those without a source.
    for file in Cargo.lock tests/bench/load/Cargo.lock; do
        require_version "$file" '/^version = "/{N;/\nsource/!P;}'
    done
    require_version web/package.json '/^  "version":/p'
    require_version web/package-lock.json '/"node_modules/q; /"version":/p'
    require_version services/gateway/src/openapi.json '/^    "version":/p'
    require_version docker/Dockerfile '/^ARG VERSION=/p'
    for file in k8s/overlays/prod/kustomization.yaml k8s/overlays/prod/values.yaml docs/operate/kubernetes.md; do
        require_version "$file" '/registry.example.org\/chatterbox/p'
    done
    [ -z "$differs" ] || fail "set the version to $wanted in the files above, and commit before you tag"
}

# compare NAME PINNED REPOSITORY TAG-PREFIX: a pin such as 24 follows its patch releases, so only its own digits count.
compare() {
    tags=$(git ls-remote --tags --refs "${UPSTREAM:-https://github.com}/$3") || fail "cannot list the releases of $3"
    latest=$(printf '%s\n' "$tags" | sed -n "s|.*refs/tags/$4\\([0-9][0-9._]*\\)\$|\\1|p" | tr _ . | sort -V | tail -n 1)
    case $latest. in
        "$2".*) verdict=current ;;
        *) verdict="upstream has ${latest:-no release}" differs=yes ;;
    esac
    printf '%-12s %-10s %s\n' "$1" "$2" "$verdict"
}

# pinned IMAGE: the version in the image's tag.
pinned() { git grep -hoE "$1:v?[0-9][0-9.]*" -- docker k8s | sed 's/.*:v\{0,1\}//' | sort -Vu | head -n 1; }

upstream() {
    cd "$root"
    differs=
    compare coturn "$(pinned coturn/coturn)" coturn/coturn ''
    compare prometheus "$(pinned prom/prometheus)" prometheus/prometheus v
    compare jaeger "$(pinned jaegertracing/jaeger)" jaegertracing/jaeger v
    compare grafana "$(pinned grafana/grafana)" grafana/grafana v
    compare busybox "$(pinned busybox)" mirror/busybox ''
    compare rust "$(pinned rust)" rust-lang/rust ''
    sqlite=$(cargo metadata --locked --format-version 1 | grep -o '"[^"]*/libsqlite3-sys-[0-9.]*/' | tr -d '"' | head -n 1)
    compare sqlite "$(sed -n 's/^#define SQLITE_VERSION  *"\(.*\)"/\1/p' "$sqlite/sqlite3/sqlite3.h")" sqlite/sqlite version-
    # Distroless has no releases. Its README lists the tags that still get updates.
    base=$(sed -n 's/^ARG RUNTIME_IMAGE=\([^:]*\).*/\1/p' docker/Dockerfile)
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    git clone --quiet --depth 1 "${UPSTREAM:-https://github.com}/GoogleContainerTools/distroless" "$work"
    grep -qF "$base" "$work/README.md" || { echo "$base gets no more updates" && differs=yes; }
    [ -z "$differs" ] || fail "update the pins above, or read upstream's release notes and decide to keep them"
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
    "upstream 1") upstream ;;
    "chart 3") chart "$2" "$3" ;;
    "manifests 3") manifests "$2" "$3" ;;
    "checksums 2") checksums "$2" ;;
    *) fail "usage: release.sh check TAG | upstream | chart REPOSITORY OUT | manifests TAG OUT | checksums OUT" ;;
esac
