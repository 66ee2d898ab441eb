//! State transitions of the evidence tabs and of the open verdict.

use netsplit_analysis::views::{Operations, SpaceTime};
use netsplit_base::summary::Summary;

use crate::store::{EvidenceAction, EvidenceView, OpenVerdict, Selection, State, Tab, Window};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn update_evidence(&mut self, view_action: EvidenceAction) {
        let duration = self.duration();
        match view_action {
            EvidenceAction::Between(from, to) => self.set_time_range(from, to),
            EvidenceAction::Zoom(factor, at) => self.zoom(factor, at),
            EvidenceAction::Pan(share) => {
                if let Some((from, to)) = self.time_range() {
                    let by = (to - from) * share;
                    self.set_time_range(from + by, to + by);
                }
            }
            EvidenceAction::FullRun => self.panel.evidence.window = Window::Between(0.0, duration),
            EvidenceAction::AtCursor => {
                self.panel.evidence.window = Window::Around(self.playback.cursor);
            }
            EvidenceAction::Store(store) => self.panel.evidence.store = store,
            EvidenceAction::Key(key) => {
                (self.panel.evidence.key, self.panel.evidence.key_of) = (key, None);
            }
            EvidenceAction::Request(request) => self.panel.evidence.request = request,
            EvidenceAction::Event(event) => self.panel.evidence.event = event,
            EvidenceAction::Verdict(proof) => self.open_verdict(proof),
        }
    }

    pub(crate) fn zoom(&mut self, factor: f64, at: Option<f64>) {
        let Some((from, to)) = self.time_range() else {
            return;
        };
        let at = at.unwrap_or(self.playback.cursor);
        let at = if (from..=to).contains(&at) {
            at
        } else {
            f64::midpoint(from, to)
        };
        self.set_time_range(at - (at - from) * factor, at + (to - at) * factor);
    }

    /// Opens a tab, and moves its time range to include the cursor.
    pub(crate) fn open_tab(&mut self, tab: Tab) {
        self.panel.tab = tab;
        if let Window::Around(at) = &mut self.panel.evidence.window {
            *at = self.playback.cursor;
        } else {
            self.follow();
        }
    }

    /// Opens a verdict, seeks to its evidence and activates the matching tab. `None` closes it.
    pub(crate) fn open_verdict(&mut self, proof: Option<OpenVerdict>) {
        (self.panel.evidence.key, self.panel.evidence.key_of) = (None, None);
        self.panel.evidence.request = None;
        self.panel.evidence.event = None;
        let Some(evidence) = proof.as_ref().and_then(|proof| proof.evidence.clone()) else {
            self.panel.evidence.proof = proof.map(Shared::new);
            return;
        };
        self.panel.evidence.proof = proof.map(Shared::new);
        self.seek(evidence.at);
        let process = evidence.processes.first();
        let shapes = self.summary.as_ref().map(|summary| &summary.topology);
        let process = process.and_then(|index| shapes?.processes.get(*index as usize));
        if !evidence.requests.is_empty() {
            self.panel.tab = Tab::Operations;
            self.panel.evidence.store = process.map(|process| process.node);
            self.panel.evidence.key_of = evidence.requests.first().copied();
            self.panel.evidence.window = Window::Of(evidence.requests);
        } else if let Some(name) = process.map(|process| process.name.clone()) {
            self.selection = Some(Selection::Process(name));
            self.panel.tab = Tab::SpaceTime;
            self.panel.evidence.window = Window::Around(evidence.at);
        }
    }

    /// Clears the selection for a new run, and looks up the open verdict in its results.
    pub(crate) fn refresh_evidence(&mut self, summary: &Summary) {
        let same = |old: &Shared<Summary>| old.topology == summary.topology;
        // A link may set the view before the first run.
        let stays = self.summary.as_ref().is_none_or(same);
        let before = std::mem::take(&mut self.panel.evidence);
        let proof = before
            .proof
            .map(|proof| proof.renewed(self.summary.as_deref(), summary));
        let requests = proof.as_ref().and_then(OpenVerdict::requests);
        let key_of = requests
            .as_ref()
            .and_then(|requests| requests.first().copied());
        let window = match (before.window, requests) {
            (Window::Between(from, to), _) if stays => Window::Between(from, to),
            (Window::Of(_), Some(requests)) => Window::Of(requests),
            _ => Window::Around(self.playback.cursor),
        };
        self.panel.evidence = EvidenceView {
            window,
            key_of: before.key_of.and(key_of),
            proof: proof.map(Shared::new),
            store: before.store.filter(|_| stays),
            operations: before.operations.filter(|_| stays),
            space_time: before.space_time.filter(|_| stays),
            ..EvidenceView::default()
        };
    }

    pub(crate) fn receive_operations(&mut self, operations: Operations) {
        self.panel.evidence.operations = Some(Shared::new(operations));
    }

    pub(crate) fn receive_space_time(&mut self, space_time: SpaceTime) {
        self.panel.evidence.space_time = Some(Shared::new(space_time));
    }

    /// Clears the first of these that is set: the tab's selection, the open verdict, the inspector's selection.
    pub(crate) fn deselect(&mut self) {
        if self.panel.evidence.is_chosen() {
            self.panel.evidence.request = None;
            self.panel.evidence.event = None;
        } else if self.panel.evidence.proof.is_some() {
            self.open_verdict(None);
        } else {
            self.selection = None;
        }
    }
}
