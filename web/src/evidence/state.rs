//! State transitions of the evidence tabs and of the open verdict.

use netsplit_core::summary::Summary;
use netsplit_core::views::{Operations, SpaceTime};

use crate::store::{Look, Looking, Proof, Selection, State, Tab, Window};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn look(&mut self, looking: Looking) {
        let duration = self.duration();
        match looking {
            Looking::Between(from, to) => self.show_stretch(from, to),
            Looking::Zoom(factor, at) => self.zoom(factor, at),
            Looking::Pan(share) => {
                if let Some((from, to)) = self.stretch() {
                    let by = (to - from) * share;
                    self.show_stretch(from + by, to + by);
                }
            }
            Looking::Whole => self.look.window = Window::Between(0.0, duration),
            Looking::Here => self.look.window = Window::Around(self.cursor),
            Looking::Store(store) => self.look.store = store,
            Looking::Key(key) => (self.look.key, self.look.key_of) = (key, None),
            Looking::Request(request) => self.look.request = request,
            Looking::Event(event) => self.look.event = event,
            Looking::Proof(proof) => self.prove(proof),
        }
    }

    pub(crate) fn zoom(&mut self, factor: f64, at: Option<f64>) {
        let Some((from, to)) = self.stretch() else {
            return;
        };
        let at = at.unwrap_or(self.cursor);
        let at = if (from..=to).contains(&at) {
            at
        } else {
            f64::midpoint(from, to)
        };
        self.show_stretch(at - (at - from) * factor, at + (to - at) * factor);
    }

    /// A view that was left to choose its stretch begins at the cursor.
    pub(crate) fn open_tab(&mut self, tab: Tab) {
        self.tab = tab;
        if let Window::Around(at) = &mut self.look.window {
            *at = self.cursor;
        } else {
            self.follow();
        }
    }

    /// Opens a verdict: the cursor goes to its evidence, and the view that shows it comes to the front.
    pub(crate) fn prove(&mut self, proof: Option<Proof>) {
        (self.look.key, self.look.key_of) = (None, None);
        self.look.request = None;
        self.look.event = None;
        let Some(evidence) = proof.as_ref().and_then(|proof| proof.evidence.clone()) else {
            self.look.proof = proof.map(Shared::new);
            return;
        };
        self.look.proof = proof.map(Shared::new);
        self.seek(evidence.at);
        let process = evidence.processes.first();
        let shapes = self.summary.as_ref().map(|summary| &summary.topology);
        let process = process.and_then(|index| shapes?.processes.get(*index as usize));
        if !evidence.requests.is_empty() {
            self.tab = Tab::Operations;
            self.look.store = process.map(|process| process.node);
            self.look.key_of = evidence.requests.first().copied();
            self.look.window = Window::Of(evidence.requests);
        } else if let Some(name) = process.map(|process| process.name.clone()) {
            self.selection = Some(Selection::Process(name));
            self.tab = Tab::SpaceTime;
            self.look.window = Window::Around(evidence.at);
        }
    }

    /// Another run: what was chosen belonged to the last one; a verdict that was opened is looked up anew.
    pub(crate) fn look_anew(&mut self, summary: &Summary) {
        let same = |old: &Shared<Summary>| old.topology == summary.topology;
        // A link may say what to look at before there is a run.
        let stays = self.summary.as_ref().is_none_or(same);
        let before = std::mem::take(&mut self.look);
        let proof = before
            .proof
            .map(|proof| proof.renewed(self.summary.as_deref(), summary));
        let requests = proof.as_ref().and_then(Proof::requests);
        let key_of = requests
            .as_ref()
            .and_then(|requests| requests.first().copied());
        let window = match (before.window, requests) {
            (Window::Between(from, to), _) if stays => Window::Between(from, to),
            (Window::Of(_), Some(requests)) => Window::Of(requests),
            _ => Window::Around(self.cursor),
        };
        self.look = Look {
            window,
            key_of: before.key_of.and(key_of),
            proof: proof.map(Shared::new),
            store: before.store.filter(|_| stays),
            operations: before.operations.filter(|_| stays),
            space_time: before.space_time.filter(|_| stays),
            ..Look::default()
        };
    }

    pub(crate) fn has_operations(&mut self, operations: Operations) {
        self.look.operations = Some(Shared::new(operations));
    }

    pub(crate) fn has_space_time(&mut self, space_time: SpaceTime) {
        self.look.space_time = Some(Shared::new(space_time));
    }

    /// Lets go of the choice in a view first, then of what was opened, then of the inspector's part.
    pub(crate) fn deselect(&mut self) {
        if self.look.is_chosen() {
            self.look.request = None;
            self.look.event = None;
        } else if self.look.proof.is_some() {
            self.prove(None);
        } else {
            self.selection = None;
        }
    }
}
