//! The sentences and the headline of a chain of causes. They start at the root, and end at the requests or events that suffer.

use netsplit_base::params::counted;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::words::{self, Site, callouts};
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Place, Work};
use netsplit_scenario::censoring::{bound_prefix, has_lower_bound};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{IS, Piece, Quantity, Sentence};

use super::super::harms::{DOMINANT_RATIO, main_growth, victims_phrase};
use super::super::latency::LatencyBand;
use super::super::profile::Profile;
use super::super::tally::CauseTotals;
use super::barriers::is_outage;
use super::holdings::Spread;
use super::story::{Role, Story};
use super::{Link, Links, MainCause, is_holding};
use crate::diagnosis::cause::links::is_ordinary;

/// A part of at least this fraction stands for its whole metric.
const WHOLE_RATIO: f64 = 0.95;

/// The victims are named by their request types if they have at most this many.
const MAX_NAMED_TYPES: usize = 3;

/// What the clause before an effect has named, so that the effect can refer to it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reference {
    Nothing,
    /// The main cause.
    Cause,
    /// The threads for which the victims queue.
    Threads,
    /// Those threads, or connections, if other work holds them.
    Shared(&'static str),
}

impl Reference {
    fn shared_need(self) -> Option<Sentence> {
        let Self::Shared(resource) = self else { return None };
        Some(sentence!["need those", resource, "too, and"])
    }
}

/// The words that join the effect to the threads or connections that its victims wait for.
fn queue_reference(id: &str, main: &MainCause, links: &Links) -> Option<(&'static str, Reference)> {
    let mechanism = main.part.cause.mechanism;
    let victims = split_metric_id(id).1;
    let holders = links.holdings.iter().find(|holding| !holding.work.is_empty());
    let is_bystander = victims.zip(holders).is_some_and(|(name, holders)| {
        !holders.work.iter().any(|(Work::Requests(held) | Work::Events(held))| held == name)
    });
    match (mechanism.delay(), main.harm) {
        (_, Some(harm)) if !matches!(harm, Harm::Failures | Harm::Fallbacks) => None,
        (Some(Delay::Queue), _) if is_bystander => Some(("", Reference::Shared("threads"))),
        (Some(Delay::Connection), _) if is_bystander => {
            Some(("", Reference::Shared("connections")))
        }
        (Some(Delay::Queue), Some(_)) => Some(("as a result,", Reference::Threads)),
        _ => None,
    }
}

impl Profile {
    pub(super) fn describe(&self, id: &str, main: &MainCause, links: &Links) -> Story {
        let mechanism = main.part.cause.mechanism;
        if let Some(effect) = self.outbox_clause(main.part.cause) {
            return Story { effect, ..Story::default() };
        }
        let is_duration = self.duration_clause(id, main, Reference::Nothing).is_some();
        let mut chain = links.before.clone();
        // The load does not exceed a limit whose burst is too small, and a deposed leader is no leader.
        let is_replaced = chain.last().is_some_and(|(root, _)| {
            root.mechanism == Mechanism::SmallBurst
                || mechanism == Mechanism::Failed(Outcome::NotLeader)
        });
        let is_own_root = main.harm.is_none()
            && chain.is_empty()
            && main.equals.is_empty()
            && (is_outage(mechanism)
                || self.slowdown_clause(main.part.cause, &main.witnesses).is_some());
        let is_stated = mechanism.lacks_replicas() || mechanism.vacancy().is_some();
        if !is_duration && !is_replaced && mechanism != Mechanism::DeadLetter
            || is_stated
            || is_own_root
        {
            chain.push((main.part.cause, main.part.is_exact));
        }
        let mut after = links.after.clone();
        let client_timeout = after.pop_if(|(cause, _)| self.is_client_timeout(*cause, main.harm));
        // The effect mentions a timeout only if no clause has, and the victims see it.
        let is_plain = chain.iter().chain(&after).any(|(cause, _)| {
            matches!(cause.mechanism, Mechanism::CallTimeout | Mechanism::RepeatedWrite)
        }) || main.harm == Some(Harm::Failures) && links.is_answered;
        let mut causes = self.root_clauses(&chain, main, links);
        causes.extend(links.exposure.iter().map(|(_, clause)| (Role::Condition, clause.clone())));
        let timeout = after.first().filter(|_| links.exposure.is_none());
        let merged = chain
            .last()
            .zip(timeout)
            .and_then(|(last, next)| self.late_response_clause(last.0, next.0, main));
        if let (Some(clause), Some(last)) = (&merged, causes.last_mut()) {
            last.1 = clause.clone();
        }
        let policies = after
            .iter()
            .skip(merged.iter().len())
            .filter_map(|link| self.state_clause(*link, &main.witnesses));
        causes.extend(policies.map(|clause| (Role::Condition, clause)));
        let ending = if is_plain { Mechanism::Unknown } else { mechanism };
        let timeout = client_timeout.and_then(|(cause, _)| self.timeout_phrase(cause));
        let effect = |reference| {
            self.duration_clause(id, main, reference)
                .unwrap_or_else(|| self.harm_clause(id, main, links, (ending, reference)))
        };
        let queued_effect = queue_reference(id, main, links);
        Story {
            causes,
            effect: effect(if is_own_root { Reference::Cause } else { Reference::Nothing }),
            queued_effect: queued_effect.map(|(joint, reference)| (joint, effect(reference))),
            timeout: timeout.filter(|_| !is_duration),
            remark: self.remark(main, &chain).filter(|_| !is_duration),
            product_default: None,
        }
    }

