//! Chooses the few changes that clear most of the table, each on top of the earlier ones.
//!
//! A round asks the fix search about the worst cells, and screens each proposal on the harmed cells that it can reach.
//! The best is then retested on every such cell, without a failure, and under load. It is dropped if it puts data or normal traffic at risk.

use netsplit_base::sort;
use netsplit_scenario::editing;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};
use serde::{Deserialize, Serialize};

use super::cell::{Cell, State};
use super::comparison::Regression;
use super::incident::{CellKey, Part};
use super::load::{LoadLimit, LoadTest, times};
use super::own_incident::own_incident_cost;
use super::retest::{in_brief_hangs, is_unaffected, regression_cost, same_incident};
use super::survey::Survey;
use super::table::Table;
use super::tasks::SurveyTask;
use crate::diagnosis::fix::proposals::Proposal;
use crate::executor::{Executor, Outcome};
use crate::judge::{Concern, Grade};

/// The number of changes that are proposed unless the user asks for another.
pub const DEFAULT_CHANGES: usize = 3;

/// The number of cells that one round searches a fix for.
const SOURCES_PER_ROUND: usize = 3;

/// The most rounds that find no change.
const MAX_EMPTY_ROUNDS: usize = 2;

/// The most cells on which a proposal is screened.
const MAX_SCREENED: usize = 24;

/// A change must clear this much of the [`weight`] of the table: a twentieth of the requests in one cell.
const MIN_GAIN: f64 = 0.05;

/// The most sentences of a cost.
const MAX_COSTS: usize = 3;

/// A tested change of a design.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Change {
    /// The change as imperative sentences.
    pub text: Sentence,
    /// What it clears, on top of the earlier changes.
    pub gain: Sentence,
    /// What gets worse.
    pub cost: Option<Sentence>,
    /// The change as `PATH=VALUE` arguments of `--set`.
    pub set: Vec<String>,
}

/// Up to `count` changes for the design of `survey`, whose table is `cells` and `load`. Each is also passed to `on_change` as soon as it is final.
pub async fn changes(
    survey: &Survey,
    cells: &[Cell],
    load: &LoadLimit,
    count: usize,
    executor: &dyn Executor,
    on_change: &dyn Fn(&Change),
) -> Vec<Change> {
    let mut search =
        Search { executor, asked: Vec::new(), asked_for_load: false, pending: Vec::new() };
    let mut changes: Vec<Change> = Vec::new();
    let mut latest: Option<Revision> = None;
    let mut empty_rounds = 0;
    while changes.len() < count && empty_rounds < MAX_EMPTY_ROUNDS {
        let base = latest.as_ref().map_or(Base { survey, cells, load }, Revision::as_base);
        search.ask(base).await;
        // Each setting has one value.
        let is_set = |path: &String| {
            changes.iter().flat_map(|it| &it.set).any(|it| it.split('=').next() == Some(path))
        };
        search.pending.retain(|(proposal, _)| !proposal.set.iter().any(|(path, _)| is_set(path)));
        match Box::pin(search.choose(base)).await {
            Some((change, revision)) => {
                on_change(changes.push_mut(change));
                latest = Some(revision);
            }
            None => empty_rounds += 1,
        }
    }
    changes
}

/// A design with its table.
#[derive(Clone, Copy)]
struct Base<'a> {
    survey: &'a Survey,
    cells: &'a [Cell],
    load: &'a LoadLimit,
}

/// A changed design, whose cells are in the order of the unchanged ones.
struct Revision {
    survey: Survey,
    cells: Vec<Cell>,
    load: LoadLimit,
    /// The indices of the cells that the change can reach, each with true if it has run on one seed.
    reached: Vec<(usize, bool)>,
}

impl Revision {
    fn as_base(&self) -> Base<'_> {
        Base { survey: &self.survey, cells: &self.cells, load: &self.load }
    }
}

struct Search<'a> {
    executor: &'a dyn Executor,
    /// The cells for which the fix search has run.
    asked: Vec<CellKey>,
    asked_for_load: bool,
    /// The proposals that are not chosen yet, each with its gain when it was last screened.
    pending: Vec<(Proposal, f64)>,
}

