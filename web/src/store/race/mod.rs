//! A race: designs that run side by side. The reader worker derives each side from the page's design, and each side runs in a worker of its own.

mod commands;
mod curves;
mod setup;

use netsplit_base::summary::CheckOutcome;
use netsplit_replay::figures::scale::Scale;
use netsplit_session::race::differences::{Difference, Differences};
use netsplit_session::race::lineup::{Lineup, LineupRequest};
use netsplit_session::race::numbers::race_metrics;
use netsplit_session::race::split::{Choice, Pair};
use netsplit_session::race::trade_off::{TradeOff, TradeOffRequest};
use netsplit_session::screen::results::{self, RaceKind};
use netsplit_session::session::Design;
use netsplit_session::session::curves::Curve;

use super::Baseline;
use super::comparison::Comparison;
use super::lesson::Lesson;
use super::message::{EditsMessage, Effects, SettingsMessage, effects};
use super::settings::Settings;
use crate::ui::shared::Shared;
pub(crate) use commands::Opening;
pub use commands::{FoundFix, RaceCommand};
pub(crate) use curves::SideCurves;
pub use setup::SideId;
pub(crate) use setup::{RaceSetup, Seeded, Trigger};

/// One side of a race.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Variant {
    pub id: SideId,
    pub name: String,
    /// The run that the side should show, or the reason why its design is invalid.
    pub wanted: Result<Seeded, String>,
    /// The paths of the shared changes that do not apply to the side.
    pub skipped: Vec<String>,
    /// The side's last run, which may have earlier settings.
    pub result: Option<Shared<VariantResult>>,
}

/// The run of one side of a race.
#[derive(Clone, PartialEq, Debug)]
pub struct VariantResult {
    pub(crate) job: Seeded,
    /// The finished run, or an error message.
    pub(crate) run: Result<Shared<Baseline>, String>,
}

pub(crate) fn is_same_run(a: &Seeded, b: &Seeded) -> bool {
    *a.0 == *b.0 && a.1 == b.1
}

impl Variant {
    pub(crate) fn run(&self) -> Option<&Shared<Baseline>> {
        self.result.as_ref().filter(|_| self.wanted.is_ok())?.run.as_ref().ok()
    }

    /// The reason why the side has no run.
    pub(crate) fn problem(&self) -> Option<&String> {
        self.wanted.as_ref().err().or_else(|| self.result.as_ref()?.run.as_ref().err())
    }

    fn is_pending(&self) -> bool {
        let is_done =
            |wanted| self.result.as_ref().is_some_and(|done| is_same_run(&done.job, wanted));
        self.wanted.as_ref().is_ok_and(|wanted| !is_done(wanted))
    }
}

/// The inputs from which the sides derive.
#[derive(Clone, PartialEq, Debug)]
pub struct LineupKey(Shared<RaceSetup>, Seeded);

/// The runs and the numbers that a statement is about.
#[derive(Clone, PartialEq, Debug)]
pub struct TradeOffKey {
    pub(crate) runs: Vec<Shared<Baseline>>,
    pub(crate) shown: Vec<String>,
}

impl TradeOffKey {
    pub(crate) fn request(&self) -> TradeOffRequest {
        TradeOffRequest {
            sides: self.runs.iter().map(|run| (run.design.scenario(), run.seed)).collect(),
            shown: self.shown.clone(),
            events: self.runs.iter().map(|run| run.summary.events).sum(),
        }
    }
}

/// A worker's contribution to a race.
#[derive(Debug)]
pub enum RaceReport {
    /// The designs of the race that is opening, or an error message.
    Paired(Result<Pair, String>),
    /// The designs of all sides.
    LinedUp(LineupKey, Lineup),
    /// A side has run.
    Finished(SideId, Shared<VariantResult>),
    /// Points of a side's curve, with the version of the settings that they start from.
    Points(SideId, u32, Curve),
    /// The figure of a side has other scales, or none.
    Scale(SideId, Option<Scale>),
    /// The statement.
    Weighed(TradeOffKey, TradeOff),
}

