//! The scenarios of `make test SUITE=cluster`: real processes and real disks, grouped by subject.
//! `cargo test` leaves them out; `cargo test -p scenarios --test cluster NAME` runs some.

mod versions;

mod replication {
    mod liveness;
    mod search_index;
    mod snapshots;
    mod transports;
    pub(crate) mod under_load;
}

mod membership {
    mod operator;
    mod placement;
    mod policy;
    mod two_services;
}

mod files {
    mod damage;
    mod repair;
}

mod faults {
    mod clock;
    mod damaged_states;
    pub(crate) mod disk_full;
    mod disk_identity;
    mod links;
    mod lost_log;
    mod stalls;
    mod startup;
}

mod public_port {
    mod attacks;
    mod bad_input;
    mod fuzzed;
    mod proxies;
    mod tls;
}

mod operation {
    mod alerts;
    mod archive_history;
    mod authority;
    mod idle;
    mod local_metrics;
    mod lost_state;
    mod metrics;
    mod mutual_tls;
    mod open_files;
    mod other_places;
    mod public_certificate;
    mod supervisor;
    mod traces;
    mod verify;
}
