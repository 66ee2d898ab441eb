//! Describes the faults that a search can inject. Reports include this description because a confidence bound applies only to those faults.

use netsplit_base::unit::Unit;
use serde::Serialize;

use super::timeouts::Timeout;

/// The maximum number of names listed in one sentence.
const MAX_LISTED_NAMES: usize = 6;

/// A description of the faults that a search can inject: their number, kinds, targets and durations.
#[derive(Clone, PartialEq, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Coverage {
    /// The minimum and maximum number of faults injected into one run.
    pub faults: (u32, u32),
    /// Length of a run, in seconds.
    pub duration: f64,
    /// The kinds of fault that the search injects.
    pub kinds: Vec<String>,
    /// Names of the nodes that faults can target, one process per fault.
    pub nodes: Vec<String>,
    /// Names of the calls (caller-to-callee edges) whose network links faults can target.
    pub calls: Vec<String>,
    /// Length of the shortest and of the longest temporary fault, in seconds.
    pub lengths: (f64, f64),
    /// The scenario's timeouts and other durations that are shorter than some injected temporary fault, longest first.
    pub timeouts: Vec<TimeParameter>,
    /// The scenario's timeouts and other durations that no temporary fault exceeds, because the run is too short.
    pub timeouts_not_reached: Vec<TimeParameter>,
    /// Zones and regions that the search can take down entirely.
    pub zones: Vec<String>,
    /// Processes, zones and regions that the search can take down for the rest of a run, at most one per run.
    pub permanent: Vec<String>,
    /// SLOs and verdicts (built-in checks) that are evaluated only in runs whose faults leave the system time to recover.
    pub after_recovery: Vec<String>,
}

/// A duration setting of a scenario, such as a timeout.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct TimeParameter {
    /// The setting's dotted path in the scenario.
    pub path: String,
    /// The setting's value, in seconds.
    pub seconds: f64,
}

impl TimeParameter {
    pub(super) fn from_timeout(timeout: &Timeout) -> Self {
        Self { path: timeout.path.clone(), seconds: timeout.value.as_secs() }
    }
}

impl Coverage {
    /// Describes the sampled fault space as sentences for display.
    pub fn lines(&self) -> Vec<String> {
        let format_time = |seconds| Unit::Seconds.print(seconds);
        let duration = format_time(self.duration);
        let fault_count = match self.faults {
            (_, 0) => {
                return vec![format!(
                    "Each run simulates {duration} with a different seed and no injected faults."
                )];
            }
            (min, max) if min == max => max.to_string(),
            (min, max) => format!("{min} to {max}"),
        };
        let mut lines = vec![
            format!(
                "Each run simulates {duration} with a different seed. Random faults injected per run: {fault_count}."
            ),
            format!("Fault kinds: {}.", self.kinds.join(", ")),
            format!(
                "Faults are injected into individual instances of {}.",
                format_list(&self.nodes)
            ),
            format!(
                "Each temporary fault lasts between {} and {}.",
                format_time(self.lengths.0),
                format_time(self.lengths.1)
            ),
        ];
        let mut add_line = |label: &str, names: &[String], fallback: Option<&str>| {
            let text = (!names.is_empty()).then(|| format_list(names));
            lines.extend(text.as_deref().or(fallback).map(|text| format!("{label}: {text}.")));
        };
        let labels = |parameters: &[TimeParameter]| -> Vec<String> {
            let label = |parameter: &TimeParameter| {
                format!("{} ({})", parameter.path, format_time(parameter.seconds))
            };
            parameters.iter().map(label).collect()
        };
        add_line(
            "Timeouts that an injected fault can trigger (shorter than the longest fault)",
            &labels(&self.timeouts),
            None,
        );
        add_line(
            "Timeouts not tested (longer than every injected fault)",
            &labels(&self.timeouts_not_reached),
            None,
        );
        add_line("Calls targeted by network faults", &self.calls, None);
        add_line("Zone loss", &self.zones, Some("not tried, because all servers are in one zone"));
        add_line(
            "Permanent loss of a replica, at most one per run",
            &self.permanent,
            Some("not tried, because no node has a second replica"),
        );
        add_line(
            "Checks evaluated only if the last fault ends early enough for the system to recover",
            &self.after_recovery,
            None,
        );
        lines
    }
}

fn format_list(names: &[String]) -> String {
    let listed_names = names[..names.len().min(MAX_LISTED_NAMES)].join(", ");
    match names.len().saturating_sub(MAX_LISTED_NAMES) {
        0 => listed_names,
        omitted_count => format!("{listed_names} and {omitted_count} more"),
    }
}
