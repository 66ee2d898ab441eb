//! Typed access to the options of one strategy. An option that cannot be evaluated is reported and left out.

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;

use super::interpreter::Interpreter;
use super::predicate::{self, HandledFailures, PipelineContext};
use super::value::Value;

/// A list of `(path, problem)` pairs.
pub(super) type Problems = Vec<(String, String)>;

pub(super) struct OptionsReader<'i, 'a> {
    pub(super) interpreter: &'i mut Interpreter<'a>,
    /// Whether the options class belongs to `Microsoft.Extensions.Http.Resilience`, which has its own defaults.
    pub(super) has_http_defaults: bool,
    pub(super) path: String,
    pub(super) context: PipelineContext,
    pub(super) problems: &'i mut Problems,
    /// The options that have not been read yet.
    pub(super) unread_fields: BTreeMap<String, (&'a str, Value<'a>)>,
}

impl<'a> OptionsReader<'_, 'a> {
    pub(super) fn add_note(&mut self, name: &str, problem: &str) {
        self.problems.push((format!("{}.{}", self.path, shorten(name)), problem.to_owned()));
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.unread_fields.contains_key(&name.to_lowercase())
    }

    pub(super) fn take(&mut self, name: &str) -> Option<Value<'a>> {
        let value = self.unread_fields.remove(&name.to_lowercase()).map(|(_, value)| value);
        value.filter(|value| !matches!(value, Value::Null))
    }

    /// The option's value, its default if it is omitted, or `None` if it cannot be evaluated.
    pub(super) fn read<T>(
        &mut self,
        name: &str,
        default: Option<T>,
        expected: &str,
        convert: impl Fn(&Value<'a>) -> Option<T>,
    ) -> Option<T> {
        let Some(value) = self.take(name) else {
            return default;
        };
        let converted = convert(&value);
        if converted.is_none() {
            let found = match value {
                Value::Text(text) => format!("\"{}\"", shorten(text)),
                Value::Number(number, _) => shorten(&number.to_string()),
                Value::Time(seconds) => format!("{} s", shorten(&seconds.to_string())),
                _ => "an expression that cannot be evaluated".to_owned(),
            };
            self.add_note(name, &format!("not imported; expected {expected}, found {found}"));
        }
        converted
    }

    pub(super) fn read_count(&mut self, name: &str, default: Option<u32>) -> Option<u32> {
        let is_count = |number: &f64| (0.0..4e9).contains(number) && number.fract() == 0.0;
        self.read(name, default, "a whole number", |value| {
            Some(value.number().filter(is_count)? as u32)
        })
    }

    pub(super) fn read_bool(&mut self, name: &str, default: bool) -> Option<bool> {
        self.read(name, Some(default), "true or false", Value::boolean)
    }

    /// Reads a `TimeSpan` option. `default` is in seconds.
    pub(super) fn read_duration(&mut self, name: &str, default: Option<f64>) -> Option<Span> {
        self.read(name, default.map(Span::from_secs), "a TimeSpan such as 00:00:05", value_to_span)
    }

    /// The failures that `ShouldHandle` selects.
    pub(super) fn read_handled_failures(&mut self) -> HandledFailures {
        let predicate = self.take("ShouldHandle");
        predicate::find_handled_failures(self.context, |outcome| match &predicate {
            Some(predicate) => self.interpreter.handles(predicate, outcome),
            None if self.has_http_defaults => Some(outcome.is_transient()),
            None => Some(outcome.exception_classes.is_some()),
        })
    }

    /// Reports the options that were not read. Names and event callbacks do not affect calls.
    pub(super) fn report_unread(mut self) {
        for (name, _) in std::mem::take(&mut self.unread_fields).into_values() {
            let is_event =
                name.strip_prefix("On").is_some_and(|rest| rest.starts_with(char::is_uppercase));
            if !is_event && !matches!(name, "Name" | "StateProvider") {
                self.add_note(name, "not understood");
            }
        }
    }
}

pub(super) fn value_to_span(value: &Value<'_>) -> Option<Span> {
    let seconds = value.seconds().filter(|seconds| *seconds >= 0.0)?;
    Some(Span::from_secs(seconds.min(1e9)))
}
