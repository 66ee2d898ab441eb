//! Sums of parts by cause. Places are named, because the other run of a comparison may have another topology.

use netsplit_base::collections::SortedMap;
use netsplit_engine::plan::Shape;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Part, Place};
use netsplit_scenario::sentence::Sentence;

use super::super::critical_path::Segment;
use super::profile::Profile;
use netsplit_scenario::cause::words::{Site, state};

/// A process is named if it accounts for at least this fraction of its node's amount.
const DOMINANT_SHARE: f64 = 0.95;

/// The amount at each place, keyed by mechanism and by node or route name.
#[derive(Clone, Default, Debug)]
pub(super) struct CauseTotals(SortedMap<(Mechanism, String), SortedMap<Place, f64>>);

/// A node is named beside the largest cause if it has this ratio of its growth.
const PEER_SHARE: f64 = 0.25;

/// A cause with its amounts in two runs. Its place belongs to the run with the higher amount.
#[derive(Clone)]
pub(super) struct CauseGrowth {
    pub(super) cause: Cause,
    /// The name of its node or route.
    pub(super) place_name: String,
    pub(super) is_exact: bool,
    pub(super) low_amount: f64,
    pub(super) high_amount: f64,
    /// The other nodes at which the mechanism has grown by a good part of that.
    pub(super) other_nodes: Vec<Place>,
}

impl CauseGrowth {
    pub(super) fn amount(&self) -> f64 {
        self.high_amount - self.low_amount
    }

    /// Stops blaming a single replica if earlier attempts failed in the same way at its peers.
    pub(super) fn with_retries(mut self, retries: &[Part], shape: &Shape) -> Self {
        let Cause { mechanism, place } = self.cause;
        self.is_exact &= !retries.iter().any(|Part { cause, .. }| {
            cause.mechanism == mechanism
                && cause.place != place
                && cause.place.of_node(shape) == place.of_node(shape)
        });
        self
    }

    /// The place of the cause, with the replicas that are in its state in `run`.
    pub(super) fn site_in<'a>(&self, run: &'a Profile) -> Site<'a> {
        let parts = run.harms.values().flatten().filter(|(part, _)| part.cause == self.cause);
        let witnesses: Vec<_> = parts.map(|(part, _)| part.witness).collect();
        run.site((self.cause, self.is_exact), &witnesses).implying_only_store()
    }

    /// The clause for the state of the cause in `run`. It calls ordinary work slow only if a fault makes it so.
    pub(super) fn state_in(&self, run: &Profile, at: Site<'_>) -> Option<Sentence> {
        match self.cause.mechanism.delay() {
            Some(Delay::Work | Delay::Network) => {
                run.state_clause((self.cause, self.is_exact), &[])
            }
            _ => state(self.cause.mechanism, at),
        }
    }

    /// The place of the cause.
    pub(super) fn site<'a>(&self, run: &'a Profile) -> Site<'a> {
        Site::new(&run.plan.shape, self.cause.place, self.is_exact).implying_only_store()
    }
}

impl CauseTotals {
    pub(super) fn add(&mut self, Cause { mechanism, place }: Cause, amount: f64, shape: &Shape) {
        let name = match place {
            Place::Process(process) => {
                &shape.topology.nodes[usize::from(shape.processes[process as usize].node)].name
            }
            Place::Call(route) => &shape.topology.routes[usize::from(route)].name,
        };
        *self.0.entry((mechanism, name.clone())).or_default().entry(place).or_default() += amount;
    }

    pub(super) fn merge(&mut self, other: &Self, shape: &Shape) {
        for (&(mechanism, _), places) in &other.0 {
            for (&place, amount) in places {
                self.add(Cause { mechanism, place }, *amount, shape);
            }
        }
    }

