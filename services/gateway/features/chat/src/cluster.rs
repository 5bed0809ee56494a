//! The state of the cluster.

mod fault_injection;
mod slots;

use axum::Json;
use axum::extract::State;

use crate::Chat;
use frames::Cluster;
use gateway_core::replicas::Replicas;
use gateway_core::state::Config;
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "cluster";
        get "/api/v1/cluster" => cluster, "getCluster", "Get the cluster status";
        get "/api/v1/slots/{slot}" => slots::slot, "getSlot",
            "Check which replicas store a log entry";
        post "/api/v1/demo/{node}" => fault_injection::inject_fault,
            "breakReplica", "Inject a fault into a replica for 8 seconds (requires the `demo` setting)";
    }
}

async fn cluster(State(replicas): State<Replicas>, State(config): State<Config>) -> Json<Cluster> {
    Json(replicas.cluster.fresh_view().await.frame(&config))
}
