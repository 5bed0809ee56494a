#!/bin/sh
# Runs a command on a clone of this repository in a disposable Debian 12 virtual machine. The install tier
# needs Debian's packages and a Docker engine, and the Kubernetes lab needs cgroup v1. Hosted runners have
# Ubuntu and cgroup v2.
#
#   vm.sh COMMAND     needs root, debootstrap and QEMU, and copies Rust, Node.js and micromamba from the PATH
#
# MIRROR is the URL of a Debian mirror.
set -eu

cd "$(dirname "$0")/.."
. tests/support/tools.sh

[ $# = 1 ] || fail "give one command, such as: .github/vm.sh 'make setup FOR=install && make test SUITE=install'"
need debootstrap qemu-system-x86_64 rustc node npm micromamba

work=$(mktemp -d -p /var/tmp)
trap 'rm -rf --one-file-system "$work"' EXIT
trap 'exit 130' HUP INT TERM
root=$work/root

debootstrap --include=linux-image-cloud-amd64,ca-certificates,curl,git,make,gcc,libc6-dev,docker.io \
    bookworm "$root" ${MIRROR:+"$MIRROR"}
cp -r "$(rustc --print sysroot)/bin" "$(rustc --print sysroot)/lib" "$root/usr/local/"
cp "$(command -v node)" "$(command -v micromamba)" "$root/usr/local/bin/"
cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$root/usr/local/lib/npm"
for program in npm npx; do ln -s "../lib/npm/bin/$program-cli.js" "$root/usr/local/bin/$program"; done
git clone --quiet --no-hardlinks . "$root/src"

printf 'auto eth0\niface eth0 inet dhcp\n' >"$root/etc/network/interfaces"
print "$1" >"$root/command"
cat >"$root/etc/rc.local" <<'SCRIPT'
#!/bin/sh
export HOME=/root LANG=C.UTF-8 CI=true KEEP_GOING=1 CARGO_INCREMENTAL=0
systemctl start docker && cd /src && sh /command
echo $? >/status
poweroff
SCRIPT
chmod 755 "$root/etc/rc.local"
mkfs.ext4 -q -d "$root" "$work/disk" 60G

qemu-system-x86_64 -machine accel=kvm:tcg -cpu max -smp "$(nproc)" -m 12G -nographic -no-reboot \
    -drive "file=$work/disk,format=raw,if=virtio" -nic user,model=virtio-net-pci \
    -kernel "$root/vmlinuz" -initrd "$root/initrd.img" \
    -append "root=/dev/vda rw console=ttyS0 quiet panic=-1 net.ifnames=0 systemd.unified_cgroup_hierarchy=0" </dev/null
status=$(debugfs -R 'cat /status' "$work/disk" 2>/dev/null)
[ "$status" = 0 ] || fail "the command in the virtual machine failed (status: ${status:-none})"