    pub(super) fn from_parts<'a>(parts: impl Iterator<Item = &'a Part>, shape: &Shape) -> Self {
        let mut tally = Self::default();
        for part in parts {
            tally.add(part.cause, part.amount, shape);
        }
        tally
    }

    /// The mean time of `count` critical paths.
    pub(super) fn from_segments<'a>(
        segments: impl Iterator<Item = &'a Segment>,
        count: usize,
        shape: &Shape,
    ) -> Self {
        let mut tally = Self::default();
        for segment in segments {
            let cause = Cause { mechanism: Mechanism::Spent(segment.delay), place: segment.place };
            tally.add(cause, segment.duration.as_secs() / count as f64, shape);
        }
        tally
    }

    /// The sum of all amounts. `Iterator::sum` would give -0.0 for none, which flips the sign of a ratio.
    pub(super) fn total(&self) -> f64 {
        self.0.values().flat_map(SortedMap::values).fold(0.0, |sum, amount| sum + amount)
    }

    /// The amount of a cause at its node or route.
    pub(super) fn amount_of(&self, growth: &CauseGrowth) -> f64 {
        self.amount_at(growth.cause.mechanism, &growth.place_name)
    }

    /// The amount of a mechanism at the node or route with this name.
    pub(super) fn amount_at(&self, mechanism: Mechanism, name: &str) -> f64 {
        let places = self.0.get(&(mechanism, name.to_owned()));
        places.map_or(0.0, |places| places.values().sum())
    }

    /// Forgets a cause at its node or route.
    pub(super) fn remove(&mut self, growth: &CauseGrowth) {
        self.0.remove(&(growth.cause.mechanism, growth.place_name.clone()));
    }

    /// The same mechanism at each other node or route that has at least `min_share` of its amount, with the amount there.
    pub(super) fn elsewhere(&self, main: &CauseGrowth, min_share: f64) -> Vec<(Cause, f64)> {
        let equals = self.0.iter().filter_map(|((mechanism, name), places)| {
            let amount = places.values().sum::<f64>();
            let (place, _) = places.iter().next()?;
            (*mechanism == main.cause.mechanism
                && *name != main.place_name
                && amount >= min_share * main.high_amount)
                .then_some((Cause { place: *place, ..main.cause }, amount))
        });
        equals.collect()
    }

    /// The amount of a mechanism at all places.
    pub(super) fn mechanism_total(&self, mechanism: Mechanism) -> f64 {
        self.0
            .iter()
            .filter(|(key, _)| key.0 == mechanism)
            .flat_map(|(_, places)| places.values())
            .sum()
    }

    /// The amount of a mechanism together with the other symptoms of its origin.
    pub(super) fn origin_total(&self, mechanism: Mechanism) -> f64 {
        self.0
            .iter()
            .filter(|((other, _), _)| origin_mechanism(*other) == origin_mechanism(mechanism))
            .flat_map(|(_, places)| places.values())
            .sum()
    }

    /// The amount of a cause's origin and of every other mechanism at its node, which usually has the same root.
    pub(super) fn related_total(&self, cause: Cause, shape: &Shape) -> f64 {
        self.total() - self.unrelated_to(cause, shape).total()
    }

    /// The causes that [`Self::related_total`] leaves out.
    pub(super) fn unrelated_to(&self, cause: Cause, shape: &Shape) -> Self {
        let mut others = Self::default();
        for (&(mechanism, _), places) in &self.0 {
            for (&place, amount) in places {
                if origin_mechanism(mechanism) != origin_mechanism(cause.mechanism)
                    && place.node(shape) != cause.place.node(shape)
                {
                    others.add(Cause { mechanism, place }, *amount, shape);
                }
            }
        }
        others
    }

    /// The mechanism that has grown most since `low` within the origin that has grown most, at the place where it has grown most.
    pub(super) fn largest_growth_since(&self, low: &Self) -> Option<CauseGrowth> {
        let growths = self.0.iter().filter_map(|(key, places)| {
            let (place, largest) = places.iter().max_by(|left, right| left.1.total_cmp(right.1))?;
            let high = places.values().sum::<f64>();
            let low = low.0.get(key).map_or(0.0, |places| places.values().sum());
            (high > low).then(|| CauseGrowth {
                cause: Cause { mechanism: key.0, place: *place },
                place_name: key.1.clone(),
                is_exact: *largest >= DOMINANT_SHARE * high,
                low_amount: low,
                high_amount: high,
                other_nodes: Vec::new(),
            })
        });
        let growths: Vec<_> = growths.collect();
        let mut totals = SortedMap::new();
        let ranked = growths.iter().map(|growth| {
            let mechanism = growth.cause.mechanism;
            let [of_origin, of_mechanism] = *totals.entry(mechanism).or_insert_with(|| {
                [Self::origin_total, Self::mechanism_total]
                    .map(|total| total(self, mechanism) - total(low, mechanism))
            });
            ([of_origin, of_mechanism, growth.amount()], growth)
        });
        let (_, largest) =
            ranked.reduce(|best, next| if next.0 >= best.0 { next } else { best })?;
        let others = growths.iter().filter(|other| {
            other.cause.mechanism == largest.cause.mechanism
                && other.place_name != largest.place_name
                && other.amount() >= PEER_SHARE * largest.amount()
        });
        Some(CauseGrowth {
            other_nodes: others.map(|it| it.cause.place).collect(),
            ..largest.clone()
        })
    }
}

/// Maps failures with a common origin to one representative, since a change may merely swap one symptom for another.
fn origin_mechanism(mechanism: Mechanism) -> Mechanism {
    match mechanism {
        Mechanism::Unfinished(delay) | Mechanism::Compensating(delay) => {
            origin_mechanism(Mechanism::TimedOut(delay))
        }
        Mechanism::Minority => Mechanism::TimedOut(Delay::Partition),
        Mechanism::Down | Mechanism::Crashed | Mechanism::Killed => {
            Mechanism::TimedOut(Delay::Downtime)
        }
        Mechanism::Failed(Outcome::Rejected) => Mechanism::TimedOut(Delay::Queue),
        Mechanism::NoLeader(_)
        | Mechanism::TimedOut(Delay::Leaderless(_))
        | Mechanism::Failed(Outcome::Deposed) => Mechanism::Failed(Outcome::NotLeader),
        other => other,
    }
}
