//! Exports a figure or the diagram, using a separate simulation run. A single frame is saved as SVG or PNG, and a time range as a GIF.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use js_sys::futures::spawn_local;
use js_sys::{Array, Uint8Array};
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_model::figures::Figure;
use netsplit_picture::diagram::Marks;
use netsplit_picture::export::{FOOTER_HEIGHT, with_timestamp};
use netsplit_picture::internal::{Collage, Sheet, design_diagram, draw_diagnosed, draw_figure};
use netsplit_picture::scene::Scene;
use netsplit_replay::internal::{Highlight, Query, drawing, on_shared_axis};
use netsplit_session::internal::{
    Clip, FindingKey, FindingOptions, FindingRequest, Message, PictureView, RunQuery, RunRequest,
    Update, blueprint,
};
use netsplit_session::session::{Design, Request, Response, SpeedProfile};
use web_sys::Blob;
use yew::prelude::*;

use super::gif::GifWriter;
use super::images::{self, Format};
use crate::browser;
use crate::browser::theme::Theme;
use crate::store::FaultList;
use crate::ui::shared::Shared;
use crate::workers::session::{Report, SessionClient};

/// Width and height of an exported figure, in pixels before it is enlarged.
const FIGURE_SIZE: (f64, f64) = (720.0, 380.0);

/// The same for one side of a race.
const SIDE_SIZE: (f64, f64) = (560.0, 380.0);

/// Frames per animation.
const FRAME_COUNT: usize = 80;

/// Frame delay in hundredths of a second.
const FRAME_DELAY: u16 = 10;

/// Delay of the last frame in hundredths of a second.
const LAST_FRAME_DELAY: u16 = 150;

/// Target width in pixels, and the maximum scale used to reach it.
const WIDTH_AND_MAX_SCALE: (f64, f64) = (960.0, 1.5);

/// A run to export.
#[derive(Clone, PartialEq)]
pub(crate) struct Side {
    pub design: Shared<Design>,
    pub seed: u32,
    pub summary: Shared<Summary>,
    /// In a race, the side's name and its numbers.
    pub caption: [String; 2],
}

/// One side at one instant. A figure is drawn only when the time axes of all sides are known.
enum Snapshot {
    Diagram(Scene),
    Figure(Box<Figure>),
}

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct AnimationProps {
    /// The page's run, or the sides of its race.
    pub sides: Vec<Side>,
    /// The playback speed, which slows down around the run's notable events.
    pub profile: SpeedProfile,
    /// The playback loop, which selects the event that figures show.
    pub clip: Shared<Clip>,
    /// The time range in seconds.
    pub stretch: (f64, f64),
    /// The theme of the page.
    pub theme: Theme,
    /// Title of the picture, for the file name.
    pub title: String,
    /// Id of the figure; `None` for the architecture diagram.
    pub figure: Option<String>,
    /// The query of the figure at the cursor, which names the operation on screen.
    pub still_query: Query,
    /// The file format. SVG and PNG show only the start of the time range.
    pub format: Format,
}

#[derive(Clone, PartialEq)]
enum ExportStatus {
    /// The number of frames rendered so far.
    Pictures(usize),
    /// The size of the saved GIF in bytes.
    Saved(usize),
    /// An SVG or PNG file was saved.
    SavedStill,
    /// The error message.
    Failed(String),
}

/// An export in progress.
struct ExportJob {
    props: AnimationProps,
    client: SessionClient,
    frame_times: Vec<f64>,
    /// All frames of the first side, then those of the second, and so on.
    snapshots: RefCell<Vec<Snapshot>>,
    status: UseStateSetter<ExportStatus>,
    highlight: RefCell<Highlight>,
    awaits_picture: Cell<bool>,
    cancelled: Cell<bool>,
}

/// Runs an export and shows its progress.
#[component]
pub(crate) fn Animation(props: &AnimationProps) -> Html {
    let status = use_state(|| ExportStatus::Pictures(0));
    let setter = status.setter();
    let job_props = props.clone();
    use_effect_with((), move |()| {
        let job = ExportJob::start(job_props, setter);
        move || {
            job.cancelled.set(true);
            // Break the reference cycle: the client's listener holds the job, and the job holds the client.
            job.client.set_listener(Callback::noop());
        }
    });
    let message = match &*status {
        ExportStatus::Pictures(0) => "Running the simulation\u{2026}".to_owned(),
        ExportStatus::Pictures(count) => {
            format!("Rendering frame {count} of {FRAME_COUNT}\u{2026}")
        }
        ExportStatus::Saved(bytes) => format!("Saved: {} KB.", bytes.div_ceil(1000)),
        ExportStatus::SavedStill => "Saved.".to_owned(),
        ExportStatus::Failed(why) => format!("The export failed. {why}"),
    };
    html! { <p class="hint" role="status">{ message }</p> }
}

