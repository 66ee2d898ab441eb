//! The sentences and the headline of a chain of causes.

use netsplit_base::internal::split_metric_id;
use netsplit_base::params::{capitalize, counted};
use netsplit_base::unit::Unit;
use netsplit_engine::internal::QuorumStore;
use netsplit_scenario::internal::cause::words::{self, callouts};
use netsplit_scenario::internal::cause::{Cause, Delay, Harm, Mechanism, Place, Witness};
use netsplit_scenario::internal::{bound_prefix, has_lower_bound};

use super::super::harms::{DOMINANT_RATIO, victims_phrase};
use super::super::latency::LatencyBand;
use super::super::profile::Profile;
use super::{Link, Links, MainCause};
use crate::diagnosis::cause::links::is_ordinary;

/// A part of at least this fraction stands for its whole metric.
const WHOLE_RATIO: f64 = 0.95;

impl Profile {
    pub(super) fn describe(&self, id: &str, main: &MainCause, links: &Links) -> String {
        let shape = &self.plan.shape;
        let mechanism = main.part.cause.mechanism;
        let duration = self.duration_sentence(id, main);
        let mut chain = self.stated_roots(links).to_vec();
        // The load does not exceed a limit whose burst is too small.
        let is_replaced =
            chain.last().is_some_and(|(root, _)| root.mechanism == Mechanism::SmallBurst);
        if duration.is_none() && !is_replaced
            || mechanism.lacks_replicas()
            || mechanism.vacancy().is_some()
        {
            chain.push((main.part.cause, main.part.is_exact));
        }
        let mut after = links.after.clone();
        // A client's own timeout is the effect itself.
        let client_timeout = after.pop_if(|(cause, _)| match (cause.mechanism, cause.place) {
            (Mechanism::CallTimeout, Place::Call(route)) => {
                shape.traits[usize::from(shape.routes[usize::from(route)].from)].sends
                    && main.harm == Some(Harm::Failures)
            }
            _ => false,
        });
        // The effect mentions a timeout only if no sentence has, and the victims see it.
        let is_plain =
            chain.iter().chain(&after).any(|(cause, _)| cause.mechanism == Mechanism::CallTimeout)
                || main.harm == Some(Harm::Failures) && links.is_answered;
        let state = |link: &Link| self.state_sentence(*link, &main.witnesses);
        let mut sentences: Vec<_> = chain.iter().filter_map(state).collect();
        sentences.extend(self.equals_sentence(main).filter(|_| duration.is_none()));
        sentences.extend(links.balancing.iter().map(|(_, sentence)| sentence.clone()));
        sentences.extend(after.iter().filter_map(state));
        // A call that waits for a pool is held up by another that waits for the same pool.
        sentences.dedup();
        if let Some(sentence) = duration {
            sentences.push(sentence + ".");
        } else if let Some(harm) = main.harm {
            let (_, fate) =
                words::effect(harm, if is_plain { Mechanism::Unknown } else { mechanism });
            let victims = victims_phrase(self, (harm, split_metric_id(id).1), main.part.cause);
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

    /// The root and the effect, without the links between them.
    pub(super) fn headline(&self, id: &str, main: &MainCause, links: &Links) -> Option<String> {
        let root = self.stated_roots(links).first().copied();
        if root.is_none() && main.harm.is_none() {
            return self.duration_sentence(id, main);
        }
        let root = root.unwrap_or((main.part.cause, main.part.is_exact));
        // The condition of a plain wait is worded for the waiting process, which a chain does not give.
        let condition = callouts::condition(match root.0.mechanism {
            Mechanism::Spent(delay) => Mechanism::TimedOut(delay),
            other => other,
        })?;
        let ending = if links.is_answered { Mechanism::Unknown } else { main.part.cause.mechanism };
        let (victims, fate) =
            main.harm.map_or(("requests", "are delayed"), |harm| words::effect(harm, ending));
        let state = self.locate(&capitalize(&condition), root, &main.witnesses);
        let has_equals = !main.equals.is_empty() && links.before.is_empty();
        let others = if has_equals && matches!(root.0.place, Place::Process(_)) {
            ", among others"
        } else {
            ""
        };
        Some(format!("{state}{others}, so {victims} {fate}"))
    }

    /// The links before the main cause that get a sentence. That for held threads already names the callee whose ordinary work holds them.
    fn stated_roots<'a>(&self, links: &'a Links) -> &'a [Link] {
        let shape = &self.plan.shape;
        let is_implied = matches!(links.before[..], [(root, _), (next, _), ..]
            if is_ordinary(root) && next.mechanism == Mechanism::HeldThreads && root.place.node(shape) == next.place.node(shape));
        &links.before[usize::from(is_implied)..]
    }

