//! The error banner.

use netsplit_base::params::Issues;
use netsplit_session::session::OpenedLink;

use super::message::{Effects, LayoutMessage, effects};
use crate::ui::shared::Shared;

/// A lab that could not be fetched, and the link that it belongs to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LoadError {
    /// The error message.
    pub message: String,
    /// Part of the link after `?`.
    pub query: String,
    /// Part of the link after `#`.
    pub fragment: String,
}

impl LoadError {
    /// The error for a link that was cut off, or whose lab cannot be parsed.
    pub fn unreadable(query: &str, fragment: &str, issues: &Issues) -> Self {
        Self {
            message: format!("The link could not be opened: {issues}"),
            query: query.to_owned(),
            fragment: fragment.to_owned(),
        }
    }
}

/// The errors that have not been dismissed.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Errors {
    problems: Shared<Vec<String>>,
    /// The problems that are about the last paste or file.
    about_input: Vec<String>,
    /// The lab that could not be fetched.
    load_error: Option<LoadError>,
}

/// A change of the error messages.
#[derive(Debug)]
pub enum ErrorsMessage {
    /// Shows an error, unless it is shown already.
    Report(String),
    /// Shows errors and notes about a paste or a file, until the next one.
    AboutInput(Vec<String>),
    /// Removes the messages about the previous input, before a paste or a file is read.
    ForgetInput,
    /// Removes one error.
    Retract(String),
    /// Offers to retry a download. The current lab stays open.
    LoadFailed(LoadError),
    /// Dismisses all error messages.
    Dismiss,
}

impl Errors {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        Self {
            problems: Shared::new(link.problems.clone()),
            about_input: link.problems.clone(),
            load_error: None,
        }
    }

    pub(super) fn update(&mut self, message: ErrorsMessage) -> Effects {
        match message {
            ErrorsMessage::Report(problem) if self.problems.contains(&problem) => {}
            ErrorsMessage::Report(problem) => self.problems.change().push(problem),
            ErrorsMessage::ForgetInput => {
                let outdated = std::mem::take(&mut self.about_input).into_iter();
                return outdated.map(|text| ErrorsMessage::Retract(text).into()).collect();
            }
            ErrorsMessage::AboutInput(problems) => {
                self.about_input.extend_from_slice(&problems);
                return problems
                    .into_iter()
                    .map(|text| ErrorsMessage::Report(text).into())
                    .collect();
            }
            ErrorsMessage::Retract(problem) => {
                self.problems.change().retain(|existing| *existing != problem);
            }
            ErrorsMessage::LoadFailed(error) => {
                self.load_error = Some(error);
                return effects![LayoutMessage::ShowDialog(None)];
            }
            ErrorsMessage::Dismiss => *self = Self::default(),
        }
        Effects::new()
    }

    pub(crate) fn problems(&self) -> &Shared<Vec<String>> {
        &self.problems
    }

    pub(crate) fn load_error(&self) -> Option<&LoadError> {
        self.load_error.as_ref()
    }
}
