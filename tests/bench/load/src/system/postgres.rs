//! A PostgreSQL server for one chat server, with the default settings: each commit is synced.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result};
use nix::sys::signal::Signal;
use scenarios::ports;
use uuid::Uuid;

use super::peer::{Peer, entries, find, output_of, unprivileged};

/// The name of the user and of the database.
pub(super) const NAME: &str = "postgres";

#[derive(Debug)]
pub(super) struct Postgres {
    pub(super) server: Peer,
    pub(super) port: u16,
    /// Random, because the other users of the machine can reach the port.
    pub(super) password: String,
    programs: PathBuf,
}

/// The folder with the programs. Debian has one for each version, and none of them in `PATH`.
pub(super) fn programs() -> Result<PathBuf> {
    let of_debian = entries(Path::new("/usr/lib/postgresql")).into_iter();
    let newest = of_debian
        .map(|version| version.join("bin/initdb"))
        .filter(|path| path.is_file())
        .max();
    let initdb = newest.or_else(|| find("initdb"));
    Ok(initdb
        .context("PostgreSQL is not installed (postgresql)")?
        .with_file_name(""))
}

impl Postgres {
    pub(super) async fn start(root: &Path) -> Result<Self> {
        let (programs, home) = (programs()?, root.join("postgres"));
        let (port, password) = (ports::free(), Uuid::new_v4().simple().to_string());
        let mut initdb = unprivileged(&programs.join("initdb"), &home)?;
        std::fs::write(home.join("password"), &password)?;
        initdb.args([
            "--pgdata=data",
            "--username",
            NAME,
            "--auth=password",
            "--pwfile=password",
        ]);
        initdb.args(["--encoding=UTF8", "--locale=C", "--no-sync"]);
        output_of(initdb).await?;
        // Otherwise the kernel would write the new files back during a measurement.
        let mut sync = Command::new("sync");
        sync.arg("--file-system").arg(&home);
        output_of(sync).await?;
        let mut command = unprivileged(&programs.join("postgres"), &home)?;
        command.args([
            "-D",
            "data",
            "--listen_addresses=127.0.0.1",
            "--unix_socket_directories=",
        ]);
        command.arg(format!("--port={port}"));
        // After `kill -9` its shared memory would stay until the machine restarts.
        let server = Peer::start(command, &root.join("postgres.log"))?.stopped_by(Signal::SIGQUIT);
        Ok(Self {
            server: server.ready(port, "ready to accept connections").await?,
            port,
            password,
            programs,
        })
    }

    pub(super) async fn run_script(&self, script: &Path) -> Result<()> {
        let mut psql = self.psql();
        psql.args(["--single-transaction", "--file"]).arg(script);
        output_of(psql).await.map(drop)
    }

    /// The number of rows in a table.
    pub(super) async fn count(&self, table: &str) -> Result<u64> {
        let mut psql = self.psql();
        psql.arg("--command")
            .arg(format!("SELECT count(*) FROM {table}"));
        Ok(output_of(psql).await?.trim().parse()?)
    }

    fn psql(&self) -> Command {
        let mut psql = Command::new(self.programs.join("psql"));
        psql.env_clear().env("PGPASSWORD", &self.password);
        psql.args([
            "--no-psqlrc",
            "--quiet",
            "--tuples-only",
            "--set=ON_ERROR_STOP=1",
        ]);
        psql.args([
            "--host=127.0.0.1",
            "--username",
            NAME,
            "--port",
            &self.port.to_string(),
        ]);
        psql
    }
}
