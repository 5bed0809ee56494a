#!/bin/sh
# Tests the packages as a user would: install, start, send a message, stop, upgrade, start, remove.
# The data must survive all of it.
#
#   package.sh [PROGRAM]     the program to package; by default the one that `cargo install` builds
#
# The .deb is installed into a copy-on-write view of this machine, which needs root and Debian. With
# WHERE_POSSIBLE=1 it succeeds with a message where git or PyPI is missing.
set -eu

# Each part runs as a process of its own, with its own traps; one of them in another view of the machine.
PART=${PART:-all}
PORT=${PORT:-1250}
# The users sign up on localhost. tests/servers/strangers.test.mjs tests a package that is closed.
export CHATTERBOX_TRIAL=1
binary=${1:-target/installed/bin/chatterbox}

# A part that has failed leaves its cluster running.
clean_up() {
    for data in "$work/installed" "$work/chat of the team"; do
        [ ! -d "$data" ] || "$binary" down --data "$data" >/dev/null 2>&1 || true
    done
    rm -rf "$work"
}

if [ "$PART" = all ]; then
    cd "$(dirname "$0")/../.."
    . tests/support/tools.sh
    work=$(mktemp -d)
    trap clean_up EXIT
    chmod 755 "$work"
    cp tests/install/package.sh tests/support/tools.sh "$work/"
else
    work=${WORK:?set by the first part}
    # shellcheck source=tests/support/tools.sh
    . "$work/tools.sh"
fi

# package VERSION: makes the packages in $work/VERSION.
package() { OUT="$work/$1" VERSION="$1" services/cli/package/build.sh "$binary" >/dev/null; }

# chat PROGRAM NAME TEXT: sends a line to #general and prints the room.
chat() {
    send_line "$3" env XDG_STATE_HOME="$work/state" timeout 30 "$1" chat \
        --url "http://localhost:$PORT" --name "$2"
}

# has OUTPUT LINE…
has() {
    text=$1
    shift
    for line in "$@"; do
        print "$text" | grep -qF "$line" || { print "$text"; fail "missing: $line"; }
    done
}

# Starts a server for S3 with two buckets.
start_s3() {
    AWS_ENDPOINT_URL=http://127.0.0.1:$((PORT + 50))
    AWS_ACCESS_KEY_ID=key
    AWS_SECRET_ACCESS_KEY=secret
    export AWS_ENDPOINT_URL AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    "$SERVER" --host 127.0.0.1 --port $((PORT + 50)) >"$work/bucket.log" 2>&1 &
    server=$!
    trap 'kill "$server"' EXIT
    for bucket in backups files; do
        curl --silent --retry 50 --retry-connrefused --retry-delay 1 -X PUT "$AWS_ENDPOINT_URL/$bucket"
    done
}

# copy_to_bucket PROGRAM DATA: copies backups to a bucket, and fetches the one that is left.
copy_to_bucket() {
    export CHATTERBOX_COPY_UNENCRYPTED=true
    "$1" backup --data "$2" --into "$work/copied" --keep 1 --copy-to s3://backups/team/chat
    # As the unit of the package names the bucket.
    CHATTERBOX_COPY_TO=s3://backups/team/chat "$1" backup --data "$2" --into "$work/copied" --keep 1
    name=$(ls "$work/copied")
    "$1" backup fetch "s3://backups/team/chat/$name" "$work/fetched/"
    [ -z "$(find "$work/fetched" -perm /077)" ] || fail "others can read the fetched backup"
    diff -r "$work/copied/$name" "$work/fetched"
    old=$(curl --silent "$AWS_ENDPOINT_URL/backups?prefix=team" | grep -o 'backup.json' | wc -l)
    [ "$old" = 1 ] || fail "$old backups are left in the bucket"
    ! "$1" backup --data "$2" --into "$work/copied" --copy-to s3://missing/chat 2>"$work/refused" ||
        fail "a missing bucket was accepted"
    has "$(cat "$work/refused")" NoSuchBucket
}

