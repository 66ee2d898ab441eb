//! Chooses the loads to try. Utilisation predicts the limit, and runs on both sides of it decide.

/// Each doubling of the load has this many equal steps.
const STEPS_PER_DOUBLING: u32 = 4;

/// The load doubles at most this often, and only while a run has at most this many events.
const MAX_DOUBLINGS: u32 = 6;
const MAX_EVENTS: f64 = 3e6;

/// A design is expected to hold until its busiest resource is this full.
const MAX_UTILISATION: f64 = 0.95;

/// A try has at most four times the load that has passed, because a resource without a utilisation, such as a lock, may fill first.
const MAX_LEAP: u32 = 2 * STEPS_PER_DOUBLING;

/// One of the loads 1, 1.25, 1.5, 1.75, 2, 2.5, 3, 3.5, 4, 5 and so on, as multiples of the present load.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(super) struct Step(u32);

impl Step {
    /// Its multiple of the present load.
    pub(super) fn ratio(self) -> f64 {
        let fraction = f64::from(self.0 % STEPS_PER_DOUBLING) / f64::from(STEPS_PER_DOUBLING);
        f64::from(1_u32 << (self.0 / STEPS_PER_DOUBLING)) * (1.0 + fraction)
    }

    /// The next lower step that doubling and bisection would have tried.
    pub(super) fn rounder(self) -> Option<Self> {
        let stride = 1 << self.0.trailing_zeros().min(STEPS_PER_DOUBLING.ilog2());
        self.0.checked_sub(stride).map(Self)
    }
}

/// What the runs so far say about the limit. The present load passes.
#[derive(Default)]
pub(super) struct Bracket {
    passed: Step,
    failed: Option<Step>,
    /// The highest step that can run, if that is known.
    last_valid: Option<Step>,
    /// The number of tries that had to ignore the prediction.
    misses: u32,
}

impl Bracket {
    /// The highest step that has passed.
    pub(super) fn passed(&self) -> Step {
        self.passed
    }

    pub(super) fn pass(&mut self, step: Step) {
        self.passed = step;
    }

    pub(super) fn fail(&mut self, step: Step) {
        self.failed = Some(step);
    }

    /// Rules out a step that is invalid or truncated, with the rest of its doubling.
    pub(super) fn exclude(&mut self, Step(index): Step) {
        self.last_valid = Some(Step((index - 1) / STEPS_PER_DOUBLING * STEPS_PER_DOUBLING));
    }

    /// The step to try, given the utilisation and the events at [`Self::passed`]; `None` once the limit is known.
    pub(super) fn next(&mut self, utilisation: f64, events: u64) -> Option<Step> {
        let low = self.passed.0;
        let ceiling = self.failed.map_or_else(|| self.last_affordable(events), |it| it.0 - 1);
        let ceiling = self.last_valid.map_or(ceiling, |last| ceiling.min(last.0));
        if ceiling <= low {
            return None;
        }
        let growth = |index| Step(index).ratio() / self.passed.ratio();
        let fits = |index: &u32| growth(*index) * utilisation <= MAX_UTILISATION;
        let predicted = (low + 1..=low + MAX_LEAP).take_while(fits).last();
        // After a failure below the prediction, it tries the step below that once, and then bisects. Beyond the prediction, the stride doubles.
        let index = match predicted {
            Some(index) if self.failed.is_none() || index <= ceiling => index,
            Some(_) if self.misses == 0 && !fits(&(ceiling + 2)) => ceiling,
            Some(_) => low.midpoint(ceiling + 1),
            None => low + (1 << self.misses.min(STEPS_PER_DOUBLING.ilog2())),
        };
        self.misses += u32::from(predicted != Some(index));
        Some(Step(index.min(ceiling)))
    }

    /// The first doubling whose run is too large to double again.
    fn last_affordable(&self, events: u64) -> u32 {
        let events_at = |index| events as f64 * Step(index).ratio() / self.passed.ratio();
        let mut doublings = (1..MAX_DOUBLINGS).map(|count| count * STEPS_PER_DOUBLING);
        let last = doublings.find(|index| 2.0 * events_at(*index) > MAX_EVENTS);
        last.unwrap_or(MAX_DOUBLINGS * STEPS_PER_DOUBLING)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The loads that are tried if `limit` is the highest that passes, and the busiest resource is full at `capacity`.
    fn search(limit: f64, capacity: f64) -> (Bracket, Vec<f64>) {
        let (mut bracket, mut tried) = (Bracket::default(), Vec::new());
        while let Some(step) = bracket.next((bracket.passed().ratio() / capacity).min(1.0), 100) {
            tried.push(step.ratio());
            if step.ratio() <= limit {
                bracket.pass(step);
            } else {
                bracket.fail(step);
            }
        }
        (bracket, tried)
    }

    #[test]
    fn a_good_prediction_needs_one_run_on_each_side() {
        assert_eq!(search(3.2, 3.3).1, [3.0, 3.5]);
        assert_eq!(search(10.5, 11.0).1, [4.0, 10.0, 12.0]);
    }

    #[test]
    fn the_limit_does_not_depend_on_the_prediction() {
        for limit in (0..=24).map(Step) {
            for capacity in [0.5, 1.0, 2.2, 7.0, 30.0, f64::INFINITY] {
                let (bracket, tried) = search(limit.ratio(), capacity);
                assert_eq!(bracket.passed, limit, "{capacity}");
                assert_eq!(bracket.failed, (limit.0 < 24).then_some(Step(limit.0 + 1)));
                assert!(tried.len() <= 11, "{limit:?}, {capacity}: {tried:?}");
            }
        }
    }

    #[test]
    fn a_load_that_other_seeds_refute_falls_back_to_rounder_ones() {
        let steps = std::iter::successors(Some(Step(11)), |step| step.rounder());
        assert_eq!(steps.map(Step::ratio).collect::<Vec<_>>(), [7.0, 6.0, 4.0, 2.0, 1.0]);
    }
}
