//! Tests the user's own policies as suspects: each setting of the failing flow gets its default, a few rungs of its usual range, or another option.
//!
//! `settings` chooses the settings, `values` their other values, and `words` says what is wrong with one.

mod settings;
mod values;
pub(super) mod words;

use netsplit_base::params::Kind;
use netsplit_scenario::cause::Cause;
use netsplit_scenario::scenario::settings::Tuning;
use netsplit_scenario::sentence::Names;

use super::Candidate;
use super::candidate::Change;
use super::cures::Class;
use super::faults::has_outage;
use super::trials::Trials;
use crate::guidance::advisor::system::System;
use crate::guidance::simulator::Run;
use settings::Setting;
use values::{Direction, Reach, Variation};

/// A new value for a setting of the user's own policy.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent properties")]
pub(super) struct Retuning {
    pub(super) class: Class,
    /// The name of a design with this value.
    pub(super) name: String,
    /// True if the setting belongs to a mechanism in the chain of causes.
    pub(super) is_relevant: bool,
    /// True if it is less than the user's value.
    pub(super) lowers: bool,
    /// True if it may repeat attempts that were not repeated.
    pub(super) may_repeat: bool,
    /// True if it shortens a backoff, which adds load where a declared cure may add none.
    pub(super) hastens_retries: bool,
}

/// The other values of the settings on the way to `causes`, which were measured in `run` of `system`, in the order in which to try them.
///
/// Once the search has changed the design, only the settings of the remaining mechanism are tried, and the further rungs of those that it has changed.
pub(super) fn candidates(
    trials: &Trials<'_>,
    system: &System<'_>,
    run: &Run,
    causes: &[Cause],
) -> Vec<Candidate> {
    let has_trigger = trials.has_harder_trigger();
    let is_changed = system.expanded_json["nodes"] != trials.original["nodes"]
        || system.expanded_json["calls"] != trials.original["calls"];
    // A longer timeout would only wait for a stall or a queue to end.
    let is_held_up =
        causes.iter().any(|cause| cause.mechanism.is_queueing() || cause.mechanism.is_stall());
    // No timeout matters to requests that fail at once.
    let fails_fast = !causes.is_empty()
        && causes.iter().all(|cause| cause.mechanism.delay().is_none())
        && !is_held_up;
    let mut ranked = Vec::new();
    for setting in settings::on_the_way(trials, system, run, causes) {
        if fails_fast && setting.facts.tuning == Tuning::Timeout && !setting.may_expire() {
            continue;
        }
        for variation in values::variations(trials, &setting) {
            let is_wanted = match (setting.changed_value, variation.reach) {
                (Some(changed), _) => {
                    let [so_far, further] = [(setting.value, changed), (changed, &variation.value)]
                        .map(|(from, to)| Direction::between(setting.param.kind, from, to));
                    so_far == further
                        && so_far != Direction::Sideways
                        && *changed != variation.value
                }
                (None, Reach::Default) => true,
                (None, Reach::Near | Reach::Option) => setting.is_relevant || !is_changed,
                (None, Reach::Far) => {
                    setting.is_relevant
                        || !is_changed && (!has_trigger || setting.facts.tuning == Tuning::Margin)
                }
            };
            let waits =
                variation.direction == Direction::Up && setting.facts.tuning == Tuning::Timeout;
            // An expiry after the end of the run is not cured, only unseen.
            let outlives_run = setting.facts.tuning == Tuning::Lifetime
                && variation.direction == Direction::Up
                && Kind::Time.magnitude(&variation.value) > Some(run.window.1 / 2.0);
            // A breaker that opens during an outage is right to do so.
            let disarms = setting.policy() == "breaker"
                && setting.facts.tuning == Tuning::Allowance
                && setting.callee.is_some_and(|callee| has_outage(system, callee));
            if is_wanted
                && !outlives_run
                && !disarms
                && !(waits && (is_held_up || !setting.may_expire()))
            {
                ranked.push((
                    (variation.reach, !setting.is_relevant),
                    candidate(Names(&system.plan.shape.topology), &setting, variation, has_trigger),
                ));
            }
        }
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked
        .into_iter()
        .map(|(_, candidate)| candidate)
        .filter(|candidate| trials.restraint.allows_values(candidate))
        .collect()
}

fn candidate(
    names: Names<'_>,
    setting: &Setting<'_>,
    variation: Variation,
    has_trigger: bool,
) -> Candidate {
    let is_headroom = variation.direction == Direction::Up
        && match setting.facts.tuning {
            Tuning::Headroom => true,
            Tuning::Allowance
            | Tuning::Lifetime
            | Tuning::Expiry
            | Tuning::Timeout
            | Tuning::Failover => has_trigger,
            _ => false,
        };
    let retuning = Retuning {
        class: if is_headroom { Class::Headroom } else { Class::Policy },
        name: words::name(setting, &variation),
        is_relevant: setting.is_relevant,
        lowers: variation.direction == Direction::Down,
        may_repeat: setting.policy() == "retry" && variation.direction != Direction::Down,
        hastens_retries: setting.policy() == "retry"
            && setting.param.kind == Kind::Time
            && variation.direction == Direction::Down,
    };
    let description = words::change(names, setting, &variation);
    let settings = [(setting.path.clone(), variation.value)].into_iter().chain(variation.companion);
    Candidate::retuning(retuning, Change::new(description, settings.collect()))
}
