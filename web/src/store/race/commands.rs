//! The reader's commands to a race. They wait until the designs of all sides are up to date.

use netsplit_model::figures::DIAGRAM;
use netsplit_session::internal::{
    Choice, Pair, PendingFix, SideDefinition, Split, SplitRequest, Trial,
};
use netsplit_session::session::Design;

use super::Race;
use super::setup::{RaceSetup, Seeded, SideId, Trigger, side_name};
use crate::store::comparison::{Comparison, PendingReference};
use crate::store::message::{
    ComparisonMessage, Effects, ErrorsMessage, InspectorMessage, LayoutMessage, PinsMessage,
    SettingsMessage, ViewMessage, WorkspaceMessage, effects,
};
use crate::store::settings::Settings;
use crate::store::{HistoryMode, Section};
use crate::ui::shared::Shared;

/// The slider beside a fix for a failure that has no trigger.
const LOAD_SLIDER: &str = "global.load";

const OUTDATED_FIX: &str =
    "The fix no longer applies, because it does not fit the edited design. Find a fix again.";

/// A fix that the search has found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FoundFix {
    /// Its changes, as `PATH=VALUE`.
    pub changes: Vec<String>,
    /// The name of its side.
    pub name: String,
    /// What the fix achieves.
    pub statement: String,
    /// The path of the trigger's length or strength; empty if there is no trigger.
    pub trigger: String,
}

impl FoundFix {
    fn for_design(&self, tested: &Shared<Design>) -> PendingFix {
        PendingFix { tested: tested.scenario(), changes: self.changes.clone() }
    }
}

/// A command to start, change or end a race.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RaceCommand {
    /// Splits the stage on the last change of design, or stops comparing.
    Toggle,
    /// Compares with the run before the last change, even if that changed only a condition or the seed.
    PreviousRun,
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

/// A race whose designs the worker is building.
#[derive(Debug)]
pub(crate) struct Opening {
    pub request: SplitRequest,
    purpose: Purpose,
}

