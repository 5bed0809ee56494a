//! Tests of the state machine through its public interface, on real files.
//!
//! The folders follow those of `src`. `support` builds logs and commands.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    reason = "tests: a panic is the report"
)]

mod support;

mod apply {
    mod crash;
    mod failures;
    mod properties;
    mod semantics;
    mod transactions;
}

mod commands {
    mod accounts;
    mod audit;
    mod blocks;
    mod calls;
    mod cluster_events;
    mod epochs;
    mod erased_accounts;
    mod files;
    mod groups;
    mod import;
    mod invitation_terms;
    mod invitations;
    mod jobs;
    mod later;
    mod limits;
    mod link_previews;
    mod messages;
    mod names;
    mod nodes;
    mod notifications;
    mod permissions;
    mod pictures;
    mod producers;
    mod read_markers;
    mod refusals;
    mod retention;
    mod rooms;
    mod rules;
    mod settings;
    mod streams;
    mod team;
    mod threads;

    mod sign_in {
        mod factors;
        mod identities;
        mod offboarding;
        mod password_links;
        mod proofs;
        mod providers;
        mod recovery;
        mod revocation;
        mod terms;
    }

    mod integrations {
        mod bots;
        mod hooks;
        mod outgoing_hooks;
        mod rights;
        mod token_parents;
        mod tokens;
    }
}

mod queries {
    mod activity;
    mod messages;
    mod news;
    mod reader;
    mod storage;
}

mod search;

mod snapshot {
    mod make;
    mod receive;
}

mod storage {
    mod damage;
    mod erasure;
    mod flusher;
    mod migrate;
    mod old_events;
    mod open;
    mod reinstate;
    mod sqlite;
}
