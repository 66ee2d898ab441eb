//! Explains one result of one run: its main cause, and the links that most of that cause's occurrences share.
//!
//! Blame needs evidence. A part is slow only if a fault slows it down; otherwise its work merely takes most of the time. A limit is named only if work waited
//! there and more could be served. One replica is named, with the load balancing that feeds it, only if it differs from its peers. Equal parts are one cause.

mod barriers;
mod defaults;
mod holdings;
mod story;
mod text;

use netsplit_base::collections::SortedMap;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::Shape;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Factor, Harm, Mechanism, Place, Witness, words};
use netsplit_scenario::sentence::Sentence;

use super::super::backlog::last_delivery;
use super::super::critical_path::TracedRun;
use super::super::groups::stratified_sample;
use super::super::holders::Holding;
use super::super::links::has_traced_root;
use super::Attribution;
use super::harms::main_growth;
use super::latency::{self, LatencyBand};
use super::profile::Profile;
use super::tally::{CauseGrowth, CauseTotals};
use crate::diagnosis::trigger::Triggers;

/// The fraction of a metric that must remain, without the parts of cleared faults, to explain it.
const MIN_REMAINING_RATIO: f64 = 0.15;

/// A part with this fraction of the largest part's amount belongs to the same cause.
const EQUAL_SHARE: f64 = 0.5;

/// The fewest occurrences that single out one replica.
const MIN_WITNESSES: usize = 10;

/// The number of occurrences of a main cause that are followed to their roots.
const MAX_FOLLOWED: usize = 21;

/// The verdict whose cause is that of the requests that keep failing.
pub(super) const RECOVERY_VERDICT: &str = "recovers";

/// Why a metric is bad, or why a verdict fails.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CauseChain {
    /// The id of the metric or verdict.
    pub subject: String,
    /// The causes, root first.
    pub causes: Vec<Cause>,
    /// The causes and their effect, in at most three sentences.
    pub text: Sentence,
    story: story::Story,
    /// The trigger with which the text opens, if the root is elsewhere.
    occasion: Option<Sentence>,
    /// The node of the root, if that is down or paused and has no standby or second instance.
    pub lone_node: Option<u16>,
    /// True if the root is the effect of a fault that the text must not state twice, such as a partition.
    starts_at_fault: bool,
    /// The root and its effect in one short sentence, for a figure.
    pub headline: String,
    /// The harm; `None` for a latency.
    pub harm: Option<Harm>,
    /// The cause that has the largest part of the result, with its occurrences.
    pub main: Attribution,
    /// The main cause at the other places where it is about as large.
    pub equals: Vec<Cause>,
}

impl CauseChain {
    /// True if the harm spreads through held threads or connections.
    pub(crate) fn has_holders(&self) -> bool {
        self.causes.iter().any(|cause| is_holding(cause.mechanism))
    }

    /// The text with one more sentence, about a setting that is at fault. It still starts at the root and ends at the victims.
    pub(crate) fn with_setting(&self, setting: &Sentence) -> Sentence {
        self.story.text(self.occasion.as_ref(), Some(setting))
    }

    /// Starts the text with a trigger, unless its root is a node that the trigger has hit.
    ///
    /// The reruns have shown that the harm needs the trigger, so that much is certain even if the chain does not reach it.
    #[must_use]
    pub(crate) fn starting_at(mut self, triggers: &Triggers) -> Self {
        let is_reached = self.starts_at_fault
            || self.story.root_nodes().any(|node| triggers.nodes.contains(node));
        self.occasion = triggers.occasion.clone().filter(|_| !is_reached);
        self.text = self.story.text(self.occasion.as_ref(), None);
        self
    }
}

/// A cause, and whether all its occurrences are at the same process.
type Link = (Cause, bool);

/// The causes that come before and after a main cause, root first.
#[derive(Clone, Default, Debug)]
pub(super) struct Links {
    before: Vec<Link>,
    /// The work that holds the threads or the connections, for each of those links.
    holdings: Vec<Holding>,
    /// The load balancing, or the limit on deliveries, that lets the harm through, and its clause.
    exposure: Option<(Cause, Sentence)>,
    /// The route on which the victims reach the node of the root.
    entry: Option<u16>,
    /// The topic of the harmed events.
    topic: Option<String>,
    /// The place where the harm shows.
    origin: Option<Place>,
    after: Vec<Link>,
    /// True if most victims get a response, so that a timeout is not the client's.
    is_answered: bool,
    /// True if the root is a replica that leads its store when most victims suffer.
    is_root_leader: bool,
}

