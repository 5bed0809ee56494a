#!/bin/sh
# Compiles target/BUILD/chatterbox, on this machine or inside the image. Build the web app first.
#
#   compile.sh BUILD     quick (see .cargo/quick.toml), or a Cargo profile such as release
set -eu

cd "$(dirname "$0")/.."

[ "$1" = quick ] || exec cargo build --locked --profile "$1" -p chatterbox

# As in a release, a panic stops the process. The flag applies only to the binary, because a profile's
# setting would also apply to the dependencies, which the tests then could not use.
cargo rustc --locked --config .cargo/quick.toml -p chatterbox --bin chatterbox --features shared-build \
    -- -C panic=abort
ln -f target/quick/debug/chatterbox target/quick/chatterbox
