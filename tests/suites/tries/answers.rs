//! Every figure in a step's answer is a number that the step shows, or one of its settings.

use netsplit_analysis::diagnosis::fits_statement;
use netsplit_base::summary::{Metric, Summary};
use netsplit_labs::presets;
use netsplit_scenario::scenario::{Document, StepTarget, Try};

use super::StepResult;

/// The number of metrics beside an answer.
const SHOWN_METRIC_COUNT: usize = 2;

/// The keys of a lab that hold no settings of the run.
const PROSE_KEYS: [&str; 7] =
    ["title", "question", "opening", "introduction", "story", "claims", "controls"];

/// Each unit's symbol, with its base unit and its size in that unit.
const UNITS: [(&str, &str, f64); 4] =
    [("%", "%", 1.0), ("s", "s", 1.0), ("ms", "s", 1e-3), ("\u{b5}s", "s", 1e-6)];

/// A number in a text. Durations are converted to seconds.
#[derive(Debug)]
struct Quantity {
    value: f64,
    /// The maximum absolute error, from the number's precision or from "about".
    tolerance: f64,
    unit: &'static str,
    /// True after "from" or "instead of", where it describes the run before the step.
    is_old: bool,
}

impl Quantity {
    fn parse(before: &str, digits: &str, after: &str) -> Option<Self> {
        let value: f64 = digits.replace(',', "").parse().ok()?;
        let after = after.strip_prefix(' ').unwrap_or(after);
        let has_symbol = |symbol: &str| {
            after.strip_prefix(symbol).is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
        };
        let (unit, scale) = match UNITS.iter().find(|(symbol, ..)| has_symbol(symbol)) {
            _ if before.ends_with('$') => ("$", 1.0),
            Some(&(_, unit, scale)) => (unit, scale),
            None => ("", 1.0),
        };
        let before = before.trim_end_matches('$');
        let decimals = digits.split_once('.').map_or("", |(_, decimals)| decimals);
        let tolerance = if before.ends_with("about ") {
            value * 0.1
        } else if digits.ends_with(",000") {
            value * 0.01
        } else {
            decimals.chars().fold(0.5, |half, _| half / 10.0)
        };
        let is_old = before.ends_with("from ") || before.ends_with("instead of ");
        Some(Self { value: value * scale, tolerance: tolerance * scale, unit, is_old })
    }

    /// True if this figure is a rounded form of the number on a tile.
    fn quotes(&self, tile: &Self) -> bool {
        let tolerance = self.tolerance + tile.tolerance.min(self.tolerance / 10.0);
        self.unit == tile.unit && (self.value - tile.value).abs() <= tolerance
    }

    fn equals(&self, setting: &Self) -> bool {
        self.unit == setting.unit && (self.value - setting.value).abs() < 1e-9
    }
}

/// The numbers of a text, except those within a name such as `p99`.
fn parse_quantities(text: &str) -> Vec<Quantity> {
    let is_numeric = |letter: char| letter.is_ascii_digit() || matches!(letter, '.' | ',');
    let parse = |(start, _): (usize, &str)| {
        let (before, rest) = text.split_at(start);
        if before.ends_with(|letter: char| letter.is_alphabetic() || is_numeric(letter)) {
            return None;
        }
        let digits = rest.split(|letter| !is_numeric(letter)).next()?.trim_end_matches(['.', ',']);
        Quantity::parse(before, digits, &rest[digits.len()..])
    };
    text.match_indices(|letter: char| letter.is_ascii_digit()).filter_map(parse).collect()
}

/// The values of the figures in `answer` that are neither on a tile nor a setting.
pub(super) fn stray_figures(
    answer: &str,
    [old_tiles, new_tiles]: [&str; 2],
    settings: &str,
) -> Vec<f64> {
    let old_tiles = parse_quantities(old_tiles);
    let new_tiles = parse_quantities(new_tiles);
    let settings = parse_quantities(settings);
    let is_stray = |figure: &Quantity| {
        let tiles = if figure.is_old { &old_tiles } else { &new_tiles };
        !tiles.iter().any(|tile| figure.quotes(tile))
            && !settings.iter().any(|setting| figure.equals(setting))
    };
    parse_quantities(answer).into_iter().filter(is_stray).map(|figure| figure.value).collect()
}

pub(super) fn tile_text(metric: &Metric) -> Option<String> {
    Some(metric.unit.print(metric.value?))
}

/// True if the answer states the metric's value.
pub(super) fn quotes_metric(answer: &str, metric: &Metric) -> bool {
    let tile = parse_quantities(&tile_text(metric).unwrap_or_default());
    parse_quantities(answer).iter().any(|figure| tile.iter().any(|tile| figure.quotes(tile)))
}

/// The ids of the metrics beside the answer: the step's own, or else the lab's.
fn shown_metrics(step: &Try, result: &StepResult<'_>) -> Vec<String> {
    let metric_id = |shown: &StepTarget| match shown {
        StepTarget::Metric(id) => Some(id.clone()),
        _ => None,
    };
    let mut ids: Vec<_> = step.shows.iter().filter_map(metric_id).collect();
    if ids.is_empty() {
        ids.clone_from(&result.design.scenario().expect("a lab").story.tiles);
        ids.retain(|id| result.after.metric(id).is_some());
    }
    ids.truncate(SHOWN_METRIC_COUNT);
    ids
}

pub(super) fn settings_text(design: &Document) -> String {
    let mut settings = design.value().as_object().expect("a lab").clone();
    settings.retain(|key, _| !PROSE_KEYS.contains(&key.as_str()));
    serde_json::to_string_pretty(&settings).expect("it is JSON")
}

/// Describes the figures of an answer that its screen does not bear out. The question may name a setting, too.
pub(super) fn misquotes(step: &Try, result: &StepResult<'_>) -> Option<String> {
    let ids = shown_metrics(step, result);
    let tiles = |summary: &Summary| {
        let texts: Vec<_> = ids.iter().filter_map(|id| tile_text(summary.metric(id)?)).collect();
        texts.join("; ")
    };
    let old_tiles = result.compared.as_ref().map_or_default(tiles);
    let mut new_tiles = tiles(&result.after);
    if result.is_race {
        new_tiles = format!("{old_tiles}; {new_tiles}");
    }
    let settings = format!("{} {}", step.says, settings_text(&result.design));
    let strays = stray_figures(&step.answer, [&old_tiles, &new_tiles], &settings);
    (!strays.is_empty()).then(|| {
        format!("{strays:?} in {:?}, beside {new_tiles} (before: {old_tiles})", step.answer)
    })
}

#[test]
fn a_figure_that_is_not_on_the_screen_is_detected() {
    let tiles = ["94.00 %; 18.8 ms", "88.7 %; 1,197"];
    for (answer, expected) in [
        ("It falls from 94 % to 89 %, with about 1,200 leaks.", &[][..]),
        ("The p99 latency falls from 19 ms, despite the 0.5 s timeout.", &[]),
        ("It rises from 89 % to 94 %.", &[89.0, 94.0]),
        ("The run leaks 1,195 reservations.", &[1195.0]),
        ("It costs $1,197, and 12 % fail.", &[1197.0, 12.0]),
    ] {
        assert_eq!(stray_figures(answer, tiles, r#""timeout": "500ms""#), expected, "{answer}");
    }
}

#[test]
fn an_answer_is_as_short_as_any_statement() {
    for preset in presets::all() {
        for step in &preset.document().scenario().expect("a lab").story.tries.0 {
            assert!(fits_statement(&step.answer), "{}: {}", preset.id, step.answer);
        }
    }
}
