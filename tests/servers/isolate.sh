#!/bin/sh
# Runs a command where it can start a lab (src/lab.mjs): in network, mount and PID namespaces of its own, with
# no route outside. When the command ends, the kernel removes every process, mount and network of the lab.
#
#   isolate.sh COMMAND…     for example: tests/servers/isolate.sh node script.mjs
set -eu

here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/tools.sh
. "$here/../support/tools.sh"

if [ -n "${LAB_CGROUP:-}" ]; then
    # The lab keeps its files in this /run, which also hides the machine's systemd and DNS cache.
    mount -t tmpfs -o mode=755 tmpfs /run
    mkdir -m 1777 /run/tmp
    # systemd-nspawn gives its containers the cgroup version that it finds here.
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    ip link set lo up
    # No `exec`: this shell is PID 1, and reaps orphaned processes.
    TMPDIR=/run/tmp "$@"
    exit
fi

[ "$(id -u)" = 0 ] || impossible "the lab needs root"
need unshare nsenter ip nft systemd-nspawn dnsmasq pebble certutil nginx curl dpkg-deb
grep -qw overlay /proc/filesystems || modprobe overlay || impossible "this machine has no overlay file systems"
cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || impossible "this machine has no cgroup v2"

LAB_CGROUP=chatterbox-lab-$$
export LAB_CGROUP
mkdir "$cgroups/$LAB_CGROUP"

clean_up() {
    echo 1 >"$cgroups/$LAB_CGROUP/cgroup.kill"
    while grep -q 'populated 1' "$cgroups/$LAB_CGROUP/cgroup.events"; do sleep 0.1; done
    find "$cgroups/$LAB_CGROUP" -depth -type d -delete
}
trap clean_up EXIT
# `unshare` ignores these signals.
trap 'kill -KILL $!; exit 130' HUP INT TERM

# In the background, because a shell runs no trap while it waits for a foreground command.
exec 3<&0
unshare --net --mount --pid --fork --kill-child --mount-proc "$here/isolate.sh" "$@" <&3 &
wait $!
