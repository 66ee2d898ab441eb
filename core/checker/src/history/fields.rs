//! The raw fields of one entry in a history file, and their conversion to an event.

use netsplit_base::params::{Issue, shorten};

use super::error::error_at_line;
use super::event::{
    EventKind, Function, HistoryEvent, UNNAMED_PROCESS, WorkloadEvent, invalid_field_error,
};
use super::form::Form;
use super::operation::WriteOrder;
use super::options::ReadOptions;

/// The recognised fields.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Field {
    Process,
    Session,
    EndToEnd,
    WriteOrder,
    Type,
    Function,
    Key,
    Value,
    Error,
    Time,
    Index,
    Client,
    Call,
    Return,
    Input,
    Output,
    /// The field named by `--read-value`.
    ReadValue,
}

/// Number of [`Field`]s.
const FIELD_COUNT: usize = 17;

impl Field {
    /// Looks a field up by name. Record fields ignore case and underscores, because libraries spell them differently.
    fn by_name(name: &str) -> Option<Self> {
        let exact_match = match name {
            "process" => Some(Self::Process),
            "session" => Some(Self::Session),
            "end-to-end" => Some(Self::EndToEnd),
            "write-order" => Some(Self::WriteOrder),
            "type" => Some(Self::Type),
            "f" => Some(Self::Function),
            "key" => Some(Self::Key),
            "value" => Some(Self::Value),
            "error" | "exception" => Some(Self::Error),
            "time" => Some(Self::Time),
            "index" => Some(Self::Index),
            _ => None,
        };
        exact_match.or_else(|| match normalize_name(name).as_str() {
            "client" | "clientid" => Some(Self::Client),
            "call" => Some(Self::Call),
            "return" => Some(Self::Return),
            "input" => Some(Self::Input),
            "output" => Some(Self::Output),
            _ => None,
        })
    }

    fn name(self) -> &'static str {
        match self {
            Self::Process => "process",
            Self::Session => "session",
            Self::EndToEnd => "end-to-end",
            Self::WriteOrder => "write-order",
            Self::Type => "type",
            Self::Function => "f",
            Self::Key => "key",
            Self::Value => "value",
            Self::Error => "error",
            Self::Time => "time",
            Self::Index => "index",
            Self::Client => "client",
            Self::Call => "call",
            Self::Return => "return",
            Self::Input => "input",
            Self::Output => "output",
            Self::ReadValue => "the value of a read",
        }
    }
}

/// The unvalidated fields of an entry.
pub(super) struct Fields<'o> {
    pub(super) line: u32,
    pub(super) options: &'o ReadOptions,
    values: [Option<Form>; FIELD_COUNT],
}

impl<'o> Fields<'o> {
    pub(super) fn new(line: u32, options: &'o ReadOptions) -> Self {
        Self { line, options, values: Default::default() }
    }

    /// True if `name` is a recognised field.
    pub(super) fn is_recognised(&self, name: &str) -> bool {
        self.is_read_value(name) || Field::by_name(name).is_some()
    }

    fn is_read_value(&self, name: &str) -> bool {
        self.options.read_value.as_deref() == Some(name)
    }

    /// Stores a field if it is recognised.
    pub(super) fn set_by_name(&mut self, name: &str, form: Form) -> Result<(), Issue> {
        if self.is_read_value(name) {
            self.set(Field::ReadValue, Some(form.clone()))?;
        }
        match Field::by_name(name) {
            // Jepsen logs both an exception and a shorter error for a crashed operation. Prefer the error.
            Some(Field::Error) => {
                let stored_error = &mut self.values[Field::Error as usize];
                if !stored_error.as_ref().is_some_and(is_error)
                    || name == "error" && is_error(&form)
                {
                    *stored_error = Some(form);
                }
                Ok(())
            }
            Some(field) => self.set(field, Some(form)),
            None => Ok(()),
        }
    }

