//! Compares the latency breakdowns of slow and typical requests.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Shape;
use netsplit_engine::recording::{Annotation, Step};
use netsplit_engine::simulation::lineage::Lineage;
use netsplit_scenario::cause::{Delay, Place};

use super::critical_path::TracedRun;
use super::{Explanation, Group, LatencyBreakdown, LatencyComponent, RequestSample, breakdown};
use crate::views::Viewer;
use netsplit_replay::figures::request::latency_category::{LatencyCategory, REST};

/// The maximum number of latency components to list. The rest are summed.
const MAX_COMPONENTS: usize = 8;

/// A process is named if it accounts for more than this fraction of a component's difference.
const DOMINANT_SHARE: f64 = 0.6;

/// A component above this fraction of the difference is described as "nearly all" of it.
const NEARLY_ALL_RATIO: f64 = 0.95;

/// A difference up to this fraction of the typical latency is negligible.
const NEGLIGIBLE_RATIO: f64 = 0.05;

/// The mean time of slow and of typical requests in one latency component, in seconds.
#[derive(Clone, Copy, Debug, Default)]
struct ComponentMeans {
    slow: f64,
    typical: f64,
}

impl ComponentMeans {
    /// The extra time of slow requests, in seconds.
    fn excess(self) -> f64 {
        self.slow - self.typical
    }

    /// The larger of the two means.
    fn larger_mean(self) -> f64 {
        self.slow.max(self.typical)
    }
}

/// Latency components, keyed by activity and location.
type LatencyComponents = SortedMap<(Delay, Place), ComponentMeans>;

impl Viewer {
    /// Compares the latency breakdowns of slow and typical requests. `steps` must cover the requests of both groups.
    pub fn why(&self, groups: &RequestSample, steps: &[Step]) -> LatencyBreakdown {
        self.latency_breakdown(&TracedRun::new(&self.plan, &self.recording, steps), groups)
    }

    /// Like [`Self::why`], and also explains failed requests and event delays.
    pub fn explain(&self, groups: &RequestSample, steps: &[Step]) -> Explanation {
        self.explain_with(groups, steps, Lineage::default(), &[])
    }

    pub(crate) fn explain_with(
        &self,
        groups: &RequestSample,
        steps: &[Step],
        lineage: Lineage,
        annotations: &[(Instant, Annotation)],
    ) -> Explanation {
        let traced_run =
            TracedRun::new(&self.plan, &self.recording, steps).with_lineage(lineage, annotations);
        Explanation {
            latency: self.latency_breakdown(&traced_run, groups),
            failures: groups.failure_sample.explain(&traced_run),
            events: groups.event_sample.explain(&traced_run),
        }
    }

    fn latency_breakdown(
        &self,
        traced_run: &TracedRun<'_>,
        groups: &RequestSample,
    ) -> LatencyBreakdown {
        let by_place = latency_components(traced_run, groups);
        let by_node = sum_by_node(&by_place, &self.plan.shape);
        let [slow, usual] = [&groups.slow_requests, &groups.typical_requests]
            .map(|group| summarise_group(traced_run, group));
        let description = if slow.mean - usual.mean > usual.mean * NEGLIGIBLE_RATIO {
            self.describe_difference(&by_place, &by_node, slow.mean - usual.mean)
        } else {
            "Slow requests take about as long as typical requests.".to_owned()
        };
        LatencyBreakdown {
            slow,
            usual,
            parts: self.describe_components(&by_node),
            says: description,
            shows: groups.query.heading(),
            shown: groups
                .waterfall_requests
                .iter()
                .filter_map(|request| self.waterfall(traced_run, *request))
                .collect(),
        }
    }

    /// Describes the largest components, and sums the rest into one entry.
    fn describe_components(&self, parts: &LatencyComponents) -> Vec<LatencyComponent> {
        let mut parts: Vec<_> = parts.iter().collect();
        sort::by(&mut parts, |(_, left), (_, right)| {
            right.larger_mean().total_cmp(&left.larger_mean())
        });
        let others = parts.split_off(parts.len().min(MAX_COMPONENTS));
        sort::by(&mut parts, |(_, left), (_, right)| right.slow.total_cmp(&left.slow));
        let mut components: Vec<LatencyComponent> = parts
            .into_iter()
            .map(|((delay, place), means)| LatencyComponent {
                spent: breakdown::category(*delay),
                says: breakdown::label(*delay, *place, &self.plan.shape),
                slow: means.slow,
                usual: means.typical,
            })
            .collect();
        if !others.is_empty() {
            components.push(LatencyComponent {
                spent: LatencyCategory::Rest,
                says: REST.to_owned(),
                slow: others.iter().map(|(_, means)| means.slow).sum(),
                usual: others.iter().map(|(_, means)| means.typical).sum(),
            });
        }
        components
    }

