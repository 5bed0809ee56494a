//! Finds the times in which the signals had something to report. It never looks at the signals.

use std::collections::BTreeSet;

use super::observations::{Failure, Observations, Send, SendResult, Span};

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Problem {
    /// With the name of the gateway.
    GatewayCannotSend(String),
    NobodyCanSend,
    /// With the process names of the failed voters.
    NoRedundancy(Vec<String>),
    /// With the error of the last restore.
    ArchiveBroken(String),
}

/// A time throughout which a problem was observed.
#[derive(Debug)]
pub(super) struct Episode {
    pub(super) problem: Problem,
    pub(super) span: Span,
}

pub(super) fn find(observed: &Observations) -> Vec<Episode> {
    let mut episodes = cannot_send(observed);
    episodes.extend(no_redundancy(observed));
    episodes.extend(archive_broken(observed));
    episodes
}

/// The first and last item of each uninterrupted series of matching items.
fn series<T>(items: &[T], matches: impl Fn(&T) -> bool) -> impl Iterator<Item = (&T, &T)> {
    let all = items.split(move |item| !matches(item));
    all.filter_map(|series| series.first().zip(series.last()))
}

/// A series ends when its last attempt begins, because the cluster may recover during that attempt.
fn failed_sends(sends: &[&Send], matches: impl Fn(SendResult) -> bool) -> Vec<Span> {
    let span = |(first, last): (&&Send, &&Send)| Span {
        from_ms: first.span.from_ms,
        to_ms: last.span.from_ms,
    };
    series(sends, |send| matches(send.result))
        .map(span)
        .collect()
}

fn cannot_send(observed: &Observations) -> Vec<Episode> {
    let gateways: BTreeSet<&String> = observed.sends.iter().map(|send| &send.gateway).collect();
    let mut at_one = Vec::new();
    let mut everywhere: Option<Vec<Span>> = None;
    for gateway in gateways {
        let sends = observed.sends.iter();
        let sends: Vec<&Send> = sends.filter(|send| send.gateway == *gateway).collect();
        let failed = failed_sends(&sends, |result| result == SendResult::Failed);
        at_one.extend(failed.into_iter().map(|span| (gateway, span)));
        let unusable = failed_sends(&sends, |result| result != SendResult::Acknowledged);
        everywhere = Some(match everywhere {
            Some(others) => intersection(&others, &unusable),
            None => unusable,
        });
    }
    let at_one = at_one.into_iter().map(|(gateway, span)| Episode {
        problem: Problem::GatewayCannotSend(gateway.clone()),
        span,
    });
    let everywhere = everywhere.into_iter().flatten().map(|span| Episode {
        problem: Problem::NobodyCanSend,
        span,
    });
    at_one.chain(everywhere).collect()
}

fn intersection(left: &[Span], right: &[Span]) -> Vec<Span> {
    let pairs = left.iter().flat_map(|a| right.iter().map(move |b| (a, b)));
    let common = pairs.map(|(a, b)| Span {
        from_ms: a.from_ms.max(b.from_ms),
        to_ms: a.to_ms.min(b.to_ms),
    });
    common.filter(|span| span.from_ms < span.to_ms).collect()
}

/// Times in which the same failures left the same voters with a bare majority.
fn no_redundancy(observed: &Observations) -> Vec<Episode> {
    let mut episodes = Vec::new();
    for configuration in observed.samples.chunk_by(|a, b| a.voters == b.voters) {
        let (voters, since_ms) = (&configuration[0].voters, configuration[0].span.from_ms);
        let failed_during = |span: Span| {
            let of_voters = observed
                .failures
                .iter()
                .filter(|one| voters.contains(&one.node));
            let mut failed: Vec<&Failure> =
                of_voters.filter(|one| one.span.contains(span)).collect();
            failed.sort_by_key(|failure| failure.node);
            failed.dedup_by_key(|failure| failure.node);
            failed
        };
        for samples in configuration.chunk_by(|a, b| failed_during(a.span) == failed_during(b.span))
        {
            let failed = failed_during(samples[0].span);
            // With one or two voters, the operator has chosen to have no redundancy.
            if failed.is_empty() || voters.len() - failed.len() != voters.len() / 2 + 1 {
                continue;
            }
            let starts = failed.iter().map(|failure| failure.span.from_ms);
            let names = failed.iter().map(|failure| failure.instance.clone());
            episodes.push(Episode {
                problem: Problem::NoRedundancy(names.collect()),
                span: Span {
                    from_ms: starts.fold(since_ms, u64::max),
                    to_ms: samples[samples.len() - 1].span.to_ms,
                },
            });
        }
    }
    episodes
}

/// From the end of the first failed restore to the beginning of the last one.
fn archive_broken(observed: &Observations) -> impl Iterator<Item = Episode> {
    let failed = series(&observed.restores, |restore| restore.error.is_some());
    failed.map(|(first, last)| Episode {
        problem: Problem::ArchiveBroken(last.error.clone().unwrap_or_default()),
        span: Span {
            from_ms: first.span.to_ms,
            to_ms: last.span.from_ms,
        },
    })
}
