//! Describes a fault in a sentence.

use netsplit_base::time::Span;

use super::{Fault, FaultKind, Scope};

impl Fault {
    /// The fault in a sentence without a full stop: `at 12 s db/1 crashes for 500 ms`.
    pub fn sentence(&self) -> String {
        let lasts = match (&self.kind, self.lasts()) {
            (FaultKind::Flush(_), _) => String::new(),
            (_, Some(lasts)) => format!(" for {}", spaced(lasts)),
            (_, None) => " until the end".to_owned(),
        };
        format!("at {} {}{lasts}", spaced(self.at()), self.kind.clause())
    }
}

impl FaultKind {
    fn clause(&self) -> String {
        let between = |from: &Option<Vec<String>>, to: &Option<Vec<String>>| match (from, to) {
            (Some(from), Some(to)) if from == to => format!("within {}", from.join(", ")),
            (Some(from), Some(to)) => format!("between {} and {}", from.join(", "), to.join(", ")),
            (Some(one), None) | (None, Some(one)) => format!("from and to {}", one.join(", ")),
            (None, None) => "between all".to_owned(),
        };
        match self {
            Self::Crash(crash) => match (crash.target.split_once(':'), crash.scope) {
                (Some((kind @ ("zone" | "region"), name)), Scope::Process) => {
                    format!("every server in {kind} {name} is down and refuses connections")
                }
                (Some((kind @ ("zone" | "region"), name)), Scope::Host) => {
                    format!("{kind} {name} is down and silent")
                }
                (_, Scope::Process) => format!("{} crashes and refuses connections", crash.target),
                (_, Scope::Host) => format!("the host of {} is gone and silent", crash.target),
            },
            Self::Restart(restart) => format!("{} restarts", restart.target),
            Self::Rollout(rollout) => format!("{} is replaced", rollout.target),
            Self::Flush(flush) => format!("{} forgets all that it keeps", flush.target),
            Self::Outages(outages) => format!("{} fails now and then", outages.target),
            Self::Chaos(chaos) => format!("random faults hit {}", chaos.targets.join(", ")),
            Self::Pause(pause) => format!("{} stands still", pause.target),
            Self::Slow(slow) => format!(
                "{} takes {} times as long for its work",
                slow.target, slow.factor
            ),
            Self::Cut(cut) if cut.one_way => {
                let to = cut
                    .to
                    .as_ref()
                    .map_or("the rest".to_owned(), |to| to.join(", "));
                format!("no message passes from {} to {to}", cut.from.join(", "))
            }
            Self::Cut(cut) => format!(
                "no message passes {}",
                between(&Some(cut.from.clone()), &cut.to)
            ),
            Self::Latency(latency) => {
                let between = between(&latency.from, &latency.to);
                format!("messages {between} take {} longer", spaced(latency.add))
            }
            Self::Loss(loss) => format!(
                "{} of the messages {} are lost",
                loss.share,
                between(&loss.from, &loss.to)
            ),
            Self::Errors(errors) => format!(
                "{} answers {} of the requests with an error",
                errors.target, errors.share
            ),
            Self::Clock(clock) => {
                let direction = if clock.behind { "behind" } else { "ahead" };
                let offset = (clock.offset != Span::ZERO)
                    .then(|| format!("is {} {direction}", spaced(clock.offset)));
                let rate =
                    (clock.rate != 1.0).then(|| format!("runs {} times as fast", clock.rate));
                let wrong: Vec<_> = offset.into_iter().chain(rate).collect();
                format!("the clock of {} {}", clock.target, wrong.join(" and "))
            }
            Self::Set(set) => format!("{} becomes {}", set.path, set.value),
        }
    }
}

/// A time as it is read: `500 ms`.
fn spaced(time: Span) -> String {
    let text = time.to_string();
    let unit = text.find(|letter: char| letter.is_ascii_alphabetic());
    let (number, unit) = text.split_at(unit.unwrap_or(text.len()));
    format!("{number} {unit}")
}