impl Links {
    /// True if the partitions of a topic or the threads of its subscriber hold its events back.
    fn has_delivery_limit(&self) -> bool {
        let mechanism = self.exposure.as_ref().map(|(cause, _)| cause.mechanism);
        matches!(mechanism, Some(Mechanism::DeliveryLimit | Mechanism::BusyThreads))
    }
}

/// The largest part of a result.
struct MainCause {
    /// `None` for a latency.
    harm: Option<Harm>,
    part: CauseGrowth,
    /// The parts of about the same size that differ only in their place.
    equals: Vec<(Cause, f64)>,
    totals: CauseTotals,
    witnesses: Vec<Witness>,
}

impl Profile {
    /// The chain of causes of a metric or a failed verdict; `None` if it is unknown.
    pub fn explain(&self, id: &str) -> Option<CauseChain> {
        self.explain_without(id, &[])
    }

    /// Like [`Self::explain`], but blames none of the scenario's faults with the indices `cleared`.
    pub(crate) fn explain_without(&self, id: &str, cleared: &[u32]) -> Option<CauseChain> {
        let main = self.largest_part(id, cleared)?;
        let cause = main.part.cause;
        let links_of = |id: &str| self.links.iter().find(|known| known.0 == id && known.1 == cause);
        let known = links_of(id).or_else(|| links_of(main.harm?.metric()?));
        let mut links = known.map_or_default(|(.., links)| links.clone());
        if links.before.iter().any(|(link, _)| self.is_cleared(*link, &main.witnesses, cleared)) {
            links.before.clear();
        }
        let mut causes: Vec<_> = links.before.iter().map(|(cause, _)| *cause).collect();
        causes.push(cause);
        causes.extend(links.exposure.iter().map(|(cause, _)| *cause));
        causes.extend(links.after.iter().map(|(cause, _)| *cause));
        let story = story::Story {
            product_default: self.product_default(&causes, &links),
            ..self.describe(id, &main, &links)
        };
        // A chain that goes on to held threads blames those, and states no missing spare.
        let is_held = causes.get(1).is_some_and(|next| is_holding(next.mechanism));
        let spare = self.missing_spare(causes[0], main.harm).filter(|_| !is_held);
        Some(CauseChain {
            subject: id.to_owned(),
            lone_node: spare.map(|_| causes[0].place.node(&self.plan.shape)),
            starts_at_fault: !barriers::is_outage(causes[0].mechanism)
                && !self.faults_behind(causes[0], &main.witnesses).is_empty(),
            causes,
            text: story.text(None, None),
            story,
            occasion: None,
            headline: self.headline(id, &main, &links).unwrap_or_default().to_string(),
            harm: main.harm,
            equals: main.equals.iter().map(|(cause, _)| *cause).collect(),
            main: Attribution {
                subject: id.to_owned(),
                cause,
                witnesses: main.witnesses,
                is_before: false,
            },
        })
    }

    /// The main cause of a metric's harm or of a verdict's violation, and the sentences that explain it.
    pub fn attribution(&self, id: &str) -> Option<(Attribution, Sentence)> {
        self.explain(id).map(|chain| (chain.main, chain.text))
    }

    /// The main cause of a metric or verdict, a factor that contributes to it, and their text without its final full stop.
    pub(crate) fn diagnose(
        &self,
        id: &str,
        cleared: &[u32],
    ) -> Option<(Cause, Option<Factor>, String)> {
        let CauseChain { causes, text, main, .. } = self.explain_without(id, cleared)?;
        let factor = causes.windows(2).find_map(|pair| match (pair[1].mechanism, pair[1].place) {
            (Mechanism::HeldThreads, _) => Some(Factor::HeldThreads(pair[0])),
            (Mechanism::RevisitedHost, Place::Call(route)) => Some(Factor::RevisitedHost(route)),
            _ => None,
        });
        Some((main.cause, self.duplicate_write(id).or(factor), text.without_stop().to_string()))
    }

