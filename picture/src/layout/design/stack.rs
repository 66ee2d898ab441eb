//! One card below the other, for a sheet that is too narrow for layers. Each caller has a trunk at the left, which branches to its callees.

use netsplit_replay::figures::drawing::Drawing;

use super::card::CardContent;
use super::density::{Density, LabelRoom};
use super::inlets::header_port;
use super::{CallPlan, DesignPlan, Draft, LabelSlots, WIDE_CARD};
use crate::geometry::{Point, Rect};

/// The distance of the first trunk from the left edge, and between trunks, in pixels.
const FIRST_LANE: f64 = 14.0;
const LANE_PITCH: f64 = 9.0;

/// The wires at one card.
#[derive(Clone, Default)]
struct Row {
    card: usize,
    /// The wire from the card above, if neither card has another on that side.
    direct: Option<usize>,
    /// The wires that arrive from a trunk.
    branches: Vec<usize>,
    /// The lane of the card's own trunk.
    lane: Option<usize>,
    /// True if wires need the room to the left of the card.
    is_indented: bool,
}

/// The cards in depth-first order, each after all of its callers in earlier columns.
fn card_order(callees: &[Vec<usize>]) -> Vec<usize> {
    let later = |card: usize| callees[card].iter().copied().filter(move |callee| *callee > card);
    let mut waiting = vec![0; callees.len()];
    (0..callees.len()).flat_map(later).for_each(|callee| waiting[callee] += 1);
    let mut ready: Vec<_> = (0..callees.len()).rev().filter(|card| waiting[*card] == 0).collect();
    let mut order = Vec::new();
    while let Some(card) = ready.pop() {
        order.push(card);
        for callee in later(card).rev() {
            waiting[callee] -= 1;
            ready.extend((waiting[callee] == 0).then_some(callee));
        }
    }
    order
}

/// The rows from the top, and the number of lanes.
fn rows(drawing: &Drawing) -> (Vec<Row>, usize) {
    let mut callees = vec![Vec::new(); drawing.cards.len()];
    let mut arrivals = callees.clone();
    for (index, wire) in drawing.wires.iter().enumerate() {
        callees[wire.ends[0] as usize].push(wire.ends[1] as usize);
        arrivals[wire.ends[1] as usize].push(index);
    }
    for cards in &mut callees {
        netsplit_base::sort::by_key(cards, |card| {
            (drawing.cards[*card].design.steps.first().map(|step| step.number), *card)
        });
    }
    let mut rows = Vec::new();
    let mut row_of = vec![0; callees.len()];
    for card in card_order(&callees) {
        row_of[card] = rows.len();
        rows.push(Row { card, branches: std::mem::take(&mut arrivals[card]), ..Row::default() });
    }
    // By lane: the last row that its trunk reaches.
    let mut lanes: Vec<usize> = Vec::new();
    for index in 0..rows.len() {
        let targets = callees[rows[index].card].iter().map(|callee| row_of[*callee]);
        let Some((first, last)) = targets.clone().min().zip(targets.max()) else { continue };
        if (first, last) == (index + 1, index + 1) && rows[last].branches.len() == 1 {
            rows[last].direct = rows[last].branches.pop();
            continue;
        }
        let (first, last) = (first.min(index + 1), last.max(index));
        let lane = lanes.iter().position(|end| *end < first.min(index)).unwrap_or(lanes.len());
        lanes.resize(lanes.len().max(lane + 1), 0);
        lanes[lane] = last;
        rows[index].lane = Some(lane);
        rows[first..=last].iter_mut().for_each(|row| row.is_indented = true);
    }
    (rows, lanes.len())
}

/// The horizontal positions that all rows share.
struct Columns {
    labels: f64,
    indent: f64,
    width: f64,
}

