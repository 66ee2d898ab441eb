//! Queueing formulas, and a search for the resource limit that best explains how waiting time grows with load. Times are in seconds.

/// Caps the number of busy threads per replica, which bounds the search for a thread count.
const MAX_BUSY_THREADS: f64 = 1000.0;

/// The number of evenly spaced CPU shares that are tried.
const CPU_SHARE_STEPS: u32 = 20;

/// The resource that limits a replica's capacity.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Resource {
    /// A pool of this many threads, which are held during downstream calls.
    Threads(u32),
    /// One core, and the fraction of the self time that runs on it.
    Cpu(f64),
}

/// The demand on a node at one load level. Times are means, and include queueing.
#[derive(Clone, Copy, Debug)]
pub(super) struct Demand {
    /// Requests per second and replica.
    pub(super) rate_per_replica: f64,
    pub(super) replicas: f64,
    /// The time at the node, including its downstream calls.
    pub(super) total_time: f64,
    /// The squared coefficient of variation of `total_time`, at the lowest load.
    pub(super) variability: f64,
    /// The time at the node, excluding its downstream calls.
    pub(super) self_time: f64,
    /// The increase in `self_time` over the lowest load.
    pub(super) self_time_growth: f64,
    /// The standard error of `self_time_growth`.
    pub(super) growth_standard_error: f64,
}

impl Resource {
    /// Every thread count that could cause a visible wait at the highest load.
    pub(super) fn thread_candidates(peak_demand: &Demand) -> Vec<Self> {
        let busy_threads =
            (peak_demand.rate_per_replica * peak_demand.total_time).min(MAX_BUSY_THREADS);
        let max_threads = (busy_threads + 4.0 * busy_threads.sqrt()) as u32 + 1;
        (1..=max_threads).map(Self::Threads).collect()
    }

    pub(super) fn cpu_candidates() -> Vec<Self> {
        let share = |step| Self::Cpu(f64::from(step) / f64::from(CPU_SHARE_STEPS));
        (1..=CPU_SHARE_STEPS).map(share).collect()
    }

    /// Predicts the mean queueing time, given that the demand's times already include `observed_wait` of queueing. The result is infinite beyond
    /// saturation.
    fn predicted_wait(self, demand: &Demand, observed_wait: f64) -> f64 {
        match self {
            Self::Threads(threads) => {
                let service_time = (demand.total_time - observed_wait).max(1e-9);
                // Round-robin balancing makes the arrivals at a replica more regular.
                let variability = [1.0 / demand.replicas, demand.variability];
                queue_wait(threads, demand.rate_per_replica, service_time, variability)
            }
            Self::Cpu(share) => {
                // Processor sharing stretches work by 1 / (1 - utilisation).
                let work = share * (demand.self_time - observed_wait).max(0.0);
                let utilisation = demand.rate_per_replica * work;
                work * utilisation / (1.0 - utilisation).max(0.0)
            }
        }
    }

    /// The probability that a request waits for a thread.
    pub(super) fn wait_probability(self, demand: &Demand) -> f64 {
        match self {
            Self::Threads(threads) => erlang_c(
                threads,
                demand.rate_per_replica * (demand.total_time - demand.self_time_growth).max(0.0),
            ),
            Self::Cpu(_) => 0.0,
        }
    }

    /// Finds, by bisection, how much of the self time at the lowest load is queueing.
    pub(super) fn baseline_queue_time(self, baseline: &Demand) -> f64 {
        let (mut low, mut high) = (0.0, baseline.self_time);
        for _ in 0..20 {
            let middle = f64::midpoint(low, high);
            if self.predicted_wait(baseline, middle) > middle {
                low = middle;
            } else {
                high = middle;
            }
        }
        low
    }

    /// The candidate with the least squared error. Logarithms are compared, because a wait's error grows with the wait.
    pub(super) fn best_fit(
        candidates: Vec<Self>,
        baseline: &Demand,
        higher_loads: &[Demand],
    ) -> Option<Self> {
        let error = |resource: Option<Self>| -> f64 {
            let baseline_wait =
                resource.map_or(0.0, |resource| resource.baseline_queue_time(baseline));
            let squared_error = |demand: &Demand| {
                let wait = resource.map_or(0.0, |resource| {
                    resource.predicted_wait(demand, baseline_wait + demand.self_time_growth)
                });
                let [predicted, observed] = [wait - baseline_wait, demand.self_time_growth]
                    .map(|growth| libm::log(growth.max(0.0) + demand.growth_standard_error + 1e-9));
                (predicted - observed) * (predicted - observed)
            };
            higher_loads.iter().map(squared_error).sum()
        };
        let options = [None].into_iter().chain(candidates.into_iter().map(Some));
        let errors = options.map(|resource| (resource, error(resource)));
        errors.min_by(|(_, left), (_, right)| left.total_cmp(right))?.0
    }
}

/// The probability of waiting in an M/M/c queue. `offered_load` is the mean number of busy threads.
fn erlang_c(threads: u32, offered_load: f64) -> f64 {
    let erlang_b =
        |loss: f64, thread: u32| offered_load * loss / (f64::from(thread) + offered_load * loss);
    let blocking_probability = (1..=threads).fold(1.0, erlang_b);
    let utilisation = (offered_load / f64::from(threads)).min(1.0);
    blocking_probability / (1.0 - utilisation * (1.0 - blocking_probability))
}

/// The mean wait of a G/G/c queue: Erlang C with the Allen-Cunneen approximation and the Krämer and Langenbach-Belz correction. `arrival_scv` and
/// `service_scv` are squared coefficients of variation.
fn queue_wait(
    threads: u32,
    rate: f64,
    service_time: f64,
    [arrival_scv, service_scv]: [f64; 2],
) -> f64 {
    let offered_load = rate * service_time;
    let thread_count = f64::from(threads);
    let utilisation = offered_load / thread_count;
    if utilisation >= 1.0 {
        return f64::INFINITY;
    }
    let total_scv = arrival_scv + service_scv;
    let regularity = (1.0 - arrival_scv) * (1.0 - arrival_scv);
    let correction =
        libm::exp(-2.0 * (1.0 - utilisation) * regularity / (3.0 * utilisation * total_scv));
    erlang_c(threads, offered_load) * service_time / (thread_count - offered_load) * total_scv / 2.0
        * correction
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_wait_is_exact_for_two_classic_queues() {
        // M/M/2 at a utilisation of 1/2 waits 1/3 of a service time, and M/D/1 waits 1/2.
        assert!((queue_wait(2, 1.0, 1.0, [1.0, 1.0]) - 1.0 / 3.0).abs() < 1e-12);
        assert!((queue_wait(1, 0.5, 1.0, [1.0, 0.0]) - 0.5).abs() < 1e-12);
    }

    #[test]
    fn a_cpu_share_is_recovered_from_two_loads() {
        // 10 ms of work and 10 ms of sleep. The work takes 12.5 ms at 20/s, and 25 ms at 60/s.
        let demand = |rate, self_time| Demand {
            rate_per_replica: rate,
            replicas: 1.0,
            total_time: self_time,
            variability: 1.0,
            self_time,
            self_time_growth: self_time - 0.0225,
            growth_standard_error: 1e-4,
        };
        let lowest = demand(20.0, 0.0225);
        let higher = [demand(60.0, 0.035)];
        let best = Resource::best_fit(Resource::cpu_candidates(), &lowest, &higher);
        assert_eq!(best, Some(Resource::Cpu(0.5)));
    }
}
