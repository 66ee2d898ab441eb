//! Routes each action and worker response to its state transition.

use std::rc::Rc;

use netsplit_core::session::{Intention, Opened, Response};
use yew::Reducible;

use crate::store::{Action, FASTEST, Manner, Missing, SLOWEST, State, Step, Tab};
use crate::ui::shared::Shared;

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut state = (*self).clone();
        match action {
            Action::Open(source, manner) => state.step(Step::Ask(Intention::Open(source), manner)),
            Action::Missing(missing) => state.miss(missing),
            Action::Set {
                name,
                text,
                dragging,
            } => state.set(name, text, dragging),
            Action::Change(settings) => state.intend(Intention::Change(settings)),
            Action::Settle => state.step(Step::Settle),
            Action::EnterSlider(slider) => state.slider = Some(Shared::new(slider)),
            Action::LeaveSlider(name) => drop(state.slider.take_if(|slider| slider.name == name)),
            Action::Editor(open) => state.edit_design(open),
            Action::ShowText(is_shown) => state.workspace.shows_text = is_shown,
            Action::Edit(edit) => state.intend(Intention::Edit(edit)),
            Action::Write(text, json) => state.step(Step::Write(text, json)),
            Action::Own(ownership) => state.step(Step::Own(ownership)),
            Action::Try(place) => state.intend(Intention::Try(place)),
            Action::Intervene(fault) => state.intend(Intention::Intervene(fault, self.cursor)),
            Action::Remove(place) => state.intend(Intention::Remove(place)),
            Action::Seed(seed) => state.step(Step::Seed(seed)),
            Action::Reset => state.step(Step::Reset),
            Action::Undo => state.step(Step::Undo),
            Action::Redo => state.step(Step::Redo),
            Action::Answered(answer) => state.answered(*answer),
            Action::Broke(why) => state.broke(why),
            Action::Again => state.ask_again(),
            Action::Seek(at) => state.seek(at),
            Action::Tick(frame) => state.tick(frame),
            Action::Play(playing) => state.play(playing),
            Action::Speed(speed) => state.chosen_speed = Some(speed.clamp(SLOWEST, FASTEST)),
            Action::Select(selection) => state.selection = selection,
            Action::Figure(id) => state.choose_figure(id),
            Action::Tab(tab) => state.open_tab(tab),
            Action::Sift(sought) => state.sought = sought,
            Action::Follow(requests) => {
                state.requests = requests;
                state.tab = Tab::Latencies;
            }
            Action::Look(looking) => state.look(looking),
            Action::Deselect => state.deselect(),
            Action::Show(dialog) => state.dialog = dialog,
            Action::Pin => {
                state.chosen_figure = None;
                state.pin();
            }
            Action::Unpin => state.unpin(),
            Action::Name(run, name) => state.name(run, &name),
            Action::Swap => state.step(Step::Swap),
            Action::Compare(a, b) => state.intend(Intention::Compare(a, b)),
            Action::Study(topic) => state.step(Step::Study(topic)),
            Action::Problem(sentence) => state.problems.change().push(sentence),
            Action::Dismiss => state.dismiss(),
            Action::Theme(theme) => state.theme = theme,
        }
        Rc::new(state)
    }
}

impl State {
    /// Another lab: what belongs to the person stays, what belongs to the lab goes.
    pub(crate) fn replace(&mut self, link: &Opened, manner: Manner) {
        let (before, opened) = (self.clone(), Self::open(link));
        *self = Self {
            run: before.run + 1,
            first_run: before.run + 1,
            reveal: (before.reveal.0 + 1, opened.reveal.1),
            steps: before.steps,
            asked: before.asked,
            visited: (manner == Manner::Own).then(|| Shared::new(link.address.clone())),
            chosen_speed: before.chosen_speed,
            theme: before.theme,
            range: before.range,
            editing: before
                .editing
                .filter(|_| link.lab.is_none())
                .map(|_| Shared::default()),
            ..opened
        };
        self.workspace.shows_text = before.workspace.shows_text;
        self.history.now_mut().origin.change().number = self.run;
        if manner == Manner::Undoable {
            let mut history = before.history;
            history.edit(self.history.now().clone(), None);
            self.history = history;
        }
    }

    /// The lab that is open stays, and the one that is missing can be asked for again.
    pub(crate) fn miss(&mut self, missing: Missing) {
        self.missing = Some(missing);
        self.dialog = None;
    }

    fn dismiss(&mut self) {
        self.problems = Shared::default();
        self.missing = None;
    }

    fn set(&mut self, name: String, text: String, dragging: bool) {
        let manner = if dragging {
            Manner::Continued
        } else {
            Manner::Own
        };
        self.step(Step::Ask(Intention::Set(name, text), manner));
    }

    fn answered(&mut self, answer: Response) {
        self.note_details(&answer);
        match answer {
            Response::EarlyFrame(early) => self.receive_early_frame(*early),
            Response::Ran {
                run,
                summary,
                frame,
            } => {
                self.shown = run;
                self.note_cost(run, summary.events);
                self.cursor = self.cursor.min(summary.duration);
                self.look_anew(&summary);
                self.summary = Some(Shared::new(*summary));
                self.frame = Some(Shared::new(frame));
                self.issues = Shared::default();
                self.open_awaited();
                self.find_chart();
                self.follow_up();
            }
            // The run before is still the one that is shown, and that the worker can be asked about.
            Response::Refused { issues, .. } => {
                self.playing = false;
                self.issues = Shared::new(issues);
            }
            Response::Frames { run, mut frames } => {
                // While playing, the player puts the frames in their places.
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
                self.has_operations(operations);
            }
            Response::SpaceTime { run, diagram } if run == self.shown => {
                self.has_space_time(diagram);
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

    fn broke(&mut self, why: String) {
        self.broken = true;
        self.playing = false;
        if !self.problems.contains(&why) {
            self.problems.change().push(why);
        }
    }
}
