# shellcheck shell=sh
# `certificates`: issues certificates for all roles from an authority in the directory AUTHORITY, which
# must be kept. Repeated calls renew certificates that expire soon, and the services load them without
# a restart.

absolute() { case $1 in /*) print "$1" ;; *) print "$PWD/$1" ;; esac; }

certificates() {
    [ -n "${AUTHORITY:-}" ] || fail "set AUTHORITY to the directory for the certificate authority (created if \
missing): AUTHORITY=DIR $(call certificates)"
    authority=$(absolute "$AUTHORITY")
    program=$(absolute "${CHATTERCTL:-$K8S/../target/release/chatterbox}")
    [ -x "$program" ] || fail "$program is missing; build it with: make programs"
    "$program" ca ensure --dir "$authority" --cluster chatterbox
    kubectl get namespace "$SPACE" >/dev/null 2>&1 || kubectl apply --filename="$K8S/base/namespace.yaml"
    for role in replica gateway membership operator; do
        kube create secret generic "$role-tls" --dry-run=client --output=yaml \
            --from-file="$authority/$role/ca.crt" --from-file="$authority/$role/tls.crt" \
            --from-file="$authority/$role/tls.key" | kube apply --filename=-
    done
}