pub(super) enum RaceMessage {
    Command(RaceCommand),
    /// The sides are being derived from these inputs.
    Requested(LineupKey),
    /// This control is about to change, in the slider row (true) or elsewhere.
    Scope(String, bool),
    /// The settings hold another setup.
    Sync,
    /// The settings have changed. The field names the control, if only one has moved.
    Outdate(Option<String>),
    Report(RaceReport),
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Race {
    /// The setup of the current settings.
    setup: Shared<RaceSetup>,
    /// The inputs from which the reader worker is deriving the sides.
    requested: Option<LineupKey>,
    /// The inputs of `variants` and `differences`.
    lineup_key: Option<LineupKey>,
    variants: Shared<Vec<Variant>>,
    differences: Shared<Differences>,
    /// The ids of the metrics that tell the designs apart.
    metrics: Vec<String>,
    /// True while `metrics` were chosen for these differences, so that no shared slider swaps them.
    keeps_metrics: bool,
    curves: SideCurves,
    /// The scales that each side's figure would have alone.
    scales: Shared<Vec<(SideId, Scale)>>,
    trade_off: Option<Shared<(TradeOffKey, TradeOff)>>,
}

impl Race {
    pub(super) fn update(
        &mut self,
        message: RaceMessage,
        settings: &Settings,
        lesson: &Lesson,
        comparison: &Comparison,
    ) -> Effects {
        let mut effects = Effects::new();
        match message {
            RaceMessage::Command(command) => return self.execute(command, settings, comparison),
            RaceMessage::Requested(key) => self.requested = Some(key),
            RaceMessage::Scope(name, is_shared) => return self.scope(name, is_shared),
            RaceMessage::Sync if settings.race().is_active() => {
                self.setup = settings.race().clone();
            }
            RaceMessage::Sync => *self = Self::default(),
            RaceMessage::Outdate(moved) => self.curves.outdate(moved.as_deref()),
            RaceMessage::Report(RaceReport::Paired(pair)) => {
                return effects![EditsMessage::Paired(pair)];
            }
            RaceMessage::Report(RaceReport::LinedUp(key, lineup)) => {
                self.requested.take_if(|requested| *requested == key);
                if key.0 == self.setup {
                    self.lineup_key = Some(key);
                    effects = self.line_up(lineup);
                }
            }
            RaceMessage::Report(RaceReport::Finished(side, result)) => {
                for variant in self.variants.change().iter_mut().filter(|found| found.id == side) {
                    variant.result = Some(result.clone());
                }
            }
            RaceMessage::Report(RaceReport::Points(side, version, curve)) => {
                self.curves.add(side, version, curve);
            }
            RaceMessage::Report(RaceReport::Scale(side, scale)) => {
                let scales = self.scales.change();
                scales.retain(|(other, _)| *other != side);
                scales.extend(scale.map(|scale| (side, scale)));
            }
            RaceMessage::Report(RaceReport::Weighed(key, trade_off)) => {
                self.trade_off = Some(Shared::new((key, trade_off)));
            }
        }
        if !self.keeps_metrics && self.is_active() && !self.is_pending(settings) {
            let runs = self.variants.iter().filter_map(Variant::run);
            let summaries: Vec<_> = runs.map(|run| &*run.summary).collect();
            self.metrics = race_metrics(&summaries, &lesson.outline().tiles);
            self.keeps_metrics = summaries.len() == self.variants.len();
        }
        effects
    }

