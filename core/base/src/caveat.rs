//! Caveats: the warnings and notices that qualify the results of a run.
//!
//! The evaluation of a run returns them beside its [`Summary`], whose released `notices` hold only their text. Code that receives just a summary
//! can group that text by SLO, with [`slo_warnings`] and [`run_notices`].

use std::fmt;

use serde::Serialize;

use crate::summary::{Holds, Summary};

/// The kind of a caveat. `docs/caveats.md` lists the codes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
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
    /// The caveat as a released notice; `None` for a truncation, which has a separate field.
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
pub fn slo_warnings(summary: &Summary, want: &str) -> Vec<String> {
    let has_passed = summary
        .objectives
        .iter()
        .any(|slo| slo.want == want && slo.holds == Holds::Yes);
    let prefix = warning_prefix(want);
    let notices = summary.notices.iter().filter(|_| has_passed);
    notices
        .filter_map(|notice| notice.strip_prefix(&prefix).map(str::to_owned))
        .collect()
}

/// The notices on a whole run.
pub fn run_notices(summary: &Summary) -> Vec<String> {
    let mut notices = summary.notices.clone();
    for slo in &summary.objectives {
        let prefix = warning_prefix(&slo.want);
        notices.retain(|notice| !notice.starts_with(&prefix));
    }
    notices
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::summary::ObjectiveResult;

    #[test]
    fn notices_are_plain_text_and_group_by_slo() {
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
        let lookalike = CaveatCode::ModelLimit.with("Warning for db: a label".to_owned());
        summary.notices.extend(warning.notice());
        summary.notices.extend(lookalike.notice());
        assert_eq!(summary.notices[0], "Warning for p99 <= 10: Few.");
        assert_eq!(slo_warnings(&summary, "p99 <= 1"), [""; 0]);
        assert_eq!(slo_warnings(&summary, "p99 <= 10"), [warning.text]);
        assert_eq!(run_notices(&summary), [lookalike.text]);
    }
}
