//! Selects the marks of a drawing that the clauses of a statement name, and dims all others.
//!
//! This works on finished figures, so a change of the beat needs no new figure from a worker.

use netsplit_base::time::Instant;
use serde::{Deserialize, Serialize};

use super::Figure;
use super::cursor::LINK_PRECISION;
use super::drawing::{Bar, Drawing, Lane};

/// Positions on the time axis that differ by less than this are the same.
const PRECISION: f64 = 1e-9;

/// A clause of a statement, and the marks that it names.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Beat {
    /// The written clause; `None` for a generated sentence.
    pub clause: Option<String>,
    /// The start of the time range, in seconds.
    pub from: f64,
    /// Its end, at which playback holds.
    pub at: f64,
    /// Nodes, processes and connections, such as `db`, `db/2` and `app->db`.
    pub parts: Vec<String>,
}

/// The beats of a statement.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Beats {
    /// All of them, in the order of their times.
    pub list: Vec<Beat>,
    /// The index of the beat at the cursor; `None` in a still picture, which shows them all.
    pub current: Option<usize>,
}

/// How a mark stands out under the current beat.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Prominence {
    /// No beat applies.
    #[default]
    Usual,
    /// The beat does not name the mark.
    Dimmed,
    /// A written clause names the mark.
    Named,
    /// A lane that no beat names, and that has no message.
    Omitted,
}

/// A mark of a drawing, by its index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mark {
    /// A card.
    Card(usize),
    /// A wire.
    Wire(usize),
    /// A bar or an event: its lane, and its place among that lane's bars.
    Bar(usize, usize),
    /// A message between two lanes.
    Arrow(usize),
}

/// True if one id is the other, or one of its processes.
fn overlaps(part: &str, id: &str) -> bool {
    let contains = |node: &str, process: &str| process.split('/').next() == Some(node);
    part == id || contains(part, id) || contains(id, part)
}

impl Beat {
    /// True if the beat lies before `cursor`, at the precision of a link.
    pub fn is_before(&self, cursor: f64) -> bool {
        Instant::from_secs(self.at).0 + LINK_PRECISION < Instant::from_secs(cursor).0
    }

    fn names(&self, id: &str) -> bool {
        self.parts.iter().any(|part| overlaps(part, id))
    }

    /// The time range on a drawing's axis.
    fn positions(&self, drawing: &Drawing) -> [f64; 2] {
        let range = [self.from, self.at].map(Instant::from_secs);
        drawing.axis.positions(range).unwrap_or([0.0, 1.0])
    }

    /// The marks of one part within the time range. A node also has its messages to the other parts of the beat.
    pub fn marks_of(&self, part: &str, drawing: &Drawing) -> Vec<Mark> {
        let [from, to] = self.positions(drawing);
        let joins = |[sender, receiver]: [&str; 2]| match part.split_once("->") {
            Some((start, end)) => overlaps(start, sender) && overlaps(end, receiver),
            None => overlaps(part, sender) && self.names(receiver),
        };
        let mut marks = Vec::new();
        for (index, wire) in drawing.wires.iter().enumerate() {
            let [caller, callee] = wire.ends.map(|card| drawing.cards[card as usize].id.as_str());
            if joins([caller, callee]) || joins([callee, caller]) {
                marks.push(Mark::Wire(index));
            }
        }
        for (index, arrow) in drawing.arrows.iter().enumerate() {
            let is_sent = (from - PRECISION..=to + PRECISION).contains(&arrow.bar.from);
            let ends = arrow.lanes.map(|lane| drawing.lanes[lane as usize].part());
            marks.extend((is_sent && joins(ends)).then_some(Mark::Arrow(index)));
        }
        let lanes =
            drawing.lanes.iter().enumerate().filter(|(_, lane)| overlaps(part, lane.part()));
        for (row, lane) in lanes {
            let bars = lane.all_bars().enumerate().filter(|(_, bar)| bar.meets([from, to]));
            marks.extend(bars.map(|(index, _)| Mark::Bar(row, index)));
        }
        let cards = drawing.cards.iter().enumerate().filter(|(_, card)| overlaps(part, &card.id));
        marks.extend(cards.map(|(index, _)| Mark::Card(index)));
        marks
    }

    /// The mark that carries the beat's number: of its first part, the first card or the bar or message that begins last.
    fn anchor(&self, drawing: &Drawing) -> Option<Mark> {
        let part = self.parts.first()?;
        let rank = |mark: Mark| match mark {
            Mark::Card(_) => Some((0.0, mark)),
            Mark::Wire(index) => Some((-1.0, Mark::Card(drawing.wires[index].ends[0] as usize))),
            Mark::Bar(row, index) => Some((drawing.lanes[row].all_bars().nth(index)?.from, mark)),
            Mark::Arrow(index) => Some((drawing.arrows[index].bar.from - 1.0, mark)),
        };
        let marks = self.marks_of(part, drawing).into_iter().rev();
        marks
            .filter_map(rank)
            .max_by(|left, right| left.0.total_cmp(&right.0))
            .map(|(_, mark)| mark)
    }
}