    fn line_up(&mut self, lineup: Lineup) -> Effects {
        if let Some(differences) = lineup.differences.filter(|new| *new != *self.differences) {
            self.keeps_metrics = false;
            self.differences = Shared::new(differences);
        }
        let sides = &self.setup.sides;
        let derived_names = self.differences.names(sides.len());
        let mut variants = Vec::new();
        for ((side, entrant), derived) in sides.iter().zip(lineup.entrants).zip(&derived_names) {
            variants.push(Variant {
                id: side.id,
                name: if side.name.is_empty() { derived } else { &side.name }.clone(),
                wanted: entrant.design.map(|design| (design.into(), entrant.seed)),
                skipped: entrant.skipped,
                result: self.variant(side.id).and_then(|old| old.result.clone()),
            });
        }
        self.variants = Shared::new(variants);
        if let Some(statement) = self.setup.pending_fix.clone() {
            let fix = self.runs().and_then(|runs| Some((statement, runs.try_into().ok()?)));
            let setup = RaceSetup { fix, pending_fix: None, ..(*self.setup).clone() };
            return effects![SettingsMessage::AdjustRace(Shared::new(setup))];
        }
        // A link spells out the derived names. They must follow the designs again.
        let is_spelled_out =
            sides.iter().zip(&derived_names).any(|(side, name)| side.name == *name);
        if !is_spelled_out || !self.setup.is_readers() {
            return Effects::new();
        }
        let mut setup = (*self.setup).clone();
        for (side, derived) in setup.sides.iter_mut().zip(&derived_names) {
            if side.name == *derived {
                side.name.clear();
            }
        }
        effects![SettingsMessage::AdjustRace(Shared::new(setup))]
    }

    /// The inputs of the current settings, unless the sides derive from them already.
    pub(crate) fn wanted_lineup(&self, settings: &Settings) -> Option<LineupKey> {
        let key = LineupKey(self.setup.clone(), (settings.design().clone(), settings.seed()));
        (self.is_active() && self.lineup_key.as_ref() != Some(&key)).then_some(key)
    }

    pub(crate) fn lineup_request(&self, settings: &Settings) -> LineupRequest {
        LineupRequest {
            scenario: settings.design().scenario(),
            original: settings.defaults().scenario(),
            seed: settings.seed(),
            sides: self.setup.sides.iter().map(|side| side.definition.clone()).collect(),
            shared: (self.is_readers() && !self.fix_follows_edits())
                .then(|| self.setup.shared.clone()),
        }
    }

    pub(super) fn requested_lineup(&self) -> Option<&LineupKey> {
        self.requested.as_ref()
    }

    pub(crate) fn is_active(&self) -> bool {
        self.setup.is_active()
    }

    pub(crate) fn is_of_step(&self) -> bool {
        self.setup.is_of_step
    }

    /// True for a race that the reader has opened.
    pub(crate) fn is_readers(&self) -> bool {
        self.setup.is_readers()
    }

    /// True if a side has no result for the current settings yet.
    pub(crate) fn is_pending(&self, settings: &Settings) -> bool {
        !self.is_lined_up(settings) || self.variants.iter().any(Variant::is_pending)
    }

    /// True if every side has its design for the current settings.
    pub(super) fn is_lined_up(&self, settings: &Settings) -> bool {
        self.wanted_lineup(settings).is_none()
    }

    /// True until every side has a first result.
    pub(crate) fn is_starting(&self) -> bool {
        let is_blank = |variant: &Variant| variant.result.is_none() && variant.wanted.is_ok();
        self.is_active() && (self.variants.is_empty() || self.variants.iter().any(is_blank))
    }

    pub(crate) fn variants(&self) -> &[Variant] {
        &self.variants
    }

    fn variant(&self, side: SideId) -> Option<&Variant> {
        self.variants.iter().find(|variant| variant.id == side)
    }

    fn run_of(&self, side: SideId) -> Option<Seeded> {
        self.variant(side)?.wanted.clone().ok()
    }

    /// The design and seed of each side, if all are valid.
    fn runs(&self) -> Option<Vec<Seeded>> {
        self.setup.sides.iter().map(|side| self.run_of(side.id)).collect()
    }

