//! The reason why a reader refused its input.

use std::fmt;

use netsplit_base::params::listed;

/// The reason why a file was not read.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Refusal {
    /// What was expected and what was found.
    pub problem: String,
    /// The choice that settles it, if the file is ambiguous.
    pub choice: Option<Choice>,
}

/// A choice between the readings of an ambiguous file.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Choice {
    /// Name of the option, which is also the CLI flag without its dashes: `column`, `route`.
    pub option: &'static str,
    /// The values that the file offers.
    pub values: Vec<String>,
}

impl Refusal {
    /// The refusal of an ambiguous file, which one of `values` for `option` would settle.
    pub(crate) fn ambiguous(problem: String, option: &'static str, values: Vec<String>) -> Self {
        let choice = Some(Choice { option, values });
        Self { problem, choice }
    }
}

impl From<String> for Refusal {
    fn from(problem: String) -> Self {
        Self {
            problem,
            choice: None,
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem)?;
        match &self.choice {
            Some(Choice { option, values }) => {
                let values = listed(values.iter().map(String::as_str));
                write!(f, "; choose with --{option}: {values}")
            }
            None => Ok(()),
        }
    }
}

impl std::error::Error for Refusal {}