    /// The clause for a burst of events that an outbox has held back.
    fn outbox_clause(&self, cause: Cause) -> Option<Sentence> {
        let (Mechanism::Burst, Place::Call(route)) = (cause.mechanism, cause.place) else {
            return None;
        };
        let shape = &self.plan.shape;
        let relay = shape.routes.iter().position(|relay| {
            relay.to == shape.routes[usize::from(route)].from
                && shape.topology.nodes[usize::from(relay.from)].kind == "database"
        })?;
        let [from, to] = [relay as u16, route].map(|it| Site::new(shape, Place::Call(it), false));
        let arrival = sentence!["and then reach", to.node(), "in one burst"];
        Some(sentence!["events wait in the outbox of", from.caller(), ",", arrival])
    }

    /// One clause for ordinary work and the timeout that it outlasts; `None` for other causes.
    fn late_response_clause(
        &self,
        work: Cause,
        timeout: Cause,
        main: &MainCause,
    ) -> Option<Sentence> {
        let shape = &self.plan.shape;
        let is_late = work.mechanism.delay() == Some(Delay::Work)
            && timeout.mechanism == Mechanism::CallTimeout
            && work.place.node(shape) == timeout.place.node(shape)
            && self.slowdown_clause(work, &main.witnesses).is_none();
        let at = Site::new(shape, timeout.place, false);
        let after = self.timeout_phrase(timeout);
        is_late.then(|| {
            sentence![
                at.node(),
                IS,
                "still working when calls from",
                at.caller(),
                "time out",
                after
            ]
        })
    }

    /// True for a client's own timeout, which is the effect itself.
    fn is_client_timeout(&self, cause: Cause, harm: Option<Harm>) -> bool {
        let shape = &self.plan.shape;
        matches!((cause.mechanism, cause.place, harm), (Mechanism::CallTimeout, Place::Call(route), Some(Harm::Failures))
            if shape.traits[usize::from(shape.routes[usize::from(route)].from)].sends)
    }

    /// The clauses for the links of a chain. A clause on held threads or connections implies the wait for them.
    fn root_clauses(
        &self,
        chain: &[Link],
        main: &MainCause,
        links: &Links,
    ) -> Vec<(Role, Sentence)> {
        let witnesses = &main.witnesses;
        let mut clauses: Vec<(Role, Sentence)> = Vec::new();
        let mut spread = Spread::default();
        let mut is_stated = false;
        for (index, &link @ (cause, _)) in chain.iter().enumerate() {
            let next = chain.get(index + 1).map(|(next, _)| *next);
            let holds = next.is_some_and(|next| is_holding(next.mechanism));
            let late_response = next.and_then(|next| self.late_response_clause(cause, next, main));
            if std::mem::replace(&mut is_stated, late_response.is_some())
                || spread.absorbs(self, (cause, links.holdings.get(index)), witnesses, &mut clauses)
            {
                continue;
            }
            // The next clause names the node whose ordinary work fills the threads or the partitions.
            let clause = if is_ordinary(cause)
                && (holds || next.is_none() && links.has_delivery_limit())
            {
                self.slowdown_clause(cause, witnesses).map(|clause| (Role::Result, clause))
            } else if index == 0 && !holds && links.exposure.is_none() && late_response.is_none() {
                clauses = self.opening_clauses(link, main, links);
                None
            } else {
                let state = late_response.or_else(|| self.state_clause(link, witnesses));
                state.map(|state| (role(cause.mechanism), state))
            };
            // A call that waits for a pool is held up by another that waits for the same pool.
            clauses.extend(clause.filter(|clause| !clauses.contains(clause)));
        }
        clauses
    }

