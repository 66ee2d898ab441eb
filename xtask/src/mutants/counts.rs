//! Numbers of mutants by result.

use crate::TaskResult;
use serde_json::Value;
use std::fs;
use std::path::Path;

/// Numbers of mutants by result.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
pub(super) struct MutantCounts {
    /// Mutants for which a test failed or timed out.
    caught: f64,
    /// Mutants for which all tests passed.
    missed: f64,
    /// Mutants that do not compile, which say nothing about tests.
    unviable: f64,
}

impl MutantCounts {
    /// Reads the results of cargo-mutants.
    pub(super) fn read(file: &Path) -> TaskResult<Self> {
        let text = fs::read_to_string(file).map_err(|cause| {
            format!(
                "{} cannot be read ({cause}): is there anything to change in these files?",
                file.display()
            )
        })?;
        let outcomes: Value = serde_json::from_str(&text)
            .map_err(|cause| format!("{} is not JSON: {cause}", file.display()))?;
        Ok(Self::parse_outcomes(&outcomes))
    }

    fn parse_outcomes(outcomes: &Value) -> Self {
        let count = |name: &str| outcomes[name].as_f64().unwrap_or(0.0);
        Self {
            caught: count("caught") + count("timeout"),
            missed: count("missed"),
            unviable: count("unviable"),
        }
    }

    /// Adds two sets of counts.
    pub(super) fn plus(self, others: &Self) -> Self {
        Self {
            caught: self.caught + others.caught,
            missed: self.missed + others.missed,
            unviable: self.unviable + others.unviable,
        }
    }

    /// The counts after a second pass, in which `missed` mutants still survived.
    pub(super) fn after_second_pass(self, missed: usize) -> Self {
        let missed = missed as f64;
        let caught = self.caught + self.missed - missed;
        Self { caught, missed, ..self }
    }

    /// The mutation score: the ratio of caught mutants among those that compile.
    pub(super) fn score(&self) -> f64 {
        let viable = self.caught + self.missed;
        if viable == 0.0 { 1.0 } else { self.caught / viable }
    }

    /// The counts as a sentence.
    pub(super) fn describe(&self) -> String {
        format!(
            "{} noticed, {} missed, {} do not compile: {:.1} %",
            self.caught,
            self.missed,
            self.unviable,
            self.score() * 100.0
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const FIRST_PASS: MutantCounts = MutantCounts { caught: 8.0, missed: 2.0, unviable: 10.0 };

    #[test]
    fn a_timed_out_mutant_counts_as_caught() {
        let outcomes =
            json!({ "total_mutants": 20, "caught": 7, "timeout": 1, "missed": 2, "unviable": 10 });
        assert_eq!(MutantCounts::parse_outcomes(&outcomes), FIRST_PASS);
    }

    #[test]
    fn mutants_caught_in_the_second_pass_are_not_missed() {
        assert_eq!(
            FIRST_PASS.after_second_pass(1).describe(),
            "9 noticed, 1 missed, 10 do not compile: 90.0 %"
        );
    }

    #[test]
    fn the_score_is_full_without_viable_mutants() {
        assert_eq!(MutantCounts::default().score(), 1.0);
    }
}
