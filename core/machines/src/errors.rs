//! `Display` and `Error` for the machines' error types.

use crate::resilience::{DeadlineExceeded, Failure, Illegal, Rejected, State};
use crate::transactions::database::{Abort, Stop};
use std::error::Error;
use std::fmt::{self, Display, Formatter};

impl Error for Rejected {}

impl Display for Rejected {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self.state {
            State::Open => "circuit breaker is open",
            State::HalfOpen => "circuit breaker is half-open and has no free probe slot",
            State::Closed => "circuit breaker rejected the call",
        })
    }
}

impl Error for Illegal {}

impl Display for Illegal {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (transition, problem) = match self {
            Self::Broken(transition) => (transition, "does not follow the previous transition"),
            Self::NoSuchRule(transition) => (transition, "is not allowed"),
            Self::TooEarly(transition) => (transition, "precedes the end of the open period"),
        };
        let from = transition.from;
        let to = transition.to;
        let at = transition.at;
        write!(f, "transition from {from:?} to {to:?} at {at} {problem}")
    }
}

impl Error for DeadlineExceeded {}

impl Display for DeadlineExceeded {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("deadline exceeded")
    }
}

impl Error for Failure {}

impl Display for Failure {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self.status() {
            Some(status) => write!(f, "call failed with HTTP status {status}"),
            None if *self == Self::Refused => f.write_str("connection refused"),
            None => f.write_str("call timed out"),
        }
    }
}

impl Error for Stop {}

impl Display for Stop {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Waits => f.write_str("transaction is blocked on a lock"),
            Self::Aborted(abort) => abort.fmt(f),
        }
    }
}

impl Error for Abort {}

impl Display for Abort {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let reason = match self {
            Self::Declined => "a required condition is false",
            Self::Overflow => "integer overflow",
            Self::Conflict => "serialization failure",
            Self::Deadlock => "deadlock",
            Self::Outdated => "stale fencing token",
        };
        write!(f, "transaction aborted: {reason}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_their_cause() {
        let errors: [(&dyn Error, &str); 6] = [
            (&Rejected { state: State::Open }, "circuit breaker is open"),
            (&DeadlineExceeded, "deadline exceeded"),
            (&Failure::Unavailable, "call failed with HTTP status 503"),
            (&Failure::Refused, "connection refused"),
            (&Failure::Timeout, "call timed out"),
            (&Stop::Aborted(Abort::Deadlock), "transaction aborted: deadlock"),
        ];
        for (error, message) in errors {
            assert_eq!(error.to_string(), message);
        }
    }
}
