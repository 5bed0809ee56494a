//! Collects all errors of a configuration, so that the operator sees them at once.

use std::fmt;
use std::ops::RangeInclusive;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigError {
    /// The setting's key, or the source (a flag, variable or file) when the key is unknown.
    pub setting: String,
    /// What is wrong and how to correct it.
    pub message: String,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ConfigErrors {
    program: &'static str,
    errors: Vec<ConfigError>,
}

impl ConfigErrors {
    #[must_use]
    pub fn new(program: &'static str) -> Self {
        Self {
            program,
            errors: Vec::new(),
        }
    }

    pub fn add(&mut self, setting: impl Into<String>, message: impl Into<String>) {
        self.errors.push(ConfigError {
            setting: setting.into(),
            message: message.into(),
        });
    }

    /// Adds an error unless `condition` holds.
    pub fn check(&mut self, condition: bool, setting: &str, message: impl Into<String>) {
        if !condition {
            self.add(setting, message);
        }
    }

    /// Adds an error unless `range` contains `value`.
    pub fn check_range<N>(&mut self, setting: &str, value: N, range: RangeInclusive<N>)
    where
        N: PartialOrd + fmt::Display,
    {
        let message = format!("{value} must be {} to {}", range.start(), range.end());
        self.check(range.contains(&value), setting, message);
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.errors.is_empty()
    }

    #[must_use]
    pub fn as_slice(&self) -> &[ConfigError] {
        &self.errors
    }
}

impl fmt::Display for ConfigErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plural = if self.errors.len() == 1 {
            "error"
        } else {
            "errors"
        };
        write!(
            f,
            "{}: {} {plural} in the configuration:",
            self.program,
            self.errors.len()
        )?;
        for error in &self.errors {
            write!(f, "\n  - {}: {}", error.setting, error.message)?;
        }
        Ok(())
    }
}

impl std::error::Error for ConfigErrors {}
