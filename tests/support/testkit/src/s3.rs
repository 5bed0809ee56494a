//! S3-compatible storage with the one bucket `bucket`, and failures on request.
//!
//! It is as strict as the strictest providers: like a bucket with Object Lock it takes no content
//! without a checksum, and it has the habits of Google's storage. It does not verify signatures.
//! `tests/install/package.sh` runs against an independent implementation.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex};

use crate::http::{Request, Response, Server, lock};

/// Google's; Amazon's has the `doc` in the path.
const NAMESPACE: &str = "http://doc.s3.amazonaws.com/2006-03-01";
/// Small, so that most lists have several pages.
const PAGE_NAMES: usize = 2;

#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// Answers with this status and error code, and changes nothing.
    Refuse(u16, &'static str),
    /// Executes the request, and sends half of the answer.
    BreakOff,
    /// Executes the request, and changes the bytes of the answer.
    Garble,
    /// Answers with the status 200 and a web page, and changes nothing.
    ProxyPage,
}

#[derive(Debug, Default)]
struct State {
    objects: BTreeMap<String, Vec<u8>>,
    /// The parts of each upload by their numbers. The id of an upload is the key of its object.
    uploads: BTreeMap<String, BTreeMap<u32, Vec<u8>>>,
    /// Method, a part of path or query, and the fault.
    faults: Vec<(&'static str, String, Fault)>,
}

#[derive(Debug)]
pub struct FakeS3 {
    server: Server,
    state: Arc<Mutex<State>>,
}

impl FakeS3 {
    /// # Errors
    /// When no port is free.
    pub fn start() -> io::Result<Self> {
        let state = Arc::new(Mutex::new(State::default()));
        let shared = Arc::clone(&state);
        let server = Server::start(move |request: &Request| lock(&shared).answer(request))?;
        Ok(Self { server, state })
    }

    #[must_use]
    pub fn url(&self) -> &str {
        self.server.url()
    }

    #[must_use]
    pub fn requests(&self) -> Vec<Request> {
        self.server.requests()
    }

    /// Lets the next request fail that has this method, and `part` in its path or query.
    pub fn fail_once(&self, method: &'static str, part: &str, fault: Fault) {
        lock(&self.state)
            .faults
            .push((method, part.to_owned(), fault));
    }

    /// The number of faults that no request has met.
    #[must_use]
    pub fn pending_faults(&self) -> usize {
        lock(&self.state).faults.len()
    }

    #[must_use]
    pub fn keys(&self) -> Vec<String> {
        lock(&self.state).objects.keys().cloned().collect()
    }

    #[must_use]
    pub fn object(&self, key: &str) -> Option<Vec<u8>> {
        lock(&self.state).objects.get(key).cloned()
    }

    /// `None` deletes it.
    pub fn set_object(&self, key: &str, content: Option<Vec<u8>>) {
        let mut state = lock(&self.state);
        match content {
            Some(content) => state.objects.insert(key.to_owned(), content),
            None => state.objects.remove(key),
        };
    }
}

impl State {
    fn answer(&mut self, request: &Request) -> Response {
        let due = self.faults.iter().position(|(method, part, _)| {
            request.method == *method && request.target.contains(part.as_str())
        });
        match due.map(|index| self.faults.remove(index).2) {
            None => self.execute(request),
            Some(Fault::Refuse(status, code)) => refusal(status, code),
            Some(Fault::ProxyPage) => Response::new(200, "<html>Back soon</html>"),
            Some(Fault::BreakOff) => Response {
                breaks_off: true,
                ..self.execute(request)
            },
            Some(Fault::Garble) => {
                let mut response = self.execute(request);
                response.body.iter_mut().for_each(|byte| *byte ^= 1);
                response
            }
        }
    }