# has_no_dead_links DIRECTORY
has_no_dead_links() {
    grep -roE --include='*.md' '\]\([^):# ]+[#)]' "$1" | while IFS=: read -r page link; do
        link=${link#??}
        [ -e "$(dirname "$page")/${link%?}" ] || fail "$page links to ${link%?}, which the package lacks"
    done
}

test_archive() {
    for version in 1.0 1.1; do
        mkdir "$work/unpacked-$version"
        tar -xzf "$work/$version"/*.tar.gz -C "$work/unpacked-$version" --strip-components=1
    done
    has_no_dead_links "$work/unpacked-1.1"
    data="$work/chat of the team"
    old=$work/unpacked-1.0/chatterbox
    new=$work/unpacked-1.1/chatterbox
    "$old" up --data "$data" --port "$PORT"
    has "$(curl -sf "http://localhost:$PORT/")" '<title>Chatterbox' '/assets/'
    has "$(chat "$old" Ana 'from the archive')" 'Ana: from the archive'
    "$old" down --data "$data"
    # Scripts that call the parts by their own names.
    "$work/unpacked-1.1/chatterctl" up --data "$data"
    has "$(chat "$new" Ben 'after the upgrade')" 'Ana: from the archive' 'Ben: after the upgrade'
    XDG_STATE_HOME="$work/state" "$new" send --url "http://localhost:$PORT" --file "$new" 'the program'
    "$new" backup --data "$data" --into "$work/backups" --keep 1
    "$new" backup --data "$data" --into "$work/backups" --keep 1
    [ "$(find "$work/backups" -mindepth 1 -maxdepth 1 | wc -l)" = 1 ] || fail "more than one backup is left"
    "$new" backup check "$work"/backups/*
    start_s3
    copy_to_bucket "$new" "$data"
    move_files_to_bucket "$new" "$data"
    "$new" verify --deep --data "$data"
    "$new" down --data "$data"
}

# upload NAME FILE: prints the id of the uploaded file.
upload() {
    curl -sf -H "Authorization: Bearer $TOKEN" -T "$2" "http://localhost:$PORT/api/v1/files/$1" |
        sed -n 's/.*"id":"\([0-9]*\)".*/\1/p'
}

# is_same ID FILE
is_same() {
    curl -sf -H "Authorization: Bearer $TOKEN" "http://localhost:$PORT/api/v1/files/$1" | cmp - "$2" ||
        fail "the file $1 has another content"
}

# chunks DATA: the number of chunks on the disks of the replicas.
chunks() { find "$1"/r*/files -type f 2>/dev/null | wc -l; }

# move_files_to_bucket PROGRAM DATA: the cluster runs, and keeps its files on its disks so far.
move_files_to_bucket() {
    TOKEN=$(curl -si "http://localhost:$PORT/api/v1/sign-up" -H 'Content-Type: application/json' \
        -d '{"cid":"019aaf3e-6b7c-7a00-8000-000000000001","name":"Eve","password":"correct horse"}' |
        sed -n 's/.*chatterbox_session=\([^;]*\).*/\1/p')
    ! chat "$1" Eve 'no password' >"$work/refused" 2>&1 || fail "signed in without a password"
    has "$(cat "$work/refused")" CHATTERBOX_PASSWORD
    has "$(CHATTERBOX_PASSWORD='correct horse' chat "$1" Eve 'with a password')" 'Eve: with a password'
    first=$(upload before.bin "$1")
    [ "$(chunks "$2")" -gt 0 ] || fail "the disks have no files"
    "$1" down --data "$2"
    ! CHATTERBOX_REPLICA_FILE_STORAGE=files "$1" replica --data "$work/none" 2>"$work/refused" ||
        fail "a wrong address of a bucket was accepted"
    has "$(cat "$work/refused")" file_storage 's3://BUCKET'
    CHATTERBOX_REPLICA_FILE_STORAGE=s3://files/chat "$1" up --data "$2"
    waited=0
    until [ "$(chunks "$2")" = 0 ]; do
        [ "$waited" -lt 60 ] || fail "the disks still have files"
        sleep 1
        waited=$((waited + 1))
    done
    is_same "$first" "$1"
    second=$(upload after.bin "$work/tools.sh")
    is_same "$second" "$work/tools.sh"
    [ "$(chunks "$2")" = 0 ] || fail "a new file is on the disks"
    has "$(curl --silent "$AWS_ENDPOINT_URL/files?prefix=chat")" "/$first/" "/$second/"
    # A cluster that is restored from a backup has a folder of its own.
    "$1" backup "$work/with-files" --data "$2"
    [ "$(find "$work/with-files/files" -type f | wc -l)" -gt 1 ] || fail "the backup has no files"
}

test_cargo() {
    installed=$PWD/target/installed/bin/chatterbox
    tests/install/cargo-install.sh
    grep -q OMIT_SHARED_CACHE "$installed" || fail "SQLite was built without our options"
    ctl() { in_directory "$work" "$installed" "$@" --data installed; }
    ctl up --port "$PORT"
    has "$(curl -sf "http://localhost:$PORT/")" '<title>Chatterbox' '/assets/'
    has "$(chat "$installed" Dora 'from the sources')" 'Dora: from the sources'
    ctl down
    cargo uninstall --quiet --root target/installed chatterbox
    [ ! -e "$installed" ] || fail "the program is still there"
    tests/install/cargo-install.sh
    ctl up
    has "$(chat "$installed" Emil 'installed again')" 'Dora: from the sources' 'Emil: installed again'
    ctl down
    # Cargo keeps a copy of each commit that it has installed from.
    rm -rf "${CARGO_HOME:-$HOME/.cargo}"/git/*/chatterbox-package-test-*
}

# is_private FILE: only root and the service can read it.
is_private() {
    [ "$(stat -c '%U:%G %a' "$1")" = 'root:chatterbox 640' ] || fail "others can read $1"
}

# units_started_by COMMAND…: prints what the scripts of the package ask systemd to start. The view of the
# machine has no systemd, so two scripts stand in for it.
units_started_by() {
    mkdir -p "$work/systemd" /run/systemd/system
    cat >"$work/systemd/systemctl" <<'SCRIPT'
#!/bin/sh
case $2 in
    is-enabled) test -L "/etc/systemd/system/multi-user.target.wants/$3" ;;
    is-active) exit 3 ;;
esac
SCRIPT
    printf '#!/bin/sh\necho "$*" >>"%s"\n' "$work/systemd/calls" >"$work/systemd/deb-systemd-invoke"
    chmod 755 "$work/systemd/systemctl" "$work/systemd/deb-systemd-invoke"
    : >"$work/systemd/calls"
    PATH="$work/systemd:$PATH" "$@" >&2
    rmdir /run/systemd/system
    cat "$work/systemd/calls"
}

# Runs in the view of the machine: installs, upgrades and removes the .deb like an administrator.
test_machine() {
    dpkg --install "$work"/1.0/*.deb
    [ "$(stat -c '%U %a' /var/lib/chatterbox)" = 'chatterbox 700' ] || fail "/var/lib/chatterbox is readable"
    is_private /etc/default/chatterbox
    # There is no systemd here, so this does what the unit does.
    ctl() {
        runuser -u chatterbox -- env CHATTERBOX_DATA=/var/lib/chatterbox XDG_STATE_HOME=/tmp \
            chatterbox "$@"
    }
    if have systemd-analyze; then
        systemd-analyze verify /lib/systemd/system/chatterbox*.service
    else
        not_run "the units of the .deb" "systemd-analyze is missing"
    fi
    ctl up --port "$PORT"
    has "$(chat chatterbox Ana 'from the package')" 'Ana: from the package'
    ctl backup
    ls /var/backups/chatterbox/*Z/backup.json || fail "the backup is elsewhere"
    # As an earlier release has left it.
    chmod 644 /etc/default/chatterbox
    started=$(units_started_by dpkg --install "$work"/1.1/*.deb)
    [ -z "$started" ] || fail "an upgrade starts stopped units: $started"
    is_private /etc/default/chatterbox
    ctl down
    archive=$(sed -n 's/^ReadWritePaths=.* -//p' /lib/systemd/system/chatterbox.service)
    chatterbox backup keygen --output "$work/key.txt"
    ctl up --archive-to "$archive" --recipient "$(chatterbox backup keygen --confirm "$work/key.txt")"
    timeout 30 sh -c "until chatterbox archive list $archive; do sleep 1; done"
    has "$(chat chatterctl Ben 'after the upgrade')" 'Ana: from the package' 'Ben: after the upgrade'
    ctl down
    # The rest of this test uses data that is restored as in docs/operate/restore.md.
    rm -r /var/lib/chatterbox/*
    chatterbox restore "$archive" --identity "$work/key.txt" --data /var/lib/chatterbox --port "$PORT"
    chown -R chatterbox: /var/lib/chatterbox
    dpkg --remove chatterbox
    # The shell remembers where it has found the program.
    hash -r
    ! have chatterbox || fail "the program is still there"
    started=$(units_started_by dpkg --install "$work"/1.1/*.deb)
    [ "$started" = 'start chatterbox.service' ] || fail "an installation after a removal starts: $started"
    dpkg --purge chatterbox
    [ -e /var/lib/chatterbox/r1/log.db ] || fail "the messages are gone"
    dpkg --install "$work"/1.1/*.deb
    ctl up
    has "$(chat chatterbox Cem 'installed again')" 'Ana: from the package' 'Ben: after the upgrade' 'Cem: installed again'
    ctl down
}

# Runs this script in a copy-on-write view of the machine, whose changes are kept in memory.
test_debian() {
    if ! have dpkg-deb || [ "$(id -u)" != 0 ]; then
        not_run "the .deb" "only root on Debian can install it"
        return 0
    fi
    mkdir "$work/view"
    # shellcheck disable=SC2016
    unshare --mount --pid --fork --kill-child sh -euc '
        view=$1/view
        mount -t tmpfs tmpfs "$view"
        mkdir "$view/changes" "$view/work" "$view/root"
        mount -t overlay overlay \
            -o "lowerdir=/,upperdir=$view/changes,workdir=$view/work" "$view/root" || exit 77
        mount -t proc proc "$view/root/proc"
        mount --rbind /dev "$view/root/dev"
        [ -z "${NOT_RUN_FILE:-}" ] || mount --bind "$NOT_RUN_FILE" "$view/root$NOT_RUN_FILE"
        exec chroot "$view/root" env WORK="$1" PART=machine sh "$1/package.sh"' view "$work" || {
        code=$?
        [ "$code" = 77 ] || return "$code"
        not_run "the .deb" "this machine has no overlay file systems"
    }
}

case $PART in
    archive) test_archive ;;
    debian) test_debian ;;
    cargo) test_cargo ;;
    machine) test_machine ;;
    all)
        need_repository
        need curl
        s3_server
        SERVER=$PWD/target/s3-venv/bin/moto_server
        export SERVER
        # part NAME
        part() { env WORK="$work" PART="$1" sh "$work/package.sh"; }
        [ $# -gt 0 ] || step "packages: cargo install" part cargo
        step "packages: build" package 1.0
        step "packages: build the next version" package 1.1
        step "packages: archive" part archive
        step "packages: Debian" part debian
        report_steps
        ;;
esac
