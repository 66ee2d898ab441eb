//! Exports the page's drawings as SVG or PNG.

use js_sys::encode_uri_component;
use js_sys::futures::spawn_local;
use netsplit_picture::theme;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, CanvasRenderingContext2d, Element, HtmlCanvasElement, HtmlImageElement, XmlSerializer,
};

use crate::browser;
use crate::browser::theme::Theme;

/// Image pixels per CSS pixel.
const PNG_SCALE: f64 = 2.0;

/// The name of the architecture diagram among the pictures.
pub(crate) const DIAGRAM_TITLE: &str = "Diagram";

/// The file format of an exported picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Format {
    Svg,
    Png,
    Gif,
}

/// A picture that is drawn on the page.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Picture {
    pub name: String,
    svg_element: Element,
}

impl Picture {
    /// True for the architecture diagram.
    pub(crate) fn is_diagram(&self) -> bool {
        is_diagram(&self.svg_element)
    }
}

fn is_diagram(element: &Element) -> bool {
    element.has_attribute("data-diagram")
}

/// Resolves a theme to light or dark.
pub(crate) fn resolve_theme(page_theme: Theme) -> theme::Theme {
    let is_dark = match page_theme {
        Theme::Auto => browser::matches_media("(prefers-color-scheme: dark)"),
        Theme::Light => false,
        Theme::Dark => true,
    };
    if is_dark { theme::Theme::Dark } else { theme::Theme::Light }
}

/// All exportable drawings on the page.
pub(crate) fn exportable_pictures() -> Vec<Picture> {
    /// Excludes the figures, which are drawn again for export.
    const EXPORTABLE_SELECTOR: &str = "svg[data-diagram], :is(.chart, .detail, .study) svg.p-scene";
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
    if is_diagram(element) {
        return DIAGRAM_TITLE.to_owned();
    }
    let heading = |container| element.closest(container).ok()??.query_selector("h2, h3").ok()?;
    let label = heading("figure").or_else(|| heading(".detail, .study"));
    let text = label.and_then(|label| label.text_content());
    text.unwrap_or_else(|| "Picture".to_owned())
}

impl Picture {
    /// Serializes the picture as SVG with embedded styles.
    fn standalone_svg(&self, page_theme: Theme) -> Option<String> {
        let text = XmlSerializer::new().ok()?.serialize_to_string(&self.svg_element).ok()?;
        let (head, shapes) = text.split_once('>')?;
        let colours = resolve_theme(page_theme);
        let background = "<rect class=\"p-ground\" width=\"100%\" height=\"100%\"/>";
        let style = theme::resolved(colours);
        Some(format!("{head}><style>{style}</style>{background}{shapes}"))
    }

    /// Saves the picture as SVG or PNG.
    pub(crate) fn save(&self, theme: Theme, format: Format) {
        let bounds = self.svg_element.get_bounding_client_rect();
        if let Some(text) = self.standalone_svg(theme) {
            save_svg_or_png(&self.name, text, (bounds.width(), bounds.height()), format);
        }
    }
}

/// Saves SVG text as it is, or as a PNG.
pub(crate) fn save_svg_or_png(
    title: &str,
    text: String,
    (width, height): (f64, f64),
    format: Format,
) {
    let name = file_stem(title);
    if format == Format::Svg {
        return browser::save(&format!("{name}.svg"), "image/svg+xml", &text);
    }
    spawn_local(async move {
        let canvas = rasterize(&text, (width * PNG_SCALE, height * PNG_SCALE)).await;
        let download_png = move |blob: JsValue| {
            if let Ok(blob) = blob.dyn_into::<Blob>() {
                browser::download(&format!("{name}.png"), &blob);
            }
        };
        if let Some(canvas) = canvas {
            let _ = canvas.to_blob(Closure::once_into_js(download_png).unchecked_ref());
        }
    });
}

/// A title as a file name without its extension: `Raft: Database` gives `raft-database`.
pub(crate) fn file_stem(title: &str) -> String {
    let words = title.split(|letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join("-").to_ascii_lowercase()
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