    /// Describes the largest difference, and names the process if one process causes most of it.
    fn describe_difference(
        &self,
        by_place: &LatencyComponents,
        by_node: &LatencyComponents,
        extra_latency: f64,
    ) -> String {
        let Some((&(delay, node), means)) = largest_difference(by_node.iter()) else {
            return String::new();
        };
        let shape = &self.plan.shape;
        let label = breakdown::label(delay, node, shape);
        let at_node = by_place.iter();
        let at_node = at_node
            .filter(|((activity, place), _)| *activity == delay && place.of_node(shape) == node);
        let process_note = match largest_difference(at_node) {
            Some(((_, Place::Process(process)), at_process))
                if at_process.excess() > means.excess() * DOMINANT_SHARE =>
            {
                let process = &shape.topology.processes[*process as usize].label;
                let is_named = label.ends_with(process.as_str());
                (!is_named).then(|| format!(", most of it at {process}"))
            }
            _ => None,
        };
        let process_note = process_note.unwrap_or_default();
        let [total, part] =
            [extra_latency, means.excess()].map(|seconds| Unit::Seconds.print(seconds));
        if means.excess() > extra_latency * NEARLY_ALL_RATIO {
            return format!(
                "Slow requests take {total} longer than typical requests. Nearly all of the extra latency is {label}{process_note}."
            );
        }
        format!(
            "Slow requests take {total} longer than typical requests. The largest part of the extra latency, {part}, is {label}{process_note}."
        )
    }
}

/// The part with the largest difference.
fn largest_difference<'a>(
    parts: impl Iterator<Item = (&'a (Delay, Place), &'a ComponentMeans)>,
) -> Option<(&'a (Delay, Place), &'a ComponentMeans)> {
    parts.max_by(|(_, left), (_, right)| left.excess().total_cmp(&right.excess()))
}

/// Mean time of both groups, by process and by call.
fn latency_components(traced_run: &TracedRun<'_>, groups: &RequestSample) -> LatencyComponents {
    let mut parts = LatencyComponents::new();
    let set_slow = |means: &mut ComponentMeans, seconds| means.slow = seconds;
    let set_usual = |means: &mut ComponentMeans, seconds| means.typical = seconds;
    for (group, set) in [
        (&groups.slow_requests, set_slow as fn(&mut ComponentMeans, f64)),
        (&groups.typical_requests, set_usual),
    ] {
        let mut sums: SortedMap<(Delay, Place), u128> = SortedMap::new();
        for segment in group.iter().flat_map(|request| traced_run.critical_path(*request)) {
            *sums.entry((segment.delay, segment.place)).or_default() +=
                u128::from(segment.duration.0);
        }
        for (component, sum) in sums {
            set(parts.entry(component).or_default(), mean_seconds(sum, group.len()));
        }
    }
    parts
}

/// Sums the components of each node's processes.
fn sum_by_node(by_place: &LatencyComponents, shape: &Shape) -> LatencyComponents {
    let mut by_node = LatencyComponents::new();
    for ((delay, place), at_place) in by_place {
        let means = by_node.entry((*delay, place.of_node(shape))).or_default();
        means.slow += at_place.slow;
        means.typical += at_place.typical;
    }
    by_node
}

fn summarise_group(traced_run: &TracedRun<'_>, requests: &[u32]) -> Group {
    let latency = |request: &u32| {
        let (from, to) = traced_run.request_time_range(*request);
        to - from
    };
    let sum = requests.iter().map(|request| u128::from(latency(request).0)).sum();
    Group {
        requests: requests.len() as u32,
        from: requests.iter().map(latency).min().unwrap_or_default().as_secs(),
        mean: mean_seconds(sum, requests.len()),
    }
}

fn mean_seconds(sum: u128, count: usize) -> f64 {
    sum as f64 / count.max(1) as f64 / 1e9
}