    fn execute(&mut self, request: &Request) -> Response {
        let Some(key) = request.path.strip_prefix("/bucket/") else {
            return refusal(404, "NoSuchBucket");
        };
        let method = request.method.as_str();
        if matches!(method, "PUT" | "POST") && request.header("content-length").is_none() {
            return refusal(411, "MissingContentLength");
        }
        if method == "PUT" && request.header("content-md5").is_none() {
            return refusal(400, "InvalidRequest");
        }
        if request.query("uploadId").is_some() {
            return self.continue_upload(request, key);
        }
        match method {
            "GET" if key.is_empty() => self.list(request),
            "GET" | "HEAD" => self.get(request, key),
            "PUT" => {
                self.objects.insert(key.to_owned(), request.body.clone());
                with_tag(Response::new(200, ""))
            }
            "POST" if request.query("uploads").is_some() => {
                self.uploads.insert(key.to_owned(), BTreeMap::new());
                let id = format!("<UploadId>{key}</UploadId>");
                document("InitiateMultipartUploadResult", &id)
            }
            "DELETE" => match self.objects.remove(key) {
                Some(_) => Response::new(204, ""),
                None => refusal(404, "NoSuchKey"),
            },
            _ => refusal(405, "MethodNotAllowed"),
        }
    }

    fn get(&self, request: &Request, key: &str) -> Response {
        let Some(content) = self.objects.get(key) else {
            return refusal(404, "NoSuchKey");
        };
        let Some(range) = request.header("range") else {
            return with_tag(Response::new(200, content.clone()));
        };
        let start = range.trim_start_matches("bytes=").trim_end_matches('-');
        match start.parse::<usize>() {
            Ok(start) if start < content.len() => Response::new(206, &content[start..]),
            _ => refusal(416, "InvalidRange"),
        }
    }

    fn continue_upload(&mut self, request: &Request, key: &str) -> Response {
        let Some(mut parts) = self.uploads.remove(key) else {
            return refusal(404, "NoSuchUpload");
        };
        let number = request.query("partNumber");
        if let Some(number) = number.and_then(|number| number.parse::<u32>().ok()) {
            parts.insert(number, request.body.clone());
            self.uploads.insert(key.to_owned(), parts);
            let mut response = Response::new(200, "");
            response.headers.push(("etag", format!("tag-{number}")));
            return response;
        }
        if request.method == "DELETE" {
            return Response::new(204, "");
        }
        let list = String::from_utf8_lossy(&request.body);
        let is_listed = |number: &u32| list.contains(&format!("<ETag>tag-{number}</ETag>"));
        if !parts.keys().all(is_listed) {
            return refusal(400, "InvalidPart");
        }
        let content = parts.into_values().flatten().collect();
        self.objects.insert(key.to_owned(), content);
        document("CompleteMultipartUploadResult", "<ETag>whole</ETag>")
    }

    fn list(&self, request: &Request) -> Response {
        let prefix = request.query("prefix").unwrap_or_default();
        let after = request.query("continuation-token").unwrap_or_default();
        let mut names = BTreeSet::new();
        for key in self.objects.keys() {
            let Some(rest) = key.strip_prefix(prefix) else {
                continue;
            };
            let name = match rest.split_once('/') {
                Some((folder, _)) if request.query("delimiter").is_some() => {
                    format!("{prefix}{folder}/")
                }
                _ => key.clone(),
            };
            if name.as_str() > after {
                names.insert(name);
            }
        }
        let mut elements = Vec::new();
        for name in names.iter().take(PAGE_NAMES) {
            elements.push(match name.ends_with('/') {
                true => format!("<CommonPrefixes><Prefix>{name}</Prefix></CommonPrefixes>"),
                false => {
                    let size = self.objects.get(name).map_or(0, Vec::len);
                    format!("<Contents><Key>{name}</Key><Size>{size}</Size></Contents>")
                }
            });
        }
        if names.len() > PAGE_NAMES
            && let Some(last) = names.iter().nth(PAGE_NAMES - 1)
        {
            elements.push(format!(
                "<NextContinuationToken>{last}</NextContinuationToken>"
            ));
        }
        elements.push(format!(
            "<IsTruncated>{}</IsTruncated>",
            names.len() > PAGE_NAMES
        ));
        document("ListBucketResult", &elements.concat())
    }
}

fn with_tag(mut response: Response) -> Response {
    response.headers.push(("etag", "whole".to_owned()));
    response
}

fn document(root: &str, content: &str) -> Response {
    Response::new(
        200,
        format!("<{root} xmlns=\"{NAMESPACE}\">{content}</{root}>"),
    )
}

fn refusal(status: u16, code: &str) -> Response {
    let xml = format!("<Error><Code>{code}</Code><Message>as the test wants</Message></Error>");
    Response::new(status, xml)
}
