//! The CPU of a service: parameters, checks, metrics and charts.

use netsplit_base::params::{Issues, Path, declare};
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimeAxis,
    checked_ratio, ratio,
};
use netsplit_engine::plan::{CpuSettings, Plan};
use netsplit_engine::recording::CpuUsage;

declare! {
    /// The CPU of each replica. The `work` steps of its requests share the cores equally (processor sharing).
    pub struct Cpu {
        /// Number of CPU cores per replica. By default, a replica has 4 cores, or more if its CPU `request` or `limit` exceeds 4 cores.
        cores: Option<u32> = None, in 1.0..=1024.0;
        /// Kubernetes CPU request per replica, in cores (0.2 equals 200m). The autoscaler measures CPU utilisation as a percentage of
        /// the CPU request. The CPU request does not affect how fast a replica runs. The CPU request defaults to the CPU limit, or to
        /// the number of cores if there is no limit.
        request: Option<f64> = None, in 0.001..=1024.0;
        /// CPU limit per replica, in cores (CFS quota). A replica that uses up its CPU quota (`limit` times `period`) is throttled
        /// until the next period begins. Unlimited if omitted.
        limit: Option<f64> = None, in 0.001..=1024.0;
        /// CFS period: the interval at which the Linux scheduler refills a replica's CPU quota.
        period: Span = Span::from_millis(100), in 0.001..=1.0, @fixed;
    }
}

impl Cpu {
    pub(super) fn settings(&self) -> CpuSettings {
        let needed_cores = self.limit.or(self.request).unwrap_or(0.0).ceil() as u32;
        let cores = self.cores.unwrap_or(needed_cores.max(4));
        let requested_cores = self.request.or(self.limit).unwrap_or(f64::from(cores));
        CpuSettings::new(cores, requested_cores, self.limit, self.period)
    }

    pub(super) fn check(&self, path: &Path, issues: &mut Issues) {
        for (name, max) in [("limit", self.limit), ("cores", self.cores.map(f64::from))] {
            if let Some((request, max)) = self.request.zip(max)
                && request > max
            {
                let problem = format!(
                    "expected a CPU request of at most {max} (the value of `{name}`), found {request}"
                );
                issues.add(&path.child("request"), problem);
            }
        }
    }
}

/// CPU utilisation and throttling.
pub(in crate::node_kinds) const CPU: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "cpu_utilisation",
            name: "CPU utilisation",
            unit: Unit::Share,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "CPU utilisation: the CPU time used in the measurement window, as a percentage of the CPU time available to the running replicas. A replica's available CPU is its CPU limit or its number of cores, whichever is lower. If several services have `cpu` settings, the highest CPU utilisation is reported.",
            applies: has_cpu,
            measure: |facts| highest_ratio(facts, utilisation).map(|(_, value)| value),
            note: |facts| highest_node_note(facts, utilisation),
        },
        MetricDefinition {
            id: "throttled_periods",
            name: "Throttled periods",
            unit: Unit::Share,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "CPU throttling: the percentage of active CFS periods in which a replica hit its CPU limit (nr_throttled / nr_periods), in the measurement window. If several services have `cpu` settings, the highest throttling percentage is reported. A service without a CPU limit is never throttled.",
            applies: has_cpu,
            measure: |facts| Some(highest_ratio(facts, throttling).map_or(0.0, |(_, value)| value)),
            note: |facts| highest_node_note(facts, throttling),
        },
    ],
    charts: &[
        ChartDefinition {
            id: "cpu",
            title: "CPU utilisation",
            unit: Unit::Share,
            applies: has_cpu,
            lines: |facts| ratio_lines(facts, utilisation),
        },
        ChartDefinition {
            id: "cpu-throttling",
            title: "Throttled periods",
            unit: Unit::Share,
            applies: has_limit,
            lines: |facts| ratio_lines(facts, throttling),
        },
    ],
    ..Observer::NONE
};

/// A function that extracts the numerator and denominator of a ratio from CPU usage.
type RatioExtractor = fn(&CpuUsage) -> (u64, u64);

fn utilisation(usage: &CpuUsage) -> (u64, u64) {
    (usage.used.0, usage.available.0)
}

fn throttling(usage: &CpuUsage) -> (u64, u64) {
    (usage.throttled, usage.periods)
}

fn has_cpu(plan: &Plan) -> bool {
    plan.settings[0].nodes.iter().any(|node| node.cpu.is_some())
}

fn has_limit(plan: &Plan) -> bool {
    let mut nodes = plan.settings.iter().flat_map(|settings| &settings.nodes);
    nodes.any(|node| node.cpu.is_some_and(|cpu| cpu.quota.is_some()))
}

/// The node with the highest ratio in the measurement window. The ratio is capped at 1, because the window's edges may split a CFS period.
fn highest_ratio(facts: &EvaluationContext<'_>, ratio_of: RatioExtractor) -> Option<(u16, f64)> {
    let values = facts.recording.cpus.iter().filter_map(|(node, series)| {
        let (numerator, denominator) = ratio_of(&series.window);
        Some((*node, checked_ratio(numerator.min(denominator), denominator)?))
    });
    values.max_by(|a, b| a.1.total_cmp(&b.1))
}

fn highest_node_note(facts: &EvaluationContext<'_>, ratio_of: RatioExtractor) -> Option<String> {
    let (node, _) = highest_ratio(facts, ratio_of).filter(|_| facts.recording.cpus.len() > 1)?;
    let label = &facts.plan.shape.topology.nodes[node as usize].label;
    Some(format!("Highest at {label}."))
}

fn ratio_lines(facts: &EvaluationContext<'_>, ratio_of: RatioExtractor) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let lines = facts.recording.cpus.iter().map(|(node, series)| {
        let bin = |index: usize| series.bins.get(index).map_or((0, 0), ratio_of);
        let values = time_axis.moments().map(|moment| {
            let denominator = time_axis.sum(moment, |index| bin(index).1);
            ratio(time_axis.sum(moment, |index| bin(index).0).min(denominator), denominator)
        });
        let label = &facts.plan.shape.topology.nodes[*node as usize].label;
        Line::new(label, values.collect::<Vec<_>>())
    });
    lines.collect()
}
