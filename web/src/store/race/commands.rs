//! The reader's commands to a race. They wait until the designs of all sides are up to date.

use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::race::fix::PendingFix;
use netsplit_session::race::lineup::SideDefinition;
use netsplit_session::race::split::{Choice, Pair, Split, SplitRequest};
use netsplit_session::session::{Design, EditCommand};

use super::Race;
use super::setup::{Home, RaceSetup, Seeded, SideId, Trigger, side_name};
use crate::store::change::{Layer, PendingChange};
use crate::store::comparison::Comparison;
use crate::store::message::{
    EditsMessage, Effects, ErrorsMessage, InspectorMessage, LayoutMessage, PinsMessage,
    SettingsMessage, ViewMessage, effects,
};
use crate::store::settings::Settings;
use crate::store::{HistoryMode, Section};
use crate::ui::shared::Shared;

/// The slider beside a fix for a failure that has no trigger.
const LOAD_SLIDER: &str = "global.load";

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
    /// Stops comparing.
    Stop,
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
}

impl Race {
    pub(super) fn execute(
        &self,
        command: RaceCommand,
        settings: &Settings,
        comparison: &Comparison,
    ) -> Effects {
        let mut setup = (*self.setup).clone();
        let mut run = (settings.design().clone(), settings.seed());
        let mut mode = HistoryMode::Replace;
        let versions =
            || settings.earlier_versions(comparison.reference_run().map(|run| &run.design));
        match command {
            RaceCommand::Toggle if !setup.is_readers() && !setup.is_of_step => {
                return compare(Split::LastChange(versions()), settings);
            }
            RaceCommand::Experiment(pair) => {
                return open(&run.0, Split::Scenarios(pair), Purpose::Experiment, settings);
            }
            RaceCommand::Apply(change) => return save(change, Vec::new(), None, true),
            RaceCommand::Fix(fix) => {
                let split = Split::Fix(fix.for_design(&run.0));
                return open(&run.0, split, Purpose::ShowFix(fix), settings);
            }
            // The race may have ended since the click.
            _ if !setup.is_readers() && !setup.is_of_step => return Effects::new(),
            RaceCommand::Keep(side) if self.fix_side().unwrap_or(side) == side => {
                return self.keep(side, settings);
            }
            RaceCommand::Toggle | RaceCommand::Stop | RaceCommand::Keep(_) => return self.stop(),
            RaceCommand::PreviousRun => {
                let Some(seed) = settings.replaced_seed() else {
                    return compare(Split::PreviousRun(versions()), settings);
                };
                setup =
                    RaceSetup::of_pair(&[(run.0.clone(), seed), run.clone()], ["", ""], SideId(1));
                mode = HistoryMode::Push;
            }
            RaceCommand::Choose(choice) => {
                let split = Split::Overrides([Vec::new(), vec![choice.setting]]);
                let (home, _) = self.home_run().unwrap_or(run);
                return open(&home, split, Purpose::Compare(setup.choices), settings);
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
        effects![SettingsMessage::Compare(Shared::new(setup), run, mode)]
    }

    fn home_run(&self) -> Option<Seeded> {
        self.run_of(self.setup.home_side()?)
    }

    /// Stops comparing. A lab keeps the sliders that its reader has moved, unless they tested a fix.
    fn stop(&self) -> Effects {
        effects![SettingsMessage::EndRace(self.home_run().filter(|_| self.fix_side().is_none()))]
    }

    /// Saves the difference between the sides, which lacks the tests that they share.
    fn keep(&self, side: SideId, settings: &Settings) -> Effects {
        let other = self.variants.iter().find(|variant| variant.id != side);
        let (Some(kept), Some(other)) =
            (self.variant(side), other.filter(|_| !self.is_experiment()))
        else {
            return self.stop();
        };
        let is_fix = self.fix_side().is_some();
        match (&kept.wanted, &other.wanted) {
            (Ok(run), _) if settings.is_scratch() && !is_fix => {
                effects![SettingsMessage::EndRace(Some(run.clone()))]
            }
            (Ok((design, seed)), Ok((other_design, other_seed))) => {
                let seed = (seed != other_seed).then_some(*seed);
                save([other_design.json(), design.json()], other.skipped.clone(), seed, is_fix)
            }
            (Err(problem), _) | (_, Err(problem)) => {
                effects![ErrorsMessage::Report(problem.clone())]
            }
        }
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

/// Edits the author's design by the change from one scenario to another, except at some paths.
fn save(change: [String; 2], except: Vec<String>, seed: Option<u32>, is_compared: bool) -> Effects {
    let edit = EditCommand::Carry(change, except);
    effects![
        LayoutMessage::ShowDialog(None),
        EditsMessage::Prepend(PendingChange::on(Layer::Design { seed, is_compared }, edit))
    ]
}

fn compare(split: Split, settings: &Settings) -> Effects {
    open(settings.design(), split, Purpose::Compare(Vec::new()), settings)
}

fn open(design: &Shared<Design>, split: Split, purpose: Purpose, settings: &Settings) -> Effects {
    let [scenario, original] = [design, settings.defaults()].map(Shared::scenario);
    let request = SplitRequest { split, scenario, original };
    effects![EditsMessage::Prepend(PendingChange::Split(Opening { request, purpose }))]
}

impl Opening {
    /// Opens the race with the designs that the worker has built.
    pub(in crate::store) fn open(
        &self,
        pair: Result<Pair, String>,
        settings: &Settings,
    ) -> Effects {
        let mut effects = effects![LayoutMessage::ShowDialog(None)];
        let Pair { designs, choices } = match pair {
            Ok(pair) => pair,
            Err(problem) => {
                effects.push(ErrorsMessage::Report(problem).into());
                return effects;
            }
        };
        let runs: [Seeded; 2] = designs.map(|design| (design.into(), settings.seed()));
        effects.extend(match &self.purpose {
            Purpose::Compare(offered) => {
                let choices = [&choices[..], offered].concat();
                // A lab's choice is only an offer, so the reader's design stays the page's.
                let edited = SideId(u8::from(choices.is_empty()));
                let setup = RaceSetup { choices, ..RaceSetup::of_pair(&runs, ["", ""], edited) };
                start_comparison(&runs, setup)
            }
            Purpose::Experiment => {
                let setup = RaceSetup::of_pair(&runs, ["", ""], SideId(1));
                start_comparison(&runs, RaceSetup { home: Some(Home::OffStage), ..setup })
            }
            Purpose::ShowFix(fix) => start_fix(&runs, fix),
        });
        effects
    }
}

/// Equal sides open their settings.
fn start_comparison(runs: &[Seeded; 2], setup: RaceSetup) -> Effects {
    let are_equal = *runs[0].0 == *runs[1].0 && !setup.is_experiment();
    let run = runs[usize::from(setup.edited == Some(SideId(1)))].clone();
    let mut effects =
        effects![SettingsMessage::Compare(Shared::new(setup), run, HistoryMode::Push)];
    effects.extend(are_equal.then(|| LayoutMessage::Explore(Some(Section::Settings)).into()));
    effects
}

/// Shows both diagrams, because their labels show the change.
fn start_fix(runs: &[Seeded; 2], fix: &FoundFix) -> Effects {
    let name = if fix.trigger.is_empty() { LOAD_SLIDER } else { &fix.trigger }.to_owned();
    let value = runs[0].0.control(&name).map(|control| control.label_of(&control.text).to_owned());
    let mut setup = RaceSetup {
        fix: Some((fix.statement.clone(), runs.clone())),
        trigger: Some(Trigger { name: name.clone(), value }),
        ..RaceSetup::of_pair(runs, ["Your design", &fix.name], SideId(0))
    };
    setup.sides[1].definition =
        SideDefinition { fix: Some(fix.for_design(&runs[0].0)), ..SideDefinition::default() };
    effects![
        PinsMessage::Slider(name, true),
        InspectorMessage::Select(None),
        LayoutMessage::Explore(None),
        SettingsMessage::Compare(Shared::new(setup), runs[0].clone(), HistoryMode::Push),
        ViewMessage::Figure(Some(DIAGRAM.to_owned()))
    ]
}
