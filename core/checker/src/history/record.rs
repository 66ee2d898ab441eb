//! Parses Porcupine-style operation records, which have a call time, a return time, an input and an output.
//!
//! ```text
//! {"ClientId": 0, "Input": {"Op": 1, "Key": "x", "Value": "a"}, "Call": 10, "Output": {}, "Return": 20}
//! {"client": 1, "input": {"op": "get", "key": "x"}, "call": 30, "output": {"value": "a"}, "return": 40}
//! ```
//!
//! | field | meaning | allowed |
//! |---|---|---|
//! | `client`, `client_id` or `process` | the client, optional | a number or a name |
//! | `call` | when it was called | nanoseconds, a whole number |
//! | `return` | when it returned | the same; without it, or with nil, the outcome is unknown |
//! | `input` | what is asked for: `op`, `key` (optional), `value`; of a `cas` also `expected` and `new`, `arg1` and `arg2`, or a pair as `value` | `op` as a name, or by Porcupine's numbers: 0 get, 1 put, 2 append, or `cas` where there is a pair; or `true` get, `false` put |
//! | `output` | what came back: `value` of a get (`exists: false`: nil), `ok` of a `cas`, `unknown`, `error` | an object, or the value itself |
//!
//! Case and underscores of these names do not matter. A client may have several operations in flight. Source:
//! github.com/anishathalye/porcupine, `Operation` and the models of its tests.

use netsplit_base::params::Issue;

use super::completion;
use super::error::error_at_line;
use super::event::{EventKind, Function, HistoryEvent, invalid_field_error};
use super::fields::{
    Field, Fields, is_error, missing_value_error, normalize_name, parse_process, parse_unsigned,
};
use super::form::Form;

/// A whole operation: its invocation, and its completion if it has one.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct OperationRecord {
    pub(super) invocation: HistoryEvent,
    pub(super) completion: Option<HistoryEvent>,
    /// False if the record names no client.
    pub(super) has_client: bool,
}

const EXPECTED_TIMESTAMP: &str = "a non-negative integer (nanoseconds)";
const EXPECTED_OPERATIONS: &str =
    "get, put, append, read, write, cas, acquire, release, 0 (get), 1 (put) or 2 (append or cas)";

impl OperationRecord {
    /// Reads an operation from its fields.
    pub(super) fn parse(fields: &mut Fields<'_>, read_value: Option<&str>) -> Result<Self, Issue> {
        let line = fields.line;
        let input = CaseInsensitiveMap::parse(fields.take(Field::Input), line, "input")?;
        let call_time = parse_timestamp(fields.take(Field::Call), line, "call")?;
        let client = fields.take(Field::Client).or_else(|| fields.take(Field::Process));
        let client = client.map(|form| parse_process(line, Field::Client, form));
        let client = client.transpose()?;
        let has_client = client.is_some();
        let function = parse_function(&input, line)?;
        let invocation = HistoryEvent {
            session: None,
            line,
            process: client.unwrap_or_else(|| format!("the client on line {line}")),
            kind: EventKind::Invoke,
            function,
            key: input.first_present(&["key", "k"]).cloned(),
            value: input_value(&input, function),
            error: None,
            time: call_time,
            index: None,
        };
        let return_time = parse_timestamp(fields.take(Field::Return), line, "return")?;
        let output = RecordOutput {
            form: fields.take(Field::Output),
            error: fields.take(Field::Error).filter(is_error),
            read_value,
        };
        let completion = match return_time {
            None => None,
            Some(_) if return_time < call_time => {
                let problem = "this operation's return time is earlier than its call time";
                return Err(error_at_line(line, problem));
            }
            Some(at) => output.completion_event(&invocation, at)?,
        };
        Ok(Self { invocation, completion, has_client })
    }
}

fn parse_timestamp(form: Option<Form>, line: u32, name: &str) -> Result<Option<u64>, Issue> {
    match form {
        None | Some(Form::Nil) if name == "return" => Ok(None),
        form => {
            parse_unsigned(line, name, &form.unwrap_or(Form::Nil), EXPECTED_TIMESTAMP).map(Some)
        }
    }
}

/// A map whose keys are matched ignoring case and underscores.
struct CaseInsensitiveMap(Vec<(String, Form)>);

impl CaseInsensitiveMap {
    fn parse(form: Option<Form>, line: u32, name: &str) -> Result<Self, Issue> {
        match form {
            Some(Form::Map(pairs)) => Ok(Self::new(pairs)),
            other => {
                let found = other.unwrap_or(Form::Nil);
                Err(invalid_field_error(line, name, &found, "an object with op, key and value"))
            }
        }
    }

    fn new(pairs: Vec<(Form, Form)>) -> Self {
        let normalize_entry =
            |(name, form): (Form, Form)| Some((normalize_name(name.name()?), form));
        Self(pairs.into_iter().filter_map(normalize_entry).collect())
    }

    /// The value of the first field in `names` that is present.
    fn first_present(&self, names: &[&str]) -> Option<&Form> {
        let field = |name: &&str| self.0.iter().find(|(field_name, _)| field_name == name);
        names.iter().find_map(field).map(|(_, form)| form)
    }
}

