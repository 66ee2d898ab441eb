//! Every action of the page: what it may do to the author's design, and how to draw one at random. A new action does not compile until it is listed.

use netsplit_analysis::views::RequestQuery;
use netsplit_base::panel::LogFilter;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::scenario::{DIAGRAM, Kind, StepTarget};
use netsplit_session::editor::adjustment::Adjustment;
use netsplit_session::session::curves::coarse_scale;
use netsplit_session::weak_points::ProposedChange;

use super::sequences::value_of;
use super::*;
use crate::browser::theme::Theme;
use crate::store::mode::Activity;
use crate::store::race::{FoundFix, SideId};
use crate::store::weak_points::{Fixes, WeakPointAction};
use crate::store::{Destination, Dialog, DockAction, ErrorsMessage, Intervention};

/// What an action may do to the author's design.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Effect {
    None,
    /// It changes what is on the stage, which is the design only outside a trial.
    Setting,
    /// It changes the design whatever is being tried.
    Edit,
}

/// Random parts of the screen.
pub(super) struct Dice<'a> {
    pub state: &'a State,
    pub choose: &'a mut dyn FnMut(usize) -> usize,
}

type Draw = fn(&mut Dice<'_>) -> Option<Action>;

/// Each row is a pattern, its effect, its weight, and its generator, which returns `None` where the page does not offer the action.
macro_rules! actions {
    (user { $($pattern:pat => $effect:ident, $weight:literal, $draw:expr;)+ } other { $other:pat }) => {
        pub(super) fn effect_of(action: &Action) -> Effect {
            match action {
                $($pattern => Effect::$effect,)+
                $other => Effect::None,
            }
        }

        pub(super) const DRAWS: &[(&str, usize, Draw)] = &[$((stringify!($pattern), $weight, $draw)),+];
    };
}

actions! {
    user {
        Action::Set { .. } => Setting, 12, |it| Some(it.slider());
        Action::Change(_) => Setting, 1, |it| Some(Action::Change(vec![("global.errors".to_owned(), it.value("%"))]));
        Action::TryPoint(_) => None, 2, |it| it.is_own().then(|| Action::TryPoint(vec![("global.loss".to_owned(), it.value("%"))]));
        Action::KeepTrial => Edit, 8, |it| it.has_banner().then_some(Action::KeepTrial);
        Action::DiscardTrial => None, 4, |it| it.has_banner().then_some(Action::DiscardTrial);
        Action::Rename(_) => Edit, 1, |it| it.state.settings.is_saved().then(|| Action::Rename(it.value(" shops")));
        Action::EndGesture => None, 1, |_| Some(Action::EndGesture);
        Action::LeaveSlider(_) => None, 1, |it| Some(Action::LeaveSlider(it.slider_name()?));
        Action::EnterSlider(_) => None, 1, |it| it.hover();
        Action::OpenSliders(..) => None, 1, |it| Some(Action::OpenSliders(vec![format!("latency@{}", it.node())], false));
        Action::PinNumber(..) => None, 1, |it| (!it.state.race.is_active()).then(|| Action::PinNumber("p50".to_owned(), it.flag()));
        Action::PinSlider(..) => None, 1, |it| Some(Action::PinSlider("global.loss".to_owned(), it.flag()));
        Action::Title(_) => None, 1, |it| Some(Action::Title(it.value(" posts")));
        Action::Editor(_) => None, 6, |it| it.is_own().then(|| Action::Editor(!it.state.is_editing()));
        Action::ShowText(_) => None, 1, |it| it.state.is_editing().then(|| Action::ShowText(it.flag()));
        Action::Edit(_) => Setting, 24, |it| it.state.is_editing().then(|| Action::Edit(it.edit()));
        Action::Write(..) => Edit, 2, |it| it.typed();
        Action::Step(_) => None, 1, |it| Some(Action::Step(it.step()?));
        Action::PerformStep => None, 6, |it| it.state.place().awaits_target_change().then_some(Action::PerformStep);
        Action::ContinueAt(_) => None, 1, |it| it.step()?.step_index().filter(|_| it.state.settings.page().is_none()).map(Action::ContinueAt);
        Action::Approach(_) => None, 5, |it| it.step().map(|step| Action::Approach(if it.flag() { step } else { Step::Introduction(0) }));
        Action::Introduce(_) => None, 1, |it| (!it.state.settings.pages().is_empty()).then(|| Action::Introduce((it.choose)(3)));
        Action::Show(_) => None, 1, |it| it.step().map(|_| Action::Show(StepTarget::Select(it.node())));
        Action::Explore(_) => None, 1, |it| Some(Action::Explore(it.one_of(&Section::ALL).filter(|_| it.flag())));
        Action::InjectFault(_) => Setting, 1, |it| Some(Action::InjectFault(it.fault()));
        Action::Intervene(_) => Setting, 1, |it| Some(Action::Intervene(Intervention::start_fault(it.fault(), 1.0)));
        Action::RemoveFault(_) => Setting, 1, |it| (it.state.design().faults > 0).then_some(Action::RemoveFault(0));
        Action::Seed(_) => None, 1, |it| Some(Action::Seed(1 + (it.choose)(3) as u32));
        Action::Reset => Edit, 1, |it| (!it.state.settings.is_saved()).then_some(Action::Reset);
        Action::ResetStep => Setting, 2, |it| (!it.state.race.is_active() && !it.state.is_editing()).then_some(Action::ResetStep);
        Action::Undo => Setting, 8, |it| it.state.settings.can_undo().then_some(Action::Undo);
        Action::Redo => Setting, 4, |it| it.state.settings.can_redo().then_some(Action::Redo);
        Action::Rerun => None, 1, |_| Some(Action::Rerun);
        Action::Seek(_) => None, 2, |it| it.has_timeline().then(|| Action::Seek(it.state.settings.duration() * (it.choose)(20) as f64 / 20.0));
        Action::StepMessage(_) => None, 1, |it| it.has_timeline().then(|| Action::StepMessage(it.flag()));
        Action::GoTo(_) => None, 2, |it| it.has_timeline().then(|| Action::GoTo(it.destination()));
        Action::SelectTile(_) => None, 2, |it| it.one_of(&it.state.screen.numbers).filter(|_| it.state.screen.scorecard.is_some()).map(Action::SelectTile);
        Action::Play(_) => None, 1, |it| Some(Action::Play(it.flag()));
        Action::Speed(_) => None, 1, |_| Some(Action::Speed(2.0));
        Action::Select(_) => None, 1, |it| Some(Action::Select(Some(Selection::named(&it.node()))));
        Action::Dock(_) => None, 1, |it| it.state.is_editing().then(|| Action::Dock(DockAction::Open(Some(Selection::named(&it.part())))));
        Action::Figure(_) => None, 1, |it| (!it.state.is_editing() && !it.state.race.is_active()).then(|| Action::Figure(DIAGRAM.to_owned()));
        Action::Tab(_) => None, 1, |it| it.is_exploring().then_some(Action::Tab(Tab::Log));
        Action::Chart(_) => None, 1, |_| Some(Action::Chart(None));
        Action::ShowMetric(_) => None, 1, |it| it.is_exploring().then(|| Action::ShowMetric("p99".to_owned()));
        Action::ShowState(_) => None, 1, |_| Some(Action::ShowState(None));
        Action::FilterLog(_) => None, 1, |_| Some(Action::FilterLog(LogFilter::default()));
        Action::TraceRequests(_) => None, 1, |it| it.is_exploring().then_some(Action::TraceRequests(RequestQuery::Slowest));
        Action::Evidence(_) => None, 1, |it| (it.state.panel.tab() == Tab::Log).then_some(Action::Evidence(EvidenceAction::FullRun));
        Action::Deselect => None, 1, |_| Some(Action::Deselect);
        Action::ShowDialog(_) => None, 1, |it| Some(Action::ShowDialog(it.flag().then_some(Dialog::Share)));
        Action::Race(RaceCommand::Toggle) => None, 5, |_| Some(compare());
        Action::Race(RaceCommand::Stop) => None, 3, |it| it.in_comparison(RaceCommand::Stop);
        Action::Race(RaceCommand::PreviousRun) => None, 2, |it| it.in_comparison(RaceCommand::PreviousRun).filter(|_| it.state.race.fix_side().is_none());
        Action::Race(RaceCommand::Experiment(_)) => None, 1, |it| it.is_own().then(|| experiment(it.state));
        Action::Race(RaceCommand::Apply(_)) => Edit, 1, |it| it.advice();
        Action::Race(RaceCommand::Fix(_)) => None, 5, |it| (it.is_own() && !it.state.race.is_active()).then(|| it.fix());
        Action::Race(RaceCommand::Choose(_)) => None, 8, |it| Some(Action::Race(RaceCommand::Choose(it.one_of(it.state.race.choices())?)));
        Action::Race(RaceCommand::Edit(_)) => None, 3, |it| it.side().and_then(|side| it.in_comparison(RaceCommand::Edit(side)));
        Action::Race(RaceCommand::Name(..)) => None, 1, |it| it.side().and_then(|side| it.in_comparison(RaceCommand::Name(side, "Mine".to_owned())));
        Action::Race(RaceCommand::Swap) => None, 1, |it| it.in_comparison(RaceCommand::Swap).filter(|_| it.state.race.fix_side().is_none());
        Action::Race(RaceCommand::Keep(_)) => Edit, 8, |it| it.side().and_then(|side| it.in_comparison(RaceCommand::Keep(side)));
        Action::Study(_) => None, 1, |_| Some(Action::Study(None));
        Action::WeakPoints(WeakPointAction::Open(_)) => None, 4, |it| it.is_own().then_some(Action::WeakPoints(WeakPointAction::Open(WeakPointFigure::Map)));
        Action::WeakPoints(WeakPointAction::Point(_)) => None, 1, |it| it.on_map(WeakPointAction::Point(None));
        Action::WeakPoints(WeakPointAction::Select(_)) => None, 2, |it| it.cell().and_then(|cell| it.on_map(WeakPointAction::Select(cell)));
        Action::WeakPoints(WeakPointAction::Watch(_)) => None, 16, |it| it.cell().and_then(|cell| it.on_map(WeakPointAction::Watch(cell)));
        Action::WeakPoints(WeakPointAction::Consent) => None, 1, |it| it.on_map(WeakPointAction::Consent);
        Action::WeakPoints(WeakPointAction::Fixes(_)) => None, 40, |it| it.search();
        Action::WeakPoints(WeakPointAction::Tick(_)) => None, 8, |it| it.state.settings.mode().fixes().and(it.on_map(WeakPointAction::Tick(0)));
        Action::Errors(_) => None, 1, |_| Some(Action::Errors(ErrorsMessage::Dismiss));
        Action::Theme(_) => None, 1, |_| Some(Action::Theme(Theme::default()));
    }
    // A reload opens designs, and the tests' worker sends the rest.
    other {
        Action::Open(..) | Action::SetOwnership(_) | Action::LeftOut(_) | Action::Received(_) | Action::Ran(_) | Action::Curves(..)
            | Action::PathControls(..) | Action::Incident(..) | Action::WorkerFailed(_) | Action::Tick(..) | Action::Raced(_)
            | Action::WeakPoints(WeakPointAction::Tested(..))
    }
}

/// Draws an action that the screen offers: its row, and three copies of it, for a click and a double click.
pub(super) fn random_action(
    state: &State,
    choose: &mut dyn FnMut(usize) -> usize,
) -> (usize, [Action; 3]) {
    let rows: Vec<_> = (0..).zip(DRAWS).flat_map(|(row, draw)| vec![row; draw.1]).collect();
    loop {
        let (row, seed) = (rows[choose(rows.len())], choose(usize::MAX));
        let draw =
            || DRAWS[row].2(&mut Dice { state, choose: &mut super::sequences::chooser(seed) });
        if let (Some(a), Some(b), Some(c)) = (draw(), draw(), draw()) {
            return (row, [a, b, c]);
        }
    }
}

/// The design on screen as a stress test has it: with one fault in place of its incidents, and without its story.
pub(super) fn stressed(state: &State) -> serde_json::Value {
    let mut design = value_of(state);
    design["faults"] =
        json!([{ "fault": "pause", "target": state.design().nodes[0].0, "at": "500ms" }]);
    design.as_object_mut().unwrap().remove("story");
    design
}

pub(super) fn experiment(state: &State) -> Action {
    Action::Race(RaceCommand::Experiment([state.design().json(), stressed(state).to_string()]))
}

impl Dice<'_> {
    fn flag(&mut self) -> bool {
        (self.choose)(2) == 0
    }

    fn one_of<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        items.get((self.choose)(items.len().max(1))).cloned()
    }

    /// A number that tells where it was set: it ends in 7 during a trial.
    fn value(&mut self, unit: &str) -> String {
        let digit = if is_trying(self.state) { 7 } else { 3 };
        format!("{}.0{digit}{unit}", 1 + (self.choose)(3))
    }

    fn is_own(&self) -> bool {
        self.state.shows_own_design()
    }

    fn is_exploring(&self) -> bool {
        self.state.layout.section().is_some()
    }

    fn has_timeline(&self) -> bool {
        !self.state.shows_weak_points()
    }

    fn has_banner(&self) -> bool {
        let activity = self.state.settings.mode().activity();
        matches!(
            activity,
            Some(
                Activity::WatchingCell(_)
                    | Activity::PreviewingSettings
                    | Activity::PreviewingChanges(_)
            )
        )
    }

    fn node(&mut self) -> String {
        self.one_of(&self.state.design().nodes).unwrap_or_default().0
    }

    fn server(&mut self) -> String {
        let (mut nodes, design) = (self.state.design().nodes.clone(), value_of(self.state));
        nodes.retain(|(name, _)| design["nodes"][name]["kind"] != "client");
        self.one_of(&nodes).unwrap_or_default().0
    }

    fn call(&mut self) -> Option<String> {
        let design = value_of(self.state);
        self.one_of(&design["calls"].as_object()?.keys().cloned().collect::<Vec<_>>())
    }

    fn part(&mut self) -> String {
        self.call().filter(|_| self.flag()).unwrap_or_else(|| self.node())
    }

    fn fault(&mut self) -> String {
        json!({ "fault": "pause", "target": self.server(), "lasts": self.value("s") }).to_string()
    }

    fn slider_name(&mut self) -> Option<String> {
        Some(self.one_of(&self.state.sliders().shown())?.name)
    }

    fn hover(&mut self) -> Option<Action> {
        let slider = self.one_of(&self.state.sliders().shown())?;
        let (kind, scale) = coarse_scale(self.state.design(), &slider)?;
        let active = crate::store::ActiveSlider {
            name: slider.name,
            kind,
            scale,
            position: 0,
            last_move: 0,
        };
        Some(Action::EnterSlider(active))
    }

    fn slider(&mut self) -> Action {
        let (name, unit) = match (self.choose)(3) {
            0 => (format!("latency@{}", self.part()), "ms"),
            1 => ("global.latency".to_owned(), "ms"),
            _ => ("global.load".to_owned(), ""),
        };
        set_control(&name, &self.value(unit), self.flag())
    }

    fn step(&mut self) -> Option<Step> {
        let steps: Vec<_> = (0..self.state.outline().tries.len() as u32).map(Step::Try).collect();
        self.one_of(&steps).filter(|_| !self.state.is_editing())
    }

    fn destination(&self) -> Destination {
        let verdicts = self.state.runs.summary().into_iter().flat_map(|summary| &summary.verdicts);
        let failed = verdicts
            .filter(|it| it.holds == CheckOutcome::No)
            .map(|it| Destination::Check(it.id.clone()))
            .next();
        self.state
            .screen
            .harm_example
            .map(Destination::Example)
            .or(failed)
            .unwrap_or(Destination::Loop)
    }

    pub(super) fn edit(&mut self) -> Edit {
        let (node, part) = (self.node(), self.part());
        let kind = self.one_of(Kind::WORDS).unwrap().to_owned();
        let request_type = self.one_of(&["browse", "order"]).unwrap().to_owned();
        let adjust = |part, adjustment| Edit::Adjust { part, adjustment };
        match (self.choose)(17) {
            0 | 1 => Edit::Add { kind, at: Some(part) },
            2 | 3 => Edit::Add { kind: "cache".to_owned(), at: Some(part) },
            4 => Edit::AddNear { kind, previous: Some(node) },
            5 | 6 => Edit::Remove(part),
            7 => Edit::Connect { from: node, to: self.node() },
            8 => Edit::Duplicate(node),
            9 => adjust(node, Adjustment::Count("replicas".to_owned(), [-1, 1][(self.choose)(2)])),
            10 => adjust(node, Adjustment::ToggleRegion("eu".to_owned())),
            11 => adjust(node, Adjustment::AddRequestType(request_type)),
            12 => adjust(node, Adjustment::RemoveRequestType(request_type)),
            13 => adjust(part, Adjustment::ToggleCallOfType(request_type)),
            14 => adjust(node, Adjustment::SwapSteps(0)),
            15 => adjust(node, Adjustment::ToggleUndo(0)),
            _ => adjust(node, Adjustment::AddStep),
        }
    }

    /// Types a new title into the text.
    fn typed(&mut self) -> Option<Action> {
        let mut document = document_of(self.state.design());
        document.set("title", self.value(" typed").into()).unwrap();
        let text = SavedContent::of(self.state).text().filter(|_| self.state.is_editing())?.0;
        Some(Action::Write(
            netsplit_formats::input::update_source(text, &document).unwrap(),
            Ok(document.text()),
        ))
    }

    fn side(&mut self) -> Option<SideId> {
        Some(self.one_of(self.state.race.variants())?.id)
    }

    fn in_comparison(&self, command: RaceCommand) -> Option<Action> {
        self.state.race.is_readers().then_some(Action::Race(command))
    }

    fn retry(&mut self) -> String {
        format!(
            "calls.{}.retry.attempts={}",
            self.call().unwrap_or("users->api".to_owned()),
            2 + (self.choose)(3)
        )
    }

    fn fix(&mut self) -> Action {
        Action::Race(RaceCommand::Fix(FoundFix {
            changes: vec![self.retry()],
            name: "Retry, once".to_owned(),
            statement: "One retry: it holds & passes #1.".to_owned(),
            trigger: "global.load".to_owned(),
        }))
    }

    fn advice(&mut self) -> Option<Action> {
        let mut advised = value_of(self.state);
        advised["calls"][self.call().filter(|_| self.is_own())?]["deadline"] = "9s".into();
        Some(Action::Race(RaceCommand::Apply([self.state.design().json(), advised.to_string()])))
    }

    fn on_map(&self, action: WeakPointAction) -> Option<Action> {
        self.state.shows_weak_points().then_some(Action::WeakPoints(action))
    }

    fn cell(&mut self) -> Option<String> {
        let map = self.state.weak_point_map()?;
        self.one_of(&map.cells().map(|cell| cell.id.clone()).collect::<Vec<_>>())
    }

    /// Starts the search for fixes, or delivers its result.
    fn search(&mut self) -> Option<Action> {
        let change = ProposedChange {
            text: "Retry.".to_owned(),
            set: vec![self.retry()],
            ..ProposedChange::default()
        };
        let fixes = match self.state.settings.mode().fixes() {
            None if (self.choose)(4) == 0 => Fixes::Searching,
            Some(Fixes::Searching) => Fixes::Found(vec![(change, true)]),
            _ => return None,
        };
        self.on_map(WeakPointAction::Fixes(fixes))
    }
}

/// True if a setting would change only a trial. A list of proposed changes closes instead.
pub(super) fn is_trying(state: &State) -> bool {
    let mode = state.settings.mode();
    mode.trials().count() > usize::from(mode.fixes().is_some())
}
