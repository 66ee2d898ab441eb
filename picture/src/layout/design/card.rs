//! The inside of a design's card. It is the same at every instant of a run, so no fault or load moves anything.

use netsplit_replay::figures::design::{NodeDesign, Replica, StepRow};
use netsplit_replay::figures::drawing::Card;
use netsplit_replay::figures::weak_points::MapCell;
use netsplit_scenario::scenario::phrase::{Phrase, Wording};

use super::cells;
use super::density::{Density, TextBlock};
use super::load::LoadPlan;
use crate::figure::text::Font;
use crate::geometry::{Point, Rect};
use crate::typography;

/// The width of the icon or step number before a name, in ems.
pub(crate) const BADGE_WIDTH: f64 = 1.75;

/// With more replicas than this, chips have no numbers.
const MAX_NUMBERED: usize = 24;

/// The text for which a card and a replica's row leave room.
const TYPICAL_FAULT: &str = "00 % errors";

/// The same for the narrowest cards, on which a fault takes two lines.
const TYPICAL_STATUS: &str = "crashed";

/// The width of the labels of a link between replicas, and the height of their two lines, in ems.
const LINK_LABEL: Point = Point::new(5.6, 2.6);

/// The width in ems and the lines that a client keeps in the map of weak points, to say what it suffers.
const HARM_WIDTH: f64 = 9.5;
const HARM_LINES: f64 = 3.0;

/// The parts of a card, relative to its top left corner.
#[derive(Clone, Default)]
pub(crate) struct CardPlan {
    pub size: Point,
    pub title: Rect,
    pub role: Rect,
    /// The room for a fault between the name and the role, if they share a line.
    pub aside: Option<Rect>,
    /// The room below the card for the row of a fault, so that the fault moves no card.
    pub spare_height: f64,
    pub load: Option<LoadPlan>,
    pub steps: Vec<Rect>,
    pub cells: Vec<Rect>,
    pub replicas: Vec<Rect>,
    /// The corners of each link between replicas, and the box of its labels.
    pub links: Vec<(Vec<Point>, Rect)>,
}

impl CardPlan {
    /// Makes the card tall enough for its wires. A single line stays in the middle.
    pub(super) fn grow_to(&mut self, height: f64) {
        let extra = (height - self.size.y).max(0.0);
        self.size.y += extra;
        if self.title == self.role
            && self.aside.is_none()
            && self.load.is_none()
            && self.steps.len() + self.cells.len() + self.replicas.len() == 0
        {
            self.title.height += extra;
            self.role = self.title;
        }
    }
}

/// The text of a card at one density.
pub(crate) struct CardContent<'a> {
    pub design: &'a NodeDesign,
    name: String,
    role: Vec<Phrase>,
    density: Density,
    has_bands: bool,
    /// True if the role says which replica leads, so that the rows need no ranks.
    names_leader: bool,
}

/// Such as `leader: 2`.
fn leader_phrase(design: &NodeDesign) -> Phrase {
    let leaders = design.replicas.iter().filter(|replica| replica.leads == Some(true));
    let numbers: Vec<_> = leaders.map(|replica| replica.short_name.as_str()).collect();
    let rank = &design.ranks[0];
    let text = if numbers.is_empty() {
        format!("no {rank}")
    } else {
        format!("{rank}: {}", numbers.join(","))
    };
    let long = Wording { text, placeholder: format!("{rank}: 00") };
    Phrase { short: long.clone(), long, setting: None }
}

impl<'a> CardContent<'a> {
    pub(crate) fn new(card: &'a Card, density: Density, has_bands: bool) -> Self {
        let design = &card.design;
        let only_step = design.steps.first().filter(|step| {
            design.steps.len() == 1 && !step.action.is_empty() && !design.is_compact
        });
        let location = design.location.iter().filter(|_| !has_bands && !design.is_compact);
        let action = only_step.map(|step| Phrase::new(&step.action));
        let mut role: Vec<_> =
            action.into_iter().chain(design.role.iter().chain(location).cloned()).collect();
        let is_plain = |replica: &Replica| replica.band == 0 && replica.zone.is_empty();
        let is_tight = density >= Density::Compact && design.replicas.iter().all(is_plain);
        let names_leader = !design.ranks[1].is_empty()
            && design.replicas.len() > 2
            && (design.is_crowded || is_tight);
        role.extend(names_leader.then(|| leader_phrase(design)));
        Self {
            design,
            name: typography::name(&card.name.text),
            role,
            density,
            has_bands,
            names_leader,
        }
    }

