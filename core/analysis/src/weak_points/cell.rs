//! The result of one incident: its harms, and how they rank.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::cause::{Family, Harm};
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::runner::Run;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::incident::{FailureMode, Incident, Part, Redundancy};
use super::suffering::{Fate, Suffering};
use super::untested::Untested;
use super::words;
use crate::diagnosis::review::MeasuredHarm;
use crate::experiment::activity::Activity;

/// What an incident does, from mildest to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// The run shows no harm.
    NoHarm,
    /// There is no result. [`Cell::untested`] says why.
    NotTested,
    /// Work is slower, or gets a fallback.
    Slower,
    /// Requests that use the part fail or stall.
    Fails,
    /// Work is duplicated, dropped or dead-lettered, or a guarantee fails.
    HarmsData,
    /// Requests that never use the part fail or stall.
    Spreads,
    /// Acknowledged writes or events are lost.
    LosesData,
}

/// The kinds of weak points that a build can fail on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Weakness {
    /// The design does not survive the crash or hang of one instance.
    SinglePointOfFailure,
    /// It survives that, but is degraded, as during a failover.
    Degradation,
    /// The loss of a zone or region does harm.
    Zone,
    /// A slow part does harm.
    SlowDependency,
    /// The loss of all instances of a node does harm.
    HardDependency,
    /// An SLO fails at up to twice the load.
    Bottleneck,
    /// A harm reaches work that never uses the failed part.
    Spreads,
}

impl Weakness {
    /// Every kind.
    pub const ALL: [Self; 7] = [
        Self::SinglePointOfFailure,
        Self::Degradation,
        Self::Zone,
        Self::SlowDependency,
        Self::HardDependency,
        Self::Bottleneck,
        Self::Spreads,
    ];
}

/// Orders cells. The greatest is the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Rank {
    pub(super) state: State,
    /// The digits of a count of data. Smaller differences between such counts are chance.
    magnitude: u32,
    spreads: bool,
    /// The size of the harm within its state: a count of data, or a percentage of requests.
    pub(super) size: u32,
    /// True for a node. One machine fails more often than a zone.
    pub(super) is_node: bool,
}

/// One harm of an incident.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CellHarm {
    /// The harm, as in the Impact of the cell's run.
    pub harm: MeasuredHarm,
    /// True if the victim never uses the part.
    pub spreads: bool,
    /// The victim's requests or events during the incident.
    pub sent: f64,
    /// The requests that fail, fall back or stall, also during the recovery, as a fraction of those.
    pub share: f64,
    /// For a stall, the fraction that fails or stalls among the requests that are sent early enough to do so.
    pub(super) stall_ratio: Option<f64>,
}

/// What one incident does to a design.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Cell {
    /// The incident. Its run may be longer than it was listed, to cover the recovery.
    pub incident: Incident,
    /// The seed that shows the harm.
    pub seed: u32,
    /// The worst kind of harm.
    pub state: State,
    /// Why there is no result, if the state says so.
    pub untested: Option<Untested>,
    /// The place among other cells.
    pub rank: Rank,
    /// The kind of weak point, if there is harm. It is never [`Weakness::Spreads`]; see [`Self::has`].
    pub weakness: Option<Weakness>,
    /// Every harm of the run.
    pub harms: Vec<CellHarm>,
    /// The SLOs and guarantees that fail only with the incident.
    pub broken: Vec<String>,
    /// Those among them that are about data.
    pub(super) guarantees: Vec<String>,
    /// The fraction of the requests during the incident that fail or stall.
    pub share: f64,
    /// The indices of the clients whose requests suffer, the worst off first.
    pub clients: Vec<u16>,
    /// The harm in a few words, such as `Book fails for 2.5 s`; empty if there is none.
    pub words: String,
    /// The same in about half as many characters, which may leave out a lesser harm.
    pub short_words: String,
    /// The incident and its harm, such as "If Redis hangs, Track requests stall."
    pub statement: Sentence,
    /// The Impact that `run` prints.
    pub impact: Sentence,
    /// The ids of the results whose cause is that of the main harm, the best first.
    pub(super) subjects: Vec<String>,
    /// The activity of every run that the result rests on.
    pub(super) activity: Activity,
}

