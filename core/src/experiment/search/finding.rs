//! Findings of a search, in words.

use serde::Serialize;

use super::super::{catalogue, objective, summarise};
use super::faults;
use crate::link::Link;
use crate::params::{Issue, Issues};
use crate::plan::Goal;
use crate::scenario::{Fault, FaultKind, Scenario, Scope};
use crate::sort;
use crate::summary::Summary;
use crate::time::Span;

/// A scenario that breaks, as small as the search could make it.
#[derive(Clone, PartialEq, Debug)]
pub struct Finding {
    /// The objective or the verdict that is violated.
    pub want: String,
    /// The scenario, with its seed.
    pub link: Link,
    /// So many of its faults, from the first, were there before and were no subject of the search.
    pub spared: usize,
    /// Number of the other faults when it broke first.
    pub faults_at_first: usize,
    /// Runs that made it smaller.
    pub runs: u32,
}

/// A finding in words.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Told {
    /// The objective or the verdict that is violated.
    pub violated: String,
    /// One sentence on what was measured or checked.
    pub says: String,
    /// The evidence in one sentence, if a verdict has some that it does not say itself.
    pub evidence: Option<String>,
    /// The same measured or checked on the same seed without these faults.
    pub without: Option<String>,
    /// The moment to look at, in seconds.
    pub at: f64,
    /// The faults that it takes, one sentence each.
    pub faults: Vec<String>,
    /// Seed of the run.
    pub seed: u32,
    /// Link that opens the run at its evidence.
    pub link: String,
}

impl Finding {
    /// Runs it once more, and says what there is to see.
    ///
    /// # Errors
    /// Problems of the scenario; what was found has none.
    pub fn tell(&self) -> Result<Told, Issues> {
        let scenario = self.link.document.scenario()?;
        let summary = summarise(&self.link.document, self.link.seed)?;
        let verdict = summary.verdict(&self.want);
        let evidence = verdict.and_then(|verdict| verdict.evidence.as_ref());
        let at = evidence.map_or_else(
            || self.disturbed(&summary, &scenario),
            |evidence| evidence.at,
        );
        // The cursor stands behind what happened, on a whole millisecond.
        let at = (at * 1e3).ceil() / 1e3;
        let says = self.says(&summary)?;
        let evidence = evidence.map(|evidence| evidence.says.clone());
        let proof = evidence
            .is_some()
            .then(|| ("proof".to_owned(), self.want.clone()));
        let link = Link {
            at: Some(at),
            view: proof.into_iter().collect(),
            ..self.link.clone()
        };
        Ok(Told {
            violated: self.want.clone(),
            evidence: evidence.filter(|evidence| !says.contains(evidence)),
            says,
            without: self.without()?,
            at,
            faults: self.faults(),
            seed: self.link.seed,
            link: link.address(),
        })
    }

    fn says(&self, summary: &Summary) -> Result<String, Issues> {
        let goal = Goal::parse(&self.want, &catalogue()).map_err(Issue::whole)?;
        Ok(objective(&self.want, &goal, &summary.metrics, &summary.verdicts).says)
    }

    /// The same about the scenario without the faults that it takes: it may have been close.
    fn without(&self) -> Result<Option<String>, Issues> {
        let mut faults = faults(&self.link.document);
        if faults.len() <= self.spared {
            return Ok(None);
        }
        faults.truncate(self.spared);
        let mut document = self.link.document.clone();
        document.set("faults", faults.into())?;
        crate::experiment::drop_leftovers(&mut document);
        let summary = summarise(&document, self.link.seed)?;
        self.says(&summary).map(Some)
    }

    /// The middle of the first fault that it takes: an objective has no moment of its own.
    fn disturbed(&self, summary: &Summary, scenario: &Scenario) -> f64 {
        let spans = summary.faults.iter();
        let taken = spans.filter(|span| span.origin as usize >= self.spared);
        let first = taken.min_by(|one, other| one.from.total_cmp(&other.from));
        first.map_or_else(
            || scenario.first_moment(),
            |span| f64::midpoint(span.from, span.to),
        )
    }

    /// The middle of the first fault that it takes, in seconds.
    pub fn moment(&self) -> Option<f64> {
        let scenario = self.link.document.scenario().ok()?;
        let faults = scenario.faults.iter().skip(self.spared);
        let first = faults.min_by_key(|fault| fault.at())?;
        let lasts = first.lasts().unwrap_or_default();
        Some(first.at().as_secs() + lasts.as_secs() / 2.0)
    }

    /// The faults that it takes, one sentence each, in the order in which they begin.
    pub fn faults(&self) -> Vec<String> {
        // What was run can be read.
        let scenario = self.link.document.scenario();
        let scenario = scenario.as_deref().ok().into_iter();
        let taken = scenario.flat_map(|scenario| scenario.faults.iter().skip(self.spared));
        let mut taken: Vec<_> = taken.collect();
        sort::by_key(&mut taken, |fault| fault.at());
        taken.into_iter().map(Fault::sentence).collect()
    }
}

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
