//! Checker options: the model, and the meanings of nil and of a failed compare-and-set, which differ between test tools.

use std::str::FromStr;

use netsplit_base::params::choose;

use crate::history::{Call, Completion, History, Operation, Value};

/// Options of the checker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Options {
    /// The sequential specification (data type) of each key.
    pub model: Model,
    /// Value of every key before any operation.
    pub initial: Value,
    /// How to interpret a read that returns nil.
    pub nil: Nil,
    /// How to interpret a failed compare-and-set.
    pub failed_cas: FailedCas,
    /// Maximum number of search steps before the check ends as inconclusive. Each step tries to order one operation.
    pub steps: u64,
}

/// The sequential specification (data type) of each key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Model {
    /// A register with read and write operations.
    Register,
    /// A register with read, write and compare-and-set operations.
    CasRegister,
    /// A string with get, put and append operations. A missing key reads as the empty string.
    KeyValue,
    /// A lock that starts free. As in Knossos, any client may release it.
    Mutex,
}

/// How to interpret a read that returns nil.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Nil {
    /// A read of nil means that the key had no value, as in etcd histories.
    Absent,
    /// A read of nil has an unknown result and matches any state, as in the Knossos checker.
    Unknown,
}

/// How to interpret a failed compare-and-set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum FailedCas {
    /// A failed compare-and-set proves that the key did not hold the expected value, as in etcd histories.
    Observed,
    /// The operation had no effect and reveals nothing, as Jepsen defines `:fail`.
    NoEffect,
}

impl Default for Options {
    /// An initially absent compare-and-set register, with [`Nil::Absent`], [`FailedCas::Observed`] and 20 million steps.
    fn default() -> Self {
        Self {
            model: Model::CasRegister,
            initial: Value::Nil,
            nil: Nil::Absent,
            failed_cas: FailedCas::Observed,
            steps: 20_000_000,
        }
    }
}

impl Options {
    /// True if a read of this value carries no information.
    pub(crate) fn ignores_read_of(&self, value: Option<&Value>) -> bool {
        self.nil == Nil::Unknown && value == Some(&Value::Nil)
    }

    /// True if the outcome of an operation reveals something about the state of its key.
    pub(crate) fn observes_state(&self, operation: &Operation) -> bool {
        match &operation.outcome {
            Completion::Returned(value) => !self.ignores_read_of(Some(value)),
            Completion::Done => !matches!(operation.call, Call::Write(_) | Call::Append(_)),
            Completion::Mismatch => self.failed_cas == FailedCas::Observed,
            Completion::Unknown | Completion::Failed => false,
        }
    }
}

impl Model {
    /// Infers the model from a history.
    ///
    /// The first match wins: `Mutex` for an acquire or release; `KeyValue` for an append; `CasRegister` for a compare-and-set; `KeyValue` if a
    /// read returns `""` that no operation writes; otherwise `Register`.
    pub fn of(history: &History) -> Self {
        let has_call = |predicate: fn(&Call) -> bool| {
            history.operations.iter().any(|operation| predicate(&operation.call))
        };
        let reads_unwritten_empty = || {
            let empty = Value::Text(String::new());
            let mut operations = history.operations.iter();
            let writes_empty = |operation: &Operation| operation.call == Call::Write(empty.clone());
            let empty_result = Completion::Returned(empty.clone());
            operations.clone().any(|operation| operation.outcome == empty_result)
                && !operations.any(writes_empty)
        };
        if has_call(|call| matches!(call, Call::Acquire | Call::Release)) {
            Self::Mutex
        } else if has_call(|call| matches!(call, Call::Append(_))) {
            Self::KeyValue
        } else if has_call(|call| matches!(call, Call::CompareAndSet { .. })) {
            Self::CasRegister
        } else if reads_unwritten_empty() {
            Self::KeyValue
        } else {
            Self::Register
        }
    }

