//! The properties of each verb.

use netsplit_machines::resilience;

use super::{MessageKind, Verb};

/// The properties of a [`Verb`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct VerbTraits {
    /// The operation's name as used in a sentence, such as `reads`.
    pub says: &'static str,
    /// True if the verb modifies data.
    pub mutates: bool,
    /// The equivalent HTTP method, which determines whether a retry is safe.
    pub method: resilience::Method,
    /// The message kind of a request with this verb.
    pub message: MessageKind,
}

impl Verb {
    /// The properties of this verb.
    pub const fn traits(self) -> VerbTraits {
        use resilience::Method;
        let (says, mutates, method, message) = match self {
            Self::Read => ("reads", false, Method::Get, MessageKind::Read),
            Self::Write => ("writes", true, Method::Post, MessageKind::Write),
            // A successful compare-and-set changes the value, so a repeat has no effect.
            Self::CompareAndSet => {
                ("compares and sets", true, Method::Put, MessageKind::CompareAndSet)
            }
            Self::Event => ("publishes", true, Method::Post, MessageKind::Event),
        };
        VerbTraits { says, mutates, method, message }
    }

    /// True if the verb modifies data.
    pub const fn mutates(self) -> bool {
        self.traits().mutates
    }
}
