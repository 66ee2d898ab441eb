//! The visual language of all figures: cards, wires and tokens, or lanes on a time axis.
//!
//! Each figure family describes its content in these terms, and `netsplit-picture` lays it out for a given size.

#![expect(missing_docs, reason = "a field without a comment says what it is")]

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use serde::{Deserialize, Serialize};

use super::axis::Axis;
use super::beats::{Mark, Prominence};
use super::causes::CauseKey;
use super::consensus::outage_label;
use super::cursor::Focus;
use super::design::{CallDesign, DesignView, NodeDesign};
use super::example::{Example, Partner};
use super::history::ProcessState;
pub(crate) use super::message::Message;
pub(crate) use super::tags::Tag;
use super::time_map::TimeMap;

/// A semantic style, which selects a colour and a symbol.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Style {
    /// The neutral style.
    #[default]
    Plain,
    /// A request in progress, or useful work.
    Active,
    /// Succeeded or committed.
    Good,
    /// Queued, slow, paused or timed out.
    Waiting,
    /// Broken: down, failed or wrong.
    Bad,
    /// A retry, a hedge, a redelivery or a duplicate.
    Repeat,
    /// Abandoned, outdated or rolled back.
    Idle,
    /// Network transit, replication and other messages of a protocol.
    Network,
    /// Tells apart the requests for each callee behind bulkheads.
    FirstCallee,
    SecondCallee,
    ThirdCallee,
    FourthCallee,
    /// A fallback response: no error, but no full success either.
    Degraded,
}

impl From<Tone> for Style {
    fn from(tone: Tone) -> Self {
        match tone {
            Tone::Plain => Self::Plain,
            Tone::Good => Self::Good,
            Tone::Busy => Self::Waiting,
            Tone::Bad => Self::Bad,
        }
    }
}

/// A styled text. An empty label is not drawn.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Label {
    pub style: Style,
    pub text: String,
}

impl Style {
    /// This style, or `other` if this one is plain.
    pub(super) fn or(self, other: Self) -> Self {
        if self == Self::Plain { other } else { self }
    }

    pub(super) fn label(self, text: impl AsRef<str>) -> Label {
        let text = text.as_ref().to_owned();
        Label { style: self, text }
    }
}

/// Everything that a figure draws at one instant. It has cards or lanes.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Drawing {
    /// What is happening, in a few words.
    pub callout: Label,
    /// The cause that the callout states. The page leaves out a callout that would repeat its statement.
    pub callout_cause: Option<CauseKey>,
    /// The card that the callout is about.
    pub subject: Option<u32>,
    /// The cards, in the order of their cells.
    pub cards: Vec<Card>,
    /// The cells, by column and then in their order on screen.
    pub cells: Vec<Cell>,
    /// The regions or zones, in [`Style::Bad`] if down. Each encloses its cells, unless its name is empty.
    pub zones: Vec<Label>,
    /// The latencies between the regions or zones.
    pub latencies: Vec<String>,
    /// The regions and zones that are down and have no frame, such as `zone eu/b`.
    pub failed_zones: Vec<String>,
    /// True for a system with many nodes, which has small cards.
    pub is_dense: bool,
    /// True if the cards are a cluster, which stands in a circle: first its servers, then its clients, which have no rows.
    ///
    /// A server has one row, its log, and four notes: on its term, its role, its log and its disk.
    pub is_cluster: bool,
    /// Set if the cards and wires state a design, with one card per node. Otherwise they show the inside of a mechanism.
    #[serde(default)]
    pub design: Option<DesignView>,
    pub logs: LogTable,
    pub wires: Vec<Wire>,
    #[serde(default)]
    pub tags: Vec<Tag>,
    pub tokens: Vec<Token>,
    pub lanes: Vec<Lane>,
    pub arrows: Vec<Arrow>,
    /// The write set and the read set of a quorum store.
    pub quorums: Vec<LaneSet>,
    /// Time ranges that concern all lanes, such as a network partition.
    pub bands: Vec<Bar>,
    /// The succeeded and failed requests in equal parts of the time axis.
    pub histogram: Vec<(u32, u32)>,
    /// The name of the histogram, and the label of its peak.
    pub histogram_labels: [String; 2],
    /// The parts of its width and height that the histogram fills, if it has the scale of an earlier run or of a race.
    #[serde(skip)]
    pub histogram_fill: Option<[f64; 2]>,
    /// The positions of simulated times.
    #[serde(default)]
    pub axis: Axis,
    /// The number of each beat, and the mark beside which it stands.
    #[serde(skip)]
    pub beat_numbers: Vec<(usize, Mark)>,
    /// Labelled positions of the time axis.
    pub ticks: Vec<(f64, String)>,
    /// The position of the cursor on the time axis; beyond 1 once it has left the axis.
    pub now: f64,
    /// The request that the figure follows at this instant.
    pub focus: Option<Focus>,
    /// The operation that is drawn with `focus`.
    #[serde(skip)]
    pub partner: Option<Partner>,
    /// What to draw of another run in order to show the same.
    #[serde(default)]
    pub example: Option<Example>,
    /// The instant that is drawn, in seconds, if a change has moved the example's still frame away from the cursor.
    #[serde(default)]
    pub moved_still: Option<f64>,
    /// The time axis, if the lanes show one operation.
    #[serde(default)]
    pub time_map: Option<TimeMap>,
    /// The position at which the operation ended before the reader's change.
    #[serde(skip)]
    pub earlier_end: Option<f64>,
    /// An earlier drawing of the same nodes, whose places they keep.
    #[serde(skip)]
    pub layout: Option<Box<Drawing>>,
    /// The messages to step through. By default those of the arrows, or else those near the cursor.
    pub messages: Vec<Message>,
}

