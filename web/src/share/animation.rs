//! Exports a figure or the diagram from a run of its own: one instant as SVG or PNG, or a time range as a GIF.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use js_sys::futures::spawn_local;
use js_sys::{Array, Uint8Array};
use netsplit_core::session::{Design, Request, Response};
use netsplit_core::summary::Summary;
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::geometry::Point;
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::lettering::Face;
use netsplit_picture::scene::{Anchor, Element, Scene};
use netsplit_picture::{figure, svg};
use web_sys::Blob;
use yew::prelude::*;

use super::gif::Reel;
use super::images::{self, Format};
use crate::browser;
use crate::browser::theme::Theme;
use crate::playback::slow_motion::Pace;
use crate::ui::moment;
use crate::ui::shared::Shared;
use crate::workers::session::{Engine, Report};

/// Number of the run: its worker has no other.
const RUN: u32 = 1;

/// Width and height of an exported figure, in pixels before it is enlarged.
const FIGURE_SIZE: (f64, f64) = (720.0, 380.0);

/// Pictures of a film.
const PICTURES: usize = 80;

/// Hundredths of a second for which each is seen: the film takes eight seconds.
const EACH: u16 = 10;

/// Hundredths of a second for which the last one stays.
const LAST: u16 = 150;

/// Width of a film in pixels, and the most that a small diagram is enlarged to get there.
const WIDTH: (f64, f64) = (960.0, 1.5);

/// Height of the line that says the time, in pixels of the diagram.
const FOOT: f64 = 26.0;

/// Properties of a film.
#[derive(Clone, Properties, PartialEq)]
pub(crate) struct FilmProps {
    /// The scenario.
    pub design: Shared<Design>,
    /// The seed.
    pub seed: u32,
    /// Results of its run.
    pub summary: Shared<Summary>,
    /// The first and the last moment, in seconds.
    pub stretch: (f64, f64),
    /// The theme of the page.
    pub theme: Theme,
    /// Title of the picture, for the file name.
    pub title: String,
    /// Id of the figure; `None` for the architecture diagram.
    pub figure: Option<String>,
    /// SVG and PNG show the first moment only.
    pub format: Format,
}

/// State of a film.
#[derive(Clone, PartialEq)]
enum Made {
    /// So many pictures are drawn.
    Pictures(usize),
    /// It is saved, and weighs so many bytes.
    Saved(usize),
    /// A single picture is saved.
    SavedStill,
    /// There is none, and why.
    Failed(String),
}

/// An export in progress.
struct Job {
    props: FilmProps,
    engine: Engine,
    instants: Vec<f64>,
    scenes: RefCell<Vec<Scene>>,
    made: UseStateSetter<Made>,
    cancelled: Cell<bool>,
}

/// Makes a film, and says how far it is.
#[component]
pub(crate) fn Film(props: &FilmProps) -> Html {
    let made = use_state(|| Made::Pictures(0));
    let setter = made.setter();
    let own = props.clone();
    use_effect_with((), move |()| {
        let job = Job::start(own, setter);
        move || {
            job.cancelled.set(true);
            // The engine's callback holds the job, and the job holds the engine.
            job.engine.report_to(Callback::noop());
        }
    });
    let says = match &*made {
        Made::Pictures(0) => "Running the simulation\u{2026}".to_owned(),
        Made::Pictures(count) => format!("Rendering frame {count} of {PICTURES}\u{2026}"),
        Made::Saved(bytes) => format!("Saved: {} KB.", bytes.div_ceil(1000)),
        Made::SavedStill => "Saved.".to_owned(),
        Made::Failed(why) => format!("The export failed. {why}"),
    };
    html! { <p class="hint" role="status">{ says }</p> }
}

/// The instants of the frames. They lie closer together around cues, as in playback.
fn instants(props: &FilmProps) -> Vec<f64> {
    let ((from, to), pace) = (props.stretch, Pace::of(&props.design.outline));
    let count = if props.format == Format::Gif {
        PICTURES
    } else {
        1
    };
    let step = pace.distance(from, to) / (PICTURES - 1) as f64;
    let instant = |index| pace.advance(from, step * index as f64).min(to);
    (0..count).map(instant).collect()
}

