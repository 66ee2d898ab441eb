//! The faults, sliders and load changes that may trigger a failure, and their sentences.

use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_scenario::scenario::fault_clause::{FaultClause, period};
use netsplit_scenario::scenario::part_slider::{PartSlider, fault_values};
use netsplit_scenario::scenario::{Document, Open, Workload};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Quantity, Sentence};
use serde_json::Value;

use crate::guidance::advisor::system::parameter_path;

/// The most faults of one sentence that get a clause each.
const MAX_LISTED: usize = 3;

/// A fault, the raised slider of a part, or a load change.
pub(in crate::diagnosis) struct Suspect {
    /// The path, or the slider's name.
    pub(in crate::diagnosis) path: String,
    /// What it does, without its time.
    pub(super) clause: FaultClause,
    time: Sentence,
    /// The opening of a sentence about its consequences.
    pub(super) occasion: Sentence,
    /// The setting that switches it off.
    pub(in crate::diagnosis) removal: (String, Value),
    /// The index among the scenario's faults; `None` for a load change.
    pub(in crate::diagnosis) fault: Option<u32>,
    /// The time ranges in which it is active, in seconds.
    pub(in crate::diagnosis) periods: Vec<(f64, f64)>,
    /// The target of a fault, as written.
    pub(in crate::diagnosis) target: Value,
    /// The settings that equal faults share.
    signature: Option<Value>,
}

impl Suspect {
    /// True for two measured faults that differ only in their start, and in the replica of a service that they hit.
    pub(in crate::diagnosis) fn equals(&self, other: &Self) -> bool {
        self.signature.is_some() && self.signature == other.signature
    }
}

/// The faults that were active in a run, the raised sliders, and the changes of load.
pub(in crate::diagnosis) fn of(
    document: &Document,
    summary: &Summary,
    plan: &Plan,
) -> Option<Vec<Suspect>> {
    let scenario = document.scenario().ok()?;
    let names = Names(&plan.shape.topology);
    let of_fault = |index: usize, path: String, periods: Vec<(f64, f64)>, signature| {
        let clause = FaultClause::of(&scenario, index, names);
        let from = periods.iter().map(|(from, _)| *from).fold(f64::INFINITY, f64::min);
        let to = periods.iter().map(|(_, to)| *to).fold(from, f64::max);
        Suspect {
            path,
            time: period(from, if clause.is_event { from } else { to }, summary.duration),
            occasion: sentence![if clause.is_event { "after" } else { "while" }, clause.text],
            clause,
            removal: (format!("faults.{index}.enabled"), false.into()),
            fault: Some(index as u32),
            periods,
            target: document.value()["faults"][index]["target"].clone(),
            signature,
        }
    };
    let mut suspects = Vec::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        let spans = summary.faults.iter();
        let active = spans.filter(|span| span.origin as usize == index && span.is_ever_active());
        let periods: Vec<_> = active.map(|span| (span.from, span.to)).collect();
        if let Some(&(from, to)) = periods.first() {
            let is_measured = summary.window.0 < to && from < summary.window.1;
            let signature = signature(document.value(), index).filter(|_| is_measured);
            suspects.push(of_fault(
                index,
                fault.path(index).as_str().to_owned(),
                periods,
                signature,
            ));
        }
    }
    for (index, entry) in fault_values(document).chunks(1).enumerate() {
        if let Some((slider, _)) = PartSlider::raised(entry).pop() {
            suspects.push(of_fault(index, slider.name(), vec![(0.0, summary.duration)], None));
        }
    }
    for (client, workload) in &scenario.workload {
        if let Workload::Open(open) = workload {
            suspects.extend(load_changes((client, open), names, summary.duration));
        }
    }
    Some(suspects)
}

fn signature(scenario: &Value, index: usize) -> Option<Value> {
    let fault = &scenario["faults"][index];
    let mut settings = fault.as_object()?.clone();
    settings.remove("name");
    settings.remove("at");
    if let Some((node, _)) = fault["target"].as_str().and_then(|target| target.rsplit_once('/'))
        && scenario["nodes"][node]["kind"] == "service"
    {
        settings.insert("target".to_owned(), format!("{node}/1").into());
    }
    Some(settings.into())
}

fn load_changes((client, open): (&str, &Open), names: Names<'_>, end: f64) -> Vec<Suspect> {
    let spike = open.spike.iter().map(|spike| {
        ("spike", "spikes", spike.rate, [spike.at, spike.lasts, spike.lasts].map(Span::as_secs))
    });
    let ramp = open
        .ramp
        .iter()
        .map(|ramp| ("ramp", "ramps", ramp.to, [ramp.at.as_secs(), ramp.over.as_secs(), end]));
    let changes = spike.chain(ramp).filter(|(.., [at, ..])| *at < end);
    let suspects = changes.map(|(key, verb, rate, [at, length, lasts])| {
        let path = parameter_path("workload", client, key);
        let load = sentence!["the load from", names.node_with_key(client)];
        let rate = Quantity::with_unit(&rate.0.to_string(), "requests/s");
        Suspect {
            clause: FaultClause::new(sentence![load, verb, "to", rate], false),
            time: period(at, at + length, end),
            occasion: sentence!["when", load, verb],
            removal: (path.clone(), Value::Null),
            path,
            fault: None,
            periods: vec![(at, end.min(at + lasts))],
            target: Value::Null,
            signature: None,
        }
    });
    suspects.collect()
}

/// The sentence for some suspects, without its full stop. Equal or numerous faults are counted.
pub(in crate::diagnosis) fn describe(suspects: &[&Suspect]) -> Sentence {
    let mut clauses: Vec<_> =
        suspects.iter().map(|suspect| sentence![suspect.clause.text, suspect.time]).collect();
    let count = suspects.iter().take_while(|suspect| suspect.fault.is_some()).count();
    let are_equal = suspects[..count].iter().all(|fault| fault.equals(suspects[0]));
    if count > MAX_LISTED || count == MAX_LISTED && are_equal {
        let kind = if are_equal { "more such" } else { "other" };
        let is_slider = |suspect: &&&Suspect| PartSlider::parse(&suspect.path).is_some();
        let noun = match suspects[1..count].iter().filter(is_slider).count() {
            0 => "faults",
            sliders if sliders == count - 1 => "raised sliders",
            _ => "faults and raised sliders",
        };
        clauses.drain(2..count);
        clauses[1] = format!("there are {} {kind} {noun}", count - 1).into();
    } else if let [first, rest @ ..] = suspects
        && !rest.is_empty()
        && rest.iter().all(|other| other.time == first.time)
    {
        let clauses: Vec<_> = suspects.iter().map(|suspect| &suspect.clause).collect();
        return sentence![first.time, ",", FaultClause::list(&clauses)];
    }
    Sentence::list(&clauses, ", and")
}