    /// The side that is the page's design.
    pub(crate) fn edited(&self) -> Option<&Variant> {
        self.variant(self.setup.edited.or(self.is_of_step().then_some(SideId(1)))?)
    }

    /// The side that faces the page's design.
    pub(crate) fn rival(&self) -> Option<&Variant> {
        let edited = self.edited()?.id;
        self.variants.iter().find(|variant| variant.id != edited)
    }

    pub(crate) fn rival_design(&self) -> Option<Shared<Design>> {
        Some(self.run_of(self.rival()?.id)?.0)
    }

    /// The side of the fix, if the reader's own design faces one.
    pub(crate) fn fix_side(&self) -> Option<SideId> {
        self.setup.fix_side()
    }

    /// True while the reader edits their own design beside a fix.
    pub(crate) fn fix_follows_edits(&self) -> bool {
        self.fix_side().is_some() && self.setup.shows_home()
    }

    /// True if neither side can become the author's design.
    pub(crate) fn is_experiment(&self) -> bool {
        self.setup.is_experiment()
    }

    /// False if the offered change only helps: its side passes no SLO that the reader's design fails.
    pub(crate) fn is_fix(&self) -> bool {
        let slos = |side: usize| Some(&self.variants.get(side)?.run()?.summary.objectives);
        slos(0).zip(slos(1)).is_none_or(|(original, changed)| {
            let mut outcomes = original
                .iter()
                .zip(changed)
                .map(|(original, changed)| [original.holds, changed.holds]);
            original.iter().all(|slo| slo.holds != CheckOutcome::No)
                || outcomes.any(|pair| pair == [CheckOutcome::No, CheckOutcome::Yes])
        })
    }

    /// The sides and their results, without the trade-off.
    pub(super) fn results(&self) -> Option<results::Race<'_>> {
        let kind = match self.is_readers() {
            true => RaceKind::Readers,
            false if self.is_of_step() => RaceKind::Step,
            false => RaceKind::Authors,
        };
        let sides = self
            .variants
            .iter()
            .map(|side| (side.name.as_str(), side.run().map(|run| &*run.summary)));
        self.is_active().then(|| results::Race {
            kind,
            sides: sides.collect(),
            differences: self.differences(),
            metrics: &self.metrics,
            fix: self.fix_statement(),
            trade_off: None,
        })
    }

    /// The statement of the fix, while both sides are as the search has tested them.
    pub(crate) fn fix_statement(&self) -> Option<&str> {
        let (statement, tested) = self.setup.fix.as_ref()?;
        let is_tested =
            |(id, run)| self.run_of(SideId(id)).is_some_and(|now| is_same_run(&now, run));
        (0..).zip(tested).all(is_tested).then_some(statement)
    }

    pub(crate) fn trigger(&self) -> Option<&Trigger> {
        self.setup.trigger.as_ref()
    }

    pub(crate) fn choices(&self) -> &[Choice] {
        &self.setup.choices
    }

    pub(crate) fn differences(&self) -> &[Difference] {
        &self.differences.settings
    }

    /// True if all sides have this control or parameter, and agree on it. A shared slider stays one while a side cannot take its value.
    pub(super) fn shares(&self, name: &str) -> bool {
        self.setup.shared.iter().any(|moved| moved == name)
            || self.differences.is_shared(name)
                && self.setup.fixed.iter().all(|fixed| fixed != name)
    }

    /// The scales of all sides but this one.
    pub(crate) fn rival_scales(&self, side: SideId) -> Vec<Scale> {
        self.scales.iter().filter(|(other, _)| *other != side).map(|(_, it)| it.clone()).collect()
    }

    pub(crate) fn curves(&self) -> &SideCurves {
        &self.curves
    }

    pub(crate) fn trade_off(&self, key: &TradeOffKey) -> Option<&TradeOff> {
        self.trade_off.as_ref().filter(|known| known.0 == *key).map(|known| &known.1)
    }
}
