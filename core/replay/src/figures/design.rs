//! What a drawing of a design adds to its cards and wires: roles, replicas, saga steps and policies.

#![expect(missing_docs, reason = "a field without a comment says what it is")]

use netsplit_scenario::scenario::phrase::Phrase;
use serde::{Deserialize, Serialize};

use super::Figure;
use super::architecture::blueprint::{DesignPart, LabelChange, label_text};
use super::drawing::{Card, Drawing, Label, Style, Wire};
use super::weak_points::MapCell;

/// A node with more replicas than this has a chip for each, and a row only for the exceptions.
pub(crate) const MAX_REPLICA_ROWS: usize = 5;

/// A card states its utilisation above this ratio.
pub(super) const HIGH_UTILISATION: f64 = 0.8;

pub(super) fn busy_label(utilisation: f64) -> Label {
    Style::Waiting.label(format!("{:.0} % busy", utilisation * 100.0))
}

/// The properties of a whole drawing of a design.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "independent properties")]
pub struct DesignView {
    /// True if the links between replicas state all of [`Drawing::latencies`].
    pub has_linked_latencies: bool,
    /// True for a paused figure, whose requests are drawn only where a reader can click them.
    pub is_still: bool,
    /// True if no card may be compact.
    pub keeps_detail: bool,
    /// True if the author has placed a node.
    pub is_placed: bool,
    /// True until the diagnosis of the run has arrived, which may change the path.
    pub is_provisional: bool,
}

/// A node's part in what happens in a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub enum Involvement {
    #[default]
    None,
    /// It is between an incident and its victims, or one of those.
    OnPath,
    /// A fault hits it.
    Incident,
}

/// The threads of a node, or the partitions of a topic, at the cursor.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Load {
    pub busy: u32,
    /// 0 if there is no limit to draw.
    pub capacity: u32,
    /// Such as `16 of 16 threads busy`.
    pub usage: Phrase,
    /// Such as `17 waiting`. The text is empty while nothing waits, and the placeholder too if nothing ever does.
    pub queue: Phrase,
}

/// The content of a node's card.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "independent properties")]
pub struct NodeDesign {
    pub role: Vec<Phrase>,
    /// The phrases of `role` that the author has not written.
    pub defaults: Vec<Phrase>,
    /// True if someone else runs the node.
    pub is_external: bool,
    pub involvement: Involvement,
    /// True if the card has only its icon and its name, and a word for a problem.
    pub is_compact: bool,
    /// The settings that a compact card leaves to its tooltip.
    pub tooltip: String,
    pub load: Option<Load>,
    /// The id of the figure that shows the inside of the node; empty if there is none.
    pub close_up: String,
    /// The node's utilisation, if that is high.
    pub busy: Option<Label>,
    /// True if the node has a fault or a high utilisation at some time of the run.
    pub is_ever_notable: bool,
    /// Where the node runs, for a layout without bands; `None` if its rows say so.
    pub location: Option<Phrase>,
    /// The saga steps that the node runs.
    pub steps: Vec<StepRow>,
    /// Sorted by band; empty for a single process.
    pub replicas: Vec<Replica>,
    /// True if the replicas are too many for a row each.
    pub is_crowded: bool,
    /// The words for the replica that leads and for the others.
    pub ranks: [String; 2],
    pub links: Vec<ReplicaLink>,
    /// The faults and sliders that have no row of their own. They are never left out.
    pub conditions: Vec<Label>,
    /// True if the node differs from that of the design beside it.
    pub is_changed: bool,
    /// True if its role states that difference.
    pub has_new_role: bool,
    /// Set in the map of weak points. A client has no cells.
    #[serde(skip)]
    pub cells: Option<Vec<MapCell>>,
}

impl NodeDesign {
    /// The role, with its defaults only on the path.
    pub(super) fn stated_role(&self) -> Vec<Phrase> {
        let mut role = self.role.clone();
        role.retain(|phrase| {
            self.involvement != Involvement::None || !self.defaults.contains(phrase)
        });
        role
    }

    /// True if the two cards have the same rows, and labels of the same size.
    pub(super) fn needs_room_of(&self, other: &Self) -> bool {
        let counts = |design: &Self| [design.role.len(), design.replicas.len(), design.links.len()];
        let mut roles = self.role.iter().zip(&other.role);
        counts(self) == counts(other)
            && self.steps == other.steps
            && (self.involvement, self.is_changed) == (other.involvement, other.is_changed)
            && self.load.is_some() == other.load.is_some()
            && roles.all(|(phrase, other)| {
                phrase.long.placeholder.len() == other.long.placeholder.len()
            })
    }
}

