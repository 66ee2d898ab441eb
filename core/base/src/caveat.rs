//! Caveats: the warnings and notices that qualify the results of a run.
//!
//! The released [`Summary`] can hold them only as strings. Each of its `notices` therefore ends in a tag, `[CODE]` or `[CODE, SLO N]`,
//! from which [`Caveat::all_of`] restores the typed value. No other module reads these strings.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::summary::{Holds, Summary};

/// The kind of a caveat. `docs/caveats.md` lists the codes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CaveatCode {
    /// A resource limit ended the run.
    Truncated,
    /// The page's resource limits would end the run.
    PageLimit,
    /// Only some requests were recorded.
    Sampled,
    /// A result depends on a guessed input.
    Assumption,
    /// A setting has no effect, or probably not the intended one.
    Setting,
    /// An SLO's threshold has no unit.
    BareThreshold,
    /// The main cause of a harm rests on a value that the scenario does not set.
    UnsetDefault,
    /// The measurement misses a fault or the steps of a transaction.
    NotExercised,
    /// No metric shows a cause.
    HiddenCause,
    /// The run depends on a simplification of the model.
    ModelLimit,
    /// Too few requests confirm an SLO.
    SmallSample,
    /// The run has not reached a steady state.
    GrowingBacklog,
    /// Closed-loop users were blocked.
    CoordinatedOmission,
}

impl CaveatCode {
    /// A caveat of this kind on a whole run.
    pub fn with(self, text: String) -> Caveat {
        Caveat {
            code: self,
            slo: None,
            text,
        }
    }
}

impl fmt::Display for CaveatCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// A warning on an SLO that the run meets, or a notice on a whole run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Caveat {
    /// The kind of caveat.
    pub code: CaveatCode,
    /// The SLO of a warning, as written.
    pub slo: Option<String>,
    /// The message.
    pub text: String,
}

/// The words with which a released notice introduces a warning.
fn warning_prefix(slo: &str) -> String {
    format!("Warning for {slo}: ")
}

impl Caveat {
    /// The caveats of a run, apart from its truncation. A notice that a program has added without a tag counts as a `Setting`.
    pub fn all_of(summary: &Summary) -> Vec<Self> {
        let restore = |notice: &String| {
            Self::decode(notice, summary)
                .unwrap_or_else(|| CaveatCode::Setting.with(notice.clone()))
        };
        summary.notices.iter().map(restore).collect()
    }

    /// Stores this caveat in a summary that has its SLO.
    pub fn add_to(&self, summary: &mut Summary) {
        let mut slos = summary.objectives.iter();
        let index = slos.position(|slo| Some(&slo.want) == self.slo.as_ref());
        let slo = index.map_or_else(String::new, |index| format!(", SLO {}", index + 1));
        summary.notices.extend(
            self.notice()
                .map(|text| format!("{text} [{}{slo}]", self.code)),
        );
    }

    fn decode(notice: &str, summary: &Summary) -> Option<Self> {
        let (text, tag) = notice.strip_suffix(']')?.rsplit_once(" [")?;
        let (code, slo) = match tag.split_once(", SLO ") {
            Some((code, number)) => {
                let index = number.parse::<usize>().ok()?.checked_sub(1)?;
                (code, Some(summary.objectives.get(index)?.want.clone()))
            }
            None => (tag, None),
        };
        let start = slo.as_deref().map_or(0, |slo| warning_prefix(slo).len());
        Some(Self {
            code: serde_json::from_value(code.into()).ok()?,
            text: text.get(start..)?.to_owned(),
            slo,
        })
    }

    /// The caveat as a released notice, without a tag; `None` for a truncation, which has a separate field.
    pub fn notice(&self) -> Option<String> {
        (self.code != CaveatCode::Truncated).then(|| match &self.slo {
            Some(slo) => warning_prefix(slo) + &self.text,
            None => self.text.clone(),
        })
    }
}

/// The message, followed by the code in brackets.
impl fmt::Display for Caveat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} [{}]", self.text, self.code)
    }
}

/// The reasons why the pass of the SLO `want` may mislead.
pub fn slo_warnings(summary: &Summary, want: &str) -> Vec<Caveat> {
    let has_passed = summary
        .objectives
        .iter()
        .any(|slo| slo.want == want && slo.holds == Holds::Yes);
    let mut caveats = Caveat::all_of(summary);
    caveats.retain(|caveat| has_passed && caveat.slo.as_deref() == Some(want));
    caveats
}

/// The caveats on a whole run.
pub fn run_notices(summary: &Summary) -> Vec<Caveat> {
    let mut caveats = Caveat::all_of(summary);
    caveats.retain(|caveat| caveat.slo.is_none());
    caveats
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::summary::ObjectiveResult;

    #[test]
    fn a_summary_restores_caveats_whatever_their_wording() {
        let passed_slo = |want: &str| ObjectiveResult {
            want: want.to_owned(),
            holds: Holds::Yes,
            says: String::new(),
        };
        let mut summary = Summary {
            objectives: vec![passed_slo("p99 <= 1"), passed_slo("p99 <= 10")],
            ..Summary::default()
        };
        let warning = Caveat {
            slo: Some("p99 <= 10".to_owned()),
            ..CaveatCode::SmallSample.with("Few.".to_owned())
        };
        let lookalike = CaveatCode::ModelLimit
            .with("Warning for p99 <= 1: a label [sampled, SLO 1]".to_owned());
        warning.add_to(&mut summary);
        lookalike.add_to(&mut summary);
        assert_eq!(slo_warnings(&summary, "p99 <= 1"), []);
        assert_eq!(slo_warnings(&summary, "p99 <= 10"), [warning]);
        assert_eq!(run_notices(&summary), [lookalike]);
    }
}
