//! Explains one result of one run: its main cause, and the links that most of that cause's occurrences share.

use netsplit_base::internal::{SortedMap, split_metric_id};
use netsplit_base::params::capitalize;
use netsplit_base::unit::Unit;
use netsplit_engine::internal::QuorumStore;
use netsplit_engine::plan::Shape;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::internal::cause::words::Extent;
use netsplit_scenario::internal::cause::{Cause, Delay, Factor, Harm, Mechanism, Witness};
use netsplit_scenario::internal::{bound_prefix, has_lower_bound};

use super::super::conditions::outage_delay;
use super::super::critical_path::TracedRun;
use super::super::groups::stratified_sample;
use super::super::links::{has_traced_root, is_ordinary};
use super::super::{Place, words};
use super::Attribution;
use super::harms::{DOMINANT_RATIO, main_growth, victims_phrase};
use super::latency::{self, LatencyBand};
use super::profile::Profile;
use super::tally::{CauseGrowth, CauseTotals};

/// The number of occurrences of a main cause that are followed to their roots.
const MAX_FOLLOWED: usize = 21;

/// Why a metric is bad, or why a verdict fails.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CauseChain {
    /// The id of the metric or verdict.
    pub subject: String,
    /// The causes, root first.
    pub causes: Vec<Cause>,
    /// The causes and their effect, in whole sentences.
    pub text: String,
}

/// A cause, and whether all its occurrences are at the same process.
type Link = (Cause, bool);

/// The causes that come before and after a main cause, root first.
#[derive(Clone, Default, Debug)]
pub(super) struct Links {
    before: Vec<Link>,
    after: Vec<Link>,
    /// True if most victims get a response, so that a timeout is not the client's.
    is_answered: bool,
}

/// The largest part of a result.
struct MainCause {
    /// `None` for a latency.
    harm: Option<Harm>,
    part: CauseGrowth,
    totals: CauseTotals,
    witnesses: Vec<Witness>,
}

impl Profile {
    /// The chain of causes of a metric or a failed verdict; `None` if it is unknown.
    pub fn explain(&self, id: &str) -> Option<CauseChain> {
        let main = self.largest_part(id)?;
        let of_harm = || self.links.get(main.harm?.metric()?);
        let links = self.links.get(id).or_else(of_harm).cloned().unwrap_or_default();
        let causes = [&links.before[..], &[(main.part.cause, true)], &links.after].concat();
        Some(CauseChain {
            subject: id.to_owned(),
            causes: causes.iter().map(|(cause, _)| *cause).collect(),
            text: self.describe(id, &main, &links),
        })
    }

    /// The main cause of a metric's harm or of a verdict's violation, and the sentences that explain it.
    pub fn attribution(&self, id: &str) -> Option<(Attribution, String)> {
        let MainCause { part, witnesses, .. } = self.largest_part(id)?;
        let attribution =
            Attribution { subject: id.to_owned(), cause: part.cause, witnesses, is_before: false };
        Some((attribution, self.explain(id)?.text))
    }