/// The frame around the logs of a cluster.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct LogTable {
    /// The log index of the first column.
    pub first: u32,
    /// The protocol's word for a term.
    pub epoch: String,
    /// A highlighted log index, with the number of its copies.
    pub marked: Option<(u32, Label)>,
    /// True if the run has no writes, so that the servers get all the room.
    pub is_hidden: bool,
}

/// A named set of lanes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LaneSet {
    pub name: Label,
    /// The lanes that have joined the set by the cursor.
    pub lanes: Vec<u32>,
    /// True once the set has reached its size.
    pub is_complete: bool,
}

/// The place of a node's cards within one zone. A cell without cards is a passage, which lets a wire cross a column.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Cell {
    /// Requests flow from column to column.
    pub column: u32,
    /// Bands run along the flow, side by side. The band after that of the last zone spans them all.
    pub band: u32,
    /// The number of further bands that the card of a design spans.
    #[serde(default)]
    pub extra_bands: u32,
    /// The index of the node's zone in [`Drawing::zones`].
    pub zone: u32,
    /// The number of cards to leave room for; 0 for a passage.
    pub room: u32,
    /// True if there would be wires between those cards.
    pub has_arcs: bool,
    /// True if a queue is to be expected, because the node has few threads or calls no other.
    pub may_queue: bool,
}

/// A process, or several processes of a node.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Card {
    /// The card's name as a fault target.
    pub id: String,
    pub name: Label,
    /// The node kind, which selects the icon.
    pub kind: String,
    /// The index of the card's node in the topology.
    pub node: u32,
    pub cell: u32,
    /// True for a card that shows only its name, its replicas and their health.
    pub is_small: bool,
    /// The region of a cluster's member, if there are several.
    pub region: String,
    /// The card's side of a network partition, from 1; 0 if it is on neither side.
    pub side: u8,
    /// True on the side of a partition that is cut off. In a cluster, that is a smaller side on which no leader can commit.
    pub is_cut_off: bool,
    /// The card's shard index in the ring figure.
    pub shard: Option<u16>,
    /// The active fault, if any.
    pub status: Label,
    /// True if the process has crashed or its host is down.
    pub is_down: bool,
    /// The role or version of the process.
    pub tag: Label,
    /// The replication protocol, which replaces a tag that has no room.
    pub protocol: String,
    pub rows: Vec<Row>,
    /// The further rows of a closed card, for a screen that keeps it open.
    #[serde(default)]
    pub hidden_rows: Vec<Row>,
    /// Annotations, the most important first.
    pub notes: Vec<Label>,
    /// The remaining part of a timer, such as a TTL or an election timeout.
    pub timer: Option<f64>,
    #[serde(default)]
    pub design: NodeDesign,
    #[serde(skip)]
    pub prominence: Prominence,
}

/// One line of a card's content.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Row {
    pub label: String,
    pub content: Content,
    pub chips: Vec<Label>,
    /// The zones of the replicas, each with its number of consecutive chips.
    pub zones: Vec<(Label, u32)>,
    /// The index of the leader's chip.
    pub leader: Option<u32>,
    /// The term of each chip of a replicated log, which selects its colour. A chip in [`Style::Waiting`] is not committed.
    pub terms: Vec<u32>,
    /// The queued requests as run-length encoded `(count, style)` pairs, oldest first.
    pub queue: Vec<(u32, Style)>,
    /// The length of a full queue; 0 if the row has none.
    pub queue_scale: u32,
    /// The occupied threads, connections or tokens, as run-length encoded `(count, style)` pairs.
    pub slots: Vec<(u32, Style)>,
    /// The size and the busy threads of a pool that is not drawn, because this run never exhausts it.
    #[serde(default)]
    pub hidden_pool: (u32, Vec<(u32, Style)>),
    /// The number of slots to leave room for.
    pub places: u32,
    /// The names above the queue and above the slots.
    pub captions: [Label; 2],
    /// The cards whose wires start at this row.
    pub callees: Vec<u32>,
}

