//! The fault space of a search, for reports: a confidence bound holds for this space only.

use netsplit_base::unit::Unit;
use serde::Serialize;

use super::timeouts::Timeout;

/// The most names that a sentence lists.
const MAX_LISTED: usize = 6;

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
    pub(super) fn of(timeout: &Timeout) -> Self {
        Self {
            path: timeout.path.clone(),
            seconds: timeout.value.as_secs(),
        }
    }
}

impl Coverage {
    /// Describes the sampled fault space as sentences for display.
    pub fn lines(&self) -> Vec<String> {
        let time = |seconds| Unit::Seconds.print(seconds);
        let duration = time(self.duration);
        let count = match self.faults {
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
                "Each run simulates {duration} with a different seed. Random faults injected per run: {count}."
            ),
            format!("Fault kinds: {}.", self.kinds.join(", ")),
            format!(
                "Faults are injected into individual instances of {}.",
                format_list(&self.nodes)
            ),
            format!(
                "Each temporary fault lasts between {} and {}.",
                time(self.lengths.0),
                time(self.lengths.1)
            ),
        ];
        let mut add = |label: &str, names: &[String], otherwise: Option<&str>| {
            let text = (!names.is_empty()).then(|| format_list(names));
            lines.extend(
                text.as_deref()
                    .or(otherwise)
                    .map(|text| format!("{label}: {text}.")),
            );
        };
        let times = |parameters: &[TimeParameter]| -> Vec<String> {
            let named = |parameter: &TimeParameter| {
                format!("{} ({})", parameter.path, time(parameter.seconds))
            };
            parameters.iter().map(named).collect()
        };
        add(
            "Timeouts that an injected fault can trigger (shorter than the longest fault)",
            &times(&self.timeouts),
            None,
        );
        add(
            "Timeouts not tested (longer than every injected fault)",
            &times(&self.timeouts_not_reached),
            None,
        );
        add("Calls targeted by network faults", &self.calls, None);
        add(
            "Zone loss",
            &self.zones,
            Some("not tried, because all servers are in one zone"),
        );
        add(
            "Permanent loss of a replica, at most one per run",
            &self.permanent,
            Some("not tried, because no node has a second replica"),
        );
        add(
            "Checks evaluated only if the last fault ends early enough for the system to recover",
            &self.after_recovery,
            None,
        );
        lines
    }
}

fn format_list(names: &[String]) -> String {
    let shown = names[..names.len().min(MAX_LISTED)].join(", ");
    match names.len().saturating_sub(MAX_LISTED) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}