impl Search<'_> {
    /// Adds the proposals for the worst cells of different parts, and of different states as far as possible.
    async fn ask(&mut self, base: Base<'_>) {
        let table = Table::new(base.cells);
        let mut open = table.cells().to_vec();
        open.retain(|cell| {
            weight(cell) >= 2.0 * MIN_GAIN && !self.asked.contains(&cell.incident.key)
        });
        let mut sources: Vec<&Cell> = Vec::new();
        for may_repeat_state in [false, true] {
            for cell in &open {
                let is_alike = |other: &&Cell| {
                    if may_repeat_state {
                        other.incident.key.part == cell.incident.key.part
                    } else {
                        other.state == cell.state
                    }
                };
                let is_minor = !may_repeat_state && cell.state < State::Fails;
                if sources.len() < SOURCES_PER_ROUND && !is_minor && !sources.iter().any(is_alike) {
                    sources.push(cell);
                }
            }
        }
        self.asked.extend(sources.iter().map(|cell| cell.incident.key.clone()));
        let asks_for_load = base.load.is_weak() && !self.asked_for_load;
        self.asked_for_load |= asks_for_load;
        let cells = sources.into_iter().map(|cell| SurveyTask::Propose(cell.clone().into()));
        let load = asks_for_load.then(|| SurveyTask::ProposeCapacity(base.load.clone()));
        for outcome in base.survey.ask(cells.chain(load).collect(), self.executor).await {
            let Outcome::Proposals(proposals) = outcome else { continue };
            for proposal in proposals {
                if self.pending.iter().all(|(known, _)| known.set != proposal.set) {
                    self.pending.push((proposal, f64::INFINITY));
                }
            }
        }
    }

    /// The proposal that gains most and passes its retest. A gain only shrinks from round to round, so few need a second screening.
    async fn choose(&mut self, base: Base<'_>) -> Option<(Change, Revision)> {
        let mut screened: Vec<(Proposal, Revision)> = Vec::new();
        loop {
            self.pending.retain(|(_, gain)| *gain >= MIN_GAIN);
            let best = (0..self.pending.len())
                .rev()
                .max_by(|a, b| self.pending[*a].1.total_cmp(&self.pending[*b].1))?;
            let proposal = self.pending[best].0.clone();
            if let Some(index) = screened.iter().position(|(known, _)| *known == proposal) {
                self.pending.remove(best);
                if let Some(chosen) =
                    self.retest(base, proposal, screened.swap_remove(index).1).await
                {
                    return Some(chosen);
                }
            } else {
                let revision = self.screen(base, &proposal).await;
                self.pending[best].1 = revision.as_ref().map_or(0.0, |it| gain(base, it.as_base()));
                screened.extend(revision.map(|revision| (proposal, revision)));
            }
        }
    }

    /// Applies a proposal, and runs the worst cells that it can reach on one seed.
    async fn screen(&self, base: Base<'_>, proposal: &Proposal) -> Option<Revision> {
        let mut design = base.survey.design().clone();
        editing::change(&mut design, &proposal.set).ok()?;
        let Survey { seed, recordings, .. } = base.survey;
        let mut survey =
            Survey::for_comparison(&design, *seed, recordings)?.with_calm_runs_for(base.cells);
        survey.as_written = base.survey.as_written_with(&proposal.set);
        let nodes = changed_nodes(base.survey, proposal);
        let mut reached: Vec<_> = (0..base.cells.len())
            .filter(|index| base.survey.can_reach(&nodes, &base.cells[*index]))
            .collect();
        sort::by_key(&mut reached, |index| (std::cmp::Reverse(base.cells[*index].rank), *index));
        let harmed =
            reached.iter().take_while(|index| weight(&base.cells[**index]) >= 2.0 * MIN_GAIN);
        let (screened, others) = reached.split_at(harmed.count().min(MAX_SCREENED));
        let is_affected =
            |index: &&usize| !is_unaffected(&base.cells[**index], [base.survey, &survey]);
        let [screened, others] = [screened, others]
            .map(|indices| indices.iter().filter(is_affected).copied().collect::<Vec<_>>());
        let (count, reached) = (screened.len(), [screened, others].concat());
        let mut cells = base.cells.to_vec();
        let tasks = reached[..count].iter().map(|index| {
            let old = &base.cells[*index];
            SurveyTask::CellOnSeed(same_incident(&survey, &old.incident), old.seed)
        });
        for (index, cell) in reached.iter().zip(survey.cells(tasks.collect(), self.executor).await)
        {
            cells[*index] = cell;
        }
        let load = if base.load.is_weak() { survey.load() } else { base.load.clone() };
        let reached =
            reached.iter().enumerate().map(|(place, index)| (*index, place < count)).collect();
        Some(Revision { survey, cells, load, reached })
    }

    /// Completes the table of a screened proposal, and states it; `None` if it does more harm than good.
    async fn retest(
        &self,
        base: Base<'_>,
        proposal: Proposal,
        mut new: Revision,
    ) -> Option<(Change, Revision)> {
        let mut costs = calm_costs(base.survey, &new.survey)?;
        let tasks = new.reached.iter().map(|reached| match *reached {
            (index, true) => SurveyTask::Settle(new.cells[index].clone().into()),
            (index, false) => {
                SurveyTask::Cell(same_incident(&new.survey, &base.cells[index].incident))
            }
        });
        let cells = new.survey.cells(tasks.collect(), self.executor).await;
        let mut regressions: Vec<Regression> = Vec::new();
        for ((index, _), cell) in new.reached.iter().zip(cells) {
            regressions.extend(cell.regressions(&base.cells[*index].record()).into_iter().take(1));
            new.cells[*index] = cell;
        }
        regressions.extend(in_brief_hangs([base.survey, &new.survey], self.executor).await);
        let is_unknown = |(old, new): (&Cell, &Cell)| {
            old.is_harmful() && new.untested.is_some_and(super::Untested::hides_harm)
        };
        if regressions.iter().any(|it| matches!(it.state, State::LosesData | State::HarmsData))
            || base.cells.iter().zip(&new.cells).any(is_unknown)
        {
            return None;
        }
        if let Some(held) = base.load.holds {
            let passes =
                || LoadTest::new(&new.survey).run(held).is_some_and(|it| it.broken.is_empty());
            if !base.load.is_weak() && !passes() {
                new.load = new.survey.load();
            }
            costs.extend(new.load.regression(held).map(Sentence::stop));
        }
        (gain(base, new.as_base()) >= MIN_GAIN).then_some(())?;
        sort::by_key(&mut regressions, |it| (it.is_trade, std::cmp::Reverse(it.state)));
        costs.splice(..0, own_incident_cost(base.survey, &new.survey, self.executor).await);
        costs.truncate(MAX_COSTS - usize::from(!regressions.is_empty()));
        costs.extend(regression_cost(&regressions));
        let cost = (!costs.is_empty()).then(|| costs.into_iter().collect());
        let gain = describe_gain(base, new.as_base());
        let set = proposal.set.iter().map(|(path, value)| format!("{path}={value}")).collect();
        Some((Change { text: proposal.text, gain, cost, set }, new))
    }
}

