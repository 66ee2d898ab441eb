//! Traits of each verb.

use netsplit_machines::resilience;

use super::{MessageKind, Verb};

/// Traits of a verb, the same for everybody who carries it out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct VerbTraits {
    /// As a sentence has it: `reads`.
    pub says: &'static str,
    /// True if it changes what it is about.
    pub mutates: bool,
    /// HTTP's method of the same kind: whether it may be repeated follows from it.
    pub method: resilience::Method,
    /// The kind of its message.
    pub message: MessageKind,
}

impl Verb {
    /// The table of verbs.
    pub const fn traits(self) -> VerbTraits {
        use resilience::Method;
        let (says, mutates, method, message) = match self {
            Self::Read => ("reads", false, Method::Get, MessageKind::Read),
            Self::Write => ("writes", true, Method::Post, MessageKind::Write),
            // Once it has written, the value is another one, and the second time does nothing.
            Self::CompareAndSet => (
                "compares and sets",
                true,
                Method::Put,
                MessageKind::CompareAndSet,
            ),
            Self::Event => ("publishes", true, Method::Post, MessageKind::Event),
        };
        VerbTraits {
            says,
            mutates,
            method,
            message,
        }
    }

    /// True if it changes what it is about.
    pub const fn mutates(self) -> bool {
        self.traits().mutates
    }
}