/// The kind of a row.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Content {
    /// A queue and slots without a limit worth showing.
    #[default]
    Work,
    /// A queue and slots, of which the free ones are shown too.
    Pool,
    /// The permits of a bulkhead and the calls that wait for one, within walls.
    Compartment,
    /// The chips show the outcomes of the latest requests, in their proportions.
    Outcomes,
    /// Each chip is a replica, and has its number.
    Replicas,
    /// Each chip is an entry of a log, the newest last. An empty chip is an entry that the replica lacks.
    Log,
    /// One chip with the value that a replica serves.
    Value,
    /// The key space of the ring figure.
    Keys,
}

/// A connection between two cards.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Wire {
    /// The cards of the caller and the callee.
    pub ends: [u32; 2],
    /// The cells between them.
    pub passages: Vec<u32>,
    /// For each end: true if the wires of all cards of its node meet in one point.
    pub junctions: [bool; 2],
    pub label: Label,
    /// True if a network partition blocks the wire.
    pub is_cut: bool,
    /// True if the wire carries events instead of calls.
    pub is_event: bool,
    pub emphasis: Emphasis,
    /// The room that the call's policies need, even while they have nothing to show.
    pub gate_room: GateRoom,
    pub gate: Option<Gate>,
    #[serde(default)]
    pub design: CallDesign,
    #[serde(skip)]
    pub prominence: Prominence,
}

/// How prominently a wire is drawn.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub enum Emphasis {
    /// A wire between two followers, which is drawn only if it is cut.
    Hidden,
    /// A call that the run never makes.
    Idle,
    #[default]
    Usual,
    /// A call between a problem and its victims.
    OnPath,
}

/// The size of the largest gate that a wire can have.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub enum GateRoom {
    #[default]
    Nothing,
    Gauge,
    Breaker,
}

/// A circuit breaker, limit or pool on a wire.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Gate {
    /// Empty if the caller's card shows the policy.
    pub name: String,
    /// [`Style::Bad`] if the policy rejects calls, and [`Style::Waiting`] if it admits only probes.
    pub style: Style,
    /// The states of a breaker. All but the current one are [`Style::Idle`].
    pub states: Vec<Label>,
    /// Counts and timers, each with the filled part of its bar.
    pub gauges: Vec<(Label, f64)>,
}

/// A point on a request's way through a card or along a wire.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Stop {
    /// Where the wires of callers end.
    #[default]
    Entrance,
    QueueTail,
    QueueHead,
    /// A thread, or the middle of a wire.
    Middle,
    /// Where the wires to callees start.
    Exit,
}

/// A moving marker for a request or message in flight.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Token {
    /// Identifies the token among those of a drawing.
    pub serial: u32,
    /// True for the request that the figure follows. It has a ring.
    pub is_followed: bool,
    pub is_on_wire: bool,
    /// The index of the wire or card that the token is on.
    pub place: u32,
    pub way: [Stop; 2],
    /// The progress of the current move, from 0 to 1.
    pub progress: f64,
    /// The request's state, and the reason for it.
    pub label: Label,
    /// The attempt number; 0 for a protocol message.
    pub attempt: u32,
    /// Within a card: the card that the request calls from there.
    pub callee: Option<u32>,
    /// The first distinguishing letter of the callee's name, if requests are marked by callee.
    pub initial: String,
    /// On a wire of a design: the band of the replica that is called.
    #[serde(default)]
    pub band: Option<u32>,
    /// The remaining fraction of the timeout, if it is shown.
    pub timer: Option<f64>,
    pub message: Option<Message>,
    #[serde(skip)]
    pub prominence: Prominence,
}

/// A row on the time axis.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Lane {
    /// The lane's name as a fault target, if it has one.
    pub id: String,
    /// The client whose request a lane without an id shows.
    #[serde(default)]
    pub client: String,
    pub name: Label,
    /// The region of the lane's process, if there are several.
    pub region: String,
    /// A box with room for N lanes shows those with a rank below N.
    pub rank: u32,
    /// True if the reader's change has added the lane, which then stands between the others without moving them.
    #[serde(skip)]
    pub is_inserted: bool,
    /// Later bars are drawn over earlier bars. A zero-length bar marks an event.
    pub bars: Vec<Bar>,
    /// Parallel calls that share the lane, each a thin line.
    pub strands: Vec<Vec<Bar>>,
    #[serde(skip)]
    pub prominence: Prominence,
}