impl Cell {
    /// A cell without a result.
    pub(super) fn not_tested(incident: &Incident, seed: u32, reason: Untested) -> Self {
        Self {
            incident: incident.clone(),
            seed,
            state: State::NotTested,
            untested: Some(reason),
            rank: Rank {
                state: State::NotTested,
                magnitude: 0,
                spreads: false,
                size: 0,
                is_node: true,
            },
            weakness: None,
            harms: Vec::new(),
            broken: Vec::new(),
            guarantees: Vec::new(),
            share: 0.0,
            clients: Vec::new(),
            words: reason.words().to_owned(),
            short_words: reason.words().to_owned(),
            statement: words::not_tested(incident, reason),
            impact: Sentence::default(),
            subjects: Vec::new(),
            activity: Activity::default(),
        }
    }

    /// True if the incident does harm.
    pub fn is_harmful(&self) -> bool {
        self.state > State::NotTested
    }

    /// True if any harm reaches work that never uses the part.
    pub fn spreads(&self) -> bool {
        self.harms.iter().any(|harm| harm.spreads)
    }

    /// True if a harm spreads, or reaches data. Every form of the table marks such a cell.
    pub fn is_alarming(&self) -> bool {
        self.state > State::Fails || self.spreads()
    }

    /// True if the cell shows a weak point of this kind.
    pub fn has(&self, kind: Weakness) -> bool {
        self.weakness == Some(kind) || kind == Weakness::Spreads && self.spreads()
    }
}

impl Incident {
    /// True if its run can show a weak point of this kind.
    pub fn may_show(&self, kind: Weakness) -> bool {
        let usual = self.usual_weakness();
        kind == usual
            || kind == Weakness::Degradation && usual == Weakness::SinglePointOfFailure
            || kind == Weakness::Spreads
    }

    /// The kind of weak point that its harm shows, unless the design survives it.
    pub fn usual_weakness(&self) -> Weakness {
        match (&self.key.part, self.key.failure) {
            (_, FailureMode::Slow) => Weakness::SlowDependency,
            (Part::Zone(_) | Part::Region(_), _) => Weakness::Zone,
            _ if self.redundancy != Redundancy::None && self.instance().is_none() => {
                Weakness::HardDependency
            }
            _ => Weakness::SinglePointOfFailure,
        }
    }
}

/// A check that fails only with the incident.
pub(super) struct BrokenCheck {
    /// The SLO as written, or the id of the verdict.
    pub(super) name: String,
    pub(super) id: String,
}

impl BrokenCheck {
    /// The SLOs, and the guarantees whose violations no harm counts.
    pub(super) fn list(run: &Run, calm: &Summary) -> Vec<Self> {
        let slos = run.summary.objectives.iter().zip(&calm.objectives).zip(&run.plan.goals);
        let slos = slos.filter(|((slo, usual), _)| fails_anew(slo.holds, Some(usual.holds)));
        let mut checks: Vec<_> = slos
            .map(|(_, (name, goal))| Self { name: name.clone(), id: goal.id().to_owned() })
            .collect();
        for verdict in &run.summary.verdicts {
            let id = &verdict.id;
            let harms = Harm::violating(id).iter().filter_map(|harm| harm.metric());
            let mut metrics = harms.chain(Harm::metric_of_verdict(id)).filter_map(Declaration::of);
            let check = Self { name: id.clone(), id: id.clone() };
            if fails_anew(verdict.holds, calm.verdict(id).map(|usual| usual.holds))
                && check.state() > State::Fails
                && metrics.all(|metric| metric.damage.is_none())
                && checks.iter().all(|known| known.id != *id)
            {
                checks.push(check);
            }
        }
        checks
    }

    pub(super) fn state(&self) -> State {
        match Declaration::of(&self.id).filter(|result| result.checks_correctness()) {
            Some(result)
                if result.family == Family::DataLoss
                    && result.damage != Some(Damage::DeadLettered) =>
            {
                State::LosesData
            }
            Some(_) => State::HarmsData,
            None => State::Slower,
        }
    }
}

fn fails_anew(holds: CheckOutcome, usual: Option<CheckOutcome>) -> bool {
    holds == CheckOutcome::No && usual != Some(CheckOutcome::No)
}

/// The measurements from which a cell is ranked and worded.
pub(super) struct Evidence<'a> {
    pub(super) incident: &'a Incident,
    pub(super) sufferings: Vec<Suffering<'a>>,
    /// The harms that are only counted, the worst first.
    pub(super) counts: Vec<&'a MeasuredHarm>,
    pub(super) broken: Vec<BrokenCheck>,
    pub(super) share: f64,
    /// The worst harm that lasts until the end of the run.
    pub(super) persisting: Option<Damage>,
}

