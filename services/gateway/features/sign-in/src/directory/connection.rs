//! One connection to a directory, always inside TLS, and the requests on it.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use ldap3::adapters::{Adapter, EntriesOnly, PagedResults};
use ldap3::{
    Ldap, LdapConnAsync, LdapConnSettings, LdapError, LdapResult, Scope, SearchEntry,
    SearchOptions, StdStream,
};
use proto::v1::{LdapDirectory, Provider};
use reqwest::Url;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncWriteExt as _, BufReader};
use tokio::net::{TcpStream, UnixStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::{entries, messages, ranges, status};
use crate::clients::Client;
use crate::clients::certificates::tls_config;
use crate::limits::{DIRECTORY_ENTRIES_MAX, DIRECTORY_PAGE, PROVIDER_REQUEST_TIMEOUT};
use crate::trouble::Trouble;
use frames::ProviderProblem;

// Result codes of RFC 4511, appendix A.
const SIZE_LIMIT_EXCEEDED: u32 = 4;
const BUSY: u32 = 51;
const UNAVAILABLE: u32 = 52;

/// Dropping it ends its tasks.
pub(super) struct Connection {
    ldap: Ldap,
    _tasks: JoinSet<()>,
}

/// Tries the addresses side by side: the name of a domain stands for all its controllers, dead ones too.
async fn connect(addresses: Vec<SocketAddr>) -> io::Result<TcpStream> {
    let mut attempts: JoinSet<_> = addresses.into_iter().map(TcpStream::connect).collect();
    let mut last = io::Error::other("the host name does not resolve to an IP address");
    while let Some(Ok(attempt)) = attempts.join_next().await {
        match attempt {
            Ok(stream) => return stream.set_nodelay(true).map(|()| stream),
            Err(error) => last = error,
        }
    }
    Err(last)
}

async fn connect_with_tls(
    client: &Client,
    provider: &Provider,
    url: &str,
) -> Result<TlsStream<TcpStream>, Trouble> {
    let failed = |error: io::Error| Trouble::of_connection(&error);
    let url: Url = url.parse().map_err(Trouble::bad_answer)?;
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    let is_direct = url.scheme() == "ldaps";
    let port = url.port().unwrap_or(if is_direct { 636 } else { 389 });
    let config = client.tls.get_or_try_init(async || {
        // It reads the certificates of the system.
        let pem = provider.certificate.clone();
        let made = tokio::task::spawn_blocking(move || tls_config(&pem)).await;
        made.map_err(io::Error::other)?.map(Arc::new)
    });
    let connector = TlsConnector::from(Arc::clone(config.await.map_err(failed)?));
    let mut stream = connect(client.outgoing.resolve(host, port).await.map_err(failed)?)
        .await
        .map_err(failed)?;
    if !is_direct {
        stream
            .write_all(messages::START_TLS)
            .await
            .map_err(failed)?;
        if !messages::read(&mut stream)
            .await
            .is_ok_and(|answer| messages::accepts_start_tls(&answer))
        {
            return Err(Trouble::new(
                ProviderProblem::NoTls,
                "the server does not accept StartTLS",
            ));
        }
    }
    let name = ServerName::try_from(host.to_owned()).map_err(Trouble::bad_answer)?;
    connector
        .connect(name, stream)
        .await
        .map_err(|error| match Trouble::of_connection(&error) {
            trouble if trouble.problem == ProviderProblem::Certificate => trouble,
            _ => Trouble::new(ProviderProblem::NoTls, error),
        })
}

/// The relay has ended the connection, or the server has.
fn broken(error: LdapError) -> Trouble {
    match error {
        LdapError::FilterParsing => Trouble::new(ProviderProblem::FilterInvalid, ""),
        _ => {
            Trouble::bad_answer("the server closed the connection or sent an invalid LDAP response")
        }
    }
}

fn require_success(result: &LdapResult) -> Result<(), Trouble> {
    let problem = match result.rc {
        0 => return Ok(()),
        // Limits of time, size and administration.
        3 | SIZE_LIMIT_EXCEEDED | 11 => ProviderProblem::Incomplete,
        // A referral to another server, no such object, an invalid name.
        10 | 32 | 34 => ProviderProblem::BaseMissing,
        // Active Directory answers 1 to a search without a bind.
        1 | 48..=50 => ProviderProblem::BindRefused,
        BUSY | UNAVAILABLE => ProviderProblem::Unreachable,
        _ => ProviderProblem::BadAnswer,
    };
    Err(Trouble::new(problem, result))
}

impl Connection {
    pub(super) async fn open(
        client: &Client,
        provider: &Provider,
        settings: &LdapDirectory,
    ) -> Result<Self, Trouble> {
        let connected = timeout(
            PROVIDER_REQUEST_TIMEOUT,
            Box::pin(connect_with_tls(client, provider, &settings.url)),
        );
        let mut server = BufReader::new(connected.await.map_err(|_| Trouble::timeout())??);
        let pair = UnixStream::pair().and_then(|(ours, theirs)| Ok((ours, theirs.into_std()?)));
        let (mut ours, theirs) = pair.map_err(|error| Trouble::of_connection(&error))?;
        let options = LdapConnSettings::new().set_std_stream(StdStream::Unix(theirs));
        let (driver, ldap) = LdapConnAsync::with_settings(options, "ldapi:///")
            .await
            .map_err(broken)?;
        let mut tasks = JoinSet::new();
        // The request that waits reports the end of either.
        tasks.spawn(async move { drop(messages::relay(&mut ours, &mut server).await) });
        tasks.spawn(async move { drop(driver.drive().await) });
        Ok(Self {
            ldap,
            _tasks: tasks,
        })
    }

    /// The password must not be empty. The inner error says why the server rejected it, for admins only.
    pub(super) async fn bind(
        &mut self,
        dn: &str,
        password: &str,
    ) -> Result<Result<(), String>, Trouble> {
        let result = self.ldap.simple_bind(dn, password).await.map_err(broken)?;
        match result.rc {
            0 if !dn.is_empty() => Ok(Ok(())),
            BUSY | UNAVAILABLE => Err(Trouble::new(ProviderProblem::Unreachable, result)),
            _ => Ok(Err(status::bind_failure(&result))),
        }
    }

    pub(super) async fn bind_service(&mut self, settings: &LdapDirectory) -> Result<(), Trouble> {
        let dn = &settings.bind_dn;
        if dn.is_empty() {
            return Ok(());
        }
        let bound = self.bind(dn, &settings.bind_password).await?;
        bound
            .map_err(|reason| Trouble::new(ProviderProblem::BindRefused, format!("{dn}: {reason}")))
    }

    /// Two entries suffice to tell that a name is not unique.
    pub(super) async fn first_two(
        &mut self,
        settings: &LdapDirectory,
        filter: &str,
    ) -> Result<Vec<SearchEntry>, Trouble> {
        self.ldap
            .with_search_options(SearchOptions::new().sizelimit(2));
        let mut found = Vec::new();
        let search = Search {
            is_paged: false,
            ..Search::of_people(settings, filter)
        };
        let result = self.search(search, &mut |entry| found.push(entry)).await?;
        if result.rc != SIZE_LIMIT_EXCEEDED || found.len() < 2 {
            require_success(&result)?;
        }
        Ok(found)
    }

    /// Visits every person who matches, page by page. After an error, some may be missing.
    pub(super) async fn people(
        &mut self,
        settings: &LdapDirectory,
        filter: &str,
        mut visit: impl FnMut(SearchEntry) + Send,
    ) -> Result<(), Trouble> {
        require_success(
            &self
                .search(Search::of_people(settings, filter), &mut visit)
                .await?,
        )
    }

    /// The matching entries below `base`, which must fit into one page.
    pub(super) async fn find(
        &mut self,
        base: &str,
        filter: &str,
        attributes: &[&str],
    ) -> Result<Vec<SearchEntry>, Trouble> {
        let search = Search {
            base,
            scope: Scope::Subtree,
            filter,
            attributes: attributes.iter().map(|name| (*name).to_owned()).collect(),
            is_paged: false,
        };
        let mut found = Vec::new();
        require_success(&self.search(search, &mut |entry| found.push(entry)).await?)?;
        Ok(found)
    }

    /// Reads one attribute of one entry.
    pub(super) async fn read(
        &mut self,
        dn: &str,
        attribute: &str,
    ) -> Result<Option<SearchEntry>, Trouble> {
        let search = Search {
            base: dn,
            scope: Scope::Base,
            filter: "(objectClass=*)",
            attributes: vec![attribute.to_owned()],
            is_paged: false,
        };
        let mut found = None;
        require_success(
            &self
                .stream(search, &mut |entry| found = Some(entry))
                .await?,
        )?;
        Ok(found)
    }

    /// Visits each entry with all values of its attributes.
    async fn search(
        &mut self,
        search: Search<'_>,
        visit: &mut (dyn FnMut(SearchEntry) + Send),
    ) -> Result<LdapResult, Trouble> {
        // The connection carries one request at a time, so partial entries wait for the end of the search.
        let mut partial = Vec::new();
        let mut sort = |entry: SearchEntry| match ranges::is_partial(&entry) {
            true => partial.push(entry),
            false => visit(entry),
        };
        let result = self.stream(search, &mut sort).await?;
        for mut entry in partial {
            Box::pin(ranges::complete(self, &mut entry)).await?;
            visit(entry);
        }
        Ok(result)
    }

    async fn stream(
        &mut self,
        search: Search<'_>,
        visit: &mut (dyn FnMut(SearchEntry) + Send),
    ) -> Result<LdapResult, Trouble> {
        let mut adapters: Vec<Box<dyn Adapter<'_, String, Vec<String>>>> =
            vec![Box::new(EntriesOnly::new())];
        if search.is_paged {
            adapters.push(Box::new(PagedResults::new(DIRECTORY_PAGE)));
        }
        let started = self.ldap.streaming_search_with(
            adapters,
            search.base,
            search.scope,
            search.filter,
            search.attributes,
        );
        let mut stream = started.await.map_err(broken)?;
        for _ in 0..=DIRECTORY_ENTRIES_MAX {
            match stream.next().await.map_err(broken)? {
                Some(entry) => visit(SearchEntry::construct(entry)),
                None => return Ok(stream.finish().await),
            }
        }
        let detail = format!("the filter matches more than {DIRECTORY_ENTRIES_MAX} users");
        Err(Trouble::new(ProviderProblem::Incomplete, detail))
    }
}

struct Search<'a> {
    base: &'a str,
    scope: Scope,
    filter: &'a str,
    attributes: Vec<String>,
    is_paged: bool,
}

impl<'a> Search<'a> {
    fn of_people(settings: &'a LdapDirectory, filter: &'a str) -> Self {
        Self {
            base: &settings.base_dn,
            scope: Scope::Subtree,
            filter,
            attributes: entries::attributes(settings),
            is_paged: true,
        }
    }
}
