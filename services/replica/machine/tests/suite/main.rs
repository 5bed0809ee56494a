//! Tests of the state machine through its public interface, on real files.
//!
//! The folders follow those of `src`. `commands` tests what applies to the commands of all features,
//! and `support` builds logs and commands.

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
    mod limits;
    mod names;
    mod permissions;
    mod refusals;
    mod rules;
}

mod features {
    mod accounts;
    mod activity;
    mod administration;
    mod audit;
    mod bots;
    mod clock;
    mod emoji_and_photos;
    mod files;
    mod first_message;
    mod grant_sources;
    mod groups;
    mod guests;
    mod huddles;
    mod invitations;
    mod jobs;
    mod later;
    mod link_previews;
    mod losses;
    mod mentions;
    mod messages;
    mod notifications;
    mod polls;
    mod read_markers;
    mod retention;
    mod rooms;
    mod settings;
    mod threads;
    mod transfer;

    mod cluster {
        mod epochs;
        mod events;
        mod nodes;
    }

    mod sessions {
        pub(crate) mod revocation;
        pub(crate) mod terms;
        mod token_parents;
    }

    mod sign_in {
        mod confirmations;
        mod factors;
        mod grants;
        mod identities;
        mod offboarding;
        mod password_links;
        mod proofs;
        mod providers;
        mod recovery;
    }

    mod views;

    mod webhooks {
        mod incoming;
        mod outgoing;
        mod rights;
    }
}

mod reader;
mod search;

mod snapshot {
    mod make;
    mod receive;
    mod restore;
}

mod storage {
    mod checksums;
    mod damage;
    mod erasure;
    mod flusher;
    mod holes;
    mod lost_tables;
    mod migrate;
    mod old_events;
    mod open;
    mod reinstate;
    mod salvage;
    mod sqlite;
}