    /// The clauses for a root that reaches its victims directly: its state, and what lets it through.
    fn opening_clauses(
        &self,
        link @ (root, _): Link,
        main: &MainCause,
        links: &Links,
    ) -> Vec<(Role, Sentence)> {
        let witnesses = &main.witnesses;
        let work = Cause { mechanism: Mechanism::Spent(Delay::Work), ..root };
        let slowdown = (root.mechanism == Mechanism::CpuSaturated)
            .then(|| self.slowdown_clause(work, witnesses));
        let is_failing_leader =
            links.is_root_leader && link.1 && root.mechanism == Mechanism::Failed(Outcome::Error);
        let barrier = if is_failing_leader {
            Some("as the leader".into())
        } else {
            self.missing_spare(root, main.harm)
        };
        let state = self.state_clause(link, witnesses).map(|state| sentence![state, barrier]);
        let stays = links.after.iter().any(|(cause, _)| cause.mechanism == Mechanism::FormerLeader);
        let entry = links.entry.filter(|_| !stays);
        let policy = self.missing_policy((root, main.harm), entry, witnesses);
        let states =
            slowdown.flatten().into_iter().chain(state).map(|clause| (Role::Result, clause));
        states.chain(policy.map(|clause| (Role::Condition, clause))).collect()
    }

    /// The clause for what the victims of a harm suffer.
    fn harm_clause(
        &self,
        id: &str,
        main: &MainCause,
        links: &Links,
        (ending, reference): (Mechanism, Reference),
    ) -> Sentence {
        let Some(harm) = main.harm else { return "requests are delayed".into() };
        let scope = split_metric_id(id).1;
        let (noun, fate) = words::effect(harm, ending);
        let topic = links.topic.clone().map(|topic| sentence!["on the topic", Piece::Topic(topic)]);
        match harm {
            Harm::Backlog => {
                sentence![victims_phrase(self, (harm, scope), main.part.cause), fate, topic]
            }
            _ if harm.is_per_topic() => sentence![noun, topic, fate],
            Harm::Failures | Harm::Fallbacks => {
                let at = self.site((main.part.cause, main.part.is_exact), &main.witnesses);
                let queue = (reference == Reference::Threads)
                    .then(|| sentence!["wait in", at.queue(), "and"]);
                sentence![self.victim_types(scope, main), queue, reference.shared_need(), fate]
            }
            Harm::Duplicates if ending == Mechanism::Unknown => {
                let at = links.origin.map(|origin| Site::new(&self.plan.shape, origin, false).at());
                sentence![noun, fate, at]
            }
            _ => sentence![Sentence::of_request_type(noun, scope), fate],
        }
    }

    /// The harmed requests, by their types if those are few and others are spared.
    fn victim_types(&self, scope: Option<&str>, main: &MainCause) -> Sentence {
        let parts = main.harm.iter().flat_map(|harm| self.located_parts(*harm, scope));
        let key = |cause: Cause| (cause.mechanism, cause.place.node(&self.plan.shape));
        let at_root = parts.filter(|(part, _)| key(part.cause) == key(main.part.cause));
        let harmed: Vec<_> =
            at_root.filter_map(|(part, _)| self.request_type(part.witness.request?)).collect();
        let types = self.plan.request_types.iter().filter(|name| harmed.contains(&name.as_str()));
        let types: Vec<_> = types.cloned().map(Work::Requests).collect();
        let is_selective =
            types.len() <= MAX_NAMED_TYPES && types.len() < self.plan.request_types.len();
        let named = words::work(&types).filter(|_| scope.is_none() && is_selective);
        named.unwrap_or_else(|| Sentence::of_request_type("requests", scope))
    }

    /// The sentence on the equal parts of the main cause, or else on the other causes, without its full stop.
    fn remark(&self, main: &MainCause, chain: &[Link]) -> Option<Sentence> {
        let shape = &self.plan.shape;
        let is_named = |other: Cause| {
            chain.iter().any(|(cause, _)| cause.place.node(shape) == other.place.node(shape))
        };
        match main.equals[..] {
            [] => self.second_cause(main, chain),
            [(other, _)] if is_named(other) => None,
            [(other, _)] => Some(sentence!["likewise,", self.state_clause((other, false), &[])?]),
            _ => Some(sentence!["the same goes for", equal_places(main)?]),
        }
    }

    /// The next largest cause, if the main one leaves much unexplained. A link of the chain is no other cause.
    fn second_cause(&self, main: &MainCause, chain: &[Link]) -> Option<Sentence> {
        let shape = &self.plan.shape;
        let mut others = main.totals.unrelated_to(main.part.cause, shape);
        for (cause, _) in chain {
            others = others.unrelated_to(*cause, shape);
        }
        let share = |amount: f64| Quantity::percent(amount / main.totals.total());
        (others.total() > (1.0 - DOMINANT_RATIO) * main.totals.total()).then_some(())?;
        let named = main_growth(&CauseTotals::default(), &others).and_then(|second| {
            let state = self.state_clause((second.cause, second.is_exact), &[])?;
            let amount = others.related_total(second.cause, shape);
            Some(sentence!["in", share(amount), "of the cases,", state])
        });
        named.or_else(|| Some(sentence!["other causes account for", share(others.total())]))
    }

