//! The header `Range` of a download, as in RFC 9110, section 14. Pure.

use std::ops::Range;

use http_range_header::{EndPosition, StartPosition, parse_range_header};

/// Which part of the file the client gets.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Whole,
    /// Not empty, and within the file.
    Range(Range<u64>),
    Unsatisfiable,
}

/// The part of a file of `size` bytes. The header is ignored if it is malformed, if the file is empty,
/// and if it has several ranges: a client could otherwise request thousands.
pub(crate) fn parse_range(header: &str, size: u64) -> Part {
    let Ok(parsed) = parse_range_header(header) else {
        return Part::Whole;
    };
    let ([range], 1..) = (parsed.ranges.as_slice(), size) else {
        return Part::Whole;
    };
    let start = match range.start {
        StartPosition::Index(first) => first,
        StartPosition::FromLast(count) => size.saturating_sub(count),
    };
    let end = match range.end {
        EndPosition::Index(last) => last.saturating_add(1).min(size),
        EndPosition::LastByte => size,
    };
    match start < end {
        true => Part::Range(start..end),
        false => Part::Unsatisfiable,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::files::properties::check_range;

    #[test]
    fn returns_one_range_and_ignores_nonsense() {
        let of = |header: &str| parse_range(header, 100);
        assert_eq!(of("bytes=0-9"), Part::Range(0..10));
        assert_eq!(of("bytes=90-"), Part::Range(90..100));
        assert_eq!(of("bytes=-5"), Part::Range(95..100));
        assert_eq!(of("bytes=0-9999"), Part::Range(0..100));
        assert_eq!(of("bytes=100-"), Part::Unsatisfiable);
        for whole in ["bytes=0-1,5-6", "lines=1-2", "bytes=x", ""] {
            assert_eq!(of(whole), Part::Whole, "{whole}");
        }
    }

    /// Readers of remote ZIP files begin with a long suffix, and players with `0-`.
    #[test]
    fn serves_files_that_are_shorter_than_the_range() {
        assert_eq!(parse_range("bytes=-500", 10), Part::Range(0..10));
        assert_eq!(parse_range("bytes=-114", 113), Part::Range(0..113));
        for header in ["bytes=0-", "bytes=-1", "bytes=0-0"] {
            assert_eq!(parse_range(header, 0), Part::Whole, "{header}");
        }
    }

    fn number() -> impl Strategy<Value = u64> {
        prop_oneof![4 => 0..40_u64, 1 => Just(u64::MAX), 1 => any::<u64>()]
    }

    /// The positions that the client gets.
    fn served(header: &str, size: u64) -> Vec<u64> {
        match parse_range(header, size) {
            Part::Whole => (0..size).collect(),
            Part::Range(range) => range.collect(),
            Part::Unsatisfiable => Vec::new(),
        }
    }

    proptest! {
        #![proptest_config(testkit::seeded!(1000))]

        #[test]
        fn stays_within_the_file_for_any_header(
            header in prop_oneof!["bytes=[0-9]{0,21}-[0-9]{0,21}", "bytes=[0-9, +-]{0,12}", ".{0,20}"],
            size in number(),
        ) {
            check_range(&header, size);
        }

        #[test]
        fn serves_exactly_the_requested_bytes(first in number(), last in number(), size in 0..30_u64) {
            let closed: Vec<u64> = (0..size).filter(|at| (first..=last).contains(at)).collect();
            let open: Vec<u64> = (0..size).filter(|at| *at >= first).collect();
            let count = last.max(1);
            let suffix: Vec<u64> = (0..size).filter(|at| size - at <= count).collect();
            for (header, expected) in [
                (format!("bytes={first}-{last}"), closed),
                (format!("bytes={first}-"), open),
                (format!("bytes=-{count}"), suffix),
            ] {
                prop_assert_eq!(served(&header, size), expected, "{}", header);
            }
        }
    }
}
