#!/bin/sh
# `make package`: makes a .tar.gz and, where dpkg-deb is installed, a .deb with the program, systemd
# units and the manual, in target/package.
#
#   build.sh [PROGRAM]     the program to package; by default target/release/chatterbox
#   VERSION=1.2.3          by default that of Cargo.toml with the time of the commit, so that a later
#                          commit is an upgrade
set -eu

cd "$(dirname "$0")/../../.."
program=${1:-target/release/chatterbox}
out=${OUT:-target/package}
parts="replica gateway membership chatterctl"
here=services/cli/package

print() { printf '%s\n' "$*"; }
fail() { printf 'error: %s\n' "$*" >&2; exit 1; }

[ -x "$program" ] || fail "$program is missing: run make programs"
if [ -z "${VERSION:-}" ]; then
    VERSION=$(sed -n '/^\[workspace.package\]/,/^version/s/^version = "\(.*\)"/\1/p' Cargo.toml)
    commit=$(git --git-dir=.git log -1 --format=%cd.%h --date=format-local:%Y%m%d%H%M 2>/dev/null || true)
    [ -z "$commit" ] || VERSION="$VERSION+$commit"
fi
case $(uname -m) in
    x86_64) architecture=amd64 ;;
    aarch64) architecture=arm64 ;;
    *) architecture=$(uname -m) ;;
esac
# The same sources make the same packages.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
mkdir -p "$out"

# The licences of most libraries ask that their text goes with the program.
licences() {
    registry=${CARGO_HOME:-$HOME/.cargo}/registry/src
    cargo tree --offline --locked --package chatterbox --edges normal --prefix none \
        --format '{p}|{l}' | sort -u | while IFS='|' read -r package licence; do
        name=${package%% *}
        version=${package#* v}
        version=${version%% *}
        for directory in "$registry"/*/"$name-$version"; do
            [ -d "$directory" ] || continue
            printf '\n\n======== %s %s (%s)\n' "$name" "$version" "$licence"
            find "$directory" -maxdepth 1 -type f \
                \( -iname 'licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' \) \
                -exec cat {} +
        done
    done
}

# documents DIRECTORY: the manual, with its links between pages intact.
documents() {
    mkdir -p "$1"
    cp -R docs/use docs/admin docs/integrate docs/operate docs/runbooks docs/adr docs/images "$1/"
    cp docs/*.md "$1/"
    cp -R "$here/examples" "$1/"
    cp docker/turnserver.conf "$1/examples/"
    cp "$work/licences" "$1/third-party-licences"
}

# The linker's tables for debugging are a third of the program.
strip -o "$work/chatterbox" "$program" 2>/dev/null || cp "$program" "$work/chatterbox"
chmod 755 "$work/chatterbox"
licences >"$work/licences"
[ "$(grep -c '^========' "$work/licences")" -gt 100 ] ||
    fail "cannot find the third-party licences: run cargo fetch"

tarball() {
    name=chatterbox-$VERSION-linux-$architecture
    root=$work/$name
    mkdir -p "$root/systemd"
    cp "$work/chatterbox" LICENSE README.md "$root/"
    for part in $parts; do ln -s chatterbox "$root/$part"; done
    cp "$here"/systemd/* "$root/systemd/"
    documents "$root/docs"
    node "$here/links.mjs" "$root" .
    tar --create --sort=name --owner=0 --group=0 --numeric-owner \
        --mtime="@$SOURCE_DATE_EPOCH" -C "$work" "$name" | gzip -n >"$out/$name.tar.gz"
    print "$out/$name.tar.gz"
}

debian() {
    root=$work/deb
    mkdir -p "$root/DEBIAN" "$root/usr/bin" "$root/lib/systemd/system" "$root/etc/default" \
        "$root/usr/share/doc"
    cp "$work/chatterbox" "$root/usr/bin/"
    # The other names are too general for /usr/bin.
    ln -s chatterbox "$root/usr/bin/chatterctl"
    cp "$here"/systemd/* "$root/lib/systemd/system/"
    # It is the place for secrets. postinst lets the group of the service read it.
    install -m 600 "$here/debian/default" "$root/etc/default/chatterbox"
    documents "$root/usr/share/doc/chatterbox"
    node "$here/links.mjs" "$root/usr/share/doc/chatterbox" docs
    cp LICENSE "$root/usr/share/doc/chatterbox/copyright"
    # The newest glibc whose symbols the program uses.
    glibc=$(grep -ao 'GLIBC_2\.[0-9]*' "$work/chatterbox" | sort -uV | tail -n 1)
    cat >"$root/DEBIAN/control" <<TEXT
Package: chatterbox
Version: $VERSION
Architecture: $architecture
Maintainer: Chatterbox maintainers <chatterbox@localhost>
Installed-Size: $(du -sk "$root" | cut -f1)
Depends: adduser, init-system-helpers, libc6 (>= ${glibc#GLIBC_}), libgcc-s1
Recommends: ca-certificates
Section: net
Priority: optional
Description: team chat that survives machine failures
 Chatterbox does not lose, duplicate or reorder messages when machines fail.
 A message counts as sent once a majority of replicas has it on disk.
 .
 The package starts a cluster on this machine and serves the web app at
 http://localhost:1050. It also includes systemd units for larger clusters.
TEXT
    printf '/etc/default/chatterbox\n' >"$root/DEBIAN/conffiles"
    for script in preinst postinst prerm postrm; do
        install -m 755 "$here/debian/$script" "$root/DEBIAN/$script"
    done
    dpkg-deb --root-owner-group --build "$root" "$out/chatterbox_${VERSION}_$architecture.deb" \
        >/dev/null
    print "$out/chatterbox_${VERSION}_$architecture.deb"
}

tarball
if command -v dpkg-deb >/dev/null 2>&1; then
    debian
else
    print "no .deb: dpkg-deb is not installed"
fi