/// Returns the simulation time of each frame, in seconds.
fn frame_times(props: &AnimationProps) -> Vec<f64> {
    let count = if props.format == Format::Gif { FRAME_COUNT } else { 1 };
    props.profile.instants(props.stretch, count)
}

impl ExportJob {
    fn start(props: AnimationProps, status: UseStateSetter<ExportStatus>) -> Rc<Self> {
        let job = Rc::new(Self {
            client: SessionClient::start(None, Callback::noop()),
            frame_times: frame_times(&props),
            snapshots: RefCell::default(),
            highlight: RefCell::default(),
            awaits_picture: Cell::new(false),
            cancelled: Cell::new(false),
            props,
            status,
        });
        let listening_job = Rc::clone(&job);
        job.client.set_listener(Callback::from(move |report| match report {
            Report::Failed(why) => listening_job.status.set(ExportStatus::Failed(why)),
            Report::Ran(result) => listening_job.request_causes(result.run),
            Report::Response(response) => listening_job.receive(*response),
            Report::Update(Update::Found(found)) => {
                listening_job.highlight.replace(found.1.highlight().clone());
                listening_job.request_picture(listening_job.props.figure.as_deref());
            }
            Report::Update(_) => {}
        }));
        job.proceed();
        job
    }

    /// The index of the side in progress, and that of its next frame.
    fn position(&self) -> (usize, usize) {
        let count = self.snapshots.borrow().len();
        (count / self.frame_times.len(), count % self.frame_times.len())
    }

    fn run_id(&self) -> u32 {
        self.position().0 as u32 + 1
    }

    fn sheet(&self, side: &Side) -> Sheet {
        let size = if self.props.sides.len() > 1 { SIDE_SIZE } else { FIGURE_SIZE };
        Sheet::document(size, &side.summary.topology, side.design.positions())
    }

    /// A picture shows causes, so the run's finding comes before the drawing.
    fn request_causes(&self, run: u32) {
        let Some(side) = self.props.sides.get(self.position().0) else { return };
        let key = FindingKey { run, before: None, variant: None, brief: FindingOptions::default() };
        self.client.request(Message::Find(FindingRequest {
            key,
            run: (side.design.scenario(), side.seed),
            before: None,
        }));
    }

    /// Handles a worker response: keeps any frames it contains and continues the export.
    fn receive(self: &Rc<Self>, response: Response) {
        let Some(side) = self.props.sides.get(self.position().0) else { return };
        let wanted_figure = self.props.figure.as_deref().unwrap_or_default();
        match response {
            // A later run comes with the last requested figure, which lacks its causes.
            _ if !self.awaits_picture.take() => return,
            Response::Frames { frames, .. } => {
                let topology = &side.summary.topology;
                let diagram = design_diagram(
                    topology.clone(),
                    blueprint(&side.design).clone(),
                    FaultList::of(&side.design).tags(topology),
                );
                let sheet = self.sheet(side);
                let highlight = self.highlight.borrow();
                for frame in &frames {
                    let drawn =
                        draw_diagnosed(&diagram, &sheet, (frame, &highlight), &Marks::default());
                    self.snapshots.borrow_mut().push(Snapshot::Diagram(drawn.scene));
                }
            }
            Response::Figure { figure: Some(figure), .. } => {
                self.snapshots.borrow_mut().push(Snapshot::Figure(figure));
            }
            // As on the stage, a side that lacks the figure shows its most specific one.
            Response::Figure { names, .. }
                if !names.iter().any(|name| name.matches(wanted_figure)) =>
            {
                return self.request_picture(names.first().map(|name| name.id.as_str()));
            }
            _ => {
                return self.status.set(ExportStatus::Failed(
                    "The selected figure is not available for this run.".to_owned(),
                ));
            }
        }
        self.proceed();
    }