    /// The main cause of a metric or verdict, a factor that contributes to it, and their text without its final full stop.
    pub(crate) fn diagnose(&self, id: &str) -> Option<(Cause, Option<Factor>, String)> {
        let main = self.largest_part(id)?.part.cause;
        let CauseChain { causes, mut text, .. } = self.explain(id)?;
        text.pop();
        let factor = causes.windows(2).find_map(|pair| match (pair[1].mechanism, pair[1].place) {
            (Mechanism::HeldThreads, _) => Some(Factor::HeldThreads(pair[0])),
            (Mechanism::RevisitedHost, Place::Call(route)) => Some(Factor::RevisitedHost(route)),
            _ => None,
        });
        Some((main, self.duplicate_write(id).or(factor), text))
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

    fn largest_part(&self, id: &str) -> Option<MainCause> {
        let (base, kind) = split_metric_id(id);
        let harm = self.harm_of(id);
        let traces = match harm {
            Some(_) => Vec::new(),
            None => {
                LatencyBand::of(base, kind)?.representative_traces(self, self.metric_value(id)?)
            }
        };
        let totals = harm.map_or_else(
            || latency::mean_time_by_cause(self, &traces),
            |harm| self.totals_by_cause(harm, kind),
        );
        let part = main_growth(&CauseTotals::default(), &totals)?
            .with_retries(&self.retries, &self.plan.shape);
        let witnesses = harm.map_or_else(
            || latency::witnesses(&traces, part.cause),
            |harm| self.witnesses(harm, kind, part.cause),
        );
        Some(MainCause { harm, part, totals, witnesses })
    }

    /// Follows a sample of the occurrences of a result's main cause, and keeps each link that most of them share.
    pub(super) fn find_links(&self, run: &TracedRun<'_>, id: &str) -> Option<Links> {
        let MainCause { harm, part, mut witnesses, .. } = self.largest_part(id)?;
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
        let after = follow(&|witness| harm.and_then(|_| run.policies_after(part.cause, witness)));
        let requests = sample
            .iter()
            .filter_map(|witness| run.recording.operations.get(witness.request? as usize));
        let answered =
            requests.filter(|request| !matches!(request.outcome, None | Some(Outcome::Timeout)));
        Some(Links { before, after, is_answered: 2 * answered.count() > sample.len() })
    }

    fn describe(&self, id: &str, main: &MainCause, links: &Links) -> String {
        let (base, kind) = split_metric_id(id);
        let shape = &self.plan.shape;
        let Cause { mechanism, place } = main.part.cause;
        let metric = main.harm.and_then(Harm::metric).unwrap_or(id);
        let prefix = bound_prefix(has_lower_bound(&self.summary.metrics, metric));
        let time = prefix.to_owned() + &Unit::Seconds.print(main.part.high_amount);
        let duration = match (main.harm, LatencyBand::of(base, kind).zip(mechanism.delay())) {
            (Some(harm), _) => words::duration(harm, mechanism, &time, None),
            (None, latency) => latency.map(|(band, delay)| {
                format!("{} spend {time} {}", band.requests_phrase(&[self]), words::activity(delay))
            }),
        };
        let mut chain = links.before.clone();
        // The sentence for held threads already names the callee whose ordinary work holds them.
        if matches!(chain[..], [(root, _), (next, _), ..]
            if is_ordinary(root) && next.mechanism == Mechanism::HeldThreads && root.place.node(shape) == next.place.node(shape))
        {
            chain.remove(0);
        }
        if duration.is_none() || mechanism.lacks_replicas() || mechanism.vacancy().is_some() {
            chain.push((main.part.cause, main.part.is_exact));
        }
        chain.extend(&links.after);
        // A client's own timeout is the effect itself.
        let client_timeout = chain.pop_if(|(cause, _)| match (cause.mechanism, cause.place) {
            (Mechanism::CallTimeout, Place::Call(route)) => {
                shape.traits[usize::from(shape.routes[usize::from(route)].from)].sends
                    && main.harm == Some(Harm::Failures)
            }
            _ => false,
        });
        // The effect mentions a timeout only if no sentence has, and the victims see it.
        let is_plain = chain.iter().any(|(cause, _)| cause.mechanism == Mechanism::CallTimeout)
            || main.harm == Some(Harm::Failures) && links.is_answered;
        let states = chain.iter().filter_map(|link| self.state_sentence(*link, &main.witnesses));
        let mut sentences: Vec<_> = states.collect();
        // A call that waits for a pool is held up by another that waits for the same pool.
        sentences.dedup();
        if let Some(phrase) = duration {
            sentences.push(words::sentence(&phrase, place, main.part.is_exact, shape));
        } else if let Some(harm) = main.harm {
            let (_, fate) =
                words::effect(harm, if is_plain { Mechanism::Unknown } else { mechanism });
            let victims = victims_phrase(self, (harm, kind), main.part.cause);
            let after = client_timeout.and_then(|(cause, _)| self.timeout_phrase(cause));
            sentences.push(capitalize(&format!("{victims} {fate}{}.", after.unwrap_or_default())));
            let rest =
                1.0 - main.totals.related_total(main.part.cause, shape) / main.totals.total();
            if rest > 1.0 - DOMINANT_RATIO {
                sentences.push(format!("Other causes account for {:.0} %.", 100.0 * rest));
            }
        }
        sentences.join(" ")
    }

    /// The words that give the value of an expired timeout, if it is the same throughout the run.
    fn timeout_phrase(&self, cause: Cause) -> Option<String> {
        let (Mechanism::CallTimeout, Place::Call(route)) = (cause.mechanism, cause.place) else {
            return None;
        };
        let mut timeouts =
            self.plan.settings.iter().map(|all| all.routes[usize::from(route)].timeout);
        let first = timeouts.next()?.filter(|first| timeouts.all(|other| other == Some(*first)))?;
        Some(format!(" after {}", Unit::Seconds.print(first.as_secs())))
    }

    /// The sentence for one cause, with the number of replicas that most witnesses find down.
    fn state_sentence(&self, (cause, is_exact): Link, witnesses: &[Witness]) -> Option<String> {
        let shape = &self.plan.shape;
        let index = usize::from(cause.place.node(shape));
        let node = &shape.topology.nodes[index];
        let outages_at = |witness: &Witness| {
            let outages =
                node.member_processes().flat_map(|process| &self.outages[process as usize]);
            let current = outages.filter(|outage| (outage.from..outage.to).contains(&witness.at));
            current.map(outage_delay).collect::<Vec<_>>()
        };
        let outages = most_common(witnesses.iter().map(outages_at)).unwrap_or_default().0;
        let members = node.members() as usize;
        let mut phrase =
            words::state(cause.mechanism)? + &self.timeout_phrase(cause).unwrap_or_default();
        if cause.mechanism.lacks_replicas() && !outages.is_empty() {
            let quorums = QuorumStore::of(&self.plan, index);
            phrase = words::lost_quorum(
                cause.mechanism,
                [outages.len(), members],
                outages.contains(&Delay::Pause),
                quorums.is_some_and(|store| store.ring().is_sharded()),
            );
        }
        let extent = match (outages.len() == members, is_exact) {
            (true, _) => Extent::WholeNode,
            (false, true) => Extent::Process,
            (false, false) => Extent::SomeReplicas,
        };
        Some(words::locate_extent(&capitalize(&phrase), cause.place, extent, shape) + ".")
    }
}

/// The most frequent value, and its count.
fn most_common<T: Ord>(values: impl Iterator<Item = T>) -> Option<(T, usize)> {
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
                2 * count > chains.len() && words::state(*mechanism).is_some()
            })
        else {
            return shared;
        };
        chains.retain(|chain| link(chain) == Some(main));
        let cause = chains[0][index];
        shared.push((cause, chains.iter().all(|chain| chain[index] == cause)));
    }
}