    /// Stores a field, and rejects a duplicate.
    pub(super) fn set(&mut self, field: Field, form: Option<Form>) -> Result<(), Issue> {
        let stored_value = &mut self.values[field as usize];
        if stored_value.is_some() {
            let problem =
                format!("the field {} appears twice in this operation; remove one", field.name());
            return Err(error_at_line(self.line, problem));
        }
        *stored_value = form;
        Ok(())
    }

    pub(super) fn take(&mut self, field: Field) -> Option<Form> {
        self.values[field as usize].take()
    }

    fn take_required(&mut self, field: Field) -> Result<Form, Issue> {
        self.take(field).ok_or_else(|| {
            let name = field.name();
            error_at_line(
                self.line,
                format!(
                    "this operation has no field {name}; every operation needs process, type and f"
                ),
            )
        })
    }

    /// True if the fields describe a whole operation rather than an event.
    pub(super) fn is_record(&self) -> bool {
        let has = |field: Field| self.values[field as usize].is_some();
        !has(Field::Type) && has(Field::Call) && has(Field::Input)
    }

    /// Converts the fields to a workload event; `None` for a nemesis event.
    pub(super) fn parse_workload_event(mut self) -> Result<Option<WorkloadEvent>, Issue> {
        let line = self.line;
        let process = match self.take(Field::Process) {
            Some(form) if form.name() == Some("nemesis") => return Ok(None),
            Some(form) => parse_process(line, Field::Process, form)?,
            None => UNNAMED_PROCESS.to_owned(),
        };
        let kind = parse_event_kind(line, &self.take_required(Field::Type)?)?;
        // Elle histories may omit the function, because every operation is a transaction.
        let form = self.take(Field::Function);
        let form = form.unwrap_or_else(|| Form::Keyword("txn".to_owned()));
        let function =
            form.name().ok_or_else(|| invalid_field_error(line, "f", &form, "a name"))?.to_owned();
        Ok(Some(WorkloadEvent {
            line,
            process,
            kind,
            function,
            value: self.take(Field::Value),
            time: self.parse_unsigned(Field::Time, "a non-negative integer (nanoseconds)")?,
            index: self.parse_unsigned(Field::Index, "a non-negative integer")?,
        }))
    }

    /// True if the event's function is in `functions`.
    pub(super) fn calls_any(mut self, functions: &[&str]) -> bool {
        let function = self.take(Field::Function);
        function.as_ref().and_then(Form::name).is_some_and(|name| functions.contains(&name))
    }

    /// Converts the fields to a register, key-value or lock event; `None` for a nemesis (fault injector) event.
    pub(super) fn parse_event(mut self) -> Result<Option<HistoryEvent>, Issue> {
        let line = self.line;
        // Some Jepsen tests store unrelated objects in the `session` field.
        let session = self
            .take(Field::Session)
            .and_then(|form| parse_process(line, Field::Session, form).ok());
        let process = match self.take_required(Field::Process)? {
            form if form.name() == Some("nemesis") => return Ok(None),
            form => parse_process(line, Field::Process, form)?,
        };
        let kind = parse_event_kind(line, &self.take_required(Field::Type)?)?;
        let function = parse_function(line, &self.take_required(Field::Function)?)?;
        let value = match (kind, function) {
            (EventKind::Ok, Function::Read) => Some(self.take_read_result()?),
            _ => self.take(Field::Value),
        };
        Ok(Some(HistoryEvent {
            line,
            process,
            kind,
            function,
            session,
            key: self.take(Field::Key),
            value,
            error: self.take(Field::Error).filter(is_error),
            time: self.parse_unsigned(Field::Time, "a non-negative integer (nanoseconds)")?,
            index: self.parse_unsigned(Field::Index, "a non-negative integer")?,
        }))
    }

    /// The order that the field `write-order` declares, if there is one.
    pub(super) fn parse_write_order(mut self) -> Result<Option<WriteOrder>, Issue> {
        let order = self.take(Field::WriteOrder).map(|form| match form.name() {
            Some("causal") => Ok(WriteOrder::Causal),
            Some("real-time") => Ok(WriteOrder::RealTime),
            _ => Err(invalid_field_error(self.line, "write-order", &form, "causal or real-time")),
        });
        order.transpose()
    }