    /// The sentence for a result that is a time, without its full stop.
    fn duration_sentence(&self, id: &str, main: &MainCause) -> Option<String> {
        let (base, kind) = split_metric_id(id);
        let mechanism = main.part.cause.mechanism;
        let metric = main.harm.and_then(Harm::metric).unwrap_or(id);
        let prefix = bound_prefix(has_lower_bound(&self.summary.metrics, metric));
        let time = |seconds| prefix.to_owned() + &Unit::Seconds.print(seconds);
        let amount = main.part.high_amount;
        let phrase = match main.harm {
            // The words for this harm name no part of it, so their time must be the metric's.
            Some(harm @ Harm::Leaderless) => match self.metric_value(metric)? {
                total if amount >= WHOLE_RATIO * total => {
                    words::duration(harm, mechanism, &time(total), None)?
                }
                total => format!(
                    "that accounts for {:.0} % of the time without a leader",
                    100.0 * amount / total
                ),
            },
            Some(harm) => words::duration(harm, mechanism, &time(amount), None)?,
            None => {
                let requests = LatencyBand::of(base, kind)?.requests_phrase(&[self]);
                let total = time(main.equals.iter().fold(amount, |sum, (_, amount)| sum + amount));
                let activity = match (mechanism.delay()?, main.equals.len() + 1) {
                    (delay, 1) => words::activity(delay),
                    (Delay::Network, count) => {
                        format!("on {count} similar network hops, such as between ^")
                    }
                    (delay, _) => format!(
                        "in total {}, and likewise at {}",
                        words::activity(delay),
                        equal_places(main)?
                    ),
                };
                format!("{requests} spend {total} {activity}")
            }
        };
        Some(self.locate(
            &capitalize(&phrase),
            (main.part.cause, main.part.is_exact),
            &main.witnesses,
        ))
    }

    /// The sentence that extends the main cause to its equal parts.
    fn equals_sentence(&self, main: &MainCause) -> Option<String> {
        match main.equals[..] {
            [(other, _)] => self.state_sentence((other, false), &[]),
            _ => Some(format!("The same goes for {}.", equal_places(main)?)),
        }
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
    fn state_sentence(&self, link @ (cause, _): Link, witnesses: &[Witness]) -> Option<String> {
        let mut phrase =
            words::state(cause.mechanism)? + &self.timeout_phrase(cause).unwrap_or_default();
        if cause.mechanism.lacks_replicas()
            && let Some((outages, total)) = self.usual_outages(cause.place, witnesses)
        {
            let quorums = QuorumStore::of(&self.plan, cause.place.node(&self.plan.shape).into());
            phrase = words::lost_quorum(
                cause.mechanism,
                [outages.len(), total],
                outages.contains(&Delay::Pause),
                quorums.is_some_and(|store| store.ring().is_sharded()),
            );
        }
        Some(self.locate(&capitalize(&phrase), link, witnesses) + ".")
    }
}

/// The number of other places that have the main cause too.
fn equal_places(main: &MainCause) -> Option<String> {
    let noun = match main.equals.first()?.0.place {
        Place::Process(_) => "other node",
        Place::Call(_) => "other call",
    };
    Some(counted(main.equals.len(), noun))
}
