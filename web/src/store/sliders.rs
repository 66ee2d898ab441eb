//! The slider in use, and the curves behind the sliders of the stage.

use netsplit_base::params::Kind;
use netsplit_labs::link::{DEFAULT_LAB, DEFAULT_SEED};
use netsplit_scenario::scenario::{ControlState, Widget};
use netsplit_session::screen::target::Target;
use netsplit_session::session::Design;
use netsplit_session::session::curves::{
    Curve, DefaultCurves, HOME_CURVES, INTRODUCTION_SUFFIX, Point,
};
use netsplit_session::session::scale::Scale;

use super::State;
use super::runs::Runs;
use super::settings::Settings;
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Sliders {
    /// The slider that is hovered, focused or dragged.
    active: Option<Shared<ActiveSlider>>,
    /// The curves of the current settings.
    curves: Shared<Vec<Curve>>,
    /// The curves before the last gesture.
    previous_curves: Shared<Vec<Curve>>,
    /// The controls of the parameters that are shown by their paths.
    by_path: Shared<Vec<ControlState>>,
    /// The paths that were asked for, but that this design lacks.
    missing_paths: Option<(Shared<Design>, Vec<String>)>,
    /// The names of the sliders in a part's dock or inspector.
    open: Shared<Vec<String>>,
    /// The first run with the current settings.
    first_valid_run: u32,
    /// The control that changed last, and the number of the first run since which no other setting has changed.
    last_moved: Option<(String, u32)>,
}

pub(super) enum SlidersMessage {
    Enter(ActiveSlider),
    Leave(String),
    /// The sliders of a part have appeared, or have gone.
    Open(Vec<String>, bool),
    /// The settings have changed. `moved` names the control, if only one control changed.
    Outdate {
        moved: Option<String>,
        has_followers: bool,
        is_new_gesture: bool,
    },
    ClearGhosts,
    /// The controls of parameters with their values in this design, and the paths that it lacks.
    Paths(Shared<Design>, Vec<ControlState>, Vec<String>),
    /// The worker has accepted this value of a control.
    Assigned(String, String),
    /// Points that were computed from the settings of this run.
    Points(u32, Curve),
    /// The precomputed curves of a lab's default run.
    LabCurves(String, DefaultCurves),
}

impl Sliders {
    /// Creates the state with no curves. Points from runs before `first_run` will be ignored.
    pub(super) fn starting_at(first_run: u32) -> Self {
        Self { first_valid_run: first_run, ..Self::default() }
    }

    pub(super) fn update(&mut self, message: SlidersMessage, settings: &Settings, runs: &Runs) {
        match message {
            SlidersMessage::Enter(slider) => self.active = Some(Shared::new(slider)),
            SlidersMessage::Leave(name) => drop(self.active.take_if(|slider| slider.name == name)),
            SlidersMessage::Open(names, true) => self.open.change().extend(names),
            SlidersMessage::Open(names, false) => {
                // The dock and the inspector overlap for a moment, so each removes only its own entries.
                for name in names {
                    if let Some(index) = self.open.iter().position(|other| *other == name) {
                        self.open.change().remove(index);
                    }
                }
            }
            SlidersMessage::Outdate { moved, has_followers, is_new_gesture } => {
                if has_followers {
                    self.invalidate_curves(runs.newest_id(), None, false);
                }
                self.invalidate_curves(runs.newest_id(), moved.as_deref(), is_new_gesture);
            }
            SlidersMessage::Paths(design, controls, missing) => {
                if design == *settings.design() {
                    self.by_path = Shared::new(controls);
                    self.missing_paths = Some((design, missing));
                }
            }
            SlidersMessage::Assigned(name, text) => {
                if let Some(index) = self.by_path.iter().position(|control| control.name == name) {
                    self.by_path.change()[index] = with_value(&self.by_path[index], text);
                }
            }
            SlidersMessage::ClearGhosts => self.previous_curves = Shared::default(),
            SlidersMessage::Points(run, curve) => self.add_points(run, curve),
            SlidersMessage::LabCurves(lab, curves) => {
                let events = runs.summary().map(|summary| summary.events);
                if Self::precomputed_curves_name(settings, runs) == Some(lab)
                    && events == Some(curves.events)
                {
                    for curve in curves.curves {
                        self.add_points(runs.newest_id(), curve);
                    }
                }
            }
        }
    }

    /// The name of the precomputed curves file for the displayed run, if the site has such a file.
    pub(crate) fn precomputed_curves_name(settings: &Settings, runs: &Runs) -> Option<String> {
        let is_home = settings.lab() == Some(DEFAULT_LAB)
            && settings.step_index().is_none()
            && settings.lesson_position().prepared.as_ref() == Some(settings.design());
        if is_home && runs.is_current() && settings.seed() == DEFAULT_SEED {
            return Some(HOME_CURVES.to_owned());
        }
        let lab = settings.lab().filter(|_| settings.shows_default_run(runs))?;
        match settings.page() {
            Some(page) => (page.design == settings.pages()[0].design)
                .then(|| format!("{lab}{INTRODUCTION_SUFFIX}")),
            None => Some(lab.to_owned()),
        }
    }

