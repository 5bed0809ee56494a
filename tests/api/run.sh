#!/bin/sh
# Runs API tests against real clusters of target/debug/chatterbox.
#
#   run.sh PATH…     folders or files in tests/api, such as leaks or bots/bolt.test.mjs
#
# Installs the npm packages, and the Python packages that the selected tests need. With WHERE_POSSIBLE=1
# it succeeds with a message if Python or PyPI is missing.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

[ $# -gt 0 ] || fail "name a folder or file in tests/api, or run 'make test SUITE=api'"
for selected in "$@"; do
    [ -e "tests/api/$selected" ] || fail "tests/api/$selected does not exist"
done
program=target/${CHATTERBOX_PROFILE:-debug}/chatterbox
[ -x "$program" ] || fail "$program is missing: cargo test --no-run"
npm_packages tests
# Each line is a word.
# shellcheck disable=SC2046
case $* in *bots*) python_venv target/bots-venv $(cat tests/api/bots/requirements.txt) ;; esac
case $* in *generated-client*) python_venv target/openapi-client-venv openapi-python-client==0.29.1 ;; esac
case " $* " in *" bots "* | *" bots/ "* | *" bots/frameworks"*)
    # The two frameworks need different versions of pyee.
    python_venv target/errbot-venv errbot==6.2.1 errbot-backend-slackv3==0.3.2 slack_sdk==3.53.0
    python_venv target/slack-machine-venv slack-machine==0.40.1 slack_sdk==3.53.0
    npm_packages tests/api/bots/frameworks
    ;;
esac

cd tests/api
files=$(for selected in "$@"; do
    if [ -d "$selected" ]; then
        # In a shared-cluster folder, all.mjs loads the test files.
        find "$selected" -name node_modules -prune -o \
            \( -name all.mjs -o -name '*.test.mjs' ! -path '*/shared-cluster/*' \) -print | sort
    else
        print "$selected"
    fi
done)
[ -n "$files" ] || fail "there are no tests in $*"
# The feature tests put little load on their clusters, and mostly wait for timers.
if [ "$*" = features ]; then concurrency=3; else concurrency=2; fi
# shellcheck disable=SC2086
exec node --test --test-concurrency=$concurrency --test-timeout=900000 $files
