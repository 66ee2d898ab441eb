//! Scenes as SVG text.

mod animation;

use crate::geometry::Rect;
use crate::number::print;
use crate::scene::{Element, Scene};
use crate::theme::{self, Theme};

/// Renders the scene as an inline `svg` element, which relies on the host page's style sheet.
pub fn to_text(scene: &Scene) -> String {
    render_root(scene, 1.0, |out| write_elements(out, scene))
}

/// Renders a standalone SVG file, with a background and an embedded style sheet.
///
/// CSS variables are replaced by their values, because typesetting tools do not support them.
pub fn standalone(scene: &Scene, theme: Theme) -> String {
    render_with_style(scene, &theme::resolved(theme), 1.0, |out| {
        write_elements(out, scene);
    })
}

/// Like [`standalone`], but follows the browser's light or dark colour scheme.
pub fn in_both_themes(scene: &Scene) -> String {
    render_with_style(scene, &light_and_dark_css(), 1.0, |out| {
        write_elements(out, scene);
    })
}

/// Renders a looping SVG animation, which shows frame `still` where animation is disabled. A single frame gives a static picture. Without a
/// theme, it follows the reader's colour scheme.
pub fn file(frames: &[Scene], still: usize, theme: Option<Theme>, scale: f64) -> String {
    let style = style_sheet(theme, frames.len(), still);
    render_with_style(&frames[still], &style, scale, |out| write_frames(out, frames, still))
}

pub(crate) fn style_sheet(theme: Option<Theme>, frame_count: usize, still: usize) -> String {
    let style = theme.map_or_else(light_and_dark_css, theme::resolved);
    if frame_count == 1 { style } else { style + &animation::css_rules(frame_count, still) }
}

pub(crate) fn write_frames(out: &mut String, frames: &[Scene], still: usize) {
    match frames {
        [scene] => write_elements(out, scene),
        _ => animation::write_frames(out, frames, still),
    }
}

/// Makes an SVG file respond to the URL fragments `#still`, `#dark` and `#dark-still`. They are needed because some browsers do not pass the page's
/// colour scheme or reduced-motion preference to an image.
pub fn with_fragments(file: &str) -> String {
    let unclosed_svg = file.trim_end().strip_suffix("</svg>").unwrap_or(file);
    let dark = theme::resolved(Theme::Dark);
    format!(
        "{unclosed_svg}<g id=\"still\"/><g id=\"dark\"/><g id=\"dark-still\"/><style>@media screen {{\n\
         :root:has([id$=still]:target) .p-film {{ animation: none }}\n\
         :where(:root:has([id^=dark]:target)) {{\n{dark}\n}}\n}}</style></svg>\n"
    )
}

fn light_and_dark_css() -> String {
    let [light, dark] = [Theme::Light, Theme::Dark].map(theme::resolved);
    format!("{light}\n@media (prefers-color-scheme: dark) {{\n{dark}\n}}")
}

pub(crate) fn render_with_style(
    scene: &Scene,
    style: &str,
    scale: f64,
    content: impl FnOnce(&mut String),
) -> String {
    render_root(scene, scale, |out| {
        out.push_str("<style>");
        out.push_str(style);
        out.push_str("</style>\n");
        let canvas = Rect::new(0.0, 0.0, scene.width, scene.height);
        write_element(out, &Element::rect("p-ground", canvas, 0.0));
        content(out);
    })
}

pub(crate) fn render_root(scene: &Scene, scale: f64, content: impl FnOnce(&mut String)) -> String {
    let mut root_attributes = scene.attributes();
    for (name, value) in &mut root_attributes {
        match *name {
            "width" => *value = print(scene.width * scale),
            "height" => *value = print(scene.height * scale),
            _ => {}
        }
    }
    let mut out = String::from("<svg xmlns=\"http://www.w3.org/2000/svg\"");
    write_attributes(&mut out, &root_attributes);
    out.push_str(">\n");
    content(&mut out);
    out.push_str("</svg>\n");
    out
}

fn write_elements(out: &mut String, scene: &Scene) {
    for shape in &scene.elements {
        write_element(out, shape);
    }
}

pub(crate) fn write_element(out: &mut String, shape: &Element) {
    out.push('<');
    out.push_str(shape.tag());
    write_attributes(out, &shape.attributes());
    out.push('>');
    if let Some(title) = &shape.title {
        out.push_str("<title>");
        write_escaped(out, title);
        out.push_str("</title>");
    }
    write_escaped(out, shape.text().unwrap_or_default());
    if !shape.children().is_empty() {
        out.push('\n');
    }
    for child in shape.children() {
        write_element(out, child);
    }
    out.push_str("</");
    out.push_str(shape.tag());
    out.push_str(">\n");
}

fn write_attributes(out: &mut String, pairs: &[(&'static str, String)]) {
    for (name, value) in pairs {
        out.push(' ');
        out.push_str(name);
        out.push_str("=\"");
        write_escaped(out, value);
        out.push('"');
    }
}

/// Escapes text for the content or an attribute of an HTML or XML element.
pub fn escape_html(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    write_escaped(&mut escaped, text);
    escaped
}

/// Escapes text for XML, and drops the characters that XML forbids.
pub(crate) fn write_escaped(out: &mut String, text: &str) {
    if text.bytes().all(|byte| matches!(byte, b' ' | b'('..=b';' | b'?'..=b'~')) {
        return out.push_str(text);
    }
    for letter in text.chars() {
        match letter {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\'' => out.push_str("&#39;"),
            '\t' | '\n' => out.push(letter),
            '\u{fffe}' | '\u{ffff}' => {}
            c if c.is_control() => {}
            c => out.push(c),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::Point;
    use crate::scene::Anchor;
    use crate::typography::Face;

    fn scene_with_markup() -> Scene {
        let mut scene = Scene::new("p-test", 100.0, 50.0);
        scene.label = "a \"label\"".to_owned();
        let text =
            Element::words("", Face::Name, Point::new(1.0, 1.0 / 3.0), Anchor::Middle, "<b>\u{1}&");
        scene.push(text.titled("it's"));
        scene
    }

    #[test]
    fn markup_in_names_stays_text() {
        let text = to_text(&scene_with_markup());
        assert!(text.contains("&lt;b&gt;&amp;</text>"));
        assert!(text.contains("aria-label=\"a &quot;label&quot;\""));
        assert!(text.contains("<title>it&#39;s</title>"));
        assert!(text.contains("y=\"0.33\""));
        assert!(!text.contains('\u{1}'));
    }

    #[test]
    fn a_standalone_file_has_no_css_variables() {
        for theme in [Theme::Light, Theme::Dark] {
            let text = standalone(&scene_with_markup(), theme);
            assert!(text.contains("<style>"));
            assert!(!text.contains("var("));
            assert!(text.contains("p-ground"));
        }
    }
}
