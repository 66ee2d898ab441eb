//! Routes each action and worker response to its state transition.

use std::rc::Rc;

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_session::session::{Intention, Opened, Response};
use yew::Reducible;

use crate::store::runs::Runs;
use crate::store::sliders::Sliders;
use crate::store::step::Edits;
use crate::store::{
    Action, HistoryMode, LoadError, MAX_SPEED, MIN_SPEED, PendingChange, State, Tab,
};
use crate::ui::shared::Shared;

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut state = (*self).clone();
        state.checkpoint_before(&action);
        state.view.has_acted |= matches!(
            action,
            Action::Set { .. }
                | Action::EnterSlider(_)
                | Action::Step(_)
                | Action::Approach(_)
                | Action::InjectFault(_)
        );
        match action {
            Action::Open(source, mode) => {
                state.enqueue(PendingChange::Amend(Intention::Open(source), mode));
            }
            Action::LoadFailed(missing) => state.load_failed(missing),
            Action::Set {
                name,
                text,
                dragging,
            } => state.set(name, text, dragging),
            Action::Change(settings) => state.request_change(Intention::Change(settings)),
            Action::EndGesture => state.enqueue(PendingChange::EndGesture),
            Action::EnterSlider(slider) => state.sliders.active = Some(Shared::new(slider)),
            Action::LeaveSlider(name) => {
                drop(state.sliders.active.take_if(|slider| slider.name == name));
            }
            Action::Editor(open) => state.edit_design(open),
            Action::ShowText(is_shown) => state.workspace.shows_text = is_shown,
            Action::Edit(edit) => state.request_change(Intention::Edit(edit)),
            Action::Write(text, json) => state.enqueue(PendingChange::Write(text, json)),
            Action::SetOwnership(ownership) => {
                state.enqueue(PendingChange::SetOwnership(ownership));
            }
            Action::Step(step) => state.enqueue(self.change_for(step)),
            Action::Show(shown) => state.show(&shown),
            Action::Approach(step) => state.enqueue(self.approach(step)),
            Action::Explore(opens) => state.explore(opens),
            Action::InjectFault(fault) => {
                state.request_change(Intention::Intervene(fault, self.playback.cursor));
            }
            Action::RemoveFault(index) => state.request_change(Intention::Remove(index)),
            Action::Seed(seed) => state.enqueue(PendingChange::Seed(seed)),
            Action::Reset => state.enqueue(PendingChange::Reset),
            Action::Undo => state.enqueue(PendingChange::Undo),
            Action::Redo => state.enqueue(PendingChange::Redo),
            Action::Received(answer) => state.receive(*answer),
            Action::Updated(update) => state.update(update),
            Action::Curves(lab, curves) => state.receive_curves(&lab, curves),
            Action::WorkerFailed(why) => state.worker_failed(why),
            Action::Rerun => state.enqueue(PendingChange::Rerun),
            Action::Seek(at) => state.scrub(at),
            Action::Tick(frame) => state.tick(frame),
            Action::Play(playing) => state.play(playing),
            Action::Speed(speed) => {
                state.playback.chosen_speed = Some(speed.clamp(MIN_SPEED, MAX_SPEED));
            }
            Action::Select(selection) => state.selection = selection,
            Action::Figure(id) => state.choose_figure(id),
            Action::Tab(tab) => state.open_tab(tab),
            Action::FilterLog(sought) => state.panel.sought = sought,
            Action::TraceRequests(requests) => {
                state.panel.requests = requests;
                state.panel.tab = Tab::Latencies;
            }
            Action::Evidence(view_action) => state.update_evidence(view_action),
            Action::Deselect => state.deselect(),
            Action::ShowDialog(dialog) => state.dialog = dialog,
            Action::Pin => {
                state.figures.chosen = None;
                state.pin();
            }
            Action::Unpin => state.unpin(),
            Action::Name(run, name) => state.name(run, &name),
            Action::Swap => state.enqueue(PendingChange::Swap),
            Action::Compare(a, b) => state.request_change(Intention::Compare(a, b)),
            Action::Study(topic) => state.enqueue(PendingChange::Study(topic)),
            Action::Problem(sentence) => state.errors.problems.change().push(sentence),
            Action::Dismiss => state.dismiss(),
            Action::Theme(theme) => state.theme = theme,
        }
        state.note_change(&self);
        state.reveal_panel(&self);
        Rc::new(state)
    }
}

