//! The other values of a setting. Each is round, lies in the range that engineers use, and leaves its policy in force.

use netsplit_base::params::Kind;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::scenario::settings::Tuning;
use serde_json::Value;

use super::settings::Setting;
use crate::diagnosis::fix::restraint::usual_range;
use crate::diagnosis::fix::trials::Trials;

/// The factors of a step, and of a far step.
const STEPS: [(Reach, f64); 2] = [(Reach::Near, 4.0), (Reach::Far, 20.0)];

/// A choice with more options than this gets only its default.
const MAX_OPTIONS: usize = 4;

/// How far a variation is from the written value, in the order of the trials.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Reach {
    Default,
    Near,
    Option,
    Far,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Direction {
    Up,
    Down,
    /// The values have no order.
    Sideways,
}

impl Direction {
    /// A list grows or shrinks.
    pub(super) fn between(kind: Kind, old: &Value, new: &Value) -> Self {
        let size = |value: &Value| match kind {
            Kind::Several(_) => Some(value.as_array()?.len() as f64),
            Kind::Choice(_) | Kind::Flag => None,
            _ => kind.magnitude(value),
        };
        match size(old).zip(size(new)) {
            Some((old, new)) if new > old => Self::Up,
            Some(_) => Self::Down,
            None => Self::Sideways,
        }
    }
}

pub(super) struct Variation {
    pub(super) value: Value,
    /// The path and value of a setting that changes with it.
    pub(super) companion: Option<(String, Value)>,
    pub(super) reach: Reach,
    pub(super) direction: Direction,
}

pub(super) fn variations(trials: &Trials<'_>, setting: &Setting<'_>) -> Vec<Variation> {
    let param = &setting.param;
    let values = match param.kind {
        Kind::Time | Kind::Count | Kind::Share => numbers(trials, setting),
        Kind::Flag if param.default == true || setting.facts.tuning == Tuning::Hazard => {
            vec![(Reach::Default, param.default.clone())]
        }
        Kind::Factor if !param.default.is_null() => vec![(Reach::Default, param.default.clone())],
        // A tag decides which other keys exist, and so what a limit's rate is.
        Kind::Choice(options) if !param.tag => choices(setting, options),
        Kind::Several(options) => lists(setting, options),
        _ => Vec::new(),
    };
    let mut variations: Vec<Variation> = Vec::new();
    for (reach, value) in values {
        let companion = if counts_per_window(setting) {
            let Some(count) = count_at_same_rate(setting, &value) else { continue };
            Some((setting.path.replace(".window", ".limit"), count))
        } else {
            None
        };
        if value != *setting.value && variations.iter().all(|known| known.value != value) {
            let direction = Direction::between(param.kind, setting.value, &value);
            variations.push(Variation { value, companion, reach, direction });
        }
    }
    variations
}

fn numbers(trials: &Trials<'_>, setting: &Setting<'_>) -> Vec<(Reach, Value)> {
    let param = &setting.param;
    let kind = param.kind;
    let Some(old) = kind.magnitude(setting.value) else {
        return Vec::new();
    };
    let usual = usual_range(&trials.original, &setting.path, kind);
    let allowed = trials.restraint.range(&setting.path);
    let lowest = if allowed[0] > usual[0] { round(allowed[0], Direction::Up) } else { usual[0] };
    let [min, max] = [lowest, usual[1].min(allowed[1])].map(|end| end.clamp(param.min, param.max));
    if min > max {
        return Vec::new();
    }
    let mut numbers = match kind.magnitude(&param.default) {
        // A smaller value keeps more of the user's intent than none.
        Some(0.0) if param.name != "jitter" => vec![(Reach::Far, 0.0)],
        Some(default) if (min..=max).contains(&default) => vec![(Reach::Default, default)],
        _ => Vec::new(),
    };
    let base = if old > 0.0 { old } else { smallest_effective(kind) };
    for (reach, factor) in STEPS {
        let down = round(old / factor, Direction::Down).clamp(min, max);
        let up = round(base * factor, Direction::Up).clamp(min, max);
        numbers.extend((down < old).then_some((reach, down)));
        numbers.extend((up > old).then_some((reach, up)));
    }
    let to_value = |number: f64| match kind {
        Kind::Count => Value::from(number as u64),
        _ => kind.print(number).into(),
    };
    numbers.into_iter().map(|(reach, number)| (reach, to_value(number))).collect()
}

