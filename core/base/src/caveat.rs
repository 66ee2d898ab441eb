//! Caveats: the reasons why an SLO that a run meets has not passed, and the notices on a whole run.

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
    /// An SLO's threshold has no unit, or is beyond 100 %.
    BareThreshold,
    /// The main cause of a harm rests on a value that the scenario does not set.
    UnsetDefault,
    /// The measurement misses a fault or the steps of a transaction.
    NotExercised,
    /// The run has a race that the checks of its stores cannot see.
    OutsideScope,
    /// The settings of a node cannot give the guarantee.
    WeakSettings,
    /// A latency omits work that has failed.
    UncountedFailures,
    /// No metric shows a cause.
    HiddenCause,
    /// The run depends on a simplification of the model.
    ModelLimit,
    /// An SLO is met on this seed, and missed on another.
    OtherSeeds,
    /// No further seed has been tried yet.
    Pending,
    /// All seeds together have too few requests to decide an SLO.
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

/// A warning, which says why an SLO that the run meets has not passed, or a notice on a whole run.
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
