//! The checker accepts correct records, in memory and in a folder.

use checker::synthetic::{History, Size};
use proptest::prelude::*;

const SMALL: Size = Size {
    clients: 4,
    rooms: 3,
    steps: 60,
};

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    /// False alarms would make every violation doubtful.
    #[test]
    fn accepts_correct_histories(seed in any::<u64>(), rooms in 1_usize..6) {
        let report = History::generate(seed, Size { rooms, ..SMALL }).check();
        prop_assert!(report.holds(), "seed {seed}: {report}");
    }
}

#[test]
fn judges_a_folder_like_its_content() -> anyhow::Result<()> {
    let history = History::generate(7, SMALL);
    let folder = tempfile::tempdir()?;
    history.write(folder.path())?;
    let read = checker::check(folder.path())?;
    let (figures, direct) = (&read.figures, history.check().figures);
    assert!(read.holds(), "{read}");
    assert_eq!(*figures, direct);
    assert!(figures.acknowledged > 30 && figures.refused > 0, "{read}");
    assert!(figures.unknown > figures.unknown_but_present, "{read}");
    assert!(figures.sent_in_outage > 0 && figures.resent > 0, "{read}");
    assert_eq!(figures.full_reads, 6);
    assert_eq!(figures.states, 3);
    Ok(())
}

#[test]
fn names_the_line_that_cannot_be_read() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let error = checker::check(folder.path()).expect_err("empty");
    assert!(error.to_string().contains("contains no history"), "{error}");
    History::generate(7, SMALL).write(folder.path())?;
    let path = folder.path().join("clients/w1.jsonl");
    let text = std::fs::read_to_string(&path)?;
    let cut = text.len() - 5;
    std::fs::write(&path, &text[..cut])?;
    let error = format!(
        "{:#}",
        checker::check(folder.path()).expect_err("the file is cut off")
    );
    assert!(error.contains("w1.jsonl line"), "{error}");
    Ok(())
}