/// The state that a counted harm gives its cell.
pub(super) fn state_of_count(harm: &MeasuredHarm) -> State {
    match (harm.damage, &harm.victim) {
        // At-least-once delivery promises redeliveries. An SLO against them makes them a broken guarantee.
        (Damage::Refused, _) | (Damage::Duplicated, Victim::Topic(_)) => State::Slower,
        (Damage::Lost, Victim::Requests(_) | Victim::Topic(_) | Victim::Other) => State::LosesData,
        _ => State::HarmsData,
    }
}

pub(super) fn state_of_suffering(suffering: &Suffering<'_>) -> State {
    match (suffering.is_severe(), suffering.spreads) {
        (true, true) => State::Spreads,
        (true, false) => State::Fails,
        (false, _) => State::Slower,
    }
}

impl Evidence<'_> {
    pub(super) fn state(&self) -> State {
        let states = (self.sufferings.iter().map(state_of_suffering))
            .chain(self.counts.iter().map(|harm| state_of_count(harm)))
            .chain(self.broken.iter().map(BrokenCheck::state));
        states.max().unwrap_or(State::NoHarm)
    }

    pub(super) fn rank(&self) -> Rank {
        let state = self.state();
        let size = match state {
            State::LosesData | State::HarmsData => {
                let counts = self.counts.iter().filter(|harm| state_of_count(harm) == state);
                counts.map(|harm| harm.count as f64).sum()
            }
            State::Spreads => {
                let spread = self.sufferings.iter().filter(|it| it.spreads).map(|it| it.hit);
                let all: f64 = self.sufferings.iter().map(|it| it.hit).sum();
                100.0 * self.share * spread.sum::<f64>() / all.max(1.0)
            }
            State::Fails => 100.0 * self.share,
            _ => {
                let slow = self.sufferings.iter().filter(|it| it.fate == Fate::Slows);
                1000.0 * slow.map(Suffering::value).fold(0.0, f64::max)
            }
        };
        let is_node = matches!(self.incident.key.part, Part::Node(_));
        let size = size.round() as u32;
        let is_count = matches!(state, State::LosesData | State::HarmsData);
        let magnitude = size.checked_ilog10().filter(|_| is_count).unwrap_or(0);
        let spreads = self.sufferings.iter().any(|it| it.spreads);
        Rank { state, magnitude, spreads, size, is_node }
    }

    pub(super) fn weakness(&self) -> Option<Weakness> {
        let weakness = match self.incident.usual_weakness() {
            Weakness::SinglePointOfFailure if self.survives() => Weakness::Degradation,
            usual => usual,
        };
        (self.state() > State::NoHarm).then_some(weakness)
    }

    /// True if other instances take over, or if the loss of the only one merely slows work down.
    fn survives(&self) -> bool {
        let is_alone = self.incident.redundancy == Redundancy::None;
        let needs_repair = |it: &Suffering<'_>| match it.fate {
            Fate::Fails => is_alone || it.brief_length.is_none(),
            Fate::FallsBack => false,
            Fate::Stalls | Fate::Slows => {
                it.brief_length.is_none()
                    && 2.0 * it.value() >= self.incident.timing.length.as_secs()
            }
        };
        let has_other_harm = !self.counts.is_empty() || !self.broken.is_empty();
        !(self.sufferings.iter().any(needs_repair) || is_alone && has_other_harm)
    }

    pub(super) fn guarantees(&self) -> Vec<String> {
        let checks = self.broken.iter().filter(|check| check.state() > State::Fails);
        checks.map(|check| check.name.clone()).collect()
    }

    /// The ids of the results whose cause is that of the main harm.
    pub(super) fn subjects(&self) -> Vec<String> {
        let state = self.state();
        let counts = self.counts.iter().copied().filter(|harm| state_of_count(harm) == state);
        let mut sufferings: Vec<_> =
            self.sufferings.iter().filter(|it| state_of_suffering(it) == state).collect();
        netsplit_base::sort::by(&mut sufferings, |left, right| right.hit.total_cmp(&left.hit));
        // The cause of many failing types is not that of the largest alone.
        let is_common = state == State::Fails && sufferings.len() > 1;
        let mut ids = Vec::new();
        for harm in sufferings.first().map(|it| it.harm).into_iter().chain(counts.take(1)) {
            let scope = match &harm.victim {
                Victim::Requests(Some(name)) | Victim::Topic(name) => Some(name),
                _ => None,
            };
            let metric = harm.metric.iter();
            ids.extend(metric.clone().filter(|_| is_common).cloned());
            ids.extend(metric.clone().zip(scope).map(|(id, name)| format!("{id} of {name}")));
            ids.extend(metric.cloned());
        }
        let checks = self.broken.iter().filter(|check| check.state() == state);
        ids.extend(checks.map(|check| check.id.clone()));
        ids
    }
}
