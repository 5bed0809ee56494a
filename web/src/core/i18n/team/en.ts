// English texts of invitations, calls and the list of people. This table defines the keys of all languages.

import { counter } from "../counter.ts";

const many = counter("en");

export const en = {
  invitations: {
    role: "Role",
    roles: { member: "Member", guest: "Guest (sees only their rooms)" },
    noRoom: "No particular room",
    roomRequired: "Choose a room for the guest.",
    expires: "Expires",
    after: (days: number) => `After ${many(days, { one: "day", other: "days" })}`,
    never: "Never",
    anyNumber: "Any number",
    usesRefused: (max: number) =>
      `Enter a number from 1 to ${max.toLocaleString("en")}, or leave it empty for any number.`,
    upgrading:
      "The servers are busy or being upgraded. Try again later, or choose “Never” and enter a number of people.",
    caption: (roleAndRoom: string) => `Link for: ${roleAndRoom}`,
    forAnyone: "For any number of people",
    forPeople: (left: number) => `For ${many(left, { one: "more person", other: "more people" })}`,
    forAddress: (address: string) => `For ${address}`,
    passwordsOff:
      "Password sign-in is off, so invitations don't work. Send colleagues this server's URL instead. They can sign in with SSO or LDAP.",
    until: (date: string) => `expires ${date}`,
    noEnd: "never expires",
    by: (name: string) => `by ${name}`,
  },
  mail: {
    title: "Invite by email",
    addresses: "Email addresses",
    addressesHint: "Type or paste one or more addresses. Each person gets their own single-use link.",
    count: (max: number) => `Enter 1 to ${max} addresses.`,
    language: "Email language",
    send: "Send invitations",
    sending: "Sending…",
    sent: "Invitation sent",
    noAddress: "This isn't an email address.",
    notSent: (reason: string) => `Not sent: ${reason}`,
    summary: (sent: number, all: number) =>
      `${sent} of ${many(all, { one: "invitation", other: "invitations" })} sent`,
  },
  closing: {
    title: "Has everyone joined?",
    lead: (count: number) =>
      `${many(count, { one: "person has", other: "people have" })} an account. Anyone who can reach this server can still create one. You can change this at any time under Administration › Team settings.`,
    close: "Close sign-up",
    closed: "Sign-up is closed",
    onlyInvited: "Allow only invited people",
    hide: "Leave sign-up open",
  },
  visitor: {
    checking: "Checking your invitation…",
    asGuest: "You're invited as a guest! Pick a name and a password to join.",
    deadTitle: "You can't join with this link",
    dead: {
      expired: "This link has expired. Ask for a new one.",
      used_up: "This link has been used up. Ask for a new one.",
      revoked: "This link has been revoked. Ask for a new one.",
      closed: "This team isn't taking new accounts right now. Ask the person who invited you.",
      unknown: "This link isn't valid. Check that you copied all of it, or ask for a new one.",
      refused: "This link no longer works. Ask for a new one.",
    },
    withoutLink: "Create an account without the link",
  },
  reach: {
    local:
      "This link only works on this computer. To share it, run this command, open Chatterbox at its network address and copy the link again:",
    how: "Using make, Docker, Kubernetes or HTTPS?",
    make: "If you ran “make up” without Docker, the binary is target/bin/chatterbox.",
    containers:
      "With Docker Compose, the server is already reachable. Open it at this computer's network address.",
    kubernetes: "On Kubernetes, you need an Ingress: see docs/operate/kubernetes.md in the manual.",
    proxy: "For HTTPS and a custom domain, see docs/operate/proxies.md in the manual.",
  },
  onlyOwner:
    "You're the only owner. If you get locked out, you may need server access to recover your account. Add a second owner under Administration › People.",
  calls: {
    start: "Start a call",
    started: "Call started",
    join: "Join",
    joinAt: (host: string) => `Join the call at ${host}`,
  },
  people: {
    find: "Search by name, title or role",
    deactivated: "Show deactivated people",
    you: "you",
    count: (count: number) => many(count, { one: "person", other: "people" }),
    range: (first: number, last: number, count: number) =>
      `${first.toLocaleString("en")}–${last.toLocaleString("en")} of ${count.toLocaleString("en")} people`,
    none: "No one found.",
    notLoaded: "Can't load the list of people. Check your connection.",
    message: (name: string) => `Message ${name}`,
    previous: "Previous",
    next: "Next",
  },
};

export type TeamWords = typeof en;
