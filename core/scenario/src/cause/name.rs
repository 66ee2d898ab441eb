//! The names by which a lab's steps refer to mechanisms.

use netsplit_engine::vocabulary::Outcome;
use serde::Deserialize;
use serde_json::json;

use super::{Delay, Mechanism, Vacancy};

impl Mechanism {
    /// The activity that takes the time, if the harm arises from one.
    pub fn delay(self) -> Option<Delay> {
        match self {
            Self::Spent(delay)
            | Self::TimedOut(delay)
            | Self::Unfinished(delay)
            | Self::Compensating(delay) => Some(delay),
            Self::NoLeader(reason) => Some(Delay::Leaderless(reason)),
            _ => None,
        }
    }

    /// The mechanism's most specific name, such as `split-vote` for a timeout after split votes.
    pub fn name(self) -> String {
        let name = match (self, self.delay()) {
            (Self::Failed(outcome), _) => return outcome_name(outcome),
            (Self::NoInstance, _) => return outcome_name(Outcome::ServiceUnavailable),
            (_, Some(Delay::Leaderless(reason))) => json!(reason),
            (_, Some(delay)) => json!(delay),
            (_, None) => json!(self),
        };
        name.as_str().unwrap_or_default().to_owned()
    }

    /// True if a mechanism has this name.
    pub fn is_name(name: &str) -> bool {
        let value = json!(name);
        Self::deserialize(&value).is_ok()
            || Delay::deserialize(&value).is_ok()
            || Vacancy::deserialize(&value).is_ok()
            || Outcome::ALL.iter().any(|outcome| outcome_name(*outcome) == name)
    }
}

fn outcome_name(outcome: Outcome) -> String {
    outcome.word().replace(' ', "-")
}
