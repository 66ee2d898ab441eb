//! The ids under which links and scenarios store message kinds and verbs. A label (`word`) may be reworded; an id never changes.

use super::{MessageKind, Verb};

/// The id of a message kind, which is a key of a network link's `kinds` and is hashed into the name of a message fault.
pub const fn message_kind_id(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Read => "read",
        MessageKind::Write => "write",
        MessageKind::CompareAndSet => "compare-and-set",
        MessageKind::Success => "success",
        MessageKind::Failure => "failure",
        MessageKind::PreVote => "pre-vote",
        MessageKind::Vote => "vote request",
        MessageKind::Granted => "vote",
        MessageKind::Denied => "no vote",
        MessageKind::Heartbeat => "heartbeat",
        MessageKind::Entries => "entries",
        MessageKind::Acknowledge => "acknowledgement",
        MessageKind::Mismatch => "mismatch",
        MessageKind::Value => "value",
        // Stored links name both by this id. No link between two processes carries both.
        MessageKind::Act | MessageKind::LeadershipTransfer => "act",
        MessageKind::Compensate => "compensate",
        MessageKind::Acted => "acted",
        MessageKind::Refused => "refused",
        MessageKind::Compensated => "compensated",
        MessageKind::Drop => "drop",
        MessageKind::Cancel => "cancel",
        MessageKind::Prepare => "prepare",
        MessageKind::Promise => "promise",
        MessageKind::Commit => "commit",
        MessageKind::Abort => "abort",
        MessageKind::Inquiry => "inquiry",
        MessageKind::Digest => "digest",
        MessageKind::Event => "event",
        MessageKind::Connect => "connect",
        MessageKind::Close => "close",
        MessageKind::Begun => "begun",
        MessageKind::Accept => "accept",
        MessageKind::Accepted => "accepted",
        MessageKind::Overtaken => "overtaken",
        MessageKind::Decided => "decided",
        MessageKind::Ping => "ping",
        MessageKind::Pong => "pong",
        MessageKind::PingRequest => "ping request",
        MessageKind::Snapshot => "snapshot",
        MessageKind::Hint => "hint",
        MessageKind::PreCommit => "pre-commit",
    }
}

/// The id of a verb, which is hashed into the name of a message fault.
pub const fn verb_id(verb: Verb) -> &'static str {
    match verb {
        Verb::Read => "read",
        Verb::Write => "write",
        Verb::CompareAndSet => "compare-and-set",
        Verb::Event => "event",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ids_are_those_of_release_852fca4() {
        assert_eq!(
            MessageKind::ALL.map(message_kind_id).join(","),
            "read,write,compare-and-set,success,failure,pre-vote,vote request,vote,no vote,\
             heartbeat,entries,acknowledgement,mismatch,value,act,compensate,acted,refused,\
             compensated,drop,cancel,prepare,promise,commit,abort,inquiry,digest,event,\
             connect,close,begun,accept,accepted,overtaken,decided,ping,pong,ping request,\
             snapshot,hint,pre-commit,act"
        );
        assert_eq!(Verb::ALL.map(verb_id), ["read", "write", "compare-and-set", "event"]);
    }
}