    /// The root and the effect, without the links between them.
    pub(super) fn headline(&self, id: &str, main: &MainCause, links: &Links) -> Option<Sentence> {
        let root = self.stated_roots(links).first().copied();
        if root.is_none() && main.harm.is_none() {
            return self.duration_clause(id, main, Reference::Nothing);
        }
        let root = root.unwrap_or((main.part.cause, main.part.is_exact));
        // The condition of a plain wait is worded for the waiting process, which a chain does not give.
        let condition = match root.0.mechanism {
            _ if is_ordinary(root.0) => self.state_clause(root, &main.witnesses),
            Mechanism::Spent(delay) => {
                callouts::condition(Mechanism::TimedOut(delay), self.site(root, &main.witnesses))
            }
            other => callouts::condition(other, self.site(root, &main.witnesses)),
        };
        let ending = if links.is_answered { Mechanism::Unknown } else { main.part.cause.mechanism };
        let (victims, fate) =
            main.harm.map_or(("requests", "are delayed"), |harm| words::effect(harm, ending));
        let has_equals = !main.equals.is_empty() && links.before.is_empty();
        let others =
            (has_equals && matches!(root.0.place, Place::Process(_))).then_some(", among others");
        Some(sentence![condition?, others, ", so", victims, fate])
    }

    /// The links before the main cause that a headline can state. That for held threads names the callee whose ordinary work holds them.
    fn stated_roots<'a>(&self, links: &'a Links) -> &'a [Link] {
        let shape = &self.plan.shape;
        let is_implied = matches!(links.before[..], [(root, _), (next, _), ..]
            if is_ordinary(root) && is_holding(next.mechanism) && root.place.node(shape) == next.place.node(shape));
        &links.before[usize::from(is_implied)..]
    }

    /// The clause for a result that is a time.
    fn duration_clause(
        &self,
        id: &str,
        main: &MainCause,
        reference: Reference,
    ) -> Option<Sentence> {
        let (base, kind) = split_metric_id(id);
        let mechanism = main.part.cause.mechanism;
        let at = self.site((main.part.cause, main.part.is_exact), &main.witnesses);
        let metric = main.harm.and_then(Harm::metric).unwrap_or(id);
        let prefix = bound_prefix(has_lower_bound(&self.summary.metrics, metric)).trim_end();
        let time = |seconds| sentence![prefix, Quantity::measured(Unit::Seconds, seconds)];
        let amount = main.part.high_amount;
        let Some(harm) = main.harm else {
            let requests = LatencyBand::of(base, kind)?.requests_phrase(&[self]);
            let total = time(main.equals.iter().fold(amount, |sum, (_, amount)| sum + amount));
            let activity = match (mechanism.delay()?, main.equals.len() + 1) {
                (Delay::Work | Delay::Network, _) if reference == Reference::Cause => {
                    "there".into()
                }
                _ if reference == Reference::Cause => "waiting for it".into(),
                (delay, 1) => words::activity(delay, at),
                (Delay::Network, count) => {
                    sentence![format!("on {count} similar network hops, such as"), at.between()]
                }
                (delay, _) => sentence![
                    "in total",
                    words::activity(delay, at),
                    ", and likewise at",
                    match main.equals[..] {
                        [(other @ Cause { place: Place::Process(_), .. }, _)] => {
                            sentence![self.site((other, false), &[]).node()]
                        }
                        _ => sentence![equal_places(main)?],
                    }
                ],
            };
            return Some(sentence![requests, reference.shared_need(), "spend", total, activity]);
        };
        match harm {
            // The words for this harm name no part of it, so their time must be the metric's.
            Harm::Leaderless => match self.metric_value(metric)? {
                total if amount >= WHOLE_RATIO * total => {
                    words::duration((harm, mechanism), at, &time(total), None)
                }
                total => {
                    let whole = words::duration((harm, mechanism), at, &time(amount), None);
                    Some(sentence![whole?, ", of", time(total), "in all"])
                }
            },
            _ => words::duration((harm, mechanism), at, &time(amount), None),
        }
    }
}

/// A missing safeguard does not result from the failure that exposes it.
fn role(mechanism: Mechanism) -> Role {
    use Mechanism as M;
    let is_condition =
        matches!(mechanism, M::RepeatedStep | M::UncompensatedStep | M::LateStep | M::AtMostOnce);
    if is_condition { Role::Condition } else { Role::Result }
}

/// The number of other places that have the main cause too.
fn equal_places(main: &MainCause) -> Option<String> {
    let noun = match main.equals.first()?.0.place {
        Place::Process(_) => "other node",
        Place::Call(_) => "other call",
    };
    Some(counted(main.equals.len(), noun))
}
