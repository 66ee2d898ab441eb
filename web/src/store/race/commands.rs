//! The reader's commands to a race. They wait until the designs of all sides are up to date.

use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::race::fix::PendingFix;
use netsplit_session::race::lineup::SideDefinition;
use netsplit_session::race::split::{Choice, Pair, Split, SplitRequest};
use netsplit_session::session::Design;

use super::Race;
use super::setup::{Home, RaceSetup, Seeded, SideId, Trigger, side_name};
use crate::store::comparison::{Comparison, PendingReference};
use crate::store::message::{
    ComparisonMessage, Effects, ErrorsMessage, InspectorMessage, LayoutMessage, PinsMessage,
    SettingsMessage, ViewMessage, WorkspaceMessage, effects,
};
use crate::store::settings::Settings;
use crate::store::trial::Intent;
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
    /// Shows two scenarios, given as JSON, and leaves the author's design as it is.
    Experiment([String; 2]),
    /// Edits the author's design by the change from one scenario to another, given as JSON.
    Apply([String; 2]),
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
    Experiment,
    ShowFix(FoundFix),
    ApplyFix,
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
        let authored = settings.designs().authored();
        let versions =
            || settings.earlier_versions(comparison.reference_run().map(|run| &run.design));
        match command {
            RaceCommand::Keep(side) if self.fix_side() == Some(side) => {
                return self.apply_fix(side, settings);
            }
            RaceCommand::Keep(side) if self.fix_side().is_none() && !self.is_experiment() => {
                return self.end(self.run_of(side).unwrap_or(run), Intent::Edit);
            }
            RaceCommand::Toggle if !setup.is_readers() && !setup.is_of_step => {
                return self.open(Split::LastChange(versions()), settings);
            }
            RaceCommand::Toggle | RaceCommand::Keep(_) => return self.stop(settings),
            RaceCommand::PreviousRun => {
                let Some(seed) = settings.replaced_seed() else {
                    return self.open(Split::PreviousRun(versions()), settings);
                };
                setup =
                    RaceSetup::of_pair(&[(run.0.clone(), seed), run.clone()], ["", ""], SideId(1));
                mode = HistoryMode::Push;
            }
            RaceCommand::Experiment(pair) => {
                return self.open_from(
                    &run.0,
                    Split::Scenarios(pair),
                    Purpose::Experiment,
                    settings,
                );
            }
            RaceCommand::Apply(change) => {
                let split = Split::Carried(change);
                return self.open_from(authored, split, Purpose::ApplyFix, settings);
            }
            RaceCommand::Fix(fix) => {
                let split = Split::Fix(fix.for_design(&run.0));
                return self.open_from(&run.0, split, Purpose::ShowFix(fix), settings);
            }
            RaceCommand::Choose(choice) => {
                let split = Split::Overrides([Vec::new(), vec![choice.setting]]);
                let (home, _) = self.home_run().unwrap_or(run);
                return self.open_from(&home, split, Purpose::Compare(setup.choices), settings);
            }
            RaceCommand::Edit(side) => {
                let switches = setup.edited.is_some_and(|edited| edited != side);
                let Some(runs) = self.runs().filter(|_| switches) else { return Effects::new() };
                setup.fork_from(side, &runs);
                run = self.run_of(side).unwrap_or(run);
            }
            RaceCommand::Name(id, name) => {
                for side in setup.sides.iter_mut().filter(|side| side.id == id) {
                    side.name = side_name(&name);
                }
            }
            RaceCommand::Swap => setup.sides.reverse(),
        }
        effects![SettingsMessage::Race(Shared::new(setup), run, mode, Intent::Trial)]
    }

    fn home_run(&self) -> Option<Seeded> {
        self.run_of(self.setup.home_side()?)
    }

    /// Stops comparing. A reader keeps the sliders that they have moved, unless those were only a test.
    fn stop(&self, settings: &Settings) -> Effects {
        let shown = (settings.design().clone(), settings.seed());
        if self.is_of_step() {
            return self.end(shown, Intent::Trial);
        }
        let (design, seed) = self.home_run().unwrap_or(shown);
        let was_test = settings.is_saved() || self.fix_side().is_some() || self.is_experiment();
        let design = if was_test { settings.designs().authored().clone() } else { design };
        self.end((design, seed), Intent::Edit)
    }

    fn end(&self, run: Seeded, intent: Intent) -> Effects {
        let mut effects =
            effects![SettingsMessage::Race(Shared::default(), run, HistoryMode::Push, intent)];
        effects.extend(self.setup.returns_to_editor.then(|| WorkspaceMessage::Toggle(true).into()));
        effects
    }

    /// Asks for the author's design with the difference between the sides, which lacks the tests that they share.
    fn apply_fix(&mut self, side: SideId, settings: &Settings) -> Effects {
        let (Some((home, _)), Some(variant)) = (self.home_run(), self.variant(side)) else {
            return Effects::new();
        };
        let fixed = match &variant.wanted {
            Err(problem) => return effects![ErrorsMessage::Report(problem.clone())],
            Ok(_) if variant.skipped_count > 0 && self.fix_follows_edits() => {
                return effects![ErrorsMessage::Report(OUTDATED_FIX.to_owned())];
            }
            Ok((design, _)) => design.json(),
        };
        let split = Split::Carried([home.json(), fixed]);
        self.open_from(settings.designs().authored(), split, Purpose::ApplyFix, settings)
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
            Purpose::Compare(offered) => {
                let choices = [&choices[..], offered].concat();
                // A lab's choice is only an offer, so the reader's design stays the page's.
                let edited = SideId(u8::from(choices.is_empty()));
                let setup = RaceSetup { choices, ..RaceSetup::of_pair(&runs, ["", ""], edited) };
                start_comparison(&runs, setup)
            }
            Purpose::Experiment => {
                let setup = RaceSetup::of_pair(&runs, ["", ""], SideId(1));
                let setup = RaceSetup { home: Some(Home::OffStage), ..setup };
                start_comparison(&runs, setup)
            }
            Purpose::ShowFix(fix) => start_fix(&runs, fix, is_editing),
            Purpose::ApplyFix => {
                // An applied fix is compared with the author's design, and not with a test of the trigger.
                let [(design, seed), fixed] = runs;
                let mut effects = self.end(fixed, Intent::Edit);
                effects
                    .insert(1, ComparisonMessage::Fetch(PendingReference { design, seed }).into());
                effects
            }
        });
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

fn start_comparison(runs: &[Seeded; 2], setup: RaceSetup) -> Effects {
    let mut effects = if *runs[0].0 == *runs[1].0 && !setup.is_experiment() {
        effects![LayoutMessage::Explore(Some(Section::Settings))]
    } else {
        effects![WorkspaceMessage::Leave]
    };
    let run = runs[usize::from(setup.edited == Some(SideId(1)))].clone();
    let setup = Shared::new(setup);
    effects.push(SettingsMessage::Race(setup, run, HistoryMode::Push, Intent::Trial).into());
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
        SettingsMessage::Race(
            Shared::new(setup),
            runs[0].clone(),
            HistoryMode::Push,
            Intent::Trial
        )
    ]
}
