//! Routes each action and worker response to its state transition.

use std::rc::Rc;

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_session::session::{Intention, Opened, Response};
use yew::Reducible;

use crate::store::{
    Action, HistoryMode, LoadError, MAX_SPEED, MIN_SPEED, PendingChange, State, Tab,
};
use crate::ui::shared::Shared;

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut state = (*self).clone();
        state.checkpoint_before(&action);
        state.interrupt_autoplay(&action);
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
            Action::EnterSlider(slider) => state.slider = Some(Shared::new(slider)),
            Action::LeaveSlider(name) => drop(state.slider.take_if(|slider| slider.name == name)),
            Action::Editor(open) => state.edit_design(open),
            Action::ShowText(is_shown) => state.workspace.shows_text = is_shown,
            Action::Edit(edit) => state.request_change(Intention::Edit(edit)),
            Action::Write(text, json) => state.enqueue(PendingChange::Write(text, json)),
            Action::SetOwnership(ownership) => {
                state.enqueue(PendingChange::SetOwnership(ownership));
            }
            Action::Step(step) => state.enqueue(self.change_for(step)),
            Action::Show(shown) => state.show(&shown),
            Action::Autoplay => state.start_autoplay(),
            Action::InjectFault(fault) => {
                state.request_change(Intention::Intervene(fault, self.cursor));
            }
            Action::RemoveFault(index) => state.request_change(Intention::Remove(index)),
            Action::Seed(seed) => state.enqueue(PendingChange::Seed(seed)),
            Action::Reset => state.enqueue(PendingChange::Reset),
            Action::Undo => state.enqueue(PendingChange::Undo),
            Action::Redo => state.enqueue(PendingChange::Redo),
            Action::Received(answer) => state.receive(*answer),
            Action::WorkerFailed(why) => state.worker_failed(why),
            Action::Rerun => state.rerun(),
            Action::Seek(at) => state.seek(at),
            Action::Tick(frame) => state.tick(frame),
            Action::Play(playing) => state.play(playing),
            Action::Speed(speed) => state.chosen_speed = Some(speed.clamp(MIN_SPEED, MAX_SPEED)),
            Action::Select(selection) => state.selection = selection,
            Action::Figure(id) => state.choose_figure(id),
            Action::Tab(tab) => state.open_tab(tab),
            Action::FilterLog(sought) => state.sought = sought,
            Action::TraceRequests(requests) => {
                state.requests = requests;
                state.tab = Tab::Latencies;
            }
            Action::Evidence(view_action) => state.update_evidence(view_action),
            Action::Deselect => state.deselect(),
            Action::ShowDialog(dialog) => state.dialog = dialog,
            Action::Pin => {
                state.chosen_figure = None;
                state.pin();
            }
            Action::Unpin => state.unpin(),
            Action::Name(run, name) => state.name(run, &name),
            Action::Swap => state.enqueue(PendingChange::Swap),
            Action::Compare(a, b) => state.request_change(Intention::Compare(a, b)),
            Action::Study(topic) => state.enqueue(PendingChange::Study(topic)),
            Action::Problem(sentence) => state.problems.change().push(sentence),
            Action::Dismiss => state.dismiss(),
            Action::Theme(theme) => state.theme = theme,
        }
        Rc::new(state)
    }
}

impl State {
    /// Opens another scenario, keeping the user's preferences.
    pub(crate) fn replace(&mut self, link: &Opened, mode: HistoryMode) {
        let (before, opened) = (self.clone(), Self::open(link));
        *self = Self {
            run: before.run + 1,
            first_run: before.run + 1,
            reveal: (before.reveal.0 + 1, opened.reveal.1),
            queue: before.queue,
            amend_count: before.amend_count,
            visited: (mode == HistoryMode::Push).then(|| Shared::new(link.address.clone())),
            chosen_speed: before.chosen_speed,
            theme: before.theme,
            range: before.range,
            editing: before
                .editing
                .filter(|_| link.lab.is_none())
                .map(|_| Shared::default()),
            ..opened
        };
        self.workspace = before.workspace;
        self.lesson.opens_views = before.lesson.opens_views;
        if let Some(change) = self.linked_step(link) {
            self.queue.insert(0, Shared::new(change));
        }
        self.history.now_mut().origin.change().number = self.run;
        if mode == HistoryMode::Undoable {
            let mut history = before.history;
            history.edit(self.history.now().clone(), None);
            self.history = history;
        }
    }

    /// Records a failed download so that it can be retried. The current lab stays open.
    pub(crate) fn load_failed(&mut self, missing: LoadError) {
        self.missing = Some(missing);
        self.dialog = None;
    }

    fn dismiss(&mut self) {
        self.problems = Shared::default();
        self.missing = None;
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
                self.playing = false;
                self.issues = Shared::new(issues);
            }
            Response::Frames { run, mut frames } => {
                // During playback, the player schedules the frames.
                if let Some(frame) = frames.pop().filter(|_| run == self.shown && !self.playing) {
                    self.frame = Some(Shared::new(frame));
                }
            }
            Response::Stepped { run, frame, says } if run == self.shown => {
                self.event = says.map(|says| (frame.at, says));
                self.playing = false;
                self.cursor = frame.at;
                self.frame = Some(Shared::new(frame));
                self.follow();
            }
            Response::Log { run, lines } if run == self.shown => self.log = Shared::new(lines),
            Response::Inspected {
                run,
                node,
                state_tables,
                ..
            } if run == self.shown => self.state_tables = Some((node, Shared::new(state_tables))),
            Response::Operations { run, operations } if run == self.shown => {
                self.receive_operations(operations);
            }
            Response::SpaceTime { run, diagram } if run == self.shown => {
                self.receive_space_time(diagram);
            }
            Response::Explained { run, explanation } => {
                self.why = Some((run, Shared::new(*explanation)));
            }
            Response::Figure { run, names, figure } => self.receive_figure(run, names, figure),
            Response::Amended(amended) => self.amended(amended),
            Response::Linked {
                run,
                stem: Some(stem),
            } => self.stem = (run, Shared::new(stem)),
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
        self.shown = run;
        self.note_cost(run, summary.events);
        self.cursor = self.cursor.min(summary.duration);
        self.refresh_evidence(&summary);
        self.refresh_cues(&summary);
        self.summary = Some(Shared::new(summary));
        self.frame = Some(Shared::new(frame));
        self.issues = Shared::default();
        self.update_step_results();
        self.open_pending_verdict();
        self.find_chart();
        self.continue_comparison();
    }

    fn worker_failed(&mut self, why: String) {
        self.broken = true;
        self.playing = false;
        if !self.problems.contains(&why) {
            self.problems.change().push(why);
        }
    }
}
