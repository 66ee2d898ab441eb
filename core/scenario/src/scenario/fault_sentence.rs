//! Describes a fault in a sentence.

use netsplit_base::time::Span;

use super::{Chaos, Fault, FaultKind, Scope};

/// The duration of a one-way network partition that represents the loss of a single message.
pub const MESSAGE_LOSS: Span = Span(2000);

impl Fault {
    /// Describes the fault in a sentence without a full stop: `at 12 s db/1 crashes for 500 ms`.
    pub fn sentence(&self) -> String {
        let duration_text = match (&self.kind, self.lasts()) {
            (FaultKind::Flush(_) | FaultKind::Rollout(_) | FaultKind::Set(_), _) => String::new(),
            (FaultKind::Chaos(Chaos { lasts: None, .. }), _) | (_, None) => {
                " until the end of the run".to_owned()
            }
            (&FaultKind::Chaos(Chaos { lasts: Some(lasts), .. }), _) | (_, Some(lasts)) => {
                format!(" for {}", format_duration(lasts))
            }
        };
        let disabled_suffix = if self.is_enabled() { "" } else { " (disabled)" };
        format!(
            "at {} {}{duration_text}{disabled_suffix}",
            format_duration(self.at()),
            self.kind.description_clause()
        )
    }
}

impl FaultKind {
    fn description_clause(&self) -> String {
        let link_text = |from: &Option<Vec<String>>, to: &Option<Vec<String>>| match (from, to) {
            (Some(from), Some(to)) if from == to => format!("within {}", from.join(", ")),
            (Some(from), Some(to)) => format!("between {} and {}", from.join(", "), to.join(", ")),
            (Some(side), None) | (None, Some(side)) => format!("to and from {}", side.join(", ")),
            (None, None) => "on all links".to_owned(),
        };
        match self {
            Self::Crash(crash) => match (crash.target.split_once(':'), crash.scope) {
                (Some((kind @ ("zone" | "region"), name)), Scope::Process) => {
                    format!("every server in {kind} {name} is down and refuses connections")
                }
                (Some((kind @ ("zone" | "region"), name)), Scope::Host) => {
                    format!("{kind} {name} is down and unreachable")
                }
                (_, Scope::Process) => format!("{} crashes and refuses connections", crash.target),
                (_, Scope::Host) => format!("the host of {} is down and unreachable", crash.target),
            },
            Self::Restart(restart) => format!("{} restarts", restart.target),
            Self::Rollout(rollout) => format!("a rollout of {} starts", rollout.target),
            Self::Flush(flush) => format!("the cache {} is flushed", flush.target),
            Self::Outages(outages) => format!("{} fails and recovers at random", outages.target),
            Self::Chaos(chaos) => format!("random faults hit {}", chaos.targets.join(", ")),
            Self::Pause(pause) => format!("{} is paused", pause.target),
            Self::Slow(slow) => {
                format!("work on {} takes {} times as long", slow.target, slow.factor)
            }
            Self::Cut(cut) if cut.one_way => {
                let to = cut.to.as_ref().map_or("all other nodes".to_owned(), |to| to.join(", "));
                format!(
                    "a one-way network partition blocks messages from {} to {to}",
                    cut.from.join(", ")
                )
            }
            Self::Cut(cut) => format!(
                "a network partition blocks messages {}",
                link_text(&Some(cut.from.clone()), &cut.to)
            ),
            Self::Latency(latency) => {
                let links = link_text(&latency.from, &latency.to);
                format!("messages {links} take {} longer", format_duration(latency.add))
            }
            Self::Loss(loss) => format!(
                "{} of the messages {} are lost",
                loss.share,
                link_text(&loss.from, &loss.to)
            ),
            Self::Errors(errors) => format!("{} fails {} of requests", errors.target, errors.share),
            Self::Clock(clock) => {
                let direction = if clock.behind { "behind" } else { "ahead" };
                let offset = (clock.offset != Span::ZERO)
                    .then(|| format!("is {} {direction}", format_duration(clock.offset)));
                let rate =
                    (clock.rate != 1.0).then(|| format!("runs {} times as fast", clock.rate));
                let deviations: Vec<_> = offset.into_iter().chain(rate).collect();
                if deviations.is_empty() {
                    return format!("the clock of {} is correct", clock.target);
                }
                format!("the clock of {} {}", clock.target, deviations.join(" and "))
            }
            Self::Set(set) => format!("{} is set to {}", set.path, set.value),
        }
    }
}

/// Formats a duration with a space before its unit: `500 ms`.
fn format_duration(time: Span) -> String {
    let text = time.to_string();
    let unit_offset = text.find(|letter: char| letter.is_ascii_alphabetic());
    let (number, unit) = text.split_at(unit_offset.unwrap_or(text.len()));
    format!("{number} {unit}")
}