#[derive(Debug)]
enum Purpose {
    /// A comparison, which keeps offering these choices of the lab.
    Compare(Vec<Choice>),
    ShowFix(FoundFix),
    /// Ends the race of a fix with this side.
    EndFix(SideId),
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
        let versions =
            || settings.earlier_versions(comparison.reference_run().map(|run| &run.design));
        match (command, remaining_side) {
            (RaceCommand::Toggle, Some(side)) | (RaceCommand::Keep(side), _) => {
                if self.fix_side().is_some() {
                    return self.leave_fix(side, settings);
                }
                run = self.run_of(side).unwrap_or(run);
                setup = RaceSetup::default();
                mode = HistoryMode::Push;
            }
            (RaceCommand::Toggle, None) => {
                return self.open(Split::LastChange(versions()), settings);
            }
            (RaceCommand::PreviousRun, _) => {
                let Some(seed) = settings.replaced_seed() else {
                    return self.open(Split::PreviousRun(versions()), settings);
                };
                setup =
                    RaceSetup::of_pair(&[(run.0.clone(), seed), run.clone()], ["", ""], SideId(1));
                mode = HistoryMode::Push;
            }
            (RaceCommand::Open(split), _) => return self.open(split, settings),
            (RaceCommand::Fix(fix), _) => {
                let split = Split::Fix(fix.for_design(&run.0));
                return self.open_from(&run.0, split, Purpose::ShowFix(fix), settings);
            }
            (RaceCommand::Choose(choice), _) => {
                let split = Split::Overrides([Vec::new(), vec![choice.setting]]);
                let home = self.home_design().unwrap_or(run.0);
                return self.open_from(&home, split, Purpose::Compare(setup.choices), settings);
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

    /// Asks for the design of the side that remains, without the trials.
    fn leave_fix(&mut self, side: SideId, settings: &Settings) -> Effects {
        let home = self.home_design().unwrap_or_else(|| settings.design().clone());
        let definition = self.setup.sides.iter().find(|other| other.id == side);
        let fix = definition.and_then(|side| side.definition.fix.clone());
        let design = match self.run_of(side) {
            Some((design, _)) if fix.is_none() => design,
            _ => settings.design().clone(),
        };
        let skips_edits = self.variant(side).is_some_and(|variant| variant.skipped_count > 0);
        if skips_edits && self.fix_follows_edits() {
            return effects![ErrorsMessage::Report(OUTDATED_FIX.to_owned())];
        }
        let trials = self.setup.trials.clone();
        let split = Split::WithoutTrials { home: home.scenario(), trials, fix };
        self.open_from(&design, split, Purpose::EndFix(side), settings)
    }

    /// Records whether the control that is about to change only tests the fix.
    pub(super) fn note_trial(
        &self,
        control: String,
        is_trial: bool,
        settings: &Settings,
    ) -> Effects {
        let is_listed = self.setup.trials.iter().any(|trial| trial.control == control);
        if self.fix_side().is_none() || is_listed == is_trial {
            return Effects::new();
        }
        let mut setup = (*self.setup).clone();
        setup.trials.retain(|trial| trial.control != control);
        setup
            .trials
            .extend(is_trial.then(|| Trial { control, before: settings.design().scenario() }));
        effects![SettingsMessage::AdjustRace(Shared::new(setup))]
    }

    fn open(&mut self, split: Split, settings: &Settings) -> Effects {
        self.open_from(settings.design(), split, Purpose::Compare(Vec::new()), settings)
    }

    fn open_from(
        &mut self,
        design: &Shared<Design>,
        split: Split,
        purpose: Purpose,
        settings: &Settings,
    ) -> Effects {
        if settings.invalid_draft().is_some() {
            return effects![WorkspaceMessage::DraftBlocksChange];
        }
        let [scenario, original] = [design, settings.defaults()].map(Shared::scenario);
        let request = SplitRequest { split, scenario, original };
        self.opening = Some(Shared::new(Opening { request, purpose }));
        Effects::new()
    }

    /// Continues with the designs that the worker has built.
    pub(super) fn receive_pair(
        &mut self,
        pair: Result<Pair, String>,
        settings: &Settings,
        is_editing: bool,
    ) -> Effects {
        let Some(opening) = self.opening.take() else { return Effects::new() };
        let mut effects = effects![LayoutMessage::ShowDialog(None)];
        let Pair { designs, choices } = match pair {
            Ok(pair) => pair,
            Err(problem) => {
                effects.push(ErrorsMessage::Report(problem).into());
                return effects;
            }
        };
        let runs: [Seeded; 2] = designs.map(|design| (design.into(), settings.seed()));
        effects.extend(match &opening.purpose {
            Purpose::Compare(offered) => start_comparison(&runs, [&choices[..], offered].concat()),
            Purpose::ShowFix(fix) => start_fix(&runs, fix, is_editing),
            Purpose::EndFix(side) => self.end_fix(*side, runs),
        });
        effects
    }

    /// An applied fix is compared with the reader's design, and not with a trial of the trigger.
    fn end_fix(&self, side: SideId, [(design, seed), run]: [Seeded; 2]) -> Effects {
        let mut effects =
            effects![SettingsMessage::Race(Shared::default(), run, HistoryMode::Push)];
        effects.push(if self.fix_side() == Some(side) {
            ComparisonMessage::Fetch(PendingReference { design, seed }).into()
        } else {
            ComparisonMessage::ForgetEarlier.into()
        });
        effects.extend(self.setup.returns_to_editor.then(|| WorkspaceMessage::Toggle(true).into()));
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
        if is_known || !self.setup.is_readers() || !is_shared && self.fix_follows_edits() {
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

fn start_comparison(runs: &[Seeded; 2], choices: Vec<Choice>) -> Effects {
    // A lab's choice is only an offer, so the reader's design stays the page's.
    let edited = SideId(u8::from(choices.is_empty()));
    let setup = RaceSetup { choices, ..RaceSetup::of_pair(runs, ["", ""], edited) };
    let mut effects = if *runs[0].0 == *runs[1].0 {
        effects![LayoutMessage::Explore(Some(Section::Settings))]
    } else {
        effects![WorkspaceMessage::Leave]
    };
    let run = runs[usize::from(edited.0)].clone();
    effects.push(SettingsMessage::Race(Shared::new(setup), run, HistoryMode::Push).into());
    effects
}

/// Shows both diagrams, because their labels show the change.
fn start_fix(runs: &[Seeded; 2], fix: &FoundFix, is_editing: bool) -> Effects {
    let name = if fix.trigger.is_empty() { LOAD_SLIDER } else { &fix.trigger }.to_owned();
    let value = runs[0].0.control(&name).map(|control| control.label_of(&control.text).to_owned());
    let mut setup = RaceSetup {
        fix: Some((fix.statement.clone(), runs.clone())),
        trigger: Some(Trigger { name: name.clone(), value }),
        returns_to_editor: is_editing,
        ..RaceSetup::of_pair(runs, ["Your design", &fix.name], SideId(0))
    };
    setup.sides[1].definition =
        SideDefinition { fix: Some(fix.for_design(&runs[0].0)), ..SideDefinition::default() };
    effects![
        PinsMessage::Slider(name, true),
        WorkspaceMessage::Leave,
        InspectorMessage::Select(None),
        LayoutMessage::Explore(None),
        ViewMessage::Figure(Some(DIAGRAM.to_owned())),
        SettingsMessage::Race(Shared::new(setup), runs[0].clone(), HistoryMode::Push)
    ]
}
