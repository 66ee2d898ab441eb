//! The reader's last change: the words with which its statement starts, and the parts that it acts on.

use netsplit_analysis::diagnosis::Opening;
use netsplit_analysis::distinct::distinct;
use netsplit_base::params::Kind;
use netsplit_base::topology::Topology;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_labs::path_control::path_control;
use netsplit_replay::figures::architecture::highlight::DiagnosedFault;
use netsplit_scenario::scenario::fault_clause::{FaultClause, period};
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, Document, Widget, controls, global_controls};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Piece, Quantity, Sentence};

use super::FindingInputs;
use crate::message_fault::{faults_of, is_message_fault};
use crate::session::simple_view::slider_paths;

/// One moved control, or one fault by hand.
pub(super) struct ReadersChange {
    pub opening: Opening,
    /// The names of the nodes and instances.
    pub parts: Vec<String>,
}

impl ReadersChange {
    /// `name` is the control, the path or the part's slider that differs. `None` if the change has no words, as for a new node.
    pub(super) fn of(
        inputs: &FindingInputs,
        name: &str,
        (plan, recording): (&Plan, &Recording),
    ) -> Option<Self> {
        let (before, _) = inputs.before.as_ref()?;
        let after = &inputs.document;
        let names = Names(&plan.shape.topology);
        if name == "faults" {
            let index = faults_of(before).len();
            let [fault] = faults_of(after).get(index..)? else { return None };
            let text =
                (!is_message_fault(fault)).then(|| event(after, index, plan, recording))??;
            let parts = parts_of_fault(after, index, names);
            return Some(Self { opening: Opening { text, is_event: true }, parts });
        }
        let mut labelled =
            controls(after, before).into_iter().chain(global_controls(after, before));
        let text = match (labelled.find(|control| control.name == name), fault_index(after, name)) {
            (Some(control), _) => {
                let label = Piece::Setting { path: name.to_owned(), words: control.label.clone() };
                moved(&sentence![label], &control)?
            }
            (None, Some(index)) => changed_fault(after, index, plan)?,
            (None, None) => moved(&setting_noun(names, name), &path_control(after, before, name)?)?,
        };
        let paths = slider_paths(&inputs.design, name).into_iter();
        let parts = distinct(paths.flat_map(|path| parts_at(after, path, names)));
        Some(Self { opening: Opening { text, is_event: false }, parts })
    }
}

fn setting_noun(names: Names<'_>, path: &str) -> Sentence {
    let ["network", "links", link, key] = path.split('.').collect::<Vec<_>>()[..] else {
        return names.setting(path);
    };
    let noun = Piece::Setting { path: path.to_owned(), words: key.replace('_', " ") };
    match &distinct(link.split("->"))[..] {
        [from, to] => sentence!["the", noun, "from", names.part(from), "to", names.part(to)],
        ends => sentence!["the", noun, "within", ends.first().map(|end| names.part(end))],
    }
}

/// The words for a control that has a new value, such as "with Replicas raised,".
fn moved(subject: &Sentence, control: &ControlState) -> Option<Sentence> {
    let has_risen =
        |kind: Kind| Some(kind.parse(&control.text).ok()? > kind.parse(&control.original).ok()?);
    let moved_by = |kind| has_risen(kind).map(|up| if up { "raised" } else { "lowered" });
    let direction = match control.editor {
        Widget::Slider { kind, .. } => moved_by(kind),
        Widget::Text => moved_by(Kind::Time),
        Widget::Flag => Some(if control.text == "true" { "on" } else { "off" }),
        Widget::Choice { .. } => None,
        Widget::Several { .. } | Widget::Part => Some("changed"),
    };
    let value = || format!("set to \u{201c}{}\u{201d}", control.label_of(&control.text));
    control
        .is_changed()
        .then(|| sentence!["with", subject, direction.map_or_else(value, str::to_owned), ","])
}

/// The index of the fault that has the parameter at `path`.
fn fault_index(document: &Document, path: &str) -> Option<usize> {
    let key = path.strip_prefix("faults.")?.split('.').next()?;
    let named = faults_of(document).iter().position(|fault| fault["name"] == key);
    named.or(key.parse().ok()).filter(|index| *index < faults_of(document).len())
}

