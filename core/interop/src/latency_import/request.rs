//! The options of a latency import, and the rules that choose a unit and a series from them.

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::input::{InputError, ambiguous};

use super::LatencyOptions;
use super::values::MILLISECOND;

/// The options of one import.
pub(super) struct ImportRequest<'a> {
    pub(super) column: Option<&'a str>,
    pub(super) series: Option<&'a str>,
    pub(super) unit: Option<Span>,
    default_unit: Span,
}

/// The unit applied to numbers without a unit suffix, and where that unit came from.
#[derive(Clone, Copy)]
pub(super) struct ResolvedUnit {
    pub(super) span: Span,
    /// The unit that the file or its format states.
    pub(super) stated_in_file: Option<Span>,
}

impl<'a> ImportRequest<'a> {
    pub(super) fn new(options: &'a LatencyOptions) -> Self {
        Self {
            column: options.column.as_deref(),
            series: options.series.as_deref(),
            unit: options.unit,
            default_unit: MILLISECOND,
        }
    }

    pub(super) fn with_default_unit(default_unit: Span) -> Self {
        Self { column: None, series: None, unit: None, default_unit }
    }

    pub(super) fn validate_unit(&self) -> Result<(), String> {
        if self.unit == Some(Span::ZERO) {
            return Err("--unit must be greater than zero".to_owned());
        }
        Ok(())
    }

    /// Chooses the unit for numbers without a suffix: `--unit` if given, then the unit stated in the file, then the default.
    pub(super) fn resolve_unit(&self, stated: Option<Span>) -> ResolvedUnit {
        let span = self.unit.or(stated).unwrap_or(self.default_unit);
        ResolvedUnit { span, stated_in_file: stated }
    }

    /// Refuses `--column` for a format without columns.
    pub(super) fn forbid_column(&self, format: &str) -> Result<(), String> {
        forbid_option("column", self.column, format)
    }

    /// Refuses `--series` for a format without series.
    pub(super) fn forbid_series(&self, format: &str) -> Result<(), String> {
        forbid_option("series", self.series, format)
    }

    /// Returns the index of the requested series. Without `--series`, picks the only series, or the only one that `is_default` accepts.
    pub(super) fn choose_series(
        &self,
        names: &[&str],
        is_default: impl Fn(&str) -> bool,
    ) -> Result<usize, InputError> {
        let unique_names = number_duplicates(names);
        let chosen_index = match self.series {
            Some(requested_name) => find_by_name_or_number(&unique_names, requested_name),
            None if names.len() == 1 => Some(0),
            None => exactly_one((0..names.len()).filter(|index| is_default(names[*index]))),
        };
        chosen_index.ok_or_else(|| {
            if let Some(requested_name) = self.series {
                return not_found_error("series", requested_name, unique_names);
            }
            let problem = format!("expected one series of latencies, found {}", names.len());
            ambiguous(problem, "series", unique_names)
        })
    }
}

fn forbid_option(option: &str, value: Option<&str>, format: &str) -> Result<(), String> {
    value.map_or(Ok(()), |value| {
        let value = shorten(value);
        Err(format!("--{option} does not apply to {format}; remove --{option} \"{value}\""))
    })
}

/// Makes the names unique by appending ` #1`, ` #2` and so on to duplicates.
pub(super) fn number_duplicates(names: &[&str]) -> Vec<String> {
    let mut counts: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
    for name in names {
        counts.entry(name).or_default().0 += 1;
    }
    let unique_names = names.iter().map(|name| {
        let (total, occurrence) = counts.entry(name).or_default();
        *occurrence += 1;
        if *total == 1 { (*name).to_owned() } else { format!("{name} #{occurrence}") }
    });
    unique_names.collect()
}

/// Finds `query` in `names`. Tries an exact match, then a case-insensitive match, then a 1-based position.
pub(super) fn find_by_name_or_number(names: &[String], query: &str) -> Option<usize> {
    let exact_match = names.iter().position(|name| name == query);
    let caseless_matches =
        (0..names.len()).filter(|index| names[*index].eq_ignore_ascii_case(query));
    let index = query.parse::<usize>().ok().and_then(|n| n.checked_sub(1));
    exact_match
        .or_else(|| exactly_one(caseless_matches))
        .or(index.filter(|index| *index < names.len()))
}

/// The item, if there is exactly one.
pub(super) fn exactly_one<T>(items: impl IntoIterator<Item = T>) -> Option<T> {
    let mut items = items.into_iter();
    items.next().filter(|_| items.next().is_none())
}

/// The error for an option value, such as a series name, that does not occur in the file.
pub(super) fn not_found_error(
    option: &'static str,
    requested_value: &str,
    available_values: Vec<String>,
) -> InputError {
    let problem = format!("found no {option} \"{}\"", shorten(requested_value));
    if available_values.is_empty() {
        return problem.into();
    }
    ambiguous(problem, option, available_values)
}

/// The error for numbers whose unit is unclear. It suggests values for `--unit`.
pub(super) fn ambiguous_unit_error(problem: String) -> InputError {
    let units = ["1s", "1ms", "1us", "1ns"].map(str::to_owned);
    ambiguous(problem, "unit", units.to_vec())
}
