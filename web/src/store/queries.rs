//! Read-only queries that span several features, and shortcuts to the values that most views need.

use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_session::internal::Move;
use netsplit_session::session::{Design, EditCommand, Outline};
use serde_json::{Value, json};

use super::change::PendingChange;
use super::race::Variant;
use super::stage::Stage;
use super::target::Target;
use super::{State, Step, Tab};
use crate::ui::shared::Shared;

/// The default title of a scenario, and that of the workspace's blank design.
const PLACEHOLDER_TITLES: [&str; 2] = ["Untitled", "New design"];

impl State {
    /// The current design.
    pub fn design(&self) -> &Shared<Design> {
        self.settings.design()
    }

    /// The seed.
    pub fn seed(&self) -> u32 {
        self.settings.seed()
    }

    /// The design's title, or the labels of its nodes if the author has given it none.
    pub(crate) fn heading(&self) -> String {
        let title = &self.outline().title;
        if !title.trim().is_empty() && !PLACEHOLDER_TITLES.contains(&title.as_str()) {
            return title.clone();
        }
        match &self.design().nodes[..] {
            [] => title.clone(),
            [(_, only)] => only.clone(),
            [(_, first), (_, second)] => format!("{first} and {second}"),
            [(_, first), (_, second), (_, third)] => format!("{first}, {second} and {third}"),
            [(_, first), (_, second), rest @ ..] => {
                format!("{first}, {second} and {} more nodes", rest.len())
            }
        }
    }

    pub(crate) fn outline(&self) -> &Shared<Outline> {
        self.lesson.outline()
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
            && self.view.section().is_none()
            && !self.is_inspecting()
    }

    /// The combined edit-and-run request for the first queued change; `None` if the change should not start a run itself.
    pub(crate) fn pending_edit_and_run(&self) -> Option<Move> {
        // The sides of a race need the edited design before its run.
        let change = self.edits.in_flight().filter(|_| !self.race.is_active())?;
        let playback = &self.playback;
        let start_of = |step| playback.step_start_time(step, self.design(), &self.view);
        let at = match change {
            PendingChange::Approach(_)
            | PendingChange::Resume(_)
            | PendingChange::CompareWith(_)
            | PendingChange::Amend(EditCommand::Open(_), _) => {
                return None;
            }
            PendingChange::Prepare(step, ..) => start_of(*step),
            PendingChange::Amend(EditCommand::Try(index), _)
                if !(self.lesson.has_linked_step() && playback.is_held()) =>
            {
                start_of(Step::Try(*index))
            }
            PendingChange::Amend(EditCommand::Set(..), _) => playback.result_time(),
            _ => playback.cursor(),
        };
        Some(Move {
            edit: self.edits.next_request(&self.settings)?,
            current: self.design().text().to_owned(),
            run: self.runs.newest_id() + 1,
            at,
            takes_any_picture: change.setting().is_some(),
        })
    }

    /// True while the reader inspects or edits something. Playback then neither starts nor moves the cursor by itself.
    pub(super) fn is_inspecting(&self) -> bool {
        self.panel.is_in_use()
            || self.inspector.selection().is_some()
            || self.studies.current().is_some()
            || self.workspace.is_open()
    }

    /// The action that the step asks for. An embed's steps ask only for clicks.
    pub(crate) fn pending_target(&self) -> Option<Target> {
        self.settings
            .pending_target()
            .filter(|_| !self.race.is_readers())
            .filter(|_| !self.view.is_embed() || self.settings.awaits_target_change())
    }

    /// The summaries on display: one for each design in a race, or else the summary of the current run.
    pub(crate) fn shown_summaries(&self) -> Vec<&Shared<Summary>> {
        let race_runs = self.race.variants().iter().filter_map(Variant::run);
        let main_summary = self.runs.summary().filter(|_| !self.race.is_active());
        let summaries = race_runs.map(|run| &run.summary).chain(main_summary);
        summaries.map(|summary| self.runs.incidents().complete(summary)).collect()
    }

    /// The last typed text, and whether it is a draft: invalid, or not checked yet.
    pub(crate) fn editor_text(&self) -> Option<(&str, bool)> {
        Some(match self.edits.unchecked_text() {
            Some(text) => (text, true),
            None => (&self.settings.source()?.text, self.settings.invalid_draft().is_some()),
        })
    }

    /// The design as a `Content` of `web/workspace/versions.js`.
    pub(crate) fn content_json(&self) -> Value {
        let draft = self.editor_text().and_then(|(text, is_draft)| is_draft.then_some(text));
        let design = self.race.home_design().unwrap_or_else(|| self.design().clone());
        json!({ "title": self.outline().title, "scenario": design.text(), "text": self.settings.valid_text(), "draft": draft })
    }

    /// True if the design belongs in "My designs". Opening a link or moving its sliders saves nothing.
    pub(crate) fn is_user_design(&self) -> bool {
        self.settings.origin().is_user_design.get() || self.editor_text().is_some()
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