    /// A write of the counterexample to linearizability that was executed more than once.
    fn duplicate_write(&self, id: &str) -> Option<Factor> {
        let verdict = self.summary.verdict(id).filter(|_| id == "linearizable")?;
        let requests = &verdict.evidence.as_ref()?.requests;
        let mut writes = self.duplicate_writes.iter();
        let write =
            writes.find(|part| part.witness.request.is_some_and(|id| requests.contains(&id)))?;
        Some(Factor::DuplicateWrite(write.cause.place.node(&self.plan.shape)))
    }

    /// The largest part of a result that blames no `cleared` fault.
    fn largest_part(&self, id: &str, cleared: &[u32]) -> Option<MainCause> {
        let (base, kind) = split_metric_id(id);
        let is_recovery = id == RECOVERY_VERDICT;
        let harm = if is_recovery { Some(Harm::Failures) } else { self.harm_of(id) };
        let traces = match harm {
            Some(_) => Vec::new(),
            None => {
                LatencyBand::of(base, kind)?.representative_traces(self, self.metric_value(id)?)
            }
        };
        let mut totals = harm.map_or_else(
            || latency::mean_time_by_cause(self, &traces),
            |harm| self.totals_by_cause(harm, kind),
        );
        let witnesses_of = |cause| {
            harm.map_or_else(
                || latency::witnesses(&traces, cause),
                |harm| self.witnesses(harm, kind, cause),
            )
        };
        // A single occurrence fails a verdict.
        let min_total =
            totals.total() * MIN_REMAINING_RATIO * f64::from(self.summary.verdict(id).is_none());
        while totals.total() >= min_total {
            let part = main_growth(&CauseTotals::default(), &totals)?
                .with_retries(&self.retries, &self.plan.shape);
            let witnesses = witnesses_of(part.cause);
            if !self.is_cleared(part.cause, &witnesses, cleared)
                && (!is_recovery || self.prevents_recovery(&witnesses))
            {
                let mut equals = totals.elsewhere(&part, EQUAL_SHARE);
                // A request is harmed at the first of several equal places, so the later ones have smaller parts.
                if harm.is_some() && !equals.is_empty() {
                    equals = totals.elsewhere(&part, 0.0);
                }
                equals
                    .retain(|(cause, _)| !self.is_cleared(*cause, &witnesses_of(*cause), cleared));
                return Some(MainCause { harm, part, equals, totals, witnesses });
            }
            totals.remove(&part);
        }
        None
    }

    /// True if the run does not recover, and these failures start with its faults and go on until near its end.
    fn prevents_recovery(&self, witnesses: &[Witness]) -> bool {
        let faults = self.summary.faults.iter().filter(|fault| fault.is_ever_active());
        let start = faults.clone().map(|fault| fault.from).fold(f64::INFINITY, f64::min);
        let end = faults.map(|fault| fault.to).fold(0.0, f64::max);
        let late = f64::midpoint(end, self.summary.window.1);
        self.summary
            .verdict(RECOVERY_VERDICT)
            .is_some_and(|verdict| verdict.holds == CheckOutcome::No)
            && witnesses.iter().all(|witness| witness.at.as_secs() >= start)
            && witnesses.iter().any(|witness| witness.at.as_secs() > late)
    }

    /// Follows the main cause of a result, and the cause that takes its place if the reruns clear its faults.
    pub(super) fn add_links(&mut self, run: &TracedRun<'_>, id: &str) {
        let is_new = self.links.iter().all(|(known, ..)| known != id);
        let Some(main) = is_new.then(|| self.largest_part(id, &[])).flatten() else {
            return;
        };
        let faults = self.faults_behind(main.part.cause, &main.witnesses);
        let substitute = (!faults.is_empty()).then(|| self.largest_part(id, &faults)).flatten();
        for main in [main].into_iter().chain(substitute) {
            self.links.push((id.to_owned(), main.part.cause, self.find_links(run, id, main)));
        }
    }