    pub(crate) fn name_font(&self) -> Font {
        if self.is_muted() { self.density.font() } else { self.density.name_font() }
    }

    /// True for a card that is beside the story. In the map of weak points, none is.
    pub(crate) fn is_muted(&self) -> bool {
        self.design.is_compact && self.design.cells.is_none()
    }

    pub(crate) fn cells(&self) -> &'a [MapCell] {
        self.design.cells.as_deref().unwrap_or_default()
    }

    fn may_state_harm(&self) -> bool {
        self.design.is_compact && self.design.cells.as_ref().is_some_and(Vec::is_empty)
    }

    pub(crate) fn name_lines(&self, title_width: f64) -> Vec<String> {
        self.name_font().wrap(&self.name, title_width - BADGE_WIDTH * self.density.em() + 0.01)
    }

    fn title_width(&self, limit: f64) -> f64 {
        self.name_font().max_line_width(&self.name_lines(limit)) + BADGE_WIDTH * self.density.em()
    }

    pub(crate) fn role_block(&self, width: f64) -> TextBlock {
        let [long, short] = [false, self.density.is_short()]
            .map(|is_short| TextBlock::wrap(&self.role, is_short, self.density.font(), width));
        if long.size.x <= width && long.size.y <= short.size.y { long } else { short }
    }

    /// The room for a step's number in its row. A card with one step has the number in its title.
    pub(crate) fn step_indent(&self) -> f64 {
        BADGE_WIDTH * self.density.em() * f64::from(self.design.steps.len() > 1)
    }

    /// The text of a step's row that has this width.
    pub(crate) fn step_block(&self, step: &StepRow, width: f64) -> TextBlock {
        let action =
            Some(&step.action).filter(|action| self.design.steps.len() > 1 && !action.is_empty());
        let phrases: Vec<_> =
            action.into_iter().chain([&step.undo]).map(|text| Phrase::new(text)).collect();
        TextBlock::wrap(
            &phrases,
            false,
            self.density.font(),
            width - self.step_indent() - 2.0 * self.density.padding(),
        )
    }

    /// The rank and place of a replica, such as `primary · US`.
    pub(crate) fn replica_detail(&self, replica: &Replica, rank: &str) -> String {
        let rank = if self.names_leader { "" } else { rank };
        let mut words =
            vec![rank, if self.has_bands { "" } else { &replica.region }, &replica.zone];
        words.retain(|word| !word.is_empty());
        words.join(netsplit_replay::figures::architecture::blueprint::PHRASE_SEPARATOR)
    }

    /// The smallest size of a replica's row or chip.
    fn replica_size(&self) -> Point {
        let Self { design, density, .. } = *self;
        let font = density.font();
        if design.replicas.len() > MAX_NUMBERED {
            return Point::new(8.0, 8.0);
        } else if design.is_crowded {
            return Point::new(font.size * 1.7, font.size * 1.5);
        }
        let is_spanning =
            self.has_bands && design.replicas.last().is_some_and(|last| last.band > 0);
        let width = |replica: &Replica| {
            let details =
                design.ranks.iter().map(|rank| font.width(&self.replica_detail(replica, rank)));
            let detail = details.fold(0.0, f64::max);
            let [name, number] = [&replica.name, &replica.short_name].map(|name| font.width(name));
            let fault = font.width(TYPICAL_FAULT);
            let name = if name > 7.0 * font.size { number } else { name };
            let text = match density {
                Density::Roomy | Density::Wrapped => {
                    (name + detail).max(name.min(3.0 * font.size) + fault)
                }
                Density::Short if !is_spanning => number + detail.max(fault),
                Density::Short | Density::Compact | Density::Noted => number + detail,
            };
            text + 2.6 * density.padding()
        };
        Point::new(design.replicas.iter().map(width).fold(0.0, f64::max), density.row_height())
    }

    /// The width at which the card reads well.
    pub(super) fn natural_width(&self) -> f64 {
        let density = self.density;
        let limit = density.em() * [13.0, 11.5, 8.2, 7.8, 7.8][density as usize];
        let padding = density.padding();
        if self.design.is_compact {
            return self.compact_width(limit * 1.25);
        }
        let steps = self.design.steps.iter().map(|step| {
            self.step_block(step, limit * 1.3).size.x + self.step_indent() + 2.0 * padding
        });
        let chip = self.replica_size().x + density.row_gap();
        let chips = if self.design.is_crowded {
            (self.design.replicas.len() as f64 * 2.0).sqrt().ceil()
        } else {
            1.0
        };
        let widths = [
            self.title_width(limit),
            TextBlock::wrap(&self.role, density.is_short(), density.font(), limit).size.x,
            chip * chips - density.row_gap(),
            cells::natural_width(self.cells(), density),
            self.design.load.as_ref().map_or(0.0, |load| LoadPlan::natural_width(load, density)),
            density.font().width(if density < Density::Compact {
                TYPICAL_FAULT
            } else {
                TYPICAL_STATUS
            }) + 4.0,
        ];
        (steps.chain(widths).fold(0.0, f64::max) + 2.0 * padding).ceil()
    }

    /// The room for the number of replicas after the name of a compact card.
    fn count_width(&self) -> f64 {
        let count = self.role_block(f64::INFINITY).size.x;
        count + self.density.padding() * f64::from(count > 0.0)
    }

    /// True for a compact card that needs a line for a problem.
    fn has_status_line(&self) -> bool {
        self.design.is_ever_notable
            || self.design.busy.is_some()
            || !self.design.conditions.is_empty()
    }

    fn compact_width(&self, limit: f64) -> f64 {
        let density = self.density;
        let fault = density.font().width(TYPICAL_FAULT) + 2.0 * density.padding();
        let title = (self.title_width(limit) + self.count_width())
            .max(cells::natural_width(self.cells(), density))
            .max(HARM_WIDTH * density.em() * f64::from(self.may_state_harm()));
        (title.max(fault * f64::from(self.has_status_line())) + 2.0 * density.padding()).ceil()
    }

    /// The icon, the name and the number of replicas, and below them a problem.
    fn compact_plan(&self, width: f64) -> CardPlan {
        let padding = self.density.padding();
        let margin = (padding * 0.6).round();
        let inner = width - 2.0 * padding;
        let line = self.density.font().line_height();
        let lines = self.name_lines(inner - self.count_width()).len().max(1) as f64;
        let role = Rect::new(padding, margin, inner, line * lines + 2.0);
        let aside = self.has_status_line().then(|| Rect {
            y: role.bottom() + 3.0,
            height: line + 2.0,
            ..role
        });
        let above = aside.unwrap_or(role);
        let cells = cells::place(self.cells(), self.density, above);
        let bottom = cells.last().map_or(above.bottom() + margin, |last| last.bottom() + padding);
        CardPlan {
            size: Point::new(width, bottom),
            title: role,
            role,
            aside,
            spare_height: (HARM_LINES * line + 2.0 * padding) * f64::from(self.may_state_harm()),
            cells,
            ..CardPlan::default()
        }
    }

    /// The lines of the name within the card's title.
    pub(crate) fn title_lines(&self, title: Rect) -> Vec<String> {
        self.name_lines(title.width - if self.design.is_compact { self.count_width() } else { 0.0 })
    }

    /// The name, role, load and steps. With `may_flatten`, name and role share a line if that leaves room for a fault.
    pub(super) fn header(&self, width: f64, may_flatten: bool) -> CardPlan {
        let density = self.density;
        let padding = density.padding();
        let inner = width - 2.0 * padding;
        let lines = self.name_lines(inner).len().max(1) as f64;
        let mut title =
            Rect::new(padding, padding, inner, density.name_font().line_height() * lines + 2.0);
        let block = self.role_block(inner);
        let mut role = Rect { y: title.bottom() + 1.0, height: block.size.y, ..title };
        let start = self.title_width(inner) + 2.0 * padding;
        let aside = Rect { x: start, width: inner - start - block.size.x, ..title };
        let is_flat = may_flatten
            && block.lines.len() < 2
            && aside.width >= density.font().width(TYPICAL_FAULT) + 2.0 * padding;
        if is_flat {
            role = title;
        } else if !may_flatten
            && block.lines.is_empty()
            && lines < 2.0
            && self.design.replicas.is_empty()
            && self.design.load.is_none()
            && self.cells().is_empty()
        {
            // The name alone is as tall as the two lines of its neighbours.
            title.height += density.font().line_height() + 1.0;
            role = title;
        }
        let top = role.bottom() + density.row_gap();
        let load = self
            .design
            .load
            .as_ref()
            .map(|load| LoadPlan::new(load, density, Rect::new(padding, top, inner, 0.0)));
        let mut bottom = load.map_or(role.bottom(), |load| load.queue.bottom());
        let steps = self.design.steps.iter().map(|step| {
            let height = self.step_block(step, inner).size.y + density.row_height()
                - density.font().line_height();
            bottom += density.row_gap() + height;
            Rect::new(padding, bottom - height, inner, height)
        });
        let steps = steps.collect();
        let cells = cells::place(self.cells(), density, Rect::new(padding, bottom, inner, 0.0));
        CardPlan {
            size: Point::new(width, cells.last().map_or(bottom, Rect::bottom) + padding),
            title,
            role,
            aside: is_flat.then_some(aside),
            spare_height: density.spare_height() * f64::from(!is_flat),
            load,
            steps,
            cells,
            ..CardPlan::default()
        }
    }

    /// The rows of `count` replicas from the origin, with as many side by side as fit.
    fn replica_grid(&self, count: usize, width: f64) -> Vec<Rect> {
        let gap = self.density.row_gap();
        let size = self.replica_size();
        let rows = count.div_ceil((((width + gap + 0.01) / (size.x + gap)) as usize).max(1));
        let columns = count.div_ceil(rows.max(1));
        let pitch =
            if self.design.is_crowded { size.x + gap } else { (width + gap) / columns as f64 };
        let cell = |index: usize| {
            Rect::new(
                (index % columns) as f64 * pitch,
                (index / columns) as f64 * (size.y + gap),
                pitch - gap,
                size.y,
            )
        };
        (0..count).map(cell).collect()
    }

    /// A card whose replicas follow its header.
    pub(super) fn plan(&self, width: f64, may_flatten: bool) -> CardPlan {
        if self.design.is_compact {
            return self.compact_plan(width);
        }
        let padding = self.density.padding();
        let mut plan = self.header(width, may_flatten);
        let top = plan.size.y - padding + self.density.row_gap();
        let grid = self.replica_grid(self.design.replicas.len(), width - 2.0 * padding);
        plan.replicas = grid.iter().map(|cell| cell.shifted(padding, top)).collect();
        plan.size.y = plan.replicas.last().map_or(plan.size.y, |last| last.bottom() + padding);
        plan
    }

    fn groups(&self) -> impl Iterator<Item = &'a [Replica]> {
        self.design.replicas.chunk_by(|replica, next| replica.band == next.band)
    }

    fn link_label_size(&self) -> Point {
        let font = self.density.font();
        let latencies = self.design.links.iter().map(|link| font.width(&link.latency));
        Point::new(latencies.fold(LINK_LABEL.x * font.size, f64::max), LINK_LABEL.y * font.size)
    }

    /// The width of a spanning card's rows, and of the card itself if its bands are level.
    pub(super) fn spanning_widths(&self) -> (f64, f64) {
        let padding = self.density.padding();
        let link = self.link_label_size().x + 1.6 * self.density.em();
        let rows = self.replica_size().x.max(link);
        let outer_link = if self.design.links.len() > 1 { link } else { 0.0 };
        let card = self.natural_width().max(rows + outer_link + 2.0 * padding);
        (card - outer_link - 2.0 * padding, card)
    }

    /// The breadth that a spanning card needs of each band.
    pub(super) fn band_breadth(&self, is_vertical: bool) -> f64 {
        let label = self.link_label_size();
        if is_vertical {
            let rows = self.replica_size().x.max(label.x + self.density.em())
                + 2.0 * self.density.padding();
            return rows.max(self.natural_width() / 2.0 + self.density.padding());
        }
        let largest = self.groups().map(<[Replica]>::len).max().unwrap_or(0);
        self.replica_grid(largest, self.spanning_widths().0).last().map_or(0.0, Rect::bottom)
            + label.y
            + self.density.padding()
    }

    /// A card with its replicas in their bands. `bands` has the range of each, from the card's edge.
    pub(super) fn spanning_plan(&self, bands: &[(f64, f64)], is_vertical: bool) -> CardPlan {
        let padding = self.density.padding();
        let end = bands.last().map_or(0.0, |band| band.1);
        let (row_width, width) = self.spanning_widths();
        let mut plan = self.header(if is_vertical { end } else { width }, is_vertical);
        let mut groups = vec![Rect::default(); bands.len()];
        for group in self.groups() {
            let (start, end) = bands[group[0].band as usize];
            let width = if is_vertical { end - start - 2.0 * padding } else { row_width };
            let grid = self.replica_grid(group.len(), width);
            let height = grid.last().map_or(0.0, Rect::bottom);
            let (x, y) = if is_vertical {
                (start + padding, plan.size.y)
            } else {
                (padding, (start + end - height) / 2.0)
            };
            plan.replicas.extend(grid.iter().map(|cell| cell.shifted(x, y)));
            groups[group[0].band as usize] = Rect::new(x, y, width, height);
        }
        let floor = groups.iter().map(Rect::bottom).fold(0.0, f64::max);
        for link in &self.design.links {
            let [first, second] =
                link.ends.map(|end| self.design.replicas[end as usize].band as usize);
            let is_outer = groups[first + 1..second].iter().any(|group| group.width > 0.0);
            plan.links.push(self.link_plan(
                [groups[first], groups[second]],
                is_outer,
                is_vertical.then_some(floor),
            ));
        }
        let bottom = plan.links.iter().map(|(_, label)| label.bottom()).fold(floor, f64::max);
        plan.size.y = if is_vertical { bottom + padding } else { end };
        plan
    }

    /// A link between two groups of rows. An outer link goes around a third group. Groups that stand side by side are linked below `floor`.
    fn link_plan(
        &self,
        [first, second]: [Rect; 2],
        is_outer: bool,
        floor: Option<f64>,
    ) -> (Vec<Point>, Rect) {
        let em = self.density.em();
        let size = self.link_label_size();
        if let Some(floor) = floor {
            let (inset, y) =
                if is_outer { (-em, floor + em + size.y) } else { (em * 0.6, floor + em * 0.7) };
            let [left, right] = [first.center().x + inset, second.center().x - inset];
            let corners = [(left, first.bottom()), (left, y), (right, y), (right, second.bottom())];
            let label = Rect::new((left + right - size.x) / 2.0, y + 2.0, size.x, size.y);
            return (corners.map(|(x, y)| Point::new(x, y)).into(), label);
        }
        let x = if is_outer { first.right() } else { first.x } + em;
        let label =
            Rect::new(x + em * 0.6, (first.bottom() + second.y - size.y) / 2.0, size.x, size.y);
        let [top, bottom] = [first, second].map(|group| group.center().y);
        let outer = [(first.right(), top), (x, top), (x, bottom), (second.right(), bottom)];
        let corners = if is_outer { &outer[..] } else { &[(x, first.bottom()), (x, second.y)] };
        (corners.iter().map(|(x, y)| Point::new(*x, *y)).collect(), label)
    }
}
