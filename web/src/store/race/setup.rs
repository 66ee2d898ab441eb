//! The definition of a race's sides. It belongs to the undo history, like the design that the sides derive from.

use netsplit_labs::link::LONGEST_NAME;
use netsplit_labs::view::{Sides, View};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::race::lineup::{Fork, SideDefinition};
use netsplit_session::race::split::Choice;
use netsplit_session::session::StepScene;
use netsplit_session::session::{Design, OpenedLink};
use serde_json::Value;

use crate::ui::shared::Shared;

/// Identifies a side, wherever it stands.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SideId(pub(crate) u8);

/// A design with its seed.
pub(crate) type Seeded = (Shared<Design>, u32);

#[derive(Clone, Debug)]
pub(super) struct SideSetup {
    pub id: SideId,
    /// Empty if the side is named by what differs.
    pub name: String,
    pub definition: SideDefinition,
}

/// The slider with which the reader tries a fix.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Trigger {
    pub name: String,
    /// Its value in the reader's design, if that has a control for it.
    pub value: Option<String>,
}

/// The place of the author's design in a race that the reader has opened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Home {
    Side(SideId),
    /// Both sides belong to an experiment.
    OffStage,
}

/// The sides of a race; there are none without a race.
#[derive(Clone, Debug, Default)]
pub(crate) struct RaceSetup {
    pub(super) sides: Vec<SideSetup>,
    /// The side that is the page's design. A block has none: all its sides override that design.
    pub(super) edited: Option<SideId>,
    /// The design that remains when the reader stops comparing; `None` in the race of an embed or a step.
    pub(super) home: Option<Home>,
    /// The controls that have been moved in the slider row, and so act on both sides.
    pub(super) shared: Vec<String>,
    /// True if a lesson step has set the race, which ends with that step.
    pub(super) is_of_step: bool,
    /// The controls that the sides of a block or a step override.
    pub(super) fixed: Vec<String>,
    /// The lab's other designs, if the race has opened on one of them.
    pub(super) choices: Vec<Choice>,
    /// The statement of a fix, and the runs of which it is true.
    pub(super) fix: Option<(String, [Seeded; 2])>,
    /// The statement of a block's fix. It becomes `fix` once the sides are lined up.
    pub(super) pending_fix: Option<String>,
    pub(super) trigger: Option<Trigger>,
}

pub(super) fn side_name(text: &str) -> String {
    text.trim().chars().take(LONGEST_NAME).collect()
}

impl RaceSetup {
    /// A race of two designs, of which `edited` is the page's.
    pub(super) fn of_pair(runs: &[Seeded; 2], names: [&str; 2], edited: SideId) -> Self {
        let side = |(id, name)| SideSetup {
            id: SideId(id),
            name: side_name(name),
            definition: SideDefinition::default(),
        };
        let sides = (0..).zip(names).map(side).collect();
        let mut setup = Self { sides, home: Some(Home::Side(edited)), ..Self::default() };
        setup.fork_from(edited, runs);
        setup
    }

    /// The race of a link with a `baseline`.
    pub(crate) fn for_link(link: &OpenedLink) -> Self {
        let view = View::read(&link.view);
        let Some(second) = link.second.as_ref().filter(|_| view.baseline.is_some()) else {
            return Self::default();
        };
        let runs = [&link.first, second].map(|(design, seed)| (design.clone().into(), *seed));
        let names = view.names.each_ref().map(|name| name.as_deref().unwrap_or_default());
        let setup = Self::of_pair(&runs, names, SideId(1));
        let home = if view.sides == Sides::Experiment { Some(Home::OffStage) } else { setup.home };
        Self {
            home: home.filter(|_| !view.is_embed),
            fix: view.fix.map(|text| (text, runs)),
            ..setup
        }
    }