/// A saga step on the card of the node that runs it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct StepRow {
    /// The position in its saga, from 1.
    pub number: u32,
    pub action: String,
    /// Such as `undo: refund` or `no undo`.
    pub undo: String,
    pub has_undo: bool,
    /// True if the compensation differs from that of the design beside it.
    pub is_changed: bool,
}

/// Whether a replica runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Presence {
    #[default]
    Running,
    Down,
    /// The replica does not exist at the moment.
    Absent,
}

/// The row of a replica.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Replica {
    /// The replica's name as a fault target.
    pub id: String,
    pub name: String,
    /// Its number, which replaces a name that has no room.
    pub short_name: String,
    /// Its band, counted from the first band of its card.
    pub band: u32,
    /// Its region, for a layout without bands.
    pub region: String,
    /// Its zone or region, if no band says as much.
    pub zone: String,
    /// `None` if the replica has no rank at the moment.
    pub leads: Option<bool>,
    /// Its fault. The text is empty if the card states the fault for several replicas.
    pub state: Label,
    pub presence: Presence,
}

/// The link between a node's replicas in two regions.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct ReplicaLink {
    /// The indexes of the first replica in each region.
    pub ends: [u32; 2],
    /// The one-way latency.
    pub latency: String,
    /// The values of its sliders.
    pub condition: String,
    pub is_cut: bool,
}

/// The labels of a call.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "independent properties")]
pub struct CallDesign {
    /// The author's label, the topics, and how the caller reaches the call.
    pub purpose: Vec<Phrase>,
    /// The request types that make the call, unless all of its caller's do.
    pub users: Option<Phrase>,
    pub policies: Vec<Phrase>,
    /// True if the caller never waits for the response.
    pub is_async: bool,
    /// True for a thin wire, which states only its purpose.
    pub is_compact: bool,
    /// The values of the link's sliders.
    pub conditions: Vec<String>,
    /// True if the call prefers the caller's own region.
    pub stays_local: bool,
    /// True if the call differs from that of the design beside it.
    pub is_changed: bool,
}

impl CallDesign {
    /// Everything that there is to say about the call.
    pub fn phrases(&self) -> impl Iterator<Item = &Phrase> {
        self.purpose.iter().chain(&self.users).chain(&self.policies)
    }

    /// The phrases that are written at the wire.
    pub fn label(&self) -> Vec<Phrase> {
        if self.is_compact { self.purpose.clone() } else { self.phrases().cloned().collect() }
    }
}

impl Drawing {
    /// A text alternative to the labels of a design. Each sentence starts with a space.
    pub(super) fn describe_design(&self) -> String {
        let mut sentences = Vec::new();
        for Card { name, design, .. } in &self.cards {
            let role = design.stated_role();
            sentences.extend(
                (!role.is_empty()).then(|| format!(" {}: {}.", name.text, label_text(&role))),
            );
            sentences.extend(
                design
                    .steps
                    .iter()
                    .map(|step| format!(" Step {}: {}, {}.", step.number, name.text, step.undo)),
            );
        }
        for wire in &self.wires {
            let label = label_text(wire.design.phrases());
            sentences.extend(
                (!label.is_empty()).then(|| format!(" {}: {label}.", self.call_name(wire))),
            );
        }
        sentences.concat()
    }

    /// The name of a wire's call, such as `App → Cache`.
    pub fn call_name(&self, wire: &Wire) -> String {
        wire.ends.map(|card| self.cards[card as usize].name.text.as_str()).join(" \u{2192} ")
    }

    /// Highlights the labels of the parts that have changed.
    pub fn mark_changes(&mut self, changes: &[LabelChange]) {
        let change_of = |part: DesignPart| changes.iter().find(|change| change.part == part);
        for card in &mut self.cards {
            let change = change_of(DesignPart::Node(card.id.clone()));
            card.design.is_changed = change.is_some();
            card.design.has_new_role = change.is_some_and(|change| {
                card.design.role.iter().any(|phrase| change.added.contains(&phrase.long.text))
            });
            for step in &mut card.design.steps {
                step.is_changed = change.is_some_and(|change| change.added.contains(&step.undo));
            }
        }
        for wire in &mut self.wires {
            let [from, to] = wire.ends.map(|card| &self.cards[card as usize].id);
            wire.design.is_changed = change_of(DesignPart::Call(format!("{from}->{to}"))).is_some();
        }
    }
}

/// A figure in which the labels of the parts that have changed are highlighted.
pub fn with_changes(figure: &Figure, changes: &[LabelChange]) -> Figure {
    let mut figure = figure.clone();
    figure.drawing.mark_changes(changes);
    figure
}
