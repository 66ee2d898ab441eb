//! Decides the exit code of `--fail-on-harm` and `--baseline`.

use netsplit_analysis::weak_points::{Cell, Incident, Untested, Weakness};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::ENGINE;

use super::Findings;
use super::baseline::Baseline;

/// What a build may fail on.
pub(super) struct Gate<'a> {
    /// The value of `--fail-on-harm`. An empty list selects the default kinds.
    pub(super) kinds: Option<&'a [Weakness]>,
    pub(super) baseline: Option<Baseline>,
}

/// The outcome of a gate.
pub(super) struct Decision {
    pub(super) outcome: CheckOutcome,
    /// Sentences that name what decides it.
    pub(super) reasons: Vec<String>,
}

impl Gate<'_> {
    fn selects(&self, kind: Weakness) -> bool {
        match self.kinds {
            Some(kinds @ [_, ..]) => kinds.contains(&kind),
            None if self.baseline.is_none() => false,
            _ => kind != Weakness::HardDependency,
        }
    }

    /// True if the loss of a lone zone, or of all instances of a node, has to be tried.
    pub(super) fn asks_for(&self, outage: &Incident) -> bool {
        self.kinds.is_some()
            && self.selects(outage.usual_weakness())
            && self.baseline.as_ref().is_none_or(|baseline| baseline.has(&outage.key))
    }

    pub(super) fn decide(&self, findings: &Findings<'_>) -> Decision {
        let table = findings.table();
        let cells = table.cells().iter().copied();
        let is_harmed =
            |cell: &&Cell| Weakness::ALL.iter().any(|it| self.selects(*it) && cell.has(*it));
        let is_open = |cell: &&Cell| {
            cell.untested.is_some_and(|reason| reason != Untested::Impossible)
                && Weakness::ALL.iter().any(|it| self.selects(*it) && cell.incident.may_show(*it))
                && self.baseline.as_ref().is_none_or(|it| !it.has_untested(&cell.incident.key))
        };
        let load = self.selects(Weakness::Bottleneck).then_some(&findings.load);
        let harmed = cells.clone().filter(is_harmed);
        let mut reasons: Vec<_> = if let Some(baseline) = &self.baseline {
            let worse = harmed.filter_map(|cell| baseline.regression(cell));
            worse.chain(load.and_then(|load| baseline.load_regression(load))).collect()
        } else {
            let harms = harmed.map(|cell| format!("Harm: {}", cell.statement));
            let load = load.filter(|load| load.is_weak());
            harms.chain(load.map(|load| format!("Harm: {}", load.text))).collect()
        };
        let is_load_open = self.baseline.as_ref().is_none_or(|it| it.load.holds.is_some());
        let is_undecided = cells.filter(is_open).count() > 0
            || is_load_open && load.is_some_and(|load| load.untested.is_some());
        let outcome = match (reasons.is_empty(), is_undecided) {
            (false, _) => CheckOutcome::No,
            (true, true) => CheckOutcome::Undecided,
            (true, false) => CheckOutcome::Yes,
        };
        if outcome == CheckOutcome::Undecided {
            reasons.push("Inconclusive: a selected experiment could not be tested.".to_owned());
        }
        if let Some(baseline) = &self.baseline {
            if outcome == CheckOutcome::Yes {
                reasons.push("Nothing is worse than in the baseline.".to_owned());
            }
            if baseline.engine != ENGINE {
                let old = &baseline.engine;
                reasons.push(format!("The baseline is of engine {old}, and this is engine {ENGINE}, whose results may differ."));
            }
        }
        Decision { outcome, reasons }
    }
}