impl State {
    /// Opens another scenario, keeping the user's preferences.
    pub(crate) fn replace(&mut self, link: &Opened, mode: HistoryMode) {
        let before = std::mem::replace(self, Self::open(link));
        self.runs = Runs::starting_at(before.runs.newest + 1);
        self.lesson.reveal.0 = before.lesson.reveal.0 + 1;
        self.sliders = Sliders::starting_at(self.runs.first);
        (self.view.prefers_calm, self.view.prefers_stills) =
            (before.view.prefers_calm, before.view.prefers_stills);
        if before.view.is_embed() {
            self.view.options = before.view.options;
        }
        self.edits = Edits {
            entries: Shared::default(),
            ..before.edits
        };
        self.address.visited =
            (mode == HistoryMode::Push).then(|| Shared::new(link.address.clone()));
        self.playback.chosen_speed = before.playback.chosen_speed;
        self.theme = before.theme;
        self.workspace = before.workspace;
        self.workspace.editing =
            (self.workspace.editing.is_some() && link.lab.is_none()).then(Shared::default);
        self.choose_view();
        if let Some(change) = self.linked_step(link) {
            self.edits.queue.insert(0, Shared::new(change));
        }
        self.history.now_mut().origin.change().number = self.runs.newest;
        if mode == HistoryMode::Undoable {
            let mut history = before.history;
            history.edit(self.history.now().clone(), None);
            self.history = history;
        }
    }

    /// Records a failed download so that it can be retried. The current lab stays open.
    pub(crate) fn load_failed(&mut self, missing: LoadError) {
        self.errors.missing = Some(missing);
        self.dialog = None;
    }

    fn dismiss(&mut self) {
        self.errors.problems = Shared::default();
        self.errors.missing = None;
    }

    fn set(&mut self, name: String, text: String, dragging: bool) {
        let mode = if dragging {
            HistoryMode::Replace
        } else {
            HistoryMode::Push
        };
        self.enqueue(PendingChange::Amend(Intention::Set(name, text), mode));
    }

    fn receive(&mut self, answer: Response) {
        self.note_details(&answer);
        match answer {
            Response::EarlyFrame(early) => self.receive_early_frame(*early),
            Response::Ran {
                run,
                summary,
                frame,
            } => self.receive_run(run, *summary, frame),
            // The previous run stays on screen, and the worker can still be queried about it.
            Response::Refused { issues, .. } => {
                self.playback.playing &= self.view.is_calm;
                self.errors.issues = Shared::new(issues);
            }
            Response::Frames { run, mut frames } => {
                // During playback, the player schedules the frames.
                if let Some(frame) = frames
                    .pop()
                    .filter(|_| run == self.runs.shown && !self.playback.playing)
                {
                    self.frame = Some(Shared::new(frame));
                }
            }
            Response::Stepped { run, frame, says } if run == self.runs.shown => {
                self.playback.event = says.map(|says| (frame.at, says));
                self.play(false);
                self.playback.cursor = frame.at;
                self.frame = Some(Shared::new(frame));
                self.follow();
            }
            Response::Log { run, lines } if run == self.runs.shown => {
                self.panel.log = Shared::new(lines);
            }
            Response::Inspected {
                run,
                node,
                state_tables,
                ..
            } if run == self.runs.shown => {
                self.panel.state_tables = Some((node, Shared::new(state_tables)));
            }
            Response::Operations { run, operations } if run == self.runs.shown => {
                self.receive_operations(operations);
            }
            Response::SpaceTime { run, diagram } if run == self.runs.shown => {
                self.receive_space_time(diagram);
            }
            Response::Explained { run, explanation } => {
                self.panel.why = Some((run, Shared::new(*explanation)));
            }
            Response::Figure { run, names, figure } => self.receive_figure(run, names, figure),
            Response::Amended(amended) => self.amended(amended),
            Response::Linked {
                run,
                stem: Some(stem),
            } => self.address.stem = (run, Shared::new(stem)),
            Response::Linked { .. }
            | Response::Stepped { .. }
            | Response::Log { .. }
            | Response::Inspected { .. }
            | Response::Operations { .. }
            | Response::SpaceTime { .. }
            | Response::Why { .. }
            | Response::Written { .. } => {}
        }
    }

    fn receive_run(&mut self, run: u32, summary: Summary, frame: Frame) {
        self.runs.show(run, summary.events);
        self.playback.cursor = self.playback.cursor.min(summary.duration);
        self.resume_at(frame.at);
        self.refresh_evidence(&summary);
        self.refresh_cues(&summary);
        self.summary = Some(Shared::new(summary));
        self.frame = Some(Shared::new(frame));
        self.errors.issues = Shared::default();
        self.update_step_results();
        self.open_pending_verdict();
        self.find_chart();
        self.continue_comparison();
    }

    fn worker_failed(&mut self, why: String) {
        self.errors.broken = true;
        self.playback.playing = false;
        if !self.errors.problems.contains(&why) {
            self.errors.problems.change().push(why);
        }
    }
}
