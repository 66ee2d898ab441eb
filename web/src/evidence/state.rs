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
            EvidenceAction::FullRun => self.evidence_view.window = Window::Between(0.0, duration),
            EvidenceAction::AtCursor => self.evidence_view.window = Window::Around(self.cursor),
            EvidenceAction::Store(store) => self.evidence_view.store = store,
            EvidenceAction::Key(key) => {
                (self.evidence_view.key, self.evidence_view.key_of) = (key, None);
            }
            EvidenceAction::Request(request) => self.evidence_view.request = request,
            EvidenceAction::Event(event) => self.evidence_view.event = event,
            EvidenceAction::Verdict(proof) => self.open_verdict(proof),
        }
    }

    pub(crate) fn zoom(&mut self, factor: f64, at: Option<f64>) {
        let Some((from, to)) = self.time_range() else {
            return;
        };
        let at = at.unwrap_or(self.cursor);
        let at = if (from..=to).contains(&at) {
            at
        } else {
            f64::midpoint(from, to)
        };
        self.set_time_range(at - (at - from) * factor, at + (to - at) * factor);
    }

    /// Opens a tab, and moves its time range to include the cursor.
    pub(crate) fn open_tab(&mut self, tab: Tab) {
        self.tab = tab;
        if let Window::Around(at) = &mut self.evidence_view.window {
            *at = self.cursor;
        } else {
            self.follow();
        }
    }

    /// Opens a verdict, seeks to its evidence and activates the matching tab. `None` closes it.
    pub(crate) fn open_verdict(&mut self, proof: Option<OpenVerdict>) {
        (self.evidence_view.key, self.evidence_view.key_of) = (None, None);
        self.evidence_view.request = None;
        self.evidence_view.event = None;
        let Some(evidence) = proof.as_ref().and_then(|proof| proof.evidence.clone()) else {
            self.evidence_view.proof = proof.map(Shared::new);
            return;
        };
        self.evidence_view.proof = proof.map(Shared::new);
        self.seek(evidence.at);
        let process = evidence.processes.first();
        let shapes = self.summary.as_ref().map(|summary| &summary.topology);
        let process = process.and_then(|index| shapes?.processes.get(*index as usize));
        if !evidence.requests.is_empty() {
            self.tab = Tab::Operations;
            self.evidence_view.store = process.map(|process| process.node);
            self.evidence_view.key_of = evidence.requests.first().copied();
            self.evidence_view.window = Window::Of(evidence.requests);
        } else if let Some(name) = process.map(|process| process.name.clone()) {
            self.selection = Some(Selection::Process(name));
            self.tab = Tab::SpaceTime;
            self.evidence_view.window = Window::Around(evidence.at);
        }
    }

    /// Clears the selection for a new run, and looks up the open verdict in its results.
    pub(crate) fn refresh_evidence(&mut self, summary: &Summary) {
        let same = |old: &Shared<Summary>| old.topology == summary.topology;
        // A link may set the view before the first run.
        let stays = self.summary.as_ref().is_none_or(same);
        let before = std::mem::take(&mut self.evidence_view);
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
            _ => Window::Around(self.cursor),
        };
        self.evidence_view = EvidenceView {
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
        self.evidence_view.operations = Some(Shared::new(operations));
    }

    pub(crate) fn receive_space_time(&mut self, space_time: SpaceTime) {
        self.evidence_view.space_time = Some(Shared::new(space_time));
    }

    /// Clears the first of these that is set: the tab's selection, the open verdict, the inspector's selection.
    pub(crate) fn deselect(&mut self) {
        if self.evidence_view.is_chosen() {
            self.evidence_view.request = None;
            self.evidence_view.event = None;
        } else if self.evidence_view.proof.is_some() {
            self.open_verdict(None);
        } else {
            self.selection = None;
        }
    }
}