    /// The event in the field `end-to-end`, if there is one.
    pub(super) fn parse_end_to_end(mut self) -> Result<Option<HistoryEvent>, Issue> {
        let Some(Form::Map(entries)) = self.take(Field::EndToEnd) else {
            return Ok(None);
        };
        let mut nested_fields = Self::new(self.line, self.options);
        for (name, form) in entries {
            nested_fields.set_by_name(name.name().unwrap_or_default(), form)?;
        }
        nested_fields.parse_event()
    }

    /// The value that a read returned. A missing field is an error rather than nil, because the value may be in another field.
    fn take_read_result(&mut self) -> Result<Form, Issue> {
        let (field, name) = match &self.options.read_value {
            Some(name) => (Field::ReadValue, shorten(name)),
            None => (Field::Value, Field::Value.name().to_owned()),
        };
        self.take(field).ok_or_else(|| missing_value_error(self.line, &name))
    }

    fn parse_unsigned(&mut self, field: Field, expected: &str) -> Result<Option<u64>, Issue> {
        let form = self.take(field);
        form.map(|form| parse_unsigned(self.line, field.name(), &form, expected)).transpose()
    }
}

/// The error for a successful read without a value.
pub(super) fn missing_value_error(line: u32, name: &str) -> Issue {
    error_at_line(
        line,
        format!(
            "a successful read must return a value or nil, but this read completed without {name}; if the result is in another field, pass that field's name to --read-value"
        ),
    )
}

fn is_integer(number: &str) -> bool {
    number.bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses a process name, which may be an integer, a string or a keyword.
pub(super) fn parse_process(line: u32, field: Field, form: Form) -> Result<String, Issue> {
    match form {
        Form::Int(number) => Ok(number.to_string()),
        Form::Number(digits) if is_integer(&digits) => Ok(digits),
        Form::Text(name) | Form::Keyword(name) => Ok(name),
        other => Err(invalid_field_error(line, field.name(), &other, "a number or a name")),
    }
}

/// Parses a non-negative integer.
pub(super) fn parse_unsigned(
    line: u32,
    name: &str,
    form: &Form,
    expected: &str,
) -> Result<u64, Issue> {
    let number = match form {
        Form::Int(number) => u64::try_from(*number).ok(),
        Form::Number(digits) => digits.parse().ok(),
        _ => None,
    };
    number.ok_or_else(|| invalid_field_error(line, name, form, expected))
}

/// False for nil, `false` and the empty string, which all mean "no error".
pub(super) fn is_error(form: &Form) -> bool {
    let is_blank = match form {
        Form::Nil => true,
        Form::Text(text) => text.is_empty(),
        Form::Literal(literal) => literal == "false",
        _ => false,
    };
    !is_blank
}

fn parse_event_kind(line: u32, form: &Form) -> Result<EventKind, Issue> {
    match form.name() {
        Some("invoke") => Ok(EventKind::Invoke),
        Some("ok") => Ok(EventKind::Ok),
        Some("fail") => Ok(EventKind::Fail),
        Some("info") => Ok(EventKind::Info),
        _ => Err(invalid_field_error(line, "type", form, "invoke, ok, fail or info")),
    }
}

fn parse_function(line: u32, form: &Form) -> Result<Function, Issue> {
    let function = form.name().and_then(Function::by_name);
    function.ok_or_else(|| {
        invalid_field_error(
            line,
            "f",
            form,
            "read, write, cas, get, put, append, acquire or release",
        )
    })
}

/// Normalizes a name by lowercasing it and removing underscores and hyphens.
pub(super) fn normalize_name(name: &str) -> String {
    let letters = name.chars().filter(|letter| !matches!(letter, '_' | '-'));
    letters.flat_map(char::to_lowercase).collect()
}