    /// Requests the next run or picture, or saves the file.
    fn proceed(self: &Rc<Self>) {
        let (side, frame) = self.position();
        match self.props.sides.get(side) {
            Some(side) if frame == 0 => self.client.request(Message::Run(RunRequest {
                run: self.run_id(),
                scenario: side.design.scenario(),
                seed: side.seed,
                view: PictureView::default(),
            })),
            Some(_) => self.request_picture(self.props.figure.as_deref()),
            None => {
                let job = Rc::clone(self);
                spawn_local(async move {
                    let reason = "This browser could not render the animation frames.";
                    let failure = || ExportStatus::Failed(reason.to_owned());
                    job.status.set(job.save().await.unwrap_or_else(failure));
                });
            }
        }
    }

    /// Requests the next frame of a figure, or all frames of the diagram.
    fn request_picture(&self, figure: Option<&str>) {
        let run = self.run_id();
        let at = self.frame_times[self.position().1];
        let query = |id: &str| match self.props.format {
            Format::Gif => self.props.clip.query(id, at, true),
            Format::Svg | Format::Png => {
                Query { id: id.to_owned(), is_playing: false, ..self.props.still_query }
            }
        };
        self.awaits_picture.set(true);
        self.client.request(match figure {
            Some(id) => Message::Query(
                run,
                RunQuery::Figure(PictureView { at: Instant::from_secs(at), figure: query(id) }),
            ),
            None => Request::Frames { run, at: self.frame_times.clone() }.into(),
        });
    }

    /// Draws all sides in the frame with this index.
    fn draw(&self, frame: usize) -> Collage {
        let snapshots = self.snapshots.borrow();
        let snapshots = snapshots[frame..].iter().step_by(self.frame_times.len());
        let mut axes = Vec::new();
        for snapshot in snapshots.clone().filter(|_| self.props.sides.len() > 1) {
            if let Snapshot::Figure(figure) = snapshot {
                axes.extend(drawing::of(figure).time_map.clone());
            }
        }
        let sides = self.props.sides.iter().zip(snapshots).map(|(side, snapshot)| {
            let scene = match snapshot {
                Snapshot::Diagram(scene) => scene.clone(),
                Snapshot::Figure(figure) => {
                    let aligned = on_shared_axis(figure, &axes);
                    draw_figure(aligned.as_ref().unwrap_or(figure), &self.sheet(side), false).scene
                }
            };
            (side.caption.each_ref().map(String::as_str), scene)
        });
        Collage::of(sides.collect())
    }

    /// Saves the file. Returns `None` if rendering fails or the export is cancelled.
    async fn save(&self) -> Option<ExportStatus> {
        let props = &self.props;
        let first = self.draw(0);
        let Scene { width, height, .. } = first.base;
        let colours = images::resolve_theme(props.theme);
        if props.format != Format::Gif {
            let text = first.to_svg(colours);
            images::save_svg_or_png(&props.title, text, (width, height), props.format);
            return Some(ExportStatus::SavedStill);
        }
        let scale = (WIDTH_AND_MAX_SCALE.0 / width).min(WIDTH_AND_MAX_SCALE.1);
        let size = (width * scale, (height + FOOTER_HEIGHT) * scale);
        let mut writer = GifWriter::new(size.0.round() as u16, size.1.round() as u16).ok()?;
        for (index, at) in self.frame_times.iter().enumerate() {
            let mut picture = self.draw(index);
            picture.base = with_timestamp(picture.base, *at);
            let text = picture.to_svg(colours);
            let pixels = images::read_pixels(&images::rasterize(&text, size).await?)?;
            let is_last = index + 1 == FRAME_COUNT;
            writer.add_frame(pixels, if is_last { LAST_FRAME_DELAY } else { FRAME_DELAY }).ok()?;
            // Keep the page responsive.
            browser::yield_now().await;
            if self.cancelled.get() {
                return None;
            }
            self.status.set(ExportStatus::Pictures(index + 1));
        }
        let file = writer.finish().ok()?;
        let parts = Array::of1(&Uint8Array::from(&file[..]));
        let blob = Blob::new_with_u8_array_sequence(&parts).ok()?;
        browser::download(&format!("{}.gif", images::file_stem(&props.title)), &blob);
        Some(ExportStatus::Saved(file.len()))
    }
}
