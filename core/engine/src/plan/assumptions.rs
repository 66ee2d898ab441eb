//! The guesses that the results of a plan depend on.

/// Warnings about guessed inputs that a scenario's results depend on, such as default prices. Each warning is display text
/// that says how to replace the guess.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Assumptions {
    /// A warning that the imported scenario did not match the traces it was fitted to; `None` if no mismatch is recorded.
    pub fit: Option<String>,
    /// A warning that a node whose capacity the importer guessed receives clearly more load than in the imported traces.
    ///
    /// If this is `Some`, metric SLOs that would otherwise pass are reported as inconclusive.
    pub capacity: Option<String>,
    /// A warning that the result depends on a role that the importer guessed. If this is `Some`, SLOs that would otherwise pass are inconclusive.
    pub roles: Option<String>,
    /// A warning that lists the SLOs chosen by the importer rather than by the user, if any.
    pub slos: Option<String>,
    /// A warning that the cost estimate uses default prices; `None` if it uses none.
    pub prices: Option<String>,
    /// The texts of the SLOs that the importer chose.
    pub assumed_slos: Vec<String>,
}

impl Assumptions {
    /// True if the SLO with the text `want` was chosen by the importer rather than by the user.
    pub fn is_assumed_slo(&self, want: &str) -> bool {
        self.assumed_slos.iter().any(|slo| slo == want)
    }

    /// The warnings to show with any SLO result. For a cost result, also show [`Self::prices`].
    pub fn caveats(&self) -> Vec<String> {
        let warnings = [&self.fit, &self.capacity, &self.roles, &self.slos];
        warnings.into_iter().flatten().cloned().collect()
    }
}
