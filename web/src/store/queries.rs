//! Read-only queries that span several features, and shortcuts to the values that most views need.

use netsplit_analysis::experiment::store::View as PictureView;
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_replay::figures::continuity::Gesture;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::figures::drawing;
use netsplit_session::screen::target::Target;
use netsplit_session::session::checks::Check;
use netsplit_session::session::{Design, Outline};

use super::options::SliderRow;
use super::race::Variant;
use super::stage::Stage;
use super::{SavedContent, State};
use crate::ui::shared::Shared;
use netsplit_scenario::scenario::Tab;

impl State {
    /// The current design.
    pub fn design(&self) -> &Shared<Design> {
        self.settings.design()
    }

    /// The seed.
    pub fn seed(&self) -> u32 {
        self.settings.seed()
    }

    /// True while the workspace is open.
    pub(crate) fn is_editing(&self) -> bool {
        self.settings.mode().is_editing()
    }

    /// The design's title, or the labels of its nodes if the author has given it none.
    pub(crate) fn heading(&self) -> String {
        netsplit_session::session::simple_view::heading(self.design())
    }

    /// True if the page, and not an embed, shows a design that is in the workspace or is no lab. A challenge never counts.
    pub(crate) fn shows_own_design(&self) -> bool {
        let is_own = self.is_editing()
            || SavedContent::of(self).is_stored()
            || self.settings.lab().is_none();
        is_own && !self.view.is_embed && !self.settings.is_challenge()
    }

    /// True if the header has the Edit button. For a lab, it needs room, and waits until the introduction is over.
    pub(crate) fn offers_editing(&self, is_narrow: bool) -> bool {
        let is_plain_lab = !self.settings.is_challenge() && self.settings.page().is_none();
        !self.is_editing() && (self.shows_own_design() || is_plain_lab && !is_narrow)
    }

    /// False for a still of an own design, unless the reader steps through its events.
    pub(crate) fn shows_traffic(&self) -> bool {
        let is_lab = self.settings.lab().is_some() && !self.shows_own_design();
        is_lab
            || self.playback.is_playing()
            || self.playback.stepped_event().is_some()
            || self.panel.is_in_use()
    }

    pub(crate) fn outline(&self) -> &Shared<Outline> {
        self.lesson.outline()
    }

    pub(crate) fn sliders(&self) -> SliderRow<'_> {
        SliderRow::of(self)
    }

    pub(crate) fn stage(&self) -> Stage<'_> {
        Stage::of(self)
    }

    /// True if the results are those of the current settings, and no change is queued.
    pub(crate) fn is_settled(&self) -> bool {
        self.runs.is_current() && !self.edits.is_busy()
    }

    /// True if the page shows results that a response in flight will replace.
    pub(crate) fn is_pending(&self) -> bool {
        let runs = &self.runs;
        let shows_details = matches!(self.panel.tab(), Tab::Log | Tab::Operations | Tab::SpaceTime)
            || self.inspector.selected_node_index(runs).is_some();
        let is_behind = self.edits.is_busy()
            || runs.shown_id() != runs.newest_id() && !self.defers_run()
            || self.race.is_pending(&self.settings)
            || shows_details && !runs.has_details();
        is_behind && runs.summary().is_some() && runs.issues().0.is_empty() && !runs.is_broken()
    }

    /// True while a drag shows only the sides of a race. They have their own workers, so the page's run waits until the drag rests.
    pub(crate) fn defers_run(&self) -> bool {
        self.race.is_active()
            && self.settings.is_dragging()
            && self.layout.section().is_none()
            && !self.is_inspecting()
    }

    /// True while the reader inspects or edits something. Playback then neither starts nor moves the cursor by itself.
    pub(super) fn is_inspecting(&self) -> bool {
        self.panel.is_in_use()
            || self.inspector.selection().is_some()
            || self.studies.current().is_some()
            || self.is_editing()
    }

    /// The action that the step asks for. An embed's steps ask only for clicks.
    pub(crate) fn pending_target(&self) -> Option<Target> {
        self.place()
            .pending_target()
            .filter(|_| !self.race.is_readers())
            .filter(|_| !self.view.is_embed || self.place().awaits_target_change())
    }

    /// True if a quiz shows a time at which the check is not decided yet.
    pub(crate) fn is_decided_later(&self, summary: &Summary, check: &Check<'_>) -> bool {
        let now = self.playback.clip().still.max(self.playback.cursor());
        self.place().is_decided_after(summary, check, now)
    }

    /// What the reader is doing to the example.
    pub(crate) fn gesture(&self) -> Gesture {
        Gesture {
            count: self.playback.gesture_count(),
            is_active: self.settings.is_dragging() || self.edits.is_busy(),
            is_playing: self.playback.is_playing(),
        }
    }

    /// The time on the clock and the timeline. During a drag, it follows the example's still frame.
    pub(crate) fn clock_time(&self) -> f64 {
        let figure = self.stage().drawn_figure().filter(|figure| {
            !self.race.is_active() && (figure.at - self.playback.cursor()).abs() < 1e-9
        });
        let moved_still = figure.and_then(|figure| drawing::of(&figure).moved_still);
        moved_still.unwrap_or_else(|| self.playback.timeline_time(self.design()))
    }

    /// The stage's picture at a time.
    pub(crate) fn picture_at(&self, at: f64) -> PictureView {
        PictureView {
            at: Instant::from_secs(at),
            figure: self.query_at(self.stage().wanted_figure(), at),
        }
    }

    /// The query for a figure at the cursor.
    pub(crate) fn figure_query(&self, id: &str) -> Query {
        self.query_at(id, self.playback.cursor())
    }

    fn query_at(&self, id: &str, at: f64) -> Query {
        let (clip, is_playing) = (self.playback.clip(), self.playback.is_playing());
        match self.view.follow {
            Some(_) => clip.query_following(id, self.view.follow, is_playing),
            None => clip.query(id, at, is_playing),
        }
    }

    /// The title that the author has given an embed.
    pub(crate) fn title(&self) -> Option<&str> {
        self.view.title.as_deref().map(str::trim).filter(|title| !title.is_empty())
    }

    /// The summaries on display: one for each design in a race, or else the summary of the current run.
    pub(crate) fn shown_summaries(&self) -> Vec<&Shared<Summary>> {
        let race_runs = self.race.variants().iter().filter_map(Variant::run);
        let main_summary = self.runs.summary().filter(|_| !self.race.is_active());
        let summaries = race_runs.map(|run| &run.summary).chain(main_summary);
        summaries.map(|summary| self.runs.incidents().complete(summary)).collect()
    }

    /// The errors in the text editor's draft if it is invalid, or else the errors in the settings.
    pub(crate) fn issues(&self) -> &Issues {
        self.settings.invalid_draft().map_or(self.runs.issues(), |draft| &draft.issues)
    }

    /// True if the results belong to an earlier design, because the current text or settings are invalid.
    pub(crate) fn is_stale(&self) -> bool {
        !self.issues().0.is_empty()
    }

    /// True if the current settings have no results and none will arrive: they are invalid, or their run was aborted.
    pub(crate) fn lacks_results(&self) -> bool {
        self.is_stale() || self.runs.is_aborted()
    }
}