    /// Follows a sample of the occurrences of a main cause, and keeps each link that most of them share.
    fn find_links(&self, run: &TracedRun<'_>, id: &str, main: MainCause) -> Links {
        let MainCause { harm, part, mut witnesses, .. } = main;
        let is_traced =
            |witness: &Witness| witness.request.is_some_and(|id| run.request_trace(id).is_some());
        if has_traced_root(part.cause.mechanism) {
            witnesses.retain(is_traced);
        }
        let sample = stratified_sample(&witnesses, MAX_FOLLOWED);
        let follow = |rule: &dyn Fn(Witness) -> Option<Vec<Cause>>| {
            shared_chain(sample.iter().copied().filter_map(rule).collect(), &self.plan.shape)
        };
        let mut before = follow(&|witness| run.roots_of(part.cause, witness));
        before.reverse();
        // The failure that opens a breaker stands for earlier failures at any replica.
        for (_, is_exact) in &mut before {
            *is_exact &= part.cause.mechanism != Mechanism::Failed(Outcome::BreakerOpen);
        }
        let scope = split_metric_id(id).1;
        let origin = harm.and_then(|harm| self.origin_of((harm, scope), part.cause));
        let after = follow(&|witness| run.policies_after(part.cause, harm.zip(origin)?, witness));
        let requests = sample
            .iter()
            .filter_map(|witness| run.recording.operations.get(witness.request? as usize));
        let answered =
            requests.filter(|request| !matches!(request.outcome, None | Some(Outcome::Timeout)));
        let is_at_one_replica = |(cause, is_exact): &Link| {
            *is_exact
                && witnesses.len() >= MIN_WITNESSES
                && (!cause.mechanism.is_queueing() || self.saturated_replicas(*cause).is_some())
        };
        let chain = before.iter().copied().chain([(part.cause, part.is_exact)]);
        let balancing = chain
            .filter(is_at_one_replica)
            .find_map(|(cause, _)| run.balancing_behind(cause, &witnesses));
        let subscription = origin
            .filter(|_| harm.is_some_and(Harm::is_per_topic))
            .and_then(|origin| run.subscription(origin, scope, &witnesses));
        let limit = subscription.and_then(|found| match part.cause.mechanism {
            Mechanism::DeadLetter => Some((part.cause, last_delivery(&self.plan.shape, found)?)),
            _ if harm != Some(Harm::Backlog) => None,
            _ => run.delivery_limit(found, part.cause, &witnesses).or_else(|| {
                let holding = run.full_subscriber(found.route, part.cause, &sample)?;
                Some((holding.cause, self.busy_clause(&holding, &sample, false)))
            }),
        });
        let root = before.first().map_or(part.cause, |(cause, _)| *cause);
        let is_leading = |witness: &&Witness| {
            matches!(root.place, Place::Process(process)
                if run.observation_index.leader_term(process, witness.at).is_some())
        };
        Links {
            exposure: limit.or(balancing),
            entry: run.route_into(root.place.node(&self.plan.shape), &sample),
            topic: subscription.map(|found| self.plan.shape.topic_name(found.topic).to_string()),
            is_answered: 2 * answered.count() > sample.len(),
            is_root_leader: 2 * sample.iter().filter(is_leading).count() > sample.len(),
            holdings: before.iter().map(|(cause, _)| run.holding(*cause, &sample)).collect(),
            origin,
            before,
            after,
        }
    }
}

/// True if work holds threads or connections while it waits.
fn is_holding(mechanism: Mechanism) -> bool {
    matches!(mechanism, Mechanism::HeldThreads | Mechanism::HeldConnections)
}

/// The most frequent value, and its count.
pub(in crate::diagnosis::cause) fn most_common<T: Ord>(
    values: impl Iterator<Item = T>,
) -> Option<(T, usize)> {
    let mut counts = SortedMap::new();
    for value in values {
        *counts.entry(value).or_insert(0) += 1;
    }
    counts.into_iter().max_by_key(|(_, count)| *count)
}

/// The start that most chains share, up to a cause without a known mechanism. Causes at replicas of one node count as the same.
fn shared_chain(mut chains: Vec<Vec<Cause>>, shape: &Shape) -> Vec<Link> {
    let mut shared = Vec::new();
    loop {
        let index = shared.len();
        let link = |chain: &Vec<Cause>| {
            chain.get(index).map(|cause| (cause.mechanism, cause.place.of_node(shape)))
        };
        let Some((main, _)) =
            most_common(chains.iter().filter_map(link)).filter(|((mechanism, _), count)| {
                2 * count > chains.len() && words::is_known(*mechanism)
            })
        else {
            return shared;
        };
        chains.retain(|chain| link(chain) == Some(main));
        let cause = chains[0][index];
        shared.push((cause, chains.iter().all(|chain| chain[index] == cause)));
    }
}