impl Job {
    fn start(props: FilmProps, made: UseStateSetter<Made>) -> Rc<Self> {
        let job = Rc::new(Self {
            engine: Engine::start(None, Callback::noop()),
            instants: instants(&props),
            scenes: RefCell::default(),
            cancelled: Cell::new(false),
            props,
            made,
        });
        let own = Rc::clone(&job);
        job.engine
            .report_to(Callback::from(move |report| match report {
                Report::Broke(why) => own.made.set(Made::Failed(why)),
                Report::Response(response) => own.receive(*response),
            }));
        job.engine.ask(Request::Run {
            run: RUN,
            scenario: job.props.design.text().to_owned(),
            seed: job.props.seed,
            at: 0.0,
        });
        job
    }

    /// Draws what has arrived, then requests the next scene or saves the file.
    fn receive(self: &Rc<Self>, response: Response) {
        let mut scenes = self.scenes.take();
        match response {
            Response::Ran { .. } => {}
            Response::Frames { frames, .. } => {
                let topology = &self.props.summary.topology;
                let positions = self.props.design.positions();
                let layout = Layout::with_positions(topology, Direction::Across, positions);
                for frame in &frames {
                    scenes.push(diagram::draw(topology, &layout, frame, &Marks::default()));
                }
            }
            Response::Figure {
                figure: Some(state),
                ..
            } => {
                scenes.push(figure::draw(&state, FIGURE_SIZE.0, FIGURE_SIZE.1));
            }
            _ => {
                return self.made.set(Made::Failed(
                    "The selected figure is not available for this run.".to_owned(),
                ));
            }
        }
        let Some(&at) = self.instants.get(scenes.len()) else {
            let job = Rc::clone(self);
            return spawn_local(async move {
                let failed = || {
                    Made::Failed("This browser could not render the animation frames.".to_owned())
                };
                job.made.set(job.save(scenes).await.unwrap_or_else(failed));
            });
        };
        self.scenes.replace(scenes);
        self.engine.ask(match self.props.figure.clone() {
            Some(id) => Request::Figure { run: RUN, at, id },
            None => Request::Frames {
                run: RUN,
                at: self.instants.clone(),
            },
        });
    }

    /// Saves the file; `None` if a picture cannot be drawn or nobody waits for it any more.
    async fn save(&self, scenes: Vec<Scene>) -> Option<Made> {
        let (props, first) = (&self.props, scenes.first()?);
        let colours = images::colours(props.theme);
        if props.format != Format::Gif {
            let text = svg::standalone(first, colours);
            images::save(
                &props.title,
                text,
                (first.width, first.height),
                props.format,
            );
            return Some(Made::SavedStill);
        }
        let scale = (WIDTH.0 / first.width).min(WIDTH.1);
        let size = (first.width * scale, (first.height + FOOT) * scale);
        let mut reel = Reel::new(size.0.round() as u16, size.1.round() as u16).ok()?;
        for (index, (scene, at)) in scenes.into_iter().zip(&self.instants).enumerate() {
            let text = svg::standalone(&timed(scene, *at), colours);
            let pixels = images::pixels(&images::painted(&text, size).await?)?;
            let is_last = index + 1 == PICTURES;
            reel.add(pixels, if is_last { LAST } else { EACH }).ok()?;
            // The page draws, and hears whoever uses it.
            browser::pause().await;
            if self.cancelled.get() {
                return None;
            }
            self.made.set(Made::Pictures(index + 1));
        }
        let file = reel.finish().ok()?;
        let parts = Array::of1(&Uint8Array::from(&file[..]));
        let blob = Blob::new_with_u8_array_sequence(&parts).ok()?;
        browser::offer(&format!("{}.gif", images::file_stem(&props.title)), &blob);
        Some(Made::Saved(file.len()))
    }
}

/// A diagram with its moment below.
fn timed(mut scene: Scene, at: f64) -> Scene {
    let place = Point::new(scene.width - 12.0, scene.height + FOOT / 2.0);
    scene.height += FOOT;
    scene.push(Element::words(
        "",
        Face::Name,
        place,
        Anchor::End,
        moment(at),
    ));
    scene
}
