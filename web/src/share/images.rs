//! Turns SVG text into files, and finds the charts that are open on the page.

use js_sys::{Array, Promise, Uint8Array, encode_uri_component};
use netsplit_formats::picture_link::{png_with_link, svg_with_link};
use netsplit_picture::chart::{LegendEntry, titled};
use netsplit_picture::theme;
use netsplit_worker::picture::Film;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, BlobPropertyBag, CanvasRenderingContext2d, Element, HtmlCanvasElement, HtmlImageElement,
    XmlSerializer,
};

use crate::browser;
use crate::browser::theme::Theme;

/// Image pixels per CSS pixel.
const PNG_SCALE: f64 = 2.0;

/// The file format of an exported picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Format {
    Svg,
    Png,
    Gif,
}

impl Format {
    pub(super) fn extension(self) -> &'static str {
        match self {
            Self::Svg => "svg",
            Self::Png => "png",
            Self::Gif => "gif",
        }
    }

    fn media_type(self) -> &'static str {
        match self {
            Self::Svg => "image/svg+xml",
            Self::Png => "image/png",
            Self::Gif => "image/gif",
        }
    }
}

/// A chart that is drawn on the page.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Picture {
    pub name: String,
    svg_element: Element,
}

pub(super) fn is_dark(page_theme: Theme) -> bool {
    match page_theme {
        Theme::Auto => browser::matches_media("(prefers-color-scheme: dark)"),
        Theme::Light => false,
        Theme::Dark => true,
    }
}

/// The charts that are open on the page.
pub(crate) fn open_charts() -> Vec<Picture> {
    /// Excludes the figures, which are drawn again for export, and the cursor's overlay.
    const EXPORTABLE_SELECTOR: &str = ":is(.chart, .detail, .study) svg.p-scene:not([aria-hidden])";
    let Ok(list) = browser::document().query_selector_all(EXPORTABLE_SELECTOR) else {
        return Vec::new();
    };
    let elements =
        (0..list.length()).filter_map(|index| list.get(index)?.dyn_into::<Element>().ok());
    let mut pictures: Vec<Picture> = Vec::new();
    for drawn in elements {
        let name = title(&drawn);
        let same_name_count =
            pictures.iter().filter(|picture| picture.name.starts_with(&name)).count();
        let name =
            if same_name_count == 0 { name } else { format!("{name} {}", same_name_count + 1) };
        pictures.push(Picture { name, svg_element: drawn });
    }
    pictures
}

/// The picture's heading, or else that of the view around it.
fn title(element: &Element) -> String {
    let heading = |container| element.closest(container).ok()??.query_selector("h2, h3").ok()?;
    let label = heading("figure").or_else(|| heading(".detail, .study"));
    let text = label.and_then(|label| label.text_content());
    text.unwrap_or_else(|| "Picture".to_owned())
}

impl Picture {
    /// Serializes the picture as SVG with embedded styles.
    pub(super) fn film(&self, is_dark: bool) -> Option<Film> {
        let text = XmlSerializer::new().ok()?.serialize_to_string(&self.svg_element).ok()?;
        let colours = if is_dark { theme::Theme::Dark } else { theme::Theme::Light };
        let bounds = self.svg_element.get_bounding_client_rect();
        let size = (bounds.width(), bounds.height());
        let (svg, size) = titled(&text, size, &self.name, self.legend(), colours);
        Some(Film { size, frames: vec![svg], ..Film::default() })
    }

    /// The visible lines of the chart's legend.
    fn legend(&self) -> Vec<LegendEntry> {
        let figure = self.svg_element.closest("figure").ok().flatten();
        let entries = figure.and_then(|it| it.query_selector_all("[data-line]").ok());
        let entry = |node: JsValue| {
            let node: Element = node.dyn_into().ok()?;
            let number = |name| node.get_attribute(name)?.parse().ok();
            let series = number("data-index").zip(number("data-color"));
            Some(LegendEntry { label: node.get_attribute("data-line")?, series })
        };
        entries.iter().flat_map(|list| Array::from(list)).filter_map(entry).collect()
    }
}

pub(super) fn svg_file(svg: &str, link: Option<&str>) -> Vec<u8> {
    link.map_or_else(|| svg.to_owned(), |link| svg_with_link(svg, link)).into_bytes()
}

/// `None` if the browser cannot draw the picture.
pub(super) async fn png_file(
    svg: &str,
    (width, height): (f64, f64),
    link: Option<&str>,
) -> Option<Vec<u8>> {
    let canvas = rasterize(svg, (width * PNG_SCALE, height * PNG_SCALE)).await?;
    let encoded = Promise::new(&mut |resolve, reject| {
        if canvas.to_blob(&resolve).is_err() {
            let _ = reject.call0(&JsValue::NULL);
        }
    });
    let png = bytes_of(encoded.await.ok()?.dyn_ref()?).await?;
    Some(link.map(|link| png_with_link(&png, link)).unwrap_or(png))
}

pub(super) async fn bytes_of(blob: &Blob) -> Option<Vec<u8>> {
    Some(Uint8Array::new(&blob.array_buffer().await.ok()?).to_vec())
}

pub(super) fn download(name: &str, format: Format, file: &[u8]) {
    let options = BlobPropertyBag::new();
    options.set_type(format.media_type());
    let parts = Array::of1(&Uint8Array::from(file));
    if let Ok(blob) = Blob::new_with_u8_array_sequence_and_options(&parts, &options) {
        browser::download(name, &blob);
    }
}

/// A title up to its colon, as a file name without its extension: `Raft election: split votes` gives `raft-election`.
pub(super) fn file_stem(title: &str) -> String {
    let name = title.split(':').next().unwrap_or_default().to_lowercase();
    let words = name.split(|letter: char| !letter.is_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).take(8).collect();
    if words.is_empty() {
        "scenario".to_owned()
    } else {
        words.join("-").chars().take(60).collect()
    }
}

/// Encodes SVG text as a data URL.
fn data_url(text: &str) -> String {
    format!("data:image/svg+xml,{}", String::from(encode_uri_component(text)))
}

/// Draws SVG text on a new canvas; `None` if the browser cannot.
pub(crate) async fn rasterize(
    text: &str,
    (width, height): (f64, f64),
) -> Option<HtmlCanvasElement> {
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&data_url(text));
    image.decode().await.ok()?;
    let canvas = browser::document().create_element("canvas").ok()?;
    let canvas: HtmlCanvasElement = canvas.unchecked_into();
    canvas.set_width(width.round() as u32);
    canvas.set_height(height.round() as u32);
    let context = context_2d(&canvas)?;
    let (width, height) = (canvas.width().into(), canvas.height().into());
    context
        .draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)
        .ok()?;
    Some(canvas)
}

/// The canvas's RGBA pixels in row-major order.
pub(crate) fn read_pixels(canvas: &HtmlCanvasElement) -> Option<Vec<u8>> {
    let (width, height) = (canvas.width().into(), canvas.height().into());
    let data = context_2d(canvas)?.get_image_data(0.0, 0.0, width, height).ok()?;
    Some(data.data().0)
}

fn context_2d(canvas: &HtmlCanvasElement) -> Option<CanvasRenderingContext2d> {
    canvas.get_context("2d").ok()??.dyn_into().ok()
}