    /// Reads the `designs` of `web/element/protocol.d.ts`.
    pub(crate) fn for_block(json: &str) -> Self {
        let designs: Value = serde_json::from_str(json).unwrap_or_default();
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let items = |list: &Value| list.as_array().cloned().unwrap_or_default();
        let mut setup = Self::default();
        for (id, design) in (0..).zip(items(&designs)) {
            let [name, settings, fixed, seed, fork] = [0, 1, 2, 3, 4].map(|field| &design[field]);
            let definition = SideDefinition {
                settings: items(settings)
                    .iter()
                    .map(|set| (text(&set[0]), text(&set[1])))
                    .collect(),
                fix: None,
                seed: seed.as_u64().map(|seed| seed as u32),
                fork: fork.is_array().then(|| {
                    let [base, side] = [0, 1].map(|index| ScenarioText {
                        json: text(&fork[index]).into(),
                        is_lab: false,
                    });
                    Fork { base, own: side }
                }),
            };
            setup.fixed.extend(items(fixed).iter().map(text));
            setup.sides.push(SideSetup { id: SideId(id), name: text(name), definition });
        }
        setup
    }

    /// Adds the statement of a fix that is true of the sides as they open.
    pub(crate) fn stating_fix(self, statement: Option<String>) -> Self {
        Self { pending_fix: statement, ..self }
    }

    /// The race of a step. As in a block, its rival overrides the page's design, so every change acts on both sides.
    pub(crate) fn for_step(scene: &StepScene) -> Self {
        let side = |id: u8, settings| SideSetup {
            id: SideId(id),
            name: side_name(scene.sides.get(usize::from(id)).map_or("", String::as_str)),
            definition: SideDefinition { settings, ..SideDefinition::default() },
        };
        Self {
            sides: vec![side(0, scene.versus.clone()), side(1, Vec::new())],
            fixed: scene.versus.iter().map(|(name, _)| name.clone()).collect(),
            is_of_step: true,
            ..Self::default()
        }
    }

    /// Makes one side the page's design, and the other a fork of it. `runs` are in the order of the sides.
    pub(super) fn fork_from(&mut self, edited: SideId, runs: &[Seeded]) {
        let Some((_, base)) = self.sides.iter().zip(runs).find(|(side, _)| side.id == edited)
        else {
            return;
        };
        for (side, (design, seed)) in self.sides.iter_mut().zip(runs) {
            let fork = Fork { base: base.0.scenario(), own: design.scenario() };
            side.definition = SideDefinition {
                fork: (side.id != edited).then_some(fork),
                seed: (*seed != base.1).then_some(*seed),
                ..SideDefinition::default()
            };
        }
        self.edited = Some(edited);
        self.shared.clear();
    }

    pub(crate) fn is_active(&self) -> bool {
        !self.sides.is_empty()
    }

    pub(crate) fn is_of_step(&self) -> bool {
        self.is_of_step
    }

    /// True for a race that the reader has opened.
    pub(crate) fn is_readers(&self) -> bool {
        self.home.is_some()
    }

    pub(super) fn home_side(&self) -> Option<SideId> {
        if let Some(Home::Side(side)) = self.home { Some(side) } else { None }
    }

    /// True if the page's design is the side of the author's design.
    pub(crate) fn shows_home(&self) -> bool {
        self.home_side().is_some_and(|home| self.edited == Some(home))
    }

    pub(crate) fn is_experiment(&self) -> bool {
        self.home == Some(Home::OffStage)
    }

    /// The side of the fix, if the reader's own design faces one.
    pub(crate) fn fix_side(&self) -> Option<SideId> {
        self.fix.as_ref().filter(|_| self.home_side() == Some(SideId(0))).map(|_| SideId(1))
    }
}

impl Shared<RaceSetup> {
    /// Pairs a link's baseline with the design that its lesson step gives, so that the step does not change the baseline.
    pub(crate) fn opened_with(&self, design: &Design) -> Self {
        let mut setup = self.clone();
        if self.edited.is_some() {
            for fork in setup.change().sides.iter_mut().filter_map(|it| it.definition.fork.as_mut())
            {
                fork.base = design.into();
            }
        }
        setup
    }
}