impl Bar {
    /// True for an event within a range of positions, and for a bar that shares more than an edge with it.
    fn meets(&self, [from, to]: [f64; 2]) -> bool {
        let margin = if self.from < self.to { PRECISION } else { -PRECISION };
        self.to > from + margin && self.from <= to + PRECISION
    }
}

impl Lane {
    /// The name by which a beat selects the lane.
    fn part(&self) -> &str {
        if self.id.is_empty() { &self.client } else { &self.id }
    }

    /// The lane's own bars, and then those of its parallel calls.
    pub fn all_bars(&self) -> impl Iterator<Item = &Bar> {
        self.bars.iter().chain(self.strands.iter().flatten())
    }
}

impl Beats {
    /// The beats at an instant of playback. A beat lasts until playback has held at it, and the last one beyond that.
    #[must_use]
    pub fn at(&self, cursor: f64) -> Self {
        let passed = self.list.iter().filter(|beat| beat.is_before(cursor)).count();
        Self { list: self.list.clone(), current: Some(passed.min(self.list.len().max(1) - 1)) }
    }

    /// True if the statement is made of written clauses.
    pub fn are_written(&self) -> bool {
        self.list.first().is_some_and(|beat| beat.clause.is_some())
    }

    /// True if the beat with this index is at full strength.
    pub fn shows(&self, index: usize) -> bool {
        self.current.is_none_or(|current| current == index)
    }

    /// The figure with these beats; `None` if they name nothing in it.
    pub fn applied_to(&self, figure: &Figure) -> Option<Figure> {
        let mut figure = (!self.list.is_empty()).then(|| figure.clone())?;
        self.apply(&mut figure.drawing).then_some(figure)
    }

    /// Dims the marks that these beats do not name. False if they name none, which leaves the drawing as it is.
    ///
    /// A generated beat applies only if its first part is drawn. A design has the path of its diagnosis instead.
    pub fn apply(&self, drawing: &mut Drawing) -> bool {
        let shown = self.list.iter().enumerate().filter(|(index, _)| self.shows(*index));
        let marks_of = |beat: &Beat| -> Vec<Mark> {
            beat.parts.iter().flat_map(|part| beat.marks_of(part, drawing)).collect()
        };
        let marks: Vec<_> = shown.clone().flat_map(|(_, beat)| marks_of(beat)).collect();
        let has_subject = |beat: &Beat| drawing.design.is_none() && beat.anchor(drawing).is_some();
        if marks.is_empty() || !self.are_written() && !self.list.iter().any(has_subject) {
            return false;
        }
        let numbered = shown.filter(|_| self.list.len() > 1);
        drawing.beat_numbers =
            numbered.filter_map(|(index, beat)| Some((index + 1, beat.anchor(drawing)?))).collect();
        if self.are_written() {
            drawing.dim_all_but(&marks, Prominence::Named);
            drawing.rank_lanes(&self.list);
        } else {
            drawing.dim_all_but(&marks, Prominence::Usual);
        }
        true
    }
}

impl Drawing {
    fn dim_all_but(&mut self, marks: &[Mark], lit: Prominence) {
        let of = |mark| if marks.contains(&mark) { lit } else { Prominence::Dimmed };
        for (index, card) in self.cards.iter_mut().enumerate() {
            card.prominence = of(Mark::Card(index));
        }
        for (index, wire) in self.wires.iter_mut().enumerate() {
            wire.prominence = of(Mark::Wire(index));
        }
        for token in &mut self.tokens {
            let place = token.place as usize;
            token.prominence =
                of(if token.is_on_wire { Mark::Wire(place) } else { Mark::Card(place) });
        }
        for (row, lane) in self.lanes.iter_mut().enumerate() {
            let bars = lane.bars.iter_mut().chain(lane.strands.iter_mut().flatten());
            for (index, bar) in bars.enumerate() {
                bar.prominence = of(Mark::Bar(row, index));
            }
            let is_lit = lane.all_bars().any(|bar| bar.prominence == lit);
            lane.prominence = if is_lit { lit } else { Prominence::Dimmed };
        }
        for (index, arrow) in self.arrows.iter_mut().enumerate() {
            arrow.bar.prominence = of(Mark::Arrow(index));
            for lane in arrow.lanes.into_iter().filter(|_| arrow.bar.prominence == lit) {
                self.lanes[lane as usize].prominence = lit;
            }
        }
    }

    /// Keeps the named lanes in a small box, and leaves out the lanes of a sequence diagram that take no part in it.
    fn rank_lanes(&mut self, beats: &[Beat]) {
        let is_sequence = !self.arrows.is_empty() && self.quorums.is_empty();
        for (lane, index) in self.lanes.iter_mut().zip(0..) {
            if beats.iter().any(|beat| beat.names(lane.part())) {
                lane.rank = lane.rank.min(1);
            } else if is_sequence && self.arrows.iter().all(|arrow| !arrow.lanes.contains(&index)) {
                lane.prominence = Prominence::Omitted;
            }
        }
    }
}
