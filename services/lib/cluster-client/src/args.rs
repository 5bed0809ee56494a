//! The options that name a cluster.

use std::path::{Path, PathBuf};

use clap::Args;

#[derive(Debug, Clone, Args)]
pub struct DataArgs {
    /// Data directory of the local cluster.
    #[arg(
        long,
        default_value = "./data",
        env = "CHATTERBOX_DATA",
        value_name = "DIR"
    )]
    pub data: PathBuf,
}

#[derive(Debug, Clone, Args)]
pub struct ClusterArgs {
    #[command(flatten)]
    pub data: DataArgs,
    /// URL of the membership service, such as http://127.0.0.1:1051.
    #[arg(long, value_name = "URL")]
    pub membership: Option<String>,
    /// URL of a replica, such as http://127.0.0.1:1061. May be repeated.
    #[arg(long, value_name = "URL")]
    pub replica: Vec<String>,
}

impl ClusterArgs {
    /// The cluster of the server with this data directory.
    pub fn local(data: &Path) -> Self {
        Self {
            data: DataArgs { data: data.into() },
            membership: None,
            replica: Vec::new(),
        }
    }
}
