//! The table as JSON. `super::baseline` reads it back.

use netsplit_analysis::weak_points::{Cell, CellHarm, Change, Explanation, LoadLimit, Untested};
use netsplit_engine::ENGINE;
use serde_json::{Value, json};

use super::Findings;
use crate::report::harm_json;

pub(super) fn report_json(findings: &Findings<'_>, gate_reasons: &[String]) -> Value {
    let (table, calm) = (findings.table(), findings.survey.calm());
    let traced = if findings.options.verbose { table.cells() } else { &[] };
    let causes = findings.explain(traced);
    let cells =
        table.cells().iter().enumerate().map(|(index, cell)| {
            cell_json(findings, cell, causes.get(index).and_then(Option::as_ref))
        });
    let slos = calm.objectives.iter().map(|slo| &slo.want);
    json!({
        "engine": ENGINE,
        "slos": slos.chain(calm.verdicts.iter().map(|verdict| &verdict.id)).collect::<Vec<_>>(),
        "cells": cells.collect::<Value>(),
        "load": load_json(&findings.load),
        "changes": findings.changes.iter().map(change_json).collect::<Value>(),
        "gate": gate_reasons,
        "caveats": findings.survey.caveats(),
    })
}

fn cell_json(findings: &Findings<'_>, cell: &Cell, cause: Option<&Explanation>) -> Value {
    let harm = |entry: &CellHarm| {
        let mut fields = harm_json(&entry.harm);
        fields["spreads"] = entry.spreads.into();
        fields["share"] = entry.share.into();
        fields
    };
    json!({
        "part": cell.incident.key.part.target(),
        "failure": cell.incident.key.failure,
        "state": cell.state,
        "weakness": cell.weakness,
        "words": cell.words,
        "text": cell.statement.to_string(),
        "cause": cause.map(|cause| cause.text.clone().stop().to_string()),
        "untested": cell.untested.map(Untested::advice),
        "seconds": cell.incident.timing.length.as_secs(),
        "seed": cell.seed,
        "broken": cell.broken,
        "harms": cell.harms.iter().map(harm).collect::<Value>(),
        "link": findings.link(cell),
    })
}

fn load_json(load: &LoadLimit) -> Value {
    json!({
        "holds": load.holds,
        "breaks": load.breaks,
        "fills": load.fills.as_ref().map(netsplit_scenario::sentence::Sentence::clause),
        "text": load.text.to_string(),
        "untested": load.untested,
    })
}

fn change_json(change: &Change) -> Value {
    json!({
        "text": change.text.to_string(),
        "gain": change.gain.to_string(),
        "cost": change.cost.as_ref().map(ToString::to_string),
        "set": change.set,
    })
}
