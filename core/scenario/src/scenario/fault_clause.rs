//! Describes a fault in the names of the diagram.

use netsplit_base::time::Span;
use netsplit_base::unit::Unit;

use super::fault_sentence::MESSAGE_LOSS;
use super::phrase::region_title;
use super::{Clock, FaultKind, Scenario, Scope};
use crate::sentence;
use crate::sentence::{ARE, IS, Names, Quantity, Sentence, verb};

/// What a fault does, without its time.
#[derive(Clone)]
pub struct FaultClause {
    /// A clause in the present tense, such as "Orders database is down".
    pub text: Sentence,
    /// True if it happens at one instant, so that it has no time range.
    pub is_event: bool,
    /// The subject and the state of a clause such as "Shop is down", which several subjects can share.
    state: Option<(Sentence, Sentence)>,
}

impl FaultClause {
    /// A clause of any other form.
    pub const fn new(text: Sentence, is_event: bool) -> Self {
        Self { text, is_event, state: None }
    }

    fn of_state(subject: Sentence, state: Sentence) -> Self {
        Self { text: sentence![subject, IS, state], is_event: false, state: Some((subject, state)) }
    }

    /// Joins clauses. Those with one state become one, as in "Cache and Queue are down".
    pub fn list(clauses: &[&Self]) -> Sentence {
        let states: Option<Vec<_>> = clauses.iter().map(|clause| clause.state.clone()).collect();
        let (subjects, states): (Vec<_>, Vec<_>) = states.into_iter().flatten().unzip();
        if subjects.len() > 1 && states.iter().all(|state| *state == states[0]) {
            return sentence![Sentence::list(&subjects, "and"), ARE, states[0]];
        }
        Sentence::list(&clauses.iter().map(|clause| clause.text.clone()).collect::<Vec<_>>(), "and")
    }

    /// The clause for the scenario's fault with this index.
    pub fn of(scenario: &Scenario, index: usize, names: Names<'_>) -> Self {
        let kind = &scenario.faults[index].kind;
        let target = |text: &str| target(text, names);
        let (text, is_event) = match kind {
            FaultKind::Crash(crash) => {
                let state =
                    if crash.scope == Scope::Host { "down and unreachable" } else { "down" };
                if !crash.wipe_disk {
                    return Self::of_state(target(&crash.target), state.into());
                }
                (sentence![target(&crash.target), IS, state, "and loses its disk"], false)
            }
            FaultKind::Restart(restart) => {
                let disk = restart.wipe_disk.then_some("with an empty disk");
                (sentence![target(&restart.target), verb("restarts", "restarted"), disk], true)
            }
            FaultKind::Rollout(rollout) => {
                (sentence!["a rollout of", target(&rollout.target), "starts"], true)
            }
            FaultKind::Flush(flush) => (sentence![target(&flush.target), IS, "flushed"], true),
            FaultKind::Outages(outages) => (
                sentence![
                    target(&outages.target),
                    verb("fails", "failed"),
                    "and recovers at random"
                ],
                false,
            ),
            FaultKind::Chaos(chaos) => {
                (sentence!["random faults hit", targets(&chaos.targets, names)], false)
            }
            FaultKind::Pause(pause) => {
                return Self::of_state(target(&pause.target), "paused".into());
            }
            FaultKind::Slow(slow) => {
                let disk = slow.disk.then_some("the disk of");
                let (factor, word) = if slow.factor < 1.0 {
                    ((1e3 / slow.factor).round() / 1e3, "faster")
                } else {
                    (slow.factor, "slower")
                };
                let factor = Quantity::with_unit(&factor.to_string(), "times");
                let subject = sentence![disk, target(&slow.target)];
                return Self::of_state(subject, sentence![factor, word]);
            }
            FaultKind::Errors(errors) => {
                let calls = match errors.share.0 {
                    1.0 => "every call".into(),
                    ratio => sentence![Quantity::trimmed(Unit::Share, ratio), "of its calls"],
                };
                (sentence![target(&errors.target), verb("fails", "failed"), calls], false)
            }
            FaultKind::Clock(clock) => {
                (sentence!["the clock of", target(&clock.target), clock_state(clock)], false)
            }
            FaultKind::Set(set) => {
                let value = set.value.as_str().map_or_else(|| set.value.to_string(), str::to_owned);
                (sentence!["a change sets", names.setting(&set.path), "to", value], true)
            }
            FaultKind::Cut(_) | FaultKind::Latency(_) | FaultKind::Loss(_) => {
                return Self::on_links(kind, names);
            }
        };
        Self::new(text, is_event)
    }

