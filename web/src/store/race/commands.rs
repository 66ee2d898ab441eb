//! The reader's commands to a race. They wait until the designs of all sides are up to date.

use netsplit_session::internal::{Choice, Pair, Split, SplitRequest};

use super::Race;
use super::setup::{RaceSetup, Seeded, SideId, side_name};
use crate::store::comparison::Comparison;
use crate::store::message::{
    Effects, ErrorsMessage, LayoutMessage, PinsMessage, SettingsMessage, WorkspaceMessage, effects,
};
use crate::store::settings::Settings;
use crate::store::{HistoryMode, Section};
use crate::ui::shared::Shared;

/// The slider beside a fix for a failure that has no trigger.
const LOAD_SLIDER: &str = "global.load";

/// A fix that the search has found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FoundFix {
    /// The fixed scenario, as JSON.
    pub scenario: String,
    /// The name of its side.
    pub name: String,
    /// What the fix achieves.
    pub statement: String,
    /// The path of the trigger's length or strength; empty if there is no trigger.
    pub trigger: String,
}

/// A command to start, change or end a race.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RaceCommand {
    /// Splits the stage on the last change of design, or stops comparing.
    Toggle,
    /// Opens a race of two designs.
    Open(Split),
    /// Shows the design beside its fix.
    Fix(FoundFix),
    /// Compares with another of the lab's choices.
    Choose(Choice),
    /// Makes a side the page's design, which the panel shows and changes.
    Edit(SideId),
    /// Names a side. With an empty name, it is named by what differs.
    Name(SideId, String),
    /// Swaps the sides.
    Swap,
    /// Ends the race with this side's design.
    Keep(SideId),
}

impl RaceCommand {
    pub(in crate::store) fn between(left: String, right: String) -> Self {
        Self::Open(Split::Scenarios([left, right]))
    }
}

/// A race whose designs the worker is building.
#[derive(Debug)]
pub(crate) struct Opening {
    pub request: SplitRequest,
    fix: Option<FoundFix>,
    choices: Vec<Choice>,
}

impl Race {
    pub(super) fn execute(
        &mut self,
        command: RaceCommand,
        settings: &Settings,
        comparison: &Comparison,
    ) -> Effects {
        let mut setup = (*self.setup).clone();
        let mut run = (settings.design().clone(), settings.seed());
        let mut mode = HistoryMode::Replace;
        let remaining_side = setup.home.or(setup.is_of_step.then_some(SideId(1)));
        match (command, remaining_side) {
            (RaceCommand::Toggle, Some(side)) | (RaceCommand::Keep(side), _) => {
                run = self.run_of(side).unwrap_or(run);
                setup = RaceSetup::default();
                mode = HistoryMode::Push;
            }
            (RaceCommand::Toggle, None) => {
                let unseen = comparison.reference_run().map(|run| &run.design);
                return self.open(
                    Split::LastChange(settings.earlier_versions(unseen)),
                    None,
                    settings,
                );
            }
            (RaceCommand::Open(split), _) => return self.open(split, None, settings),
            (RaceCommand::Fix(fix), _) => {
                let split = Split::Scenarios([run.0.json(), fix.scenario.clone()]);
                return self.open(split, Some(fix), settings);
            }
            (RaceCommand::Choose(choice), _) => {
                let split = Split::Overrides([Vec::new(), vec![choice.setting]]);
                let mut request = split_request(split, settings);
                request.scenario = self.home_design().unwrap_or(run.0).scenario();
                let opening = Opening { request, fix: None, choices: setup.choices };
                self.opening = Some(Shared::new(opening));
                return Effects::new();
            }
            (RaceCommand::Edit(side), _) => {
                let switches = setup.edited.is_some_and(|edited| edited != side);
                let Some(runs) = self.runs().filter(|_| switches) else { return Effects::new() };
                setup.fork_from(side, &runs);
                run = self.run_of(side).unwrap_or(run);
            }
            (RaceCommand::Name(id, name), _) => {
                for side in setup.sides.iter_mut().filter(|side| side.id == id) {
                    side.name = side_name(&name);
                }
            }
            (RaceCommand::Swap, _) => setup.sides.reverse(),
        }
        effects![SettingsMessage::Race(Shared::new(setup), run, mode)]
    }

    fn open(&mut self, split: Split, fix: Option<FoundFix>, settings: &Settings) -> Effects {
        if settings.invalid_draft().is_some() {
            return effects![WorkspaceMessage::DraftBlocksChange];
        }
        let request = split_request(split, settings);
        self.opening = Some(Shared::new(Opening { request, fix, choices: Vec::new() }));
        Effects::new()
    }

    /// Starts the race that has been opening.
    pub(super) fn start(&mut self, pair: Result<Pair, String>, settings: &Settings) -> Effects {
        let Some(opening) = self.opening.take() else { return Effects::new() };
        let mut effects = effects![LayoutMessage::ShowDialog(None)];
        let Pair { designs, mut choices } = match pair {
            Ok(pair) => pair,
            Err(problem) => {
                effects.push(ErrorsMessage::Report(problem).into());
                return effects;
            }
        };
        choices.extend_from_slice(&opening.choices);
        let runs: [Seeded; 2] = designs.map(|design| (design.into(), settings.seed()));
        let fix = opening.fix.as_ref();
        // A fix or a lab's choice is only an offer, so the reader's design stays the page's.
        let edited = SideId(u8::from(fix.is_none() && choices.is_empty()));
        let names = fix.map_or(["", ""], |fix| ["Your design", &fix.name]);
        let setup = RaceSetup {
            choices,
            fix: fix.map(|fix| (fix.statement.clone(), runs.clone())),
            ..RaceSetup::of_pair(&runs, names, edited)
        };
        if let Some(fix) = fix {
            let slider = if fix.trigger.is_empty() { LOAD_SLIDER } else { &fix.trigger };
            effects.push(PinsMessage::Slider(slider.to_owned(), true).into());
        }
        if *runs[0].0 == *runs[1].0 {
            effects.push(LayoutMessage::Explore(Some(Section::Settings)).into());
        } else {
            effects.push(WorkspaceMessage::Leave.into());
            effects.extend(fix.map(|_| LayoutMessage::Explore(None).into()));
        }
        let run = runs[usize::from(edited.0)].clone();
        effects.push(SettingsMessage::Race(Shared::new(setup), run, HistoryMode::Push).into());
        effects
    }

    /// Decides whether a control that is about to change acts on both sides. Earlier changes keep their scope.
    pub(super) fn scope(&self, name: String, is_shared: bool) -> Effects {
        if self.is_of_step() && self.setup.fixed.contains(&name) {
            // The step's name for its design may no longer be true.
            let mut setup = (*self.setup).clone();
            setup.sides[1].name.clear();
            return effects![SettingsMessage::AdjustRace(Shared::new(setup))];
        }
        let is_known = self.setup.shared.contains(&name) == is_shared;
        if is_known || !self.setup.is_readers() {
            return Effects::new();
        }
        let mut setup = (*self.setup).clone();
        if let Some((edited, runs)) = setup.edited.zip(self.runs()).filter(|_| !is_shared) {
            setup.fork_from(edited, &runs);
        }
        setup.shared.extend(is_shared.then_some(name));
        effects![SettingsMessage::AdjustRace(Shared::new(setup))]
    }
}

fn split_request(split: Split, settings: &Settings) -> SplitRequest {
    let scenario = settings.design().scenario();
    SplitRequest { split, scenario, original: settings.defaults().scenario() }
}