/// The nodes whose settings or calls a proposal changes.
fn changed_nodes(survey: &Survey, proposal: &Proposal) -> Vec<u16> {
    let parts = proposal.set.iter().filter_map(|(path, _)| path.split('.').nth(1));
    parts.flat_map(|part| part.split("->")).filter_map(|key| survey.plan.shape.node(key)).collect()
}

impl Survey {
    /// True if some work that uses one of `nodes` also uses the part of a cell, or suffers in it.
    fn can_reach(&self, nodes: &[u16], cell: &Cell) -> bool {
        let usage = &self.usage;
        nodes.is_empty()
            || usage.users(nodes).any(|victim| !usage.avoids(victim, &cell.incident.nodes))
            || cell.harms.iter().any(|entry| !usage.avoids(&entry.harm.victim, nodes))
    }
}

/// What a change costs without any failure; `None` if it then fails requests, harms data or breaks an SLO.
fn calm_costs(old: &Survey, new: &Survey) -> Option<Vec<Sentence>> {
    let (before, after) = (&old.calm_sample, &new.calm_sample);
    let harms = after.runs[0].against(&before.runs[0]).at_least(Grade::Clear).harms;
    let mut slos = old.calm().objectives.iter().zip(&new.calm().objectives);
    let is_safe = harms.iter().all(|harm| harm.measure.concern() >= Concern::Latency)
        && slos.all(|(old, new)| old.fails_in_run() || !new.fails_in_run());
    is_safe.then(|| Proposal::costs(before, after))
}

