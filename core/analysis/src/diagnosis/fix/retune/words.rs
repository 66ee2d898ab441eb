//! Says what is wrong with a setting of the user's, and how a fix changes it.

use netsplit_base::params::{Field, Kind};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_scenario::scenario::settings::{Role, Setting as Facts, Tuning};
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::value_at;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Piece, Quantity, Sentence};
use serde_json::Value;

use super::settings::Setting;
use super::values::{Direction, Variation};
use crate::diagnosis::fix::candidate::Step;
use crate::diagnosis::fix::cures::{part_noun, topic_noun};
use crate::diagnosis::fix::trials::Trials;

/// The node, call or topic that has the setting at `path`.
fn owner_noun(names: Names<'_>, path: &str) -> Sentence {
    match path.split('.').collect::<Vec<_>>()[..] {
        ["nodes", _, "topics", topic, ..] => topic_noun(topic),
        [_, owner, ..] => part_noun(names, owner),
        _ => Sentence::default(),
    }
}

/// A setting with its owner: "the timeout of calls from A to B".
pub(super) fn setting_noun(names: Names<'_>, facts: &Facts, path: &str) -> Sentence {
    let setting = Piece::Setting { path: path.to_owned(), words: facts.noun.to_owned() };
    let is_plain = !path.starts_with("calls.") || facts.tuning == Tuning::Timeout;
    sentence!["the", setting, if is_plain { "of" } else { "on" }, owner_noun(names, path)]
}

fn value_words(kind: Kind, value: &Value) -> Sentence {
    match (kind, kind.magnitude(value), value) {
        (.., Value::Bool(is_on)) => sentence![if *is_on { "on" } else { "off" }],
        (Kind::Time, Some(seconds), _) => sentence![Quantity::exact(Span::from_secs(seconds))],
        (Kind::Share, Some(ratio), _) => sentence![Quantity::trimmed(Unit::Share, ratio)],
        (.., Value::Number(number)) => sentence![number.as_f64().map(Quantity::number)],
        _ => sentence![format!("\u{201c}{}\u{201d}", input_text(value))],
    }
}

/// The name of a design with a variation.
pub(super) fn name(setting: &Setting<'_>, variation: &Variation) -> String {
    let adjective = match (variation.direction, setting.param.kind) {
        (Direction::Sideways, _) | (_, Kind::Several(_)) => "Other",
        (Direction::Up, Kind::Time) => "Longer",
        (Direction::Down, Kind::Time) => "Shorter",
        (Direction::Up, _) => "Higher",
        (Direction::Down, _) => "Lower",
    };
    format!("{adjective} {}", setting.facts.noun)
}

/// A variation as an imperative clause.
pub(super) fn change(names: Names<'_>, setting: &Setting<'_>, variation: &Variation) -> Sentence {
    let kind = setting.param.kind;
    let noun = setting_noun(names, setting.facts, &setting.path);
    let new = value_words(kind, &variation.value);
    let rate = variation.companion.as_ref().map(|(_, count)| {
        sentence![", with a limit of", value_words(Kind::Count, count), "for the same mean rate"]
    });
    let item = only_in_one(setting.value, &variation.value).map(|item| value_words(kind, item));
    match (variation.direction, item) {
        (Direction::Up, Some(item)) => sentence!["add", item, "to", noun],
        (_, Some(item)) => sentence!["remove", item, "from", noun],
        (Direction::Up, None) => sentence!["raise", noun, "to", new, rate],
        (Direction::Down, None) => sentence!["lower", noun, "to", new, rate],
        (Direction::Sideways, None) if kind == Kind::Flag => sentence!["turn", new, noun],
        (Direction::Sideways, None) => sentence!["set", noun, "to", new],
    }
}

/// An item that only one of two lists has.
fn only_in_one<'a>(old: &'a Value, new: &'a Value) -> Option<&'a Value> {
    let (old, new) = old.as_array().zip(new.as_array())?;
    old.iter().chain(new).find(|item| old.contains(item) != new.contains(item))
}

/// The sentence that blames the value that a step replaces; `None` unless the user wrote it, and the step retunes it or restores its default.
pub(in crate::diagnosis::fix) fn blame(trials: &Trials<'_>, step: &Step) -> Option<Sentence> {
    let (path, new) = match step.settings() {
        [only] => only,
        [first, ..] if step.retuning().is_some() => first,
        _ => return None,
    };
    trials.design().get(path)?;
    let keys: Vec<_> = path.split('.').collect();
    let param = trials.design().scenario().ok()?.find(&keys)?;
    if step.retuning().is_none() && (*new != param.default || param.kind == Kind::Count) {
        return None;
    }
    let old = value_at(&trials.original, path)?;
    let facts = Facts::in_design(&trials.original, path)?;
    let names = Names(&trials.failing.plan.shape.topology);
    let owner = owner_noun(names, path);
    let call = &trials.original["calls"][keys[1]];
    let [timeout, deadline] = ["timeout", "deadline"].map(|key| Kind::Time.magnitude(&call[key]));
    let direction = Direction::between(param.kind, old, new);
    if facts.tuning == Tuning::Timeout {
        if call["retry"]["attempts"].as_u64() > Some(1) && deadline.is_some() && timeout >= deadline
        {
            return Some(sentence!["the deadline of", owner, "leaves no time for a retry"].stop());
        }
        // A timeout that suits normal operation is not too short.
        if direction == Direction::Up && trials.restraint.is_healthy {
            return None;
        }
    }
    if keys[2..] == ["retry", "attempts"] && old == 1 {
        return Some(sentence![owner, "are not retried"].stop());
    }
    if keys[2..] == ["bulkhead", "counts"] && old == "calls" {
        return Some(
            sentence![owner, "keep their bulkhead permits while they wait to retry"].stop(),
        );
    }
    let noun = if facts.role == Role::Policy {
        setting_noun(names, facts, path)
    } else {
        let words = param.name.replace('_', " ");
        sentence!["the", Piece::Setting { path: path.clone(), words }, "setting of", owner]
    };
    let value = value_words(param.kind, old);
    let item = only_in_one(old, new).map(|item| value_words(param.kind, item));
    let problem = match (direction, param.kind, item) {
        (Direction::Up, _, Some(item)) => sentence!["omits", item],
        (_, _, Some(item)) => sentence!["includes", item],
        (Direction::Up, Kind::Time, _) => sentence!["is too short", "(", value, ")"],
        (Direction::Down, Kind::Time, _) => sentence!["is too long", "(", value, ")"],
        (Direction::Up, ..) => sentence!["is too low", "(", value, ")"],
        (Direction::Down, ..) => sentence!["is too high", "(", value, ")"],
        (Direction::Sideways, ..) => sentence!["is", value],
    };
    Some(sentence![noun, problem].stop())
}
