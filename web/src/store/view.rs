//! The page's [`View`]. Playback keeps its subject and its time, and the reader's other choices arrive here.

use netsplit_labs::view::{View, ViewStep};
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_session::session::OpenedLink;

use super::message::{Effects, PlaybackMessage, effects};

pub(super) enum ViewMessage {
    /// Chooses a figure; `None` stands for the lesson's.
    Figure(Option<String>),
    /// Chooses a figure of the weak points, which covers the other figure.
    WeakPoints(Option<WeakPointFigure>),
    /// Selects a cell of the weak points; `None` stands for the worst.
    Cell(Option<String>),
    /// Sets the proposed changes that the cells include.
    Changes(Vec<String>),
    /// Chooses the numbers, in the step with this index.
    Numbers(Vec<String>, Option<u32>),
    /// Selects the tile of a metric or verdict; `None` stands for the default.
    Tile(Option<String>),
    Title(String),
}

pub(super) fn for_link(link: &OpenedLink) -> View {
    let view = View::opened(&link.view, link.at);
    let drawn = view.subject.fault().and_then(|(_, drawn)| drawn).filter(|_| link.at.is_none());
    View { follow: view.follow.or(drawn), predates_weak_points: link.predates_weak_points, ..view }
}

/// The view of another scenario. An embed keeps its author's options.
pub(super) fn reopened(old: &View, link: &OpenedLink) -> View {
    let new = for_link(link);
    if !old.is_embed {
        return new;
    }
    let View { subject, at, follow, figure, weak_points, cell, changes, title, tile, .. } = new;
    View { subject, at, follow, figure, weak_points, cell, changes, title, tile, ..old.clone() }
}

pub(super) fn update(view: &mut View, message: ViewMessage) -> Effects {
    match message {
        ViewMessage::Figure(id) if id == view.figure => {}
        ViewMessage::Figure(id) => {
            view.figure = id;
            return effects![PlaybackMessage::Release];
        }
        ViewMessage::Numbers(ids, step) => {
            view.tiles = Some(ids);
            if view.step.map(|step| step.index) != step {
                view.step = step.map(|index| ViewStep { index, is_applied: true });
                view.hides_answer = false;
            }
        }
        ViewMessage::WeakPoints(figure) => view.weak_points = figure,
        ViewMessage::Cell(id) => view.cell = id,
        ViewMessage::Changes(changes) => view.changes = changes,
        ViewMessage::Tile(id) => view.tile = id,
        ViewMessage::Title(title) => view.title = Some(title),
    }
    Effects::new()
}
