//! The reason why a reader refused its input.

use std::fmt;

use netsplit_base::params::join_names;

/// The error for an input file that is invalid, unsupported or ambiguous.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct InputError {
    /// The error message, which says what was expected and what was found.
    pub problem: String,
    /// If the file is ambiguous, the option that the user must set, with its possible values.
    pub choice: Option<Choice>,
}

/// An option that the user must set to disambiguate an input file, such as which column to read.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Choice {
    /// Name of the option, which is also the CLI flag without its dashes: `column`, `route`.
    pub option: &'static str,
    /// The option's possible values for this file.
    pub values: Vec<String>,
}

impl From<String> for InputError {
    fn from(problem: String) -> Self {
        Self { problem, choice: None }
    }
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem)?;
        match &self.choice {
            Some(Choice { option, values }) => {
                let values = join_names(values.iter().map(String::as_str));
                write!(f, "; choose with --{option}: {values}")
            }
            None => Ok(()),
        }
    }
}

impl std::error::Error for InputError {}

/// Builds the error for an ambiguous file. The user resolves it by setting `option` to one of `values`.
pub fn ambiguous(problem: String, option: &'static str, values: Vec<String>) -> InputError {
    let choice = Some(Choice { option, values });
    InputError { problem, choice }
}
