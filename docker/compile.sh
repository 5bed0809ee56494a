#!/bin/sh
# Compiles target/BUILD/chatterbox, on this machine or inside the image. Build the web app first.
#
#   compile.sh BUILD               quick, or a Cargo profile such as release
#   compile.sh BUILD --duration    only prints how long the first build takes
set -eu

cd "$(dirname "$0")/.."

# See "Build and test times" in docs/benchmarks.md.
case $1 in
    quick) minutes="5 to 9" ;;
    release) minutes="16 to 30" ;;
    *) minutes="20 to 45" ;;
esac
duration="$minutes minutes on two cores"
[ "${2:-}" != --duration ] || exec echo "$duration"

# `make up` leaves a link to the quick build in target/release.
if [ ! -e "target/$1/chatterbox" ] || [ -L "target/$1/chatterbox" ]; then
    echo "The first $1 build takes $duration."
fi

[ "$1" = quick ] || exec cargo build --locked --profile "$1" -p chatterbox

# The tests run the same binary. A hard link keeps a running cluster on its version when they rebuild it.
cargo build --locked -p chatterbox --features shared-build
mkdir -p target/quick
ln -f target/debug/chatterbox target/quick/chatterbox
