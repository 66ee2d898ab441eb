//! A stretch of the run as a film of the diagram, which is saved when it is finished.

use std::cell::Cell;
use std::rc::Rc;

use js_sys::futures::spawn_local;
use js_sys::{Array, Uint8Array};
use netsplit_core::frame::Frame;
use netsplit_core::session::Design;
use netsplit_core::summary::Summary;
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::geometry::Point;
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::lettering::Face;
use netsplit_picture::scene::{Anchor, Element, Scene};
use netsplit_picture::svg;
use web_sys::Blob;
use yew::prelude::*;

use super::moment;
use super::rerun::use_rerun;
use crate::reel::Reel;
use crate::shared::Shared;
use crate::theme::Theme;
use crate::{browser, pictures};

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
pub struct FilmProps {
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
}

/// State of a film.
#[derive(Clone, PartialEq)]
enum Made {
    /// So many pictures are drawn.
    Pictures(usize),
    /// It is saved, and weighs so many bytes.
    Saved(usize),
    /// There is none, and why.
    Failed(String),
}

/// Makes a film, and says how far it is.
#[component]
pub fn Film(props: &FilmProps) -> Html {
    let made = use_state(|| Made::Pictures(0));
    let wanted = use_memo((), |()| Rc::new(Cell::new(true)));
    let take = {
        let (props, made, wanted) = (props.clone(), made.setter(), Rc::clone(&wanted));
        move |frames: Result<Vec<Frame>, String>| match frames {
            Ok(frames) => develop(props.clone(), frames, made.clone(), Rc::clone(&wanted)),
            Err(why) => made.set(Made::Failed(why)),
        }
    };
    let rerun = use_rerun(&props.design, props.seed, take);
    let (from, to) = props.stretch;
    use_effect_with(rerun.is_done, move |_| {
        let step = (to - from) / (PICTURES - 1) as f64;
        let moments = (0..PICTURES).map(|place| from + step * place as f64);
        rerun.ask(moments.collect());
    });
    use_effect_with((), move |()| move || wanted.set(false));
    let says = match &*made {
        Made::Pictures(count) => format!("Drawing: {count} of {PICTURES} pictures."),
        Made::Saved(bytes) => format!("Saved: {} KB.", bytes.div_ceil(1000)),
        Made::Failed(why) => format!("There is no film: {why}"),
    };
    html! { <p class="hint" role="status">{ says }</p> }
}

/// Draws the pictures of a film one after the other, and saves it; the page works meanwhile.
fn develop(
    props: FilmProps,
    frames: Vec<Frame>,
    made: UseStateSetter<Made>,
    wanted: Rc<Cell<bool>>,
) {
    spawn_local(async move {
        let told = made.clone();
        let file = shoot(&props, &frames, |count| {
            told.set(Made::Pictures(count));
            wanted.get()
        });
        let next = match file.await {
            Some(file) => {
                let parts = Array::of1(&Uint8Array::from(&file[..]));
                if let Ok(blob) = Blob::new_with_u8_array_sequence(&parts) {
                    browser::offer("film.gif", &blob);
                }
                Made::Saved(file.len())
            }
            None => Made::Failed("this browser could not draw it.".to_owned()),
        };
        made.set(next);
    });
}

/// The film as a file; `None` if a picture cannot be drawn or nobody waits for it any more.
async fn shoot(
    props: &FilmProps,
    frames: &[Frame],
    goes_on: impl Fn(usize) -> bool,
) -> Option<Vec<u8>> {
    let topology = &props.summary.topology;
    let layout = Layout::of(topology, Direction::Across);
    let scale = (WIDTH.0 / layout.width).min(WIDTH.1);
    let size = (layout.width * scale, (layout.height + FOOT) * scale);
    let (width, height) = (size.0.round() as u16, size.1.round() as u16);
    let mut reel = Reel::new(width, height).ok()?;
    for (place, frame) in frames.iter().enumerate() {
        let scene = diagram::draw(topology, &layout, frame, &Marks::default());
        let text = svg::standalone(&timed(scene, frame.at), pictures::colours(props.theme));
        let canvas = pictures::painted(&text, size).await?;
        let pixels = pictures::pixels(&canvas)?;
        let is_last = place + 1 == frames.len();
        reel.add(pixels, if is_last { LAST } else { EACH }).ok()?;
        // The page draws, and hears whoever uses it.
        browser::pause().await;
        if !goes_on(place + 1) {
            return None;
        }
    }
    reel.finish().ok()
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