    fn on_links(kind: &FaultKind, names: Names<'_>) -> Self {
        let side = |side: &[String]| targets(side, names);
        let links = |from: &Option<Vec<String>>, to: &Option<Vec<String>>| match (from, to) {
            (Some(from), Some(to)) if from == to => sentence!["within", side(from)],
            (Some(from), Some(to)) => sentence!["between", side(from), "and", side(to)],
            (Some(only), None) | (None, Some(only)) => sentence!["to and from", side(only)],
            (None, None) => "on all links".into(),
        };
        let text = match kind {
            FaultKind::Cut(cut) if cut.one_way => {
                let to = cut.to.as_deref().map_or_else(|| "all other nodes".into(), side);
                if cut.lasts == Some(MESSAGE_LOSS) {
                    let text = sentence!["a message from", side(&cut.from), "to", to, "is lost"];
                    return Self::new(text, true);
                }
                sentence![
                    "a one-way network partition blocks messages from",
                    side(&cut.from),
                    "to",
                    to
                ]
            }
            FaultKind::Cut(cut) => match &cut.to {
                Some(to) => {
                    let joint = if cut.from.len() + to.len() > 2 { "from" } else { "and" };
                    sentence!["a network partition separates", side(&cut.from), joint, side(to)]
                }
                None => sentence!["a network partition isolates", side(&cut.from)],
            },
            FaultKind::Latency(fault) => {
                sentence![
                    "messages",
                    links(&fault.from, &fault.to),
                    "take",
                    Quantity::exact(fault.add),
                    "longer"
                ]
            }
            FaultKind::Loss(fault) => {
                let ratio = Quantity::trimmed(Unit::Share, fault.share.0);
                sentence![ratio, "of the packets", links(&fault.from, &fault.to), "are lost"]
            }
            _ => Sentence::default(),
        };
        Self::new(text, false)
    }
}

/// The words for a time range in seconds, in a run that lasts until `end`: "from 10 to 15 s".
pub fn period(from: f64, to: f64, end: f64) -> Sentence {
    let number = |seconds: f64| ((seconds * 1e3).round() / 1e3).to_string();
    let time = |seconds| Quantity::with_unit(&number(seconds), "s");
    match (from <= 0.0, to >= end) {
        _ if from == to => sentence!["at", time(from)],
        (true, true) => "throughout the run".into(),
        (true, false) => sentence!["until", time(to)],
        (false, true) => sentence!["from", time(from), "on"],
        (false, false) => sentence!["from", number(from), "to", time(to)],
    }
}

fn clock_state(clock: &Clock) -> Sentence {
    let direction = if clock.behind { "behind" } else { "ahead" };
    let offset = (clock.offset != Span::ZERO)
        .then(|| sentence!["is", Quantity::exact(clock.offset), direction]);
    let rate = (clock.rate != 1.0).then(|| sentence![format!("runs {} times as fast", clock.rate)]);
    let deviations: Vec<_> = offset.into_iter().chain(rate).collect();
    sentence![Sentence::list(&deviations, "and"), deviations.is_empty().then_some("is correct")]
}

fn targets(texts: &[String], names: Names<'_>) -> Sentence {
    Sentence::list(&texts.iter().map(|text| target(text, names)).collect::<Vec<_>>(), "and")
}

/// The name for a target such as `db/2`, `leader:db` or `region:us`.
fn target(text: &str, names: Names<'_>) -> Sentence {
    match text.split_once(':') {
        Some(("region", region)) => sentence![format!("the {} region", region_title(region))],
        Some(("zone", zone)) => sentence![format!("the zone {zone}")],
        Some((_, store)) => match store.split_once('+') {
            Some((store, count)) => {
                let others =
                    format!("with {}", netsplit_base::params::counted(count, "other replica"));
                sentence!["the leader of", names.part(store), ",", others, ","]
            }
            None => sentence!["the leader of", names.part(store)],
        },
        None => sentence![names.part(text)],
    }
}
