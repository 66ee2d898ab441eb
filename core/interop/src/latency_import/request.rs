//! The caller's options, and the choices of unit and series that follow from them.

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::internal::ambiguous;

use super::LatencyOptions;
use super::values::MILLISECOND;
use crate::input::Refusal;

/// The options of one import.
pub(super) struct Request<'a> {
    pub(super) column: Option<&'a str>,
    pub(super) series: Option<&'a str>,
    pub(super) unit: Option<Span>,
    default_unit: Span,
}

/// The unit of plain numbers, and its source.
#[derive(Clone, Copy)]
pub(super) struct Unit {
    pub(super) span: Span,
    /// The unit that the file or its format states.
    pub(super) stated: Option<Span>,
}

impl<'a> Request<'a> {
    pub(super) fn new(options: &'a LatencyOptions) -> Self {
        Self {
            column: options.column.as_deref(),
            series: options.series.as_deref(),
            unit: options.unit,
            default_unit: MILLISECOND,
        }
    }

    pub(super) fn with_default_unit(default_unit: Span) -> Self {
        Self {
            column: None,
            series: None,
            unit: None,
            default_unit,
        }
    }

    pub(super) fn check(&self) -> Result<(), String> {
        if self.unit == Some(Span::ZERO) {
            return Err("--unit must be greater than zero".to_owned());
        }
        Ok(())
    }

    /// The unit of plain numbers: the requested one, else the stated one, else the default.
    pub(super) fn unit(&self, stated: Option<Span>) -> Unit {
        let span = self.unit.or(stated).unwrap_or(self.default_unit);
        Unit { span, stated }
    }

    /// Refuses `--column` for a format without columns.
    pub(super) fn forbid_column(&self, format: &str) -> Result<(), String> {
        forbid("column", self.column, format)
    }

    /// Refuses `--series` for a format without series.
    pub(super) fn forbid_series(&self, format: &str) -> Result<(), String> {
        forbid("series", self.series, format)
    }

    /// The index of the requested series, else of the only series, else of the only default candidate.
    pub(super) fn choose_series(
        &self,
        names: &[&str],
        is_usual: impl Fn(&str) -> bool,
    ) -> Result<usize, Refusal> {
        let distinct = numbered(names);
        let chosen = match self.series {
            Some(wanted) => position(&distinct, wanted),
            None if names.len() == 1 => Some(0),
            None => only((0..names.len()).filter(|index| is_usual(names[*index]))),
        };
        chosen.ok_or_else(|| {
            if let Some(wanted) = self.series {
                return missing("series", wanted, distinct);
            }
            let problem = format!("expected one series of latencies, found {}", names.len());
            ambiguous(problem, "series", distinct)
        })
    }
}

fn forbid(option: &str, value: Option<&str>, format: &str) -> Result<(), String> {
    value.map_or(Ok(()), |value| {
        let value = shorten(value);
        Err(format!(
            "--{option} does not apply to {format}; remove --{option} \"{value}\""
        ))
    })
}

/// The names, with ` #1`, ` #2` appended to those that repeat.
pub(super) fn numbered(names: &[&str]) -> Vec<String> {
    let mut counts: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
    for name in names {
        counts.entry(name).or_default().0 += 1;
    }
    let distinct = names.iter().map(|name| {
        let (total, seen) = counts.entry(name).or_default();
        *seen += 1;
        if *total == 1 {
            (*name).to_owned()
        } else {
            format!("{name} #{seen}")
        }
    });
    distinct.collect()
}

/// Index of a name: spelled exactly, else in another case, else given as a position from 1.
pub(super) fn position(names: &[String], wanted: &str) -> Option<usize> {
    let exact = names.iter().position(|name| name == wanted);
    let similar = (0..names.len()).filter(|index| names[*index].eq_ignore_ascii_case(wanted));
    let index = wanted.parse::<usize>().ok().and_then(|n| n.checked_sub(1));
    exact
        .or_else(|| only(similar))
        .or(index.filter(|index| *index < names.len()))
}

/// The item, if there is exactly one.
pub(super) fn only<T>(items: impl IntoIterator<Item = T>) -> Option<T> {
    let mut items = items.into_iter();
    items.next().filter(|_| items.next().is_none())
}

/// The refusal of an option's value that the file does not have.
pub(super) fn missing(option: &'static str, wanted: &str, values: Vec<String>) -> Refusal {
    let problem = format!("found no {option} \"{}\"", shorten(wanted));
    if values.is_empty() {
        return problem.into();
    }
    ambiguous(problem, option, values)
}

/// The refusal of numbers whose unit is in doubt.
pub(super) fn ambiguous_unit(problem: String) -> Refusal {
    let units = ["1s", "1ms", "1us", "1ns"].map(str::to_owned);
    ambiguous(problem, "unit", units.to_vec())
}
