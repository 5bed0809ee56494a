//! Decides how long the archive keeps history.
//!
//! Must hold: the window becomes shorter only through `--shorten-window`. Pruning cannot be undone, so a
//! forgotten variable or a typing error must not cause it. Monthly base backups keep deleted text for longer,
//! so they are the default only for a new archive whose operator has not chosen a window.

use std::time::Duration;

use crate::layout::names::BaseName;

const DAY_MS: u64 = 24 * 3600 * 1000;
pub(crate) const DEFAULT_MS: u64 = 14 * DAY_MS;
const DEFAULT_MONTHLY: u32 = 3;

/// The archiver's options. Times are in milliseconds.
#[derive(Clone, Copy, Default)]
pub(crate) struct Options {
    pub(crate) window: Option<u64>,
    pub(crate) shorten_to: Option<u64>,
    pub(crate) base_every: Option<u64>,
    pub(crate) monthly: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Schedule {
    pub(crate) window_ms: u64,
    pub(crate) base_every_ms: u64,
    /// How many monthly base backups stay beyond the window.
    pub(crate) monthly: u32,
}

impl Options {
    /// `remembered`: the window and the monthly base backups that the cluster or the timeline states.
    pub(crate) fn schedule(self, remembered: Option<(u64, u32)>, bases: &[BaseName]) -> Schedule {
        let (remembered_ms, monthly) = remembered.unzip();
        let is_default = self.window.is_none() && bases.is_empty();
        let monthly = self.monthly.unwrap_or_else(|| match monthly {
            _ if self.shorten_to.is_some() => 0,
            None if is_default => DEFAULT_MONTHLY,
            monthly => monthly.unwrap_or(0),
        });
        if self.window.is_some() && self.monthly.is_none() && monthly > 0 {
            tracing::warn!(
                "{monthly} monthly base backups stay beyond the window, with their deleted messages. To \
                 change that, use --keep-monthly or CHATTERBOX_ARCHIVE_KEEP_MONTHLY"
            );
        }
        let window_ms = self.shorten_to.or_else(|| self.window.max(remembered_ms));
        let window_ms = window_ms.unwrap_or_else(|| unstated_ms(bases));
        if self.shorten_to.is_none()
            && let Some(wanted_ms) = self.window.filter(|wanted_ms| *wanted_ms < window_ms)
        {
            let [wanted, kept] = [wanted_ms, window_ms]
                .map(|ms| humantime::format_duration(Duration::from_millis(ms)));
            tracing::warn!(
                "the window stays at {kept}, although --window is {wanted}. To delete the older \
                 history, use --shorten-window or CHATTERBOX_ARCHIVE_SHORTEN_WINDOW"
            );
        }
        let base_every_ms = self.base_every.filter(|every_ms| *every_ms < window_ms);
        Schedule {
            window_ms,
            base_every_ms: base_every_ms.unwrap_or_else(|| DAY_MS.min(window_ms / 2)),
            monthly,
        }
    }
}

/// Version 1.0.0 did not state its window, but that was longer than the history that it has kept.
pub(crate) fn unstated_ms(bases: &[BaseName]) -> u64 {
    let kept_ms = match bases {
        [oldest, .., newest] => newest.made_ms.saturating_sub(oldest.made_ms),
        _ => 0,
    };
    match kept_ms > DEFAULT_MS {
        true => (kept_ms / DAY_MS + 1).saturating_mul(DAY_MS),
        false => DEFAULT_MS,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_explicit_option_shortens_a_window() {
        let ms = |days: Option<u64>| days.map(|days| days * DAY_MS);
        for (window, shorten_to, remembered, expected) in [
            (None, None, None, 14),
            (Some(7), None, None, 7),
            (None, None, Some(7), 7),
            (None, None, Some(90), 90),
            (Some(14), None, Some(90), 90),
            (Some(100), None, Some(90), 100),
            (Some(14), Some(3), Some(90), 3),
        ] {
            let options = Options {
                window: ms(window),
                shorten_to: ms(shorten_to),
                ..Options::default()
            };
            let schedule = options.schedule(ms(remembered).zip(Some(0)), &[]);
            assert_eq!(schedule.window_ms, expected * DAY_MS);
        }
    }

    #[test]
    fn monthly_base_backups_never_lengthen_a_chosen_or_existing_retention() {
        let week = Some(7 * DAY_MS);
        for (window, shorten_to, monthly, remembered, expected) in [
            (None, None, None, None, 3),
            (week, None, None, None, 0),
            (None, None, None, Some(0), 0),
            (week, None, Some(12), Some(0), 12),
            (week, None, None, Some(12), 12),
            (None, week, None, Some(12), 0),
            (None, None, Some(0), Some(12), 0),
        ] {
            let options = Options {
                window,
                shorten_to,
                monthly,
                base_every: None,
            };
            let schedule = options.schedule(Some(DEFAULT_MS).zip(remembered), &[]);
            assert_eq!(schedule.monthly, expected);
        }
    }

    #[test]
    fn the_default_keeps_the_longer_history_of_a_timeline_that_states_no_window() {
        let bases = [0, 89 * DAY_MS + 5].map(|made_ms| BaseName {
            slot: made_ms,
            time_ms: made_ms,
            made_ms,
            origin_ms: 1,
            generation: 1,
            checksum: 0,
        });
        let schedule = Options::default().schedule(None, &bases);
        assert_eq!((schedule.window_ms, schedule.monthly), (90 * DAY_MS, 0));
    }
}
