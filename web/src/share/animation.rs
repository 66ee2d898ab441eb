//! Exports a figure or the diagram, using a separate simulation run. A single frame is saved as SVG or PNG, and a time range as a GIF.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use js_sys::futures::spawn_local;
use js_sys::{Array, Uint8Array};
use netsplit_base::summary::Summary;
use netsplit_picture::diagram::Marks;
use netsplit_picture::export::{FOOTER_HEIGHT, with_timestamp};
use netsplit_picture::internal::{Diagram, Sheet, draw_diagnosed, draw_figure};
use netsplit_picture::scene::Scene;
use netsplit_picture::svg;
use netsplit_replay::internal::Highlight;
use netsplit_session::internal::{
    Clip, FindingKey, FindingOptions, FindingRequest, Update, region_latencies,
};
use netsplit_session::session::{Design, Request, Response, SpeedProfile};
use web_sys::Blob;
use yew::prelude::*;

use super::gif::GifWriter;
use super::images::{self, Format};
use crate::browser;
use crate::browser::theme::Theme;
use crate::ui::shared::Shared;
use crate::workers::session::{Report, SessionClient};

/// The number of the dedicated worker's only run.
const RUN_ID: u32 = 1;

/// Width and height of an exported figure, in pixels before it is enlarged.
const FIGURE_SIZE: (f64, f64) = (720.0, 380.0);

/// Frames per animation.
const FRAME_COUNT: usize = 80;

/// Frame delay in hundredths of a second.
const FRAME_DELAY: u16 = 10;

/// Delay of the last frame in hundredths of a second.
const LAST_FRAME_DELAY: u16 = 150;

/// Target width in pixels, and the maximum scale used to reach it.
const WIDTH_AND_MAX_SCALE: (f64, f64) = (960.0, 1.5);

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct AnimationProps {
    pub design: Shared<Design>,
    pub seed: u32,
    /// The results of the run to export.
    pub summary: Shared<Summary>,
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
    scenes: RefCell<Vec<Scene>>,
    status: UseStateSetter<ExportStatus>,
    highlight: RefCell<Highlight>,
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
            scenes: RefCell::default(),
            highlight: RefCell::default(),
            cancelled: Cell::new(false),
            props,
            status,
        });
        let listening_job = Rc::clone(&job);
        job.client.set_listener(Callback::from(move |report| match report {
            Report::Failed(why) => listening_job.status.set(ExportStatus::Failed(why)),
            Report::Response(response) => listening_job.receive(*response),
            Report::Update(Update::Found(found)) => {
                listening_job.highlight.replace(found.1.highlight().clone());
                listening_job.request_next_or_save(Vec::new());
            }
            Report::Update(_) => {}
        }));
        job.client.request(Request::Run {
            run: RUN_ID,
            scenario: job.props.design.text().to_owned(),
            seed: job.props.seed,
            at: 0.0,
        });
        job
    }

    /// Handles a worker response: draws any frames it contains and continues the export.
    fn receive(self: &Rc<Self>, response: Response) {
        let mut scenes = self.scenes.take();
        let sheet = Sheet::document(
            FIGURE_SIZE,
            &self.props.summary.topology,
            self.props.design.positions(),
        );
        match response {
            // A picture shows causes, so request the run's analysis (its finding) before drawing.
            Response::Ran { .. } => {
                return self.client.find(&FindingRequest {
                    key: FindingKey {
                        run: RUN_ID,
                        before: None,
                        variant: None,
                        brief: FindingOptions::default(),
                    },
                    run: (self.props.design.text().to_owned(), self.props.seed),
                    before: None,
                });
            }
            Response::Frames { frames, .. } => {
                let latencies = region_latencies(&self.props.design).to_vec();
                let diagram = Diagram::new(self.props.summary.topology.clone(), latencies);
                scenes.extend(frames.iter().map(|frame| {
                    draw_diagnosed(
                        &diagram,
                        &sheet,
                        (frame, &self.highlight.borrow()),
                        &Marks::default(),
                    )
                    .scene
                }));
            }
            Response::Figure { figure: Some(figure), .. } => {
                scenes.push(draw_figure(&figure, &sheet, false).scene);
            }
            _ => {
                return self.status.set(ExportStatus::Failed(
                    "The selected figure is not available for this run.".to_owned(),
                ));
            }
        }
        self.request_next_or_save(scenes);
    }

    /// Requests the next scene, or saves the file.
    fn request_next_or_save(self: &Rc<Self>, scenes: Vec<Scene>) {
        let Some(&at) = self.frame_times.get(scenes.len()) else {
            let job = Rc::clone(self);
            return spawn_local(async move {
                let render_failure = || {
                    ExportStatus::Failed(
                        "This browser could not render the animation frames.".to_owned(),
                    )
                };
                job.status.set(job.save(scenes).await.unwrap_or_else(render_failure));
            });
        };
        self.scenes.replace(scenes);
        self.client.request(match self.props.figure.clone() {
            Some(id) => Request::Figure {
                run: RUN_ID,
                at,
                id: self.props.clip.query(&id, at, self.frame_times.len() > 1),
            },
            None => Request::Frames { run: RUN_ID, at: self.frame_times.clone() },
        });
    }

    /// Saves the file. Returns `None` if rendering fails or the export is cancelled.
    async fn save(&self, scenes: Vec<Scene>) -> Option<ExportStatus> {
        let props = &self.props;
        let first_scene = scenes.first()?;
        let colours = images::resolve_theme(props.theme);
        if props.format != Format::Gif {
            let text = svg::standalone(first_scene, colours);
            images::save_svg_or_png(
                &props.title,
                text,
                (first_scene.width, first_scene.height),
                props.format,
            );
            return Some(ExportStatus::SavedStill);
        }
        let scale = (WIDTH_AND_MAX_SCALE.0 / first_scene.width).min(WIDTH_AND_MAX_SCALE.1);
        let size = (first_scene.width * scale, (first_scene.height + FOOTER_HEIGHT) * scale);
        let mut writer = GifWriter::new(size.0.round() as u16, size.1.round() as u16).ok()?;
        for (index, (scene, at)) in scenes.into_iter().zip(&self.frame_times).enumerate() {
            let text = svg::standalone(&with_timestamp(scene, *at), colours);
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