/// How much a cell counts. One state outweighs a few cells of the next, and a zone fails less often than a machine.
fn weight(cell: &Cell) -> f64 {
    let of_state = match cell.state {
        State::NoHarm | State::NotTested => 0.0,
        State::Slower | State::Fails => 0.02,
        State::HarmsData => 2.0,
        State::Spreads => 2.5,
        State::LosesData => 6.0,
    };
    let flag = |is_set: bool, weight: f64| if is_set { weight } else { 0.0 };
    let weight =
        of_state + cell.share + flag(cell.spreads(), 0.5) + flag(!cell.broken.is_empty(), 0.1);
    if matches!(cell.incident.key.part, Part::Node(_)) { weight } else { weight / 3.0 }
}

fn gain(old: Base<'_>, new: Base<'_>) -> f64 {
    let total = |base: Base<'_>| {
        let of_load = match base.load.breaks {
            Some(breaks) if breaks <= base.load.present => 10.0,
            _ if base.load.is_weak() => {
                2.0 / base.load.breaks.map_or(1.0, |it| it / base.load.present)
            }
            _ => 0.0,
        };
        of_load + base.cells.iter().map(weight).sum::<f64>()
    };
    total(old) - total(new)
}

/// The worst kinds of cell that have become fewer, or else the cell that has improved most.
fn describe_gain(old: Base<'_>, new: Base<'_>) -> Sentence {
    type Kind = (fn(&Cell) -> bool, &'static str, &'static str);
    const KINDS: [Kind; 3] = [
        (|cell| cell.state == State::LosesData, "loses data", "lose data"),
        (Cell::spreads, "spreads", "spread"),
        (
            |cell| matches!(cell.state, State::HarmsData | State::LosesData),
            "harms data",
            "harm data",
        ),
    ];
    let fewer = KINDS.iter().find_map(|(test, singular, plural)| {
        let [before, after] =
            [old, new].map(|base| base.cells.iter().filter(|it| test(it)).count());
        let verb = if after <= 1 { *singular } else { *plural };
        let count = Quantity::count(after as u64, "failure");
        let some = sentence!["then", count, verb, "instead of", before.to_string()];
        (after < before).then(|| if after == 0 { sentence!["then no failure", verb] } else { some })
    });
    let load = new.load.holds.filter(|_| new.load.holds > old.load.holds && old.load.is_weak());
    let load =
        load.map(|holds| sentence!["the SLOs then pass up to", times(holds), "the load"].stop());
    let gains =
        old.cells.iter().zip(new.cells).map(|(old, new)| (weight(old) - weight(new), [old, new]));
    let mut gains: Vec<_> = gains.filter(|(gain, _)| *gain >= MIN_GAIN).collect();
    sort::by(&mut gains, |left, right| right.0.total_cmp(&left.0));
    let best = gains.split_first().filter(|_| load.is_none()).map(|((_, [old, new]), others)| {
        let verb = if others.len() == 1 { "improves" } else { "improve" };
        let others = (!others.is_empty())
            .then(|| sentence![Quantity::count(others.len() as u64, "more failure"), verb]);
        let before = format!("(before: {})", old.short_words);
        let statement = sentence![new.statement.clone().without_stop(), before].stop();
        sentence!["with that,", statement, others]
    });
    sentence![load, fewer.or(best)].stop()
}
