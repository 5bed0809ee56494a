# A new installation behind an Ingress: strangers get no account, and cannot lock the owner out.
# shellcheck shell=sh disable=SC2154,SC2034 # tests/k8s/run.sh shares the variables.

# by_ingress ROUTE BODY CURL-OPTION…
by_ingress() (
    route=$1
    shift
    post "https://chat.example.org/api/v1/$route" "$@" --connect-to "chat.example.org::$LAB_INGRESS:"
)

install_with_ingress() {
    install_chart k8s/chart current --set ingress.enabled=true,ingress.host=chat.example.org,ingress.className=traefik "$@"
    within 30 has_page
}

# noted TEXT: runs the command in Helm's notes that contains the text.
noted() { sh -c "$(helm get notes chat --namespace "$SPACE" | grep -F "$1")"; }

strangers_get_no_account() {
    holds "$(by_ingress sign-up "$(credentials Eve)")" sign_up_closed
    holds "$(by_ingress sign-up "$(credentials Eve)" --header 'X-Forwarded-For: 127.0.0.1' \
        --header 'X-Forwarded-Host: localhost')" sign_up_closed
    # The controller has no route for this host, but other pods can connect to the Service.
    holds "$(by_ingress sign-up "$(credentials Eve)" --header 'Host: localhost')" '404 page not found'
    holds "$(post "$(gateway_url)/api/v1/sign-up" "$(credentials Eve)" --header 'Host: localhost')" sign_up_closed
}

follow_the_notes() {
    noted 'rollout status'
    link=$(noted setup-link)
    holds "$link" 'https://chat.example.org/#/invitation/'
    holds "$(by_ingress sign-up "$(credentials Mia "$(print "$link" | secret_of_link)")")" '"role":"owner"'
    refuses 'has an owner' noted setup-link
}

# is_guess_limited NUMBER: a wrong sign-in with a forged address. Fails unless it is rate limited.
is_guess_limited() {
    by_ingress sign-in "$(credentials "nobody-$1")" --interface "$stranger" --header "X-Forwarded-For: 192.0.2.$1" |
        grep -q '^HTTP/[0-9.]* 429'
}

guess_passwords() {
    # A second address of this machine, which is removed with the lab.
    stranger=${LAB_MACHINE%.*}.2
    ip address replace "$stranger/24" dev chatterbox-lab
    guesses=0
    until is_guess_limited "$guesses"; do
        guesses=$((guesses + 1))
        [ "$guesses" -lt 30 ] || fail "a stranger's wrong passwords are not limited"
    done
    holds "$(by_ingress sign-in "$(credentials Mia)")" '"role":"owner"'
    is_guess_limited 0 || fail "the limit ended before the owner signed in"
}

lose_the_volumes() {
    helm uninstall chat --namespace "$SPACE" --wait
    kube delete persistentvolumeclaims --selector='app.kubernetes.io/component in (membership, replica)'
    refuses 'startEmpty=true' install_chart k8s/chart current
    install_with_ingress --set startEmpty=true
}

story_strangers() {
    SPACE=chat
    # One gateway, because each has its own limits.
    step "strangers: helm install" install_with_ingress \
        --set gateway.replicas=1,gateway.settings.sign_ins_per_minute_address=3
    step "strangers: no owner account" strangers_get_no_account
    step "strangers: the setup link in the notes" follow_the_notes
    step "strangers: no member account" strangers_get_no_account
    step "strangers: wrong passwords" guess_passwords
    step "strangers: lost volumes" lose_the_volumes
    remove_installation
}