/// The sentence for a fault with its new strength and time; `None` if it no longer acts.
fn changed_fault(document: &Document, index: usize, plan: &Plan) -> Option<Sentence> {
    let clause = FaultClause::of(&*document.scenario().ok()?, index, Names(&plan.shape.topology));
    let fault = plan.faults.iter().find(|it| it.origin as usize == index && it.from < it.to)?;
    let to = if clause.is_event { fault.from } else { fault.to };
    let time = period(fault.from.as_secs(), to.as_secs(), plan.duration.as_secs());
    Some(sentence!["now", clause.text, time].stop())
}

/// The sentence for a fault by hand, with the takeover that it leads to.
fn event(
    document: &Document,
    index: usize,
    plan: &Plan,
    recording: &Recording,
) -> Option<Sentence> {
    let topology = &plan.shape.topology;
    let names = Names(topology);
    // This marks the faults that have the index.
    let faults = DiagnosedFault::all(plan, recording, &[index as u32]);
    let fault = faults.iter().find(|fault| fault.is_harmless)?;
    let clause = match (faults_of(document)[index]["fault"].as_str(), &fault.processes[..]) {
        (Some("crash"), [process]) => sentence![names.process(*process), "crashed"],
        (Some("pause"), [process]) => sentence![names.process(*process), "was paused"],
        _ => FaultClause::of(&*document.scenario().ok()?, index, names).text.in_past(),
    };
    let takeover = successor(topology, recording, fault).map(|(process, seconds)| {
        let delay = Quantity::measured(Unit::Seconds, seconds);
        sentence![", and", names.process(process), "took over after", delay]
    });
    Some(sentence![clause, takeover].stop())
}

/// The replica that replaces a leader while a fault hits that leader, and the seconds until then.
fn successor(
    topology: &Topology,
    recording: &Recording,
    fault: &DiagnosedFault,
) -> Option<(u32, f64)> {
    let (from, to) = fault.period;
    let wins = recording
        .observations
        .iter()
        .filter(|seen| matches!(seen.what, Observed::Became { role: ReplicaRole::Leader, .. }));
    let wins = wins.map(|seen| (seen.process, seen.at.as_secs()));
    let (earlier, later): (Vec<_>, Vec<_>) = wins.partition(|(_, at)| *at < from);
    let node = |process: u32| topology.processes[process as usize].node;
    let is_hit = |leader: u32| {
        let mut links = fault.links.iter().map(|link| &topology.links[*link as usize]);
        fault.processes.contains(&leader)
            || links.any(|link| link.from == leader && node(link.to) == node(leader))
    };
    later.into_iter().find_map(|(process, at)| {
        let (leader, _) = earlier.iter().rfind(|(leader, _)| node(*leader) == node(process))?;
        (at <= to && *leader != process && is_hit(*leader)).then_some((process, at - from))
    })
}

/// The nodes and instances that the setting at a path, or a part's slider, acts on.
fn parts_at(document: &Document, path: &str, names: Names<'_>) -> Vec<String> {
    if let Some(slider) = PartSlider::parse(path) {
        return slider.ends().map(str::to_owned).collect();
    }
    match (fault_index(document, path), &path.split('.').collect::<Vec<_>>()[..]) {
        (Some(index), _) => parts_of_fault(document, index, names),
        (None, ["nodes" | "calls" | "workload", owner, ..] | ["network", "links", owner, ..]) => {
            owner.split("->").map(str::to_owned).collect()
        }
        _ => Vec::new(),
    }
}

fn parts_of_fault(document: &Document, index: usize, names: Names<'_>) -> Vec<String> {
    let Ok(scenario) = document.scenario() else { return Vec::new() };
    let clause = FaultClause::of(&scenario, index, names);
    let parts = clause.text.pieces().iter().filter_map(|piece| match piece {
        Piece::Replica { key, .. } => Some(key.clone()),
        Piece::Node(node) => Some(node.key.clone()),
        _ => None,
    });
    parts.collect()
}