/// The value from which a setting that is zero takes its steps.
fn smallest_effective(kind: Kind) -> f64 {
    match kind {
        Kind::Time | Kind::Share => 0.05,
        _ => 1.0,
    }
}

/// The next number of the series 1, 2, 5, 10 and so on.
fn round(number: f64, direction: Direction) -> f64 {
    let decades = std::iter::successors(Some(1_u64), |decade| decade.checked_mul(10));
    let series =
        decades.flat_map(|decade| [1.0, 2.0, 5.0].map(|digit| digit * decade as f64 / 1e6));
    match direction {
        Direction::Down => series.take_while(|step| *step <= 1.001 * number).last(),
        Direction::Up | Direction::Sideways => {
            series.into_iter().find(|step| *step >= 0.999 * number)
        }
    }
    .unwrap_or(number)
}

fn choices(setting: &Setting<'_>, options: &[&str]) -> Vec<(Reach, Value)> {
    let reach = |option: &str| {
        let is_default = setting.param.default == option;
        (is_default || options.len() <= MAX_OPTIONS).then_some(if is_default {
            Reach::Default
        } else {
            Reach::Option
        })
    };
    let policies = options.iter().filter(|option| **option != "none");
    policies.filter_map(|option| Some((reach(option)?, Value::from(*option)))).collect()
}

/// A list of failures with the most frequent one that it lacks, and without the most frequent one that it has.
fn lists(setting: &Setting<'_>, options: &[&str]) -> Vec<(Reach, Value)> {
    let listed = setting.value.as_array().cloned().unwrap_or_default();
    let seen = setting.failures().into_iter().map(Outcome::word);
    let (present, absent): (Vec<_>, Vec<_>) = seen
        .filter(|word| options.contains(word))
        .partition(|word| listed.contains(&(*word).into()));
    let longer = absent.first().map(|word| [&listed[..], &[(*word).into()]].concat());
    let shorter = present
        .first()
        .filter(|_| listed.len() > 1)
        .map(|word| listed.iter().filter(|other| *other != word).cloned().collect::<Vec<_>>());
    let is_usual = |word: &&str| {
        setting.param.default.as_array().is_some_and(|usual| usual.contains(&(*word).into()))
    };
    let reach = if absent.first().is_some_and(is_usual) { Reach::Default } else { Reach::Option };
    let lists = longer
        .map(|list| (reach, list))
        .into_iter()
        .chain(shorter.map(|list| (Reach::Option, list)));
    lists.map(|(reach, list)| (reach, list.into())).collect()
}

fn counts_per_window(setting: &Setting<'_>) -> bool {
    setting.key == "limit.window" && setting.siblings["limit"].is_number()
}

/// The whole number of requests that keeps a limit's mean rate in a new window.
fn count_at_same_rate(setting: &Setting<'_>, window: &Value) -> Option<Value> {
    let ratio = Kind::Time.magnitude(window)? / Kind::Time.magnitude(setting.value)?;
    let count = setting.siblings["limit"].as_f64()? * ratio;
    (count >= 0.5 && (count - count.round()).abs() < 1e-6).then(|| (count.round() as u64).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_land_on_round_numbers() {
        let text = |number, direction| Kind::Time.print(round(number, direction));
        assert_eq!(text(0.2, Direction::Up), "200ms");
        assert_eq!(text(0.25, Direction::Down), "200ms");
        assert_eq!(text(8.0, Direction::Up), "10s");
        assert_eq!(text(7.5, Direction::Down), "5s");
    }
}
