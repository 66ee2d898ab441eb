//! How old a write has to be for reads to see it, and how many versions behind reads are.
//!
//! Source: Bailis et al. 2012, "Probabilistically bounded staleness for practical partial quorums", sections 3.1 and 3.3. The probabilities
//! that the paper predicts are measured here from each read.

use netsplit_base::sort;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, EvaluationContext};

use super::staleness::{Read, StoreReads};
use crate::censoring::is_worst_case;

/// The stale read ratio at which a write counts as visible.
const MAX_STALE_RATIO: f64 = 0.001;

/// Number of points on the age curve. Each covers about the same number of reads.
pub const POINTS: usize = 40;

/// The number of versions on the k-staleness curve.
const CURVE_VERSIONS: u32 = 10;

/// For each read, the age of the latest acknowledged write and whether the read was stale, sorted by age; and the p99.9 of their staleness.
pub struct Ages(Vec<(Span, bool)>, Span);

impl Derived for Ages {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self::new(facts.get::<StoreReads>().measured(facts))
    }
}

impl Ages {
    /// Indexes the reads that follow an acknowledged write.
    pub fn new(reads: &[Read]) -> Self {
        let ages = reads.iter().filter_map(|read| Some((read.age?, read.is_stale())));
        let mut ages: Vec<_> = ages.collect();
        ages.sort_unstable();
        let stale = reads.iter().filter(|read| read.is_stale());
        let mut outdated: Vec<_> = stale.map(|read| read.outdated).collect();
        sort::ascending(&mut outdated);
        let tolerated_stale_reads = (MAX_STALE_RATIO * ages.len() as f64) as usize;
        let staleness = outdated.into_iter().nth_back(tolerated_stale_reads);
        Self(ages, staleness.unwrap_or_default())
    }

    /// The write age beyond which 99.9 % of reads are fresh, if there is one.
    pub fn visible_after(&self) -> Option<Span> {
        let mut stale = 0_u32;
        let mut total = 0_u32;
        let mut visible = None;
        // Scan from the highest age down, grouping reads of equal age.
        for age_group in self.0.chunk_by(|(age, _), (next_age, _)| age == next_age).rev() {
            total += age_group.len() as u32;
            stale += age_group.iter().filter(|(_, is_stale)| *is_stale).count() as u32;
            if f64::from(stale) <= MAX_STALE_RATIO * f64::from(total) {
                visible = Some(age_group[0].0);
            }
        }
        // If a key is written often, its latest write is always young, however long an older one has been invisible.
        visible.map(|age| age.max(self.1))
    }

    /// The age at the earliest read, if writes are visible by then. The true time is anywhere from zero to this.
    fn resolution(&self) -> Option<Span> {
        let youngest = self.0.first()?.0;
        (self.visible_after()? == youngest).then_some(youngest)
    }

    /// Mean age and share of fresh reads, in groups of about the same size. Reads of one age are in one group.
    pub fn points(&self) -> Vec<(f64, f64)> {
        let group_size = self.0.len().div_ceil(POINTS).max(1);
        let mut points = Vec::new();
        let mut rest = &self.0[..];
        while let Some((last, _)) = rest.get(group_size.min(rest.len()).wrapping_sub(1)) {
            let (group, later) = rest.split_at(rest.partition_point(|(age, _)| age <= last));
            points.push(freshness_point(group));
            rest = later;
        }
        points
    }
}

pub(super) fn time_to_visibility(facts: &EvaluationContext<'_>) -> Option<f64> {
    let ages = facts.get::<Ages>();
    if ages.resolution().is_some() && !is_worst_case(facts) {
        return Some(0.0);
    }
    ages.visible_after().map(Span::as_secs)
}

pub(super) fn resolution_note(facts: &EvaluationContext<'_>) -> Option<String> {
    let age = Unit::Seconds.print(facts.get::<Ages>().resolution()?.as_secs());
    Some(format!(
        "No read came sooner than {age} after a write of its key, so a shorter delay would not show. Fewer keys give earlier reads."
    ))
}

fn freshness_point(group: &[(Span, bool)]) -> (f64, f64) {
    let count = group.len() as f64;
    let age: u128 = group.iter().map(|(age, _)| u128::from(age.0)).sum();
    let fresh_count = group.iter().filter(|(_, is_stale)| !is_stale).count();
    (age as f64 / count / 1e9, fresh_count as f64 / count)
}

/// The freshness curve by the number of versions that a read is behind.
pub fn by_versions(reads: &[Read]) -> Vec<(f64, f64)> {
    // A read with no earlier acknowledged write cannot be stale.
    let behind: Vec<_> =
        reads.iter().filter(|read| read.age.is_some()).map(|read| read.behind).collect();
    let curve_point = |versions: &u32| {
        let count = behind.iter().filter(|behind| *behind < versions).count();
        (f64::from(*versions), count as f64 / behind.len() as f64)
    };
    if behind.is_empty() {
        return Vec::new();
    }
    (1..=CURVE_VERSIONS).map(|versions| curve_point(&versions)).collect()
}
