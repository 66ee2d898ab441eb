//! Caveats: the warnings and notices that qualify the results of a run.

use std::fmt;

use serde::{Deserialize, Serialize};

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
    /// A result relies on a safeguard that the model has built in, and that a real system may lack.
    AssumedSafeguard,
    /// A setting has no effect, or probably not the intended one.
    Setting,
    /// An SLO's threshold has no unit.
    BareThreshold,
    /// The main cause of a harm rests on a value that the scenario does not set.
    UnsetDefault,
    /// The measurement misses a fault or the steps of a transaction.
    NotExercised,
    /// An SLO on data passes, but the run has stale responses, lost writes or races that it does not cover.
    OutsideScope,
    /// No metric shows a cause.
    HiddenCause,
    /// The run depends on a simplification of the model.
    ModelLimit,
    /// An SLO passes on this seed, and fails on another.
    OtherSeeds,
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
        Caveat { code: self, slo: None, text }
    }
}

impl fmt::Display for CaveatCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// A warning on an SLO that the run meets, or a notice on a whole run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Caveat {
    /// The kind of caveat.
    pub code: CaveatCode,
    /// The SLO of a warning, as written.
    pub slo: Option<String>,
    /// The message.
    pub text: String,
}

impl Caveat {
    /// True if this is a warning on the SLO `slo` or, for `None`, a notice on the whole run.
    pub fn is_about(&self, slo: Option<&str>) -> bool {
        self.slo.as_deref() == slo
    }

    /// The caveat as an entry of a summary's `notices`; `None` for a truncation, which has a separate field.
    pub(crate) fn notice(&self) -> Option<String> {
        (self.code != CaveatCode::Truncated).then(|| match &self.slo {
            Some(slo) => format!("Warning for {slo}: {}", self.text),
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
