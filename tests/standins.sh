#!/bin/sh
# Builds fake images under the names of the base images in docker/Dockerfile, for a machine that
# reaches the packages of Debian, Rust and npm but no container registry. They consist of a Debian
# from debootstrap and the Rust and Node of this machine. Only for tests: releases are built on the
# real images.
#
#   tests/standins.sh            builds those that the container engine does not have
set -eu

cd "$(dirname "$0")/.."
. tests/support/tools.sh

# The Dockerfile is the only place that names the images.
image_of() { sed -n "s/^ARG $1_IMAGE=//p" docker/Dockerfile; }
NODE=$(image_of NODE)
RUST=$(image_of RUST)
RUNTIME=$(image_of RUNTIME)
RELEASE=bookworm
BASE=chatterbox-standin:$RELEASE

missing() { ! docker image inspect "$1" >/dev/null 2>&1; }

# Copies the certificate authorities of this machine, which a container needs for the same
# registries.
copy_authorities() {
    mkdir -p "$1/etc/ssl/certs"
    cp -L /etc/ssl/certs/ca-certificates.crt "$1/etc/ssl/certs/"
}

make_base() {
    have debootstrap || fail "debootstrap is missing: make setup"
    mirror=$(cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null |
        sed -n 's/^URIs: *\([^ ]*\).*/\1/p; s/^deb *\(\[[^]]*\] *\)\{0,1\}\(http[^ ]*\).*/\2/p' | head -n 1)
    debootstrap --variant=minbase --include=ca-certificates,gcc,libc6-dev,pkg-config,make \
        "$RELEASE" "$work/base" ${mirror:+"$mirror"}
    copy_authorities "$work/base"
    tar -c -C "$work/base" . | docker import \
        --change 'ENV SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt' \
        --change 'ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt' - "$BASE"
}

# fake_image NAME DIRECTORY PATH: the base with this directory copied over its root.
fake_image() {
    printf 'FROM %s\nCOPY . /\nENV PATH=%s\n' "$BASE" "$3" >"$work/Dockerfile"
    # Not BuildKit, which would look for the base image in a registry.
    DOCKER_BUILDKIT=0 docker build --quiet -t "$1" -f "$work/Dockerfile" "$2"
}

make_rust() {
    tree=$work/rust
    mkdir -p "$tree/usr/local/cargo"
    cp -a "$(rustc --print sysroot)" "$tree/usr/local/rust"
    rm -rf "$tree/usr/local/rust/share/doc"
    for config in "${CARGO_HOME:-$HOME/.cargo}"/config.toml; do
        [ ! -f "$config" ] || cp "$config" "$tree/usr/local/cargo/"
    done
    # Cargo also reads the settings in the directories above the sources.
    mkdir -p "$tree/.cargo"
    [ ! -f "$tree/usr/local/cargo/config.toml" ] || cp "$tree/usr/local/cargo/config.toml" "$tree/.cargo/"
    fake_image "$RUST" "$tree" /usr/local/rust/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
}

make_node() {
    tree=$work/node
    mkdir -p "$tree/usr/local/bin" "$tree/usr/local/lib/node_modules" "$tree/root"
    cp -L "$(command -v node)" "$tree/usr/local/bin/node"
    cp -aL "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$tree/usr/local/lib/node_modules/npm"
    [ ! -f "$HOME/.npmrc" ] || cp "$HOME/.npmrc" "$tree/root/"
    cat >"$tree/usr/local/bin/npm" <<'NPM'
#!/bin/sh
exec /usr/local/bin/node /usr/local/lib/node_modules/npm/bin/npm-cli.js "$@"
NPM
    chmod +x "$tree/usr/local/bin/npm"
    fake_image "$NODE" "$tree" /usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
}

# As small as a distroless image: the C library, libgcc, certificate authorities and a user, but no
# shell.
make_runtime() {
    tree=$work/runtime
    mkdir -p "$tree/lib64" "$tree/lib/x86_64-linux-gnu" "$tree/home/nonroot" "$tree/tmp"
    docker create --name chatterbox-standin "$BASE" true >/dev/null
    for library in libc.so.6 libm.so.6 libgcc_s.so.1 libresolv.so.2 libnss_dns.so.2 libnss_files.so.2; do
        docker cp -L "chatterbox-standin:/usr/lib/x86_64-linux-gnu/$library" "$tree/lib/x86_64-linux-gnu/"
    done
    docker cp -L chatterbox-standin:/lib64/ld-linux-x86-64.so.2 "$tree/lib64/"
    docker rm chatterbox-standin >/dev/null
    copy_authorities "$tree"
    echo 'hosts: files dns' >"$tree/etc/nsswitch.conf"
    echo 'nonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin' >"$tree/etc/passwd"
    echo 'nonroot:x:65532:' >"$tree/etc/group"
    chmod 1777 "$tree/tmp"
    tar -c -C "$tree" . | docker import --change 'USER 65532' - "$RUNTIME"
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
missing "$RUST" || missing "$NODE" || missing "$RUNTIME" || exit 0
if missing "$BASE"; then make_base; fi
if missing "$RUST"; then make_rust; fi
if missing "$NODE"; then make_node; fi
if missing "$RUNTIME"; then make_runtime; fi
