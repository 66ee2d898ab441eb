//! Saves one picture. The tools worker draws the screen from its link, so a picture shows what its link reopens.

use std::cell::Cell;
use std::rc::Rc;

use js_sys::futures::spawn_local;
use js_sys::{Function, Object};
use netsplit_labs::link::Link;
use netsplit_worker::picture::{Film, PictureOptions, PictureRequest};
use netsplit_worker::protocol::set;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use yew::prelude::*;

use super::gif::GifWriter;
use super::images::{self, Format, Picture};
use crate::browser;
use crate::lesson::loading::fetch_source;
use crate::workers::tools::ToolsClient;

/// The width of a GIF in pixels.
const GIF_WIDTH: f64 = 1120.0;

#[derive(Clone, Properties, PartialEq)]
pub(super) struct JobProps {
    /// The link of the screen.
    pub link: String,
    /// True if an SVG or PNG holds that link.
    pub holds_link: bool,
    /// A chart that is saved as the page shows it, in place of the screen.
    pub chart: Option<Picture>,
    pub options: PictureOptions,
    pub format: Format,
    pub file_name: String,
}

struct Export {
    props: JobProps,
    client: ToolsClient,
    status: UseStateSetter<String>,
    is_cancelled: Cell<bool>,
}

/// Runs an export and shows its progress. Unmounting cancels it.
#[component]
pub(super) fn Job(props: &JobProps) -> Html {
    let status = use_state(|| "Running the simulation\u{2026}".to_owned());
    let setter = status.setter();
    use_effect_with(props.clone(), move |props| {
        let client = ToolsClient::new("the picture export".to_owned());
        let export = Rc::new(Export {
            props: props.clone(),
            client,
            status: setter,
            is_cancelled: Cell::new(false),
        });
        let running = Rc::clone(&export);
        spawn_local(async move {
            running.status.set(
                running.save().await.unwrap_or_else(|why| format!("The export failed: {why}")),
            );
        });
        move || {
            export.is_cancelled.set(true);
            export.client.cancel();
        }
    });
    html! { <p class="share-status" role="status">{ &*status }</p> }
}

/// Draws the screen of a link, or without options its poster.
pub(super) async fn draw(
    client: &ToolsClient,
    link: &str,
    options: Option<PictureOptions>,
    on_run: Option<Function>,
) -> Result<Film, String> {
    let (query, fragment) = Link::parts(link);
    let source =
        fetch_source(query.to_owned(), fragment.to_owned()).await.map_err(|error| error.message)?;
    let request = serde_json::to_string(&PictureRequest { source, options }).unwrap_or_default();
    let message = Object::new();
    set(&message, "method", &"drawPicture".into());
    set(&message, "request", &request.into());
    let response = client.request(&message, on_run).await;
    // Free the worker's memory.
    client.cancel();
    let json = response.map_err(|why| why.as_string().unwrap_or_default())?;
    serde_json::from_str(&json.as_string().unwrap_or_default()).map_err(|error| error.to_string())
}

impl Export {
    /// Returns the message for the user.
    async fn save(&self) -> Result<String, String> {
        let props = &self.props;
        let film = match &props.chart {
            Some(chart) => chart.film(props.options.is_dark).unwrap_or_default(),
            None => self.draw().await?,
        };
        let link = props.holds_link.then_some(props.link.as_str());
        let file = match (props.format, film.frames.first()) {
            (_, None) => None,
            (Format::Svg, Some(svg)) => Some(images::svg_file(svg, link)),
            (Format::Png, Some(svg)) => images::png_file(svg, film.size, link).await,
            (Format::Gif, _) => self.gif_file(&film).await,
        };
        let file = file
            .filter(|_| !self.is_cancelled.get())
            .ok_or("this browser could not render the picture.")?;
        images::download(&props.file_name, props.format, &file);
        let saved = format!("Saved: {} KB.", file.len().div_ceil(1000));
        Ok(match film.skipped.join(", ") {
            values if values.is_empty() => saved,
            values => format!("{saved} These values have no result, and are left out: {values}."),
        })
    }

    async fn draw(&self) -> Result<Film, String> {
        let (status, mut count) = (self.status.clone(), 0);
        let on_run = Closure::<dyn FnMut()>::new(move || {
            count += 1;
            status.set(format!("Drawing run {count}\u{2026}"));
        });
        let on_run = on_run.as_ref().unchecked_ref::<Function>().clone();
        draw(&self.client, &self.props.link, Some(self.props.options.clone()), Some(on_run)).await
    }

    /// `None` if rendering fails or the export is cancelled.
    async fn gif_file(&self, film: &Film) -> Option<Vec<u8>> {
        let scale = (GIF_WIDTH / film.size.0).max(1.0);
        let size = (film.size.0 * scale, film.size.1 * scale);
        let mut writer = GifWriter::new(size.0.round() as u16, size.1.round() as u16).ok()?;
        for (number, (index, delay)) in (1..).zip(&film.sequence) {
            self.status.set(format!("Rendering frame {number} of {}\u{2026}", film.sequence.len()));
            let pixels =
                images::read_pixels(&images::rasterize(&film.frames[*index], size).await?)?;
            writer.add_frame(pixels, *delay).ok()?;
            // Keep the page responsive.
            browser::yield_now().await;
            if self.is_cancelled.get() {
                return None;
            }
        }
        writer.finish().ok()
    }
}