fn parse_function(input: &CaseInsensitiveMap, line: u32) -> Result<Function, Issue> {
    let Some(op) = input.first_present(&["op", "f", "operation", "function", "type", "kind"])
    else {
        return Err(error_at_line(
            line,
            format!("this record's input has no op field; set op to {EXPECTED_OPERATIONS}"),
        ));
    };
    let function = match op {
        Form::Int(0) => Some(Function::Read),
        Form::Int(1) => Some(Function::Write),
        Form::Int(2) if cas_arguments(input).is_some() => Some(Function::CompareAndSet),
        Form::Int(2) => Some(Function::Append),
        Form::Literal(literal) if literal == "true" => Some(Function::Read),
        Form::Literal(literal) if literal == "false" => Some(Function::Write),
        other => other.name().and_then(|name| match normalize_name(name).as_str() {
            "compareandset" | "compareandswap" => Some(Function::CompareAndSet),
            name => Function::by_name(name),
        }),
    };
    function.ok_or_else(|| invalid_field_error(line, "op", op, EXPECTED_OPERATIONS))
}

/// The two values of a compare-and-set: the expected one and the new one.
fn cas_arguments(input: &CaseInsensitiveMap) -> Option<Form> {
    const FIELD_PAIRS: [(&str, &str); 4] =
        [("expected", "new"), ("old", "new"), ("from", "to"), ("arg1", "arg2")];
    let from_field_pair = |(expected, new): &(&str, &str)| {
        let pair =
            vec![input.first_present(&[*expected])?.clone(), input.first_present(&[*new])?.clone()];
        Some(Form::List(pair))
    };
    let from_value_list = || match input.first_present(&VALUE_FIELDS) {
        Some(list @ Form::List(items)) if items.len() == 2 => Some(list.clone()),
        _ => None,
    };
    FIELD_PAIRS.iter().find_map(from_field_pair).or_else(from_value_list)
}

const VALUE_FIELDS: [&str; 3] = ["value", "val", "v"];

fn input_value(input: &CaseInsensitiveMap, function: Function) -> Option<Form> {
    match function {
        Function::Read | Function::Acquire | Function::Release => None,
        Function::CompareAndSet => {
            cas_arguments(input).or_else(|| input.first_present(&VALUE_FIELDS).cloned())
        }
        Function::Write | Function::Append => {
            let names = [&VALUE_FIELDS[..], &["arg1", "arg"]].concat();
            input.first_present(&names).cloned()
        }
    }
}

/// The `output` field of a record.
struct RecordOutput<'o> {
    form: Option<Form>,
    error: Option<Form>,
    read_value: Option<&'o str>,
}

impl RecordOutput<'_> {
    /// The completion event at time `at`; `None` if the outcome is indeterminate.
    fn completion_event(
        self,
        invocation: &HistoryEvent,
        at: u64,
    ) -> Result<Option<HistoryEvent>, Issue> {
        let function = invocation.function;
        let object = match &self.form {
            Some(Form::Map(pairs)) => Some(CaseInsensitiveMap::new(pairs.clone())),
            _ => None,
        };
        let field = |name| object.as_ref().and_then(|object| object.first_present(&[name]));
        let has_literal = |name, wanted: &str| matches!(field(name), Some(Form::Literal(found)) if found == wanted);
        let error = self.error.clone();
        let error = error.or_else(|| field("error").or(field("err")).cloned());
        let error = error.filter(|error| is_error(error) && !is_ok_status(error));
        let returned_false =
            has_literal("ok", "false") || self.form == Some(Form::Literal("false".to_owned()));
        let kind = match error {
            _ if has_literal("unknown", "true") => return Ok(None),
            Some(error)
                if function == Function::CompareAndSet && completion::is_cas_mismatch(&error) =>
            {
                EventKind::Fail
            }
            Some(_) => return Ok(None),
            None if can_return_false(function) && returned_false => EventKind::Fail,
            None => EventKind::Ok,
        };
        let value = match function {
            Function::Read => Some(self.read_result(object.as_ref(), invocation.line)?),
            _ => None,
        };
        Ok(Some(HistoryEvent { kind, value, time: Some(at), key: None, ..invocation.clone() }))
    }

    fn read_result(&self, object: Option<&CaseInsensitiveMap>, line: u32) -> Result<Form, Issue> {
        let Some(object) = object else {
            let missing_output_error = || missing_value_error(line, "output");
            return self.form.clone().ok_or_else(missing_output_error);
        };
        let custom_field = self.read_value.map(normalize_name);
        let value = match &custom_field {
            Some(name) => object.first_present(&[name]),
            None => object.first_present(&VALUE_FIELDS),
        };
        let false_literal = Form::Literal("false".to_owned());
        match value {
            _ if object.first_present(&["exists"]) == Some(&false_literal) => Ok(Form::Nil),
            Some(value) => Ok(value.clone()),
            None => Err(missing_value_error(line, "a value in its output")),
        }
    }
}

/// True for functions that can return false without an error.
fn can_return_false(function: Function) -> bool {
    matches!(function, Function::CompareAndSet | Function::Acquire | Function::Release)
}

/// True for the error value "ok", which some services report on success.
fn is_ok_status(error: &Form) -> bool {
    error.name().is_some_and(|name| normalize_name(name) == "ok")
}
