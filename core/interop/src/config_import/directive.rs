//! Represents directives (the statements of nginx and HAProxy files) and reports import notes about them.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt;

use netsplit_base::params::{join_names, shorten};
use netsplit_base::time::Span;
use netsplit_formats::input::InputError;

use super::fields::Notes;
use super::message::{NOT_MODELLED, parse_documents};

/// A line and a column, both counted from 1.
#[derive(Clone, Copy, Debug)]
pub(super) struct Position {
    pub(super) line: usize,
    pub(super) column: usize,
}

impl Position {
    /// Builds a syntax error at this position.
    pub(super) fn syntax_error(self, expected: &str, found: &str) -> InputError {
        format!("{self}: expected {expected}, found {found}").into()
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}", self.line, self.column)
    }
}

/// A directive name with its arguments and, in nginx, an optional block.
#[derive(Clone, Debug)]
pub(super) struct Directive {
    pub(super) name: String,
    pub(super) args: Vec<String>,
    pub(super) position: Position,
    pub(super) block: Vec<Directive>,
}

impl Directive {
    pub(super) fn new(name: String, position: Position) -> Self {
        Self { name, args: Vec::new(), position, block: Vec::new() }
    }

    /// The argument at `index`, or an empty string if it is missing.
    pub(super) fn arg(&self, index: usize) -> &str {
        self.args.get(index).map_or("", String::as_str)
    }
}

/// Collects the import notes for one file.
pub(super) struct NoteCollector<'a> {
    pub(super) notes: &'a Notes,
    /// The default unit of durations, in seconds.
    pub(super) time_unit: f64,
    /// The directives that do not affect calls.
    pub(super) skipped_directives: RefCell<BTreeSet<String>>,
}

impl NoteCollector<'_> {
    /// Lists the skipped directives in one note.
    pub(super) fn report_skipped(self) {
        let skipped = self.skipped_directives.into_inner();
        if !skipped.is_empty() {
            let names = join_names(skipped.iter().map(String::as_str));
            self.notes.add("no effect on calls", &names);
        }
    }
}

/// A directive together with its section path. Its methods parse arguments and report problems at that location.
#[derive(Clone, Copy)]
pub(super) struct LocatedDirective<'a> {
    pub(super) directive: &'a Directive,
    /// Path of the section; empty at the top level.
    pub(super) section_path: &'a str,
    pub(super) report: &'a NoteCollector<'a>,
}

impl LocatedDirective<'_> {
    pub(super) fn add_note(self, problem: &str) {
        let path = child_path(self.section_path, &shorten(&self.directive.name));
        let problem = format!("{problem} ({})", self.directive.position);
        self.report.notes.add(&path, &problem);
    }

    pub(super) fn report_invalid(self, expected: &str, found: &str) {
        let found = shorten(found);
        self.add_note(&format!("expected {expected}, found \"{found}\""));
    }

    /// Reports an argument that the simulation does not model.
    pub(super) fn report_not_modelled(self, argument: &str) {
        self.add_note(&format!("{} is {NOT_MODELLED}", shorten(argument)));
    }

    /// Reports a directive that was not applied.
    pub(super) fn report_unapplied(self, unrelated: &[&str], not_modelled: &[&str]) {
        let name = &self.directive.name;
        if matches_any_pattern(name, not_modelled) {
            self.add_note(NOT_MODELLED);
        } else if matches_any_pattern(name, unrelated) {
            self.report.skipped_directives.borrow_mut().insert(shorten(name));
        } else {
            self.add_note("not understood");
        }
    }

    pub(super) fn read_count(self, text: &str) -> Option<u32> {
        let count = text.parse().ok();
        if count.is_none() {
            self.report_invalid("a whole number", text);
        }
        count
    }

    pub(super) fn read_duration(self, text: &str) -> Option<Span> {
        let time = parse_time(text, self.report.time_unit);
        if time.is_none() {
            self.report_invalid("a time such as 500ms or 30s", text);
        }
        time
    }
}

pub(super) fn child_path(parent: &str, child: &str) -> String {
    if parent.is_empty() { child.to_owned() } else { format!("{parent}.{child}") }
}

/// Whether `name` matches any of `patterns`. A `*` at the start or end of a pattern matches any text.
pub(super) fn matches_any_pattern(name: &str, patterns: &[&str]) -> bool {
    patterns.iter().any(|&pattern| {
        (pattern.strip_suffix('*')).is_some_and(|prefix| name.starts_with(prefix))
            || (pattern.strip_prefix('*')).is_some_and(|suffix| name.ends_with(suffix))
            || name == pattern
    })
}

/// Parses a duration made of whole numbers with units, such as `1m30s`.
fn parse_time(text: &str, default_unit: f64) -> Option<Span> {
    let mut rest = text.trim();
    let mut seconds = 0.0;
    loop {
        let digits_end = rest.find(|c: char| !c.is_ascii_digit());
        let (count, after_digits) = rest.split_at(digits_end.unwrap_or(rest.len()));
        let unit_end = after_digits.find(|c: char| c.is_ascii_digit());
        let (unit, after_unit) = after_digits.split_at(unit_end.unwrap_or(after_digits.len()));
        let unit_seconds = match unit.trim_end() {
            "" => default_unit,
            "us" => 1e-6,
            "ms" => 1e-3,
            "s" => 1.0,
            "m" => 60.0,
            "h" => 3600.0,
            "d" => 86_400.0,
            "w" => 604_800.0,
            _ => return None,
        };
        seconds += count.parse::<f64>().ok()? * unit_seconds;
        if after_unit.is_empty() {
            // The cap is far above every allowed value, and keeps multiples from overflowing.
            return Some(Span::nearest(seconds.min(1e8) * 1e9));
        }
        rest = after_unit;
    }
}

/// Extracts the files that `is_match` accepts from Kubernetes `ConfigMap`s. Returns the text unchanged if it contains no such files.
pub(super) fn unwrap_config_maps(text: &str, is_match: fn(&str) -> bool) -> Cow<'_, str> {
    let resources = text.contains("ConfigMap").then(|| parse_documents(text));
    let resources = resources.and_then(Result::ok).unwrap_or_default();
    let config_maps = resources.iter().filter(|document| document["kind"] == "ConfigMap");
    let files = config_maps.filter_map(|map| map["data"].as_object()).flatten();
    let files = files.filter_map(|(_, file)| file.as_str());
    let files: Vec<_> = files.filter(|file| is_match(file)).collect();
    if files.is_empty() { Cow::Borrowed(text) } else { Cow::Owned(files.join("\n")) }
}
