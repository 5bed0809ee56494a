//! A place in a list, from which the next call goes on.

use std::borrow::Cow;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

#[cfg(feature = "openapi")]
use schemars::{JsonSchema, Schema, SchemaGenerator};

// A text in JSON, because it can exceed what JavaScript represents as a number.
#[derive(Clone, Copy, Debug, Default)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct Position(
    #[cfg_attr(feature = "openapi", schemars(with = "String"))] pub(super) u64,
);

impl Position {
    /// For the `next` of a replica, in which 0 stands for none.
    pub(super) fn unless_last(next: u64) -> Option<Self> {
        (next > 0).then_some(Self(next))
    }
}

impl Serialize for Position {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Position {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read(deserializer, number).map(Self)
    }
}

/// A position in the log, with the restore generation of its cluster, because a restored one uses the same
/// positions again.
#[derive(Clone, Copy, Debug)]
pub(super) struct LogPosition {
    pub(super) generation: u64,
    pub(super) position: u64,
}

#[cfg(feature = "openapi")]
impl JsonSchema for LogPosition {
    fn schema_name() -> Cow<'static, str> {
        "LogPosition".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        String::json_schema(generator)
    }
}

impl Serialize for LogPosition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}-{}", self.generation, self.position))
    }
}

impl<'de> Deserialize<'de> for LogPosition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read(deserializer, |text| {
            let (generation, position) = text.split_once('-')?;
            Some(Self {
                generation: number(generation)?,
                position: number(position)?,
            })
        })
    }
}

fn read<'de, D: Deserializer<'de>, T>(
    deserializer: D,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<T, D::Error> {
    let text = Cow::<'_, str>::deserialize(deserializer).ok();
    text.and_then(|text| parse(&text)).ok_or_else(|| {
        D::Error::custom(
            "must be the `next` value from an earlier result, passed unchanged as a string",
        )
    })
}

/// Replicas store positions as signed numbers.
fn number(text: &str) -> Option<u64> {
    u64::try_from(text.parse::<i64>().ok()?).ok()
}