    /// True if this data type supports the operation `call`.
    pub fn allows(self, call: &Call) -> bool {
        match call {
            Call::Read | Call::Write(_) => self != Self::Mutex,
            Call::CompareAndSet { .. } => self == Self::CasRegister,
            Call::Append(_) => self == Self::KeyValue,
            Call::Acquire | Call::Release => self == Self::Mutex,
        }
    }

    /// The model's operations, listed for an error message.
    pub(super) fn operation_names(self) -> &'static str {
        match self {
            Self::Register => "read or write",
            Self::CasRegister => "read, write or compare-and-set",
            Self::KeyValue => "get, put or append",
            Self::Mutex => "acquire or release",
        }
    }

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Register => "register",
            Self::CasRegister => "cas-register",
            Self::KeyValue => "kv",
            Self::Mutex => "mutex",
        }
    }
}

impl FromStr for Model {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let models = [Self::Register, Self::CasRegister, Self::KeyValue, Self::Mutex];
        choose(text, &models.map(|model| (model.name(), model)))
    }
}

impl FromStr for Nil {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        choose(text, &[("absent", Self::Absent), ("unknown", Self::Unknown)])
    }
}

impl FromStr for FailedCas {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let choices = [("observed", Self::Observed), ("no-effect", Self::NoEffect)];
        choose(text, &choices)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history;

    fn inferred_model(lines: &[&str]) -> Model {
        Model::of(&history::read(lines.join("\n").as_bytes()).unwrap())
    }

    #[test]
    fn the_simplest_matching_model_is_inferred() {
        let read = r#"{"process": 0, "type": "invoke", "f": "read", "key": "x"}"#;
        let empty = r#"{"process": 0, "type": "ok", "f": "read", "key": "x", "value": ""}"#;
        let write = r#"{"process": 1, "type": "invoke", "f": "write", "key": "y", "value": ""}"#;
        let cas = r#"{"process": 1, "type": "invoke", "f": "cas", "key": "y", "value": ["", "a"]}"#;
        let append = r#"{"process": 1, "type": "invoke", "f": "append", "key": "y", "value": "a"}"#;
        assert_eq!(inferred_model(&[read]), Model::Register);
        assert_eq!(inferred_model(&[read, empty]), Model::KeyValue);
        assert_eq!(inferred_model(&[read, empty, write]), Model::Register);
        assert_eq!(inferred_model(&[read, empty, cas]), Model::CasRegister);
        assert_eq!(inferred_model(&[read, append]), Model::KeyValue);
    }
    #[test]
    fn option_names_parse_and_unknown_names_are_rejected() {
        for (word, model) in [
            ("register", Model::Register),
            ("cas-register", Model::CasRegister),
            ("kv", Model::KeyValue),
            ("mutex", Model::Mutex),
        ] {
            assert_eq!((word.parse(), model.name()), (Ok(model), word));
        }
        assert_eq!("absent".parse(), Ok(Nil::Absent));
        assert_eq!("unknown".parse(), Ok(Nil::Unknown));
        assert_eq!("observed".parse(), Ok(FailedCas::Observed));
        assert_eq!("no-effect".parse(), Ok(FailedCas::NoEffect));
        let error = "none".parse::<Nil>().unwrap_err();
        assert_eq!(error, "expected absent or unknown, found \"none\"");
    }

    #[test]
    fn models_allow_only_their_operations() {
        let expected = Value::Int(1);
        let new = Value::Int(2);
        let calls = [
            Call::Read,
            Call::Write(Value::Int(1)),
            Call::CompareAndSet { expected, new },
            Call::Append(Value::Int(1)),
            Call::Acquire,
            Call::Release,
        ];
        for (model, allowed, description) in [
            (Model::Register, [true, true, false, false, false, false], "read or write"),
            (
                Model::CasRegister,
                [true, true, true, false, false, false],
                "read, write or compare-and-set",
            ),
            (Model::KeyValue, [true, true, false, true, false, false], "get, put or append"),
            (Model::Mutex, [false, false, false, false, true, true], "acquire or release"),
        ] {
            assert_eq!(calls.each_ref().map(|call| model.allows(call)), allowed);
            assert_eq!(model.operation_names(), description);
        }
    }
}