pub(super) fn draft(drawing: &Drawing, density: Density, room: f64) -> Draft {
    let (rows, lane_count) = rows(drawing);
    let contents: Vec<_> =
        drawing.cards.iter().map(|card| CardContent::new(card, density, false)).collect();
    let labels = FIRST_LANE + LANE_PITCH * (lane_count as f64 - 0.6);
    let card_width = contents.iter().map(CardContent::natural_width).fold(0.0, f64::max);
    let em = density.em();
    let line = ((room - labels) * 0.42).min(room - labels - card_width) - 2.0 * density.padding();
    let label_room = |wire: &usize| {
        density.label_room(
            &drawing.wires[*wire].design,
            false,
            Some(line.clamp(4.8 * em, 20.0 * em)),
        )
    };
    let lengths = rows.iter().flat_map(|row| &row.branches).map(|wire| label_room(wire).length);
    let indent = labels + lengths.fold(0.0, f64::max);
    let columns = Columns {
        labels,
        indent,
        width: room.min(indent + WIDE_CARD * em).max(indent + card_width),
    };
    let mut draft = Draft {
        plan: DesignPlan {
            density,
            cards: vec![super::CardPlan::default(); rows.len()],
            calls: vec![CallPlan::default(); drawing.wires.len()],
            ..DesignPlan::default()
        },
        size: Point::new(columns.width, 0.0),
        is_vertical: true,
        cards: vec![Rect::default(); rows.len()],
        ..Draft::default()
    };
    for row in &rows {
        let rooms: Vec<_> = row.branches.iter().map(label_room).collect();
        draft.add_row(drawing, (row, &contents[row.card]), &rooms, &columns);
    }
    let mut trunks = vec![Vec::new(); rows.len()];
    for row in &rows {
        let card = draft.cards[row.card];
        let x = FIRST_LANE + LANE_PITCH * row.lane.unwrap_or(0) as f64;
        let y = card.bottom() - 0.8 * em;
        trunks[row.card] = if row.is_indented {
            vec![Point::new(card.x, y), Point::new(x, y)]
        } else {
            vec![Point::new(x, card.bottom())]
        };
    }
    for &wire in rows.iter().flat_map(|row| &row.branches) {
        let call = &mut draft.plan.calls[wire];
        let mut corners = trunks[drawing.wires[wire].ends[0] as usize].clone();
        let y = call.slots.map_or(0.0, |slots| slots.center.y);
        corners.extend([corners[corners.len() - 1].x, indent].map(|x| Point::new(x, y)));
        call.strands.push((None, corners));
    }
    draft
}

impl Draft {
    /// Adds a card below the others, with the slots of its labels.
    fn add_row(
        &mut self,
        drawing: &Drawing,
        (row, content): (&Row, &CardContent<'_>),
        rooms: &[LabelRoom],
        columns: &Columns,
    ) {
        let density = self.plan.density;
        let em = density.em();
        let left = if row.is_indented { columns.indent } else { 0.0 };
        let mut plan = content.plan(columns.width - left, true);
        let mut top = self.size.y + density.row_gap() * f64::from(self.size.y > 0.0);
        if let Some(index) = row.direct {
            let wire = &drawing.wires[index];
            let caller = self.cards[wire.ends[0] as usize];
            let x = columns.indent.max(columns.labels + 4.0 * em) + 2.0 * em;
            let room = density.label_room(&wire.design, true, Some(columns.width - x - 1.5 * em));
            top = self.size.y + room.length;
            self.size.x = self.size.x.max(x + room.after);
            let call = &mut self.plan.calls[index];
            call.slots = Some(LabelSlots::new(Point::new(x, top - room.length / 2.0), room, true));
            call.strands.push((None, vec![Point::new(x, caller.bottom()), Point::new(x, top)]));
        }
        let port = header_port(density).min(plan.size.y / 2.0);
        let overhang = rooms.first().map_or(0.0, |room| room.before - port);
        top += overhang.max(0.0);
        let mut y = top - overhang;
        for (wire, room) in row.branches.iter().zip(rooms) {
            let center = Point::new(f64::midpoint(columns.labels, columns.indent), y + room.before);
            self.plan.calls[*wire].slots = Some(LabelSlots::new(
                center,
                LabelRoom { length: columns.indent - columns.labels, ..*room },
                false,
            ));
            y = center.y + room.after;
        }
        let last_branch = y - rooms.last().map_or(0.0, |room| room.after);
        let bottom = if row.lane.is_some() { y + em } else { y - 0.7 * em };
        plan.grow_to(bottom.max(last_branch + 0.6 * em) - top);
        self.cards[row.card] = Rect::new(left, top, plan.size.x, plan.size.y);
        self.size.y = y.max(top + plan.size.y + plan.spare_height);
        self.plan.cards[row.card] = plan;
    }
}