    pub(crate) fn active(&self) -> Option<&Shared<ActiveSlider>> {
        self.active.as_ref()
    }

    pub(crate) fn curves(&self) -> &Shared<Vec<Curve>> {
        &self.curves
    }

    pub(crate) fn previous_curves(&self) -> &Shared<Vec<Curve>> {
        &self.previous_curves
    }

    pub(crate) fn open(&self) -> &Shared<Vec<String>> {
        &self.open
    }

    pub(crate) fn by_path(&self) -> &[ControlState] {
        &self.by_path
    }

    /// True once the worker has found no parameter at this path of the design.
    pub(super) fn lacks_path(&self, path: &String, design: &Shared<Design>) -> bool {
        let missing = self.missing_paths.as_ref();
        missing.is_some_and(|(other, paths)| paths.contains(path) && other == design)
    }

    /// Drops the curves that a change has invalidated. Only the curve of the `moved` control stays valid.
    fn invalidate_curves(&mut self, run: u32, moved: Option<&str>, is_new_gesture: bool) {
        let is_moved = |curve: &Curve| Some(curve.control.as_str()) == moved;
        let (valid_curves, stale_curves): (Vec<_>, Vec<_>) =
            self.curves.iter().cloned().partition(is_moved);
        if is_new_gesture {
            self.previous_curves = Shared::new(stale_curves);
        }
        if valid_curves.len() != self.curves.len() {
            self.curves = Shared::new(valid_curves);
        }
        self.last_moved = moved.map(|name| (name.to_owned(), self.valid_since(name)));
        self.first_valid_run = run;
    }

    fn valid_since(&self, control: &str) -> u32 {
        let moved = self.last_moved.as_ref().filter(|(name, _)| name == control);
        moved.map_or(self.first_valid_run, |(_, since)| *since)
    }

    /// The control that changed last, if nothing else changed with it.
    pub(crate) fn last_moved(&self) -> Option<&str> {
        self.last_moved.as_ref().map(|(name, _)| name.as_str())
    }

    /// True while a control is dragged. Typing in the text editor is a gesture too, but may change any setting.
    pub(crate) fn is_sliding(&self, settings: &Settings) -> bool {
        settings.is_dragging() && self.last_moved.is_some()
    }

    pub(crate) fn point(&self, control: &str, text: &str) -> Option<&Point> {
        self.curves.iter().find(|curve| curve.control == control)?.at(text)
    }

    /// Adds points that were computed from the settings of `run`, unless those settings are outdated.
    fn add_points(&mut self, run: u32, mut new_curve: Curve) {
        let control = new_curve.control.clone();
        let is_known = |(text, point): &(String, Point)| {
            self.point(&control, text)
                .is_some_and(|existing| existing.metrics.len() >= point.metrics.len())
        };
        new_curve.points.retain(|point| !is_known(point));
        if new_curve.points.is_empty() || run < self.valid_since(&new_curve.control) {
            return;
        }
        let curves = self.curves.change();
        match curves.iter_mut().find(|curve| curve.control == new_curve.control) {
            Some(curve) => {
                curve.points.retain(|(text, _)| new_curve.at(text).is_none());
                curve.points.extend(new_curve.points);
            }
            None => curves.push(new_curve),
        }
    }
}

impl State {
    /// The name of the one slider that shows its curve: the slider that is hovered or focused, or else the last one moved, or else the step's target.
    pub(crate) fn slider_in_use(&self) -> Option<String> {
        let active = self.sliders.active().map(|slider| slider.name.as_str());
        let target = || match self.pending_target()? {
            Target::Control(control) => Some(control.name),
            Target::Part(_) => None,
        };
        active.or(self.sliders.last_moved()).map(str::to_owned).or_else(target)
    }
}

/// The same control with another value.
pub(super) fn with_value(control: &ControlState, text: String) -> ControlState {
    let mut control = ControlState { text, ..control.clone() };
    if let Widget::Slider { kind, magnitude, .. } = &mut control.editor {
        *magnitude = kind.parse(&control.text).ok();
    }
    control
}

/// A slider that is likely to move next.
#[derive(Clone, PartialEq, Debug)]
pub struct ActiveSlider {
    /// The name of the slider's control.
    pub name: String,
    /// The type of the slider's values.
    pub kind: Kind,
    /// The slider's positions.
    pub scale: Scale,
    /// The current position.
    pub position: u32,
    /// The signed distance of the slider's last move, in positions; 0 if it has not moved.
    pub last_move: i64,
}
