//! Pictures of the page as files: whatever is drawn on it, as SVG or PNG.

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

/// Pixels of a file for one of the page: letters stay sharp when the picture is enlarged.
const SHARP: f64 = 2.0;

/// The name of the architecture diagram among the pictures.
pub(crate) const DIAGRAM: &str = "Diagram";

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
    /// Its title.
    pub name: String,
    drawn: Element,
}

/// The colours in which the page is seen now.
pub(crate) fn colours(chosen: Theme) -> theme::Theme {
    let is_dark = match chosen {
        Theme::Auto => browser::prefers("(prefers-color-scheme: dark)"),
        Theme::Light => false,
        Theme::Dark => true,
    };
    if is_dark {
        theme::Theme::Dark
    } else {
        theme::Theme::Light
    }
}

/// The diagram, and what is drawn below it.
pub(crate) fn all() -> Vec<Picture> {
    /// Drawings that are large enough to be looked at alone.
    const DRAWN: &str = "svg[data-diagram], .panel svg.p-scene, .study svg.p-scene";
    let Ok(list) = browser::document().query_selector_all(DRAWN) else {
        return Vec::new();
    };
    let drawn = (0..list.length()).filter_map(|index| list.get(index)?.dyn_into::<Element>().ok());
    let mut all: Vec<Picture> = Vec::new();
    for drawn in drawn {
        let name = title(&drawn);
        let before = all.iter().filter(|one| one.name.starts_with(&name)).count();
        let name = if before == 0 {
            name
        } else {
            format!("{name} {}", before + 1)
        };
        all.push(Picture { name, drawn });
    }
    all
}

/// The heading above a picture, or the tab that it stands in.
fn title(drawn: &Element) -> String {
    if drawn.has_attribute("data-diagram") {
        return DIAGRAM.to_owned();
    }
    let figure = drawn.closest("figure, .study").ok().flatten();
    let heading = figure.and_then(|figure| figure.query_selector("h2, h3").ok()?);
    let tab = || {
        let chosen = browser::document().query_selector("[role=tab][aria-selected=true]");
        chosen.ok().flatten()
    };
    let text = heading.or_else(tab).and_then(|named| named.text_content());
    text.unwrap_or_else(|| "Picture".to_owned())
}

impl Picture {
    /// The picture as a file of its own, with all of its colours inside.
    fn standalone(&self, chosen: Theme) -> Option<String> {
        let text = XmlSerializer::new()
            .ok()?
            .serialize_to_string(&self.drawn)
            .ok()?;
        let (head, shapes) = text.split_once('>')?;
        let colours = colours(chosen);
        let ground = "<rect class=\"p-ground\" width=\"100%\" height=\"100%\"/>";
        let style = theme::resolved(colours);
        Some(format!("{head}><style>{style}</style>{ground}{shapes}"))
    }

    /// Saves it as SVG or PNG.
    pub(crate) fn save(&self, theme: Theme, format: Format) {
        let place = self.drawn.get_bounding_client_rect();
        if let Some(text) = self.standalone(theme) {
            save(&self.name, text, (place.width(), place.height()), format);
        }
    }
}

/// Saves SVG text as it is, or as a PNG.
pub(crate) fn save(title: &str, text: String, (width, height): (f64, f64), format: Format) {
    let name = file_stem(title);
    if format == Format::Svg {
        return browser::save(&format!("{name}.svg"), "image/svg+xml", &text);
    }
    spawn_local(async move {
        let canvas = painted(&text, (width * SHARP, height * SHARP)).await;
        let offer = move |blob: JsValue| {
            if let Ok(blob) = blob.dyn_into::<Blob>() {
                browser::offer(&format!("{name}.png"), &blob);
            }
        };
        if let Some(canvas) = canvas {
            let _ = canvas.to_blob(Closure::once_into_js(offer).unchecked_ref());
        }
    });
}

/// A title as a file name without its extension: `Raft: Database` gives `raft-database`.
pub(crate) fn file_stem(title: &str) -> String {
    let words = title.split(|letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join("-").to_ascii_lowercase()
}

/// An address that holds a drawing itself.
fn as_address(text: &str) -> String {
    format!(
        "data:image/svg+xml,{}",
        String::from(encode_uri_component(text))
    )
}

/// A canvas with a drawing on it; `None` if the browser cannot paint it.
pub(crate) async fn painted(text: &str, (width, height): (f64, f64)) -> Option<HtmlCanvasElement> {
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&as_address(text));
    image.decode().await.ok()?;
    let canvas = browser::document().create_element("canvas").ok()?;
    let canvas: HtmlCanvasElement = canvas.unchecked_into();
    canvas.set_width(width.round() as u32);
    canvas.set_height(height.round() as u32);
    let pen = pen(&canvas)?;
    let (width, height) = (canvas.width().into(), canvas.height().into());
    pen.draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)
        .ok()?;
    Some(canvas)
}

/// Its pixels, row by row: red, green, blue and opacity of each.
pub(crate) fn pixels(canvas: &HtmlCanvasElement) -> Option<Vec<u8>> {
    let (width, height) = (canvas.width().into(), canvas.height().into());
    let data = pen(canvas)?.get_image_data(0.0, 0.0, width, height).ok()?;
    Some(data.data().0)
}

fn pen(canvas: &HtmlCanvasElement) -> Option<CanvasRenderingContext2d> {
    canvas.get_context("2d").ok()??.dyn_into().ok()
}