/// A time range. Positions on the time axis run from 0 to 1.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Bar {
    pub from: f64,
    pub to: f64,
    pub label: Label,
    /// The text for a bar that has no room for its label.
    pub short: String,
    /// The start of the outage that the bar stands for.
    #[serde(skip)]
    pub outage: Option<Instant>,
    #[serde(skip)]
    pub prominence: Prominence,
}

/// A message from one lane to another.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Arrow {
    pub lanes: [u32; 2],
    pub bar: Bar,
    pub is_lost: bool,
    pub message: Option<Message>,
}

impl Arrow {
    /// Identifies the message of the run that the arrow stands for.
    #[must_use]
    pub(crate) fn carrying(mut self, message: Message) -> Self {
        self.message = Some(message);
        self
    }
}

impl Label {
    pub(super) fn bar_over(self, from: f64, to: f64) -> Bar {
        Bar { from, to, label: self, ..Bar::default() }
    }

    pub(super) fn marker_at(self, x: f64) -> Bar {
        self.bar_over(x, x)
    }
}

impl Bar {
    /// The message that leaves one lane at the start of the bar, and reaches another at its end.
    pub(super) fn arrow_between(self, from: u32, to: u32) -> Arrow {
        Arrow { lanes: [from, to], bar: self, is_lost: false, message: None }
    }
}

impl Lane {
    /// Adds the outages of a process with this history.
    pub(super) fn add_outages(&mut self, history: &[ProcessState], axis: &Axis) {
        for (index, state) in history.iter().enumerate() {
            let from = axis.x_at(state.since);
            let to = history.get(index + 1).map_or(1.0, |next| axis.x_at(next.since));
            if outage_label(state.status).is_some() && from < to {
                self.overlay_outage(state, from, to);
            }
        }
    }

    /// Adds an outage, and removes the parts of other bars that it covers.
    fn overlay_outage(&mut self, state: &ProcessState, from: f64, to: f64) {
        for bar in std::mem::take(&mut self.bars) {
            if bar.from >= bar.to {
                self.bars.push(bar);
                continue;
            }
            for (start, end) in [(bar.from, bar.to.min(from)), (bar.from.max(to), bar.to)] {
                if start < end {
                    self.bars.push(Bar { from: start, to: end, ..bar.clone() });
                }
            }
        }
        let label = match state.status {
            Status::Paused => Style::Waiting.label("paused"),
            _ => Style::Bad.label("down"),
        };
        self.bars.push(Bar { outage: Some(state.since), ..label.bar_over(from, to) });
    }

    pub(super) fn new(id: &str, name: &str) -> Self {
        Self { id: id.to_owned(), name: Style::Plain.label(name), ..Self::default() }
    }
}

/// The drawing of a figure.
pub fn of(figure: &super::Figure) -> &Drawing {
    &figure.drawing
}

impl Drawing {
    /// The column of a card.
    pub fn column_of(&self, card: u32) -> u32 {
        self.cells[self.cards[card as usize].cell as usize].column
    }

    /// A text alternative: the callout, and the words on each card or lane.
    pub(super) fn describe(&self) -> String {
        let mut text = format!("{}.", self.callout.text);
        let mut add = |name: &Label, labels: &mut dyn Iterator<Item = &Label>| {
            let mut words: Vec<_> =
                labels.map(|label| label.text.as_str()).filter(|text| !text.is_empty()).collect();
            words.dedup();
            words.truncate(6);
            if !words.is_empty() {
                text = format!("{text} {}: {}.", name.text, words.join(", "));
            }
        };
        for card in &self.cards {
            add(
                &card.name,
                &mut [&card.status, &card.tag].into_iter().chain(&card.notes).chain(
                    card.rows
                        .iter()
                        .filter(|row| row.content == Content::Compartment)
                        .flat_map(|row| &row.captions),
                ),
            );
        }
        for card in self.cards.iter().filter(|_| self.design.is_some()) {
            for replica in &card.design.replicas {
                add(&Style::Plain.label(&replica.name), &mut [&replica.state].into_iter());
            }
        }
        for gate in self.wires.iter().filter_map(|wire| wire.gate.as_ref()) {
            let current = gate.states.iter().filter(|state| state.style != Style::Idle);
            add(
                &Style::Plain.label(&gate.name),
                &mut current.chain(gate.gauges.iter().map(|(label, _)| label)),
            );
        }
        for lane in &self.lanes {
            add(&lane.name, &mut lane.bars.iter().map(|bar| &bar.label));
        }
        text + &self.describe_design()
    }
}
