//! A strict parser for the XML subset that pictures use, and assertions that the scene tests share.

use netsplit_picture::scene::{Anchor, Element, Scene, Shape};
use netsplit_picture::svg;
use netsplit_picture::theme::Theme;

/// Attributes whose values are numbers.
const NUMERIC_ATTRIBUTES: [&str; 14] = [
    "x",
    "y",
    "x1",
    "x2",
    "y1",
    "y2",
    "cx",
    "cy",
    "r",
    "rx",
    "width",
    "height",
    "stroke-width",
    "font-size",
];

/// Checks that the markup is well-formed and correctly escaped, and that every number is finite with at most two decimals.
fn check_well_formed(text: &str) -> Result<(), String> {
    if let Some(control_char) = text.chars().find(|c| c.is_control() && *c != '\n') {
        return Err(format!("control character {control_char:?}"));
    }
    let mut open_tags: Vec<String> = Vec::new();
    let mut rest = text;
    while let Some(start) = rest.find('<') {
        check_entities(&rest[..start])?;
        let (tag, after) = split_tag(&rest[start + 1..])?;
        rest = after;
        if let Some(name) = tag.strip_prefix('/') {
            if open_tags.pop().as_deref() != Some(name) {
                return Err(format!("</{name}> closes nothing"));
            }
            continue;
        }
        let (name, attributes) = tag.split_once(' ').unwrap_or((tag, ""));
        check_attributes(attributes)?;
        open_tags.push(name.to_owned());
        if name == "style" {
            let (_, after) = rest.split_once("</style>").ok_or("style is not closed")?;
            open_tags.pop();
            rest = after;
        }
    }
    if open_tags.is_empty() { Ok(()) } else { Err(format!("{open_tags:?} are not closed")) }
}

/// Splits `text` at the first `>` outside quotes, into the tag's contents and the remaining text.
fn split_tag(text: &str) -> Result<(&str, &str), String> {
    let mut in_quotes = false;
    for (index, letter) in text.char_indices() {
        match letter {
            '"' => in_quotes = !in_quotes,
            '<' => return Err(format!("raw < in {}", &text[..index])),
            '>' if !in_quotes => return Ok((&text[..index], &text[index + 1..])),
            _ => {}
        }
    }
    Err("a tag is not closed".to_owned())
}

fn check_attributes(text: &str) -> Result<(), String> {
    let mut rest = text;
    while !rest.is_empty() {
        let (name, after) = rest.split_once("=\"").ok_or_else(|| format!("attribute in {text}"))?;
        let (value, after) = after.split_once('"').ok_or_else(|| format!("quotes in {text}"))?;
        check_entities(value)?;
        check_value(name.trim(), value)?;
        rest = after.trim_start();
    }
    Ok(())
}

fn check_value(name: &str, value: &str) -> Result<(), String> {
    let numbers: Vec<&str> = match name {
        "d" => value.split(|c: char| c.is_ascii_alphabetic() || c == ' ').collect(),
        "viewBox" => value.split(' ').collect(),
        name if NUMERIC_ATTRIBUTES.contains(&name) => vec![value],
        _ => return Ok(()),
    };
    if name == "d" && (value.contains("NaN") || value.contains("inf")) {
        return Err(format!("{name}={value}"));
    }
    for number in numbers.into_iter().filter(|number| !number.is_empty()) {
        let is_finite = number.parse::<f64>().is_ok_and(f64::is_finite);
        let decimals = number.split_once('.').map_or(0, |(_, fraction)| fraction.len());
        if !is_finite || decimals > 2 {
            return Err(format!("{name}={number}"));
        }
    }
    Ok(())
}

fn check_entities(text: &str) -> Result<(), String> {
    for part in text.split('&').skip(1) {
        let allowed_entities = ["amp;", "lt;", "gt;", "quot;", "#39;"];
        if !allowed_entities.iter().any(|entity| part.starts_with(entity)) {
            return Err(format!("raw & before {part}"));
        }
    }
    Ok(())
}

/// Panics unless both SVG forms of the scene are well-formed, and each element declares all its attribute names.
pub(crate) fn assert_well_formed(case: &str, scene: &Scene) {
    visit_elements(&scene.elements, &mut |element| {
        for (name, _) in element.attributes() {
            assert!(element.names().contains(&name), "{case}: {name}");
        }
    });
    for text in [svg::to_text(scene), svg::standalone(scene, Theme::Dark)] {
        if let Err(problem) = check_well_formed(&text) {
            panic!("{case}: {problem}");
        }
    }
}

/// Visits all elements in preorder.
pub(crate) fn visit_elements(elements: &[Element], visit: &mut impl FnMut(&Element)) {
    for element in elements {
        visit(element);
        visit_elements(element.children(), visit);
    }
}

/// Test names, including long, empty and non-Latin names and markup injection.
pub(crate) const EDGE_CASE_NAMES: [&str; 8] = [
    "app",
    "a-service-with-a-rather-long-name",
    "WWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWW",
    "",
    "<b>&\"'</b>",
    "\u{202e}\u{5e9}\u{5dc}\u{5d5}\u{5dd}\u{0}",
    "\u{1f980}\u{1f980}\u{1f980}",
    "store",
];

/// The texts of a scene, each with its left edge, right edge and baseline.
pub(crate) fn text_bounds(scene: &Scene) -> Vec<(f64, f64, f64, String)> {
    let mut texts = Vec::new();
    visit_elements(&scene.elements, &mut |element| {
        if let Shape::Text { at, anchor, face, content } = &element.shape {
            let width = face.width(content);
            let start = match anchor {
                Anchor::Start => at.x,
                Anchor::Middle => at.x - width / 2.0,
                Anchor::End => at.x - width,
            };
            texts.push((start, start + width, at.y, content.clone()));
        }
    });
    texts
}

/// Asserts that every text is within the scene and overlaps no other.
pub(crate) fn assert_labels_fit(case: &str, scene: &Scene) {
    let texts = text_bounds(scene);
    for (index, (start, end, base, content)) in texts.iter().enumerate() {
        assert!(*start >= -0.5 && *end <= scene.width + 0.5, "{case}: {content} leaves the sheet");
        assert!(*base <= scene.height + 0.5, "{case}: {content} leaves the sheet");
        for (other_start, other_end, other_base, other) in &texts[index + 1..] {
            let are_disjoint =
                end <= other_start || other_end <= start || (base - other_base).abs() > 9.0;
            assert!(are_disjoint, "{case}: {content:?} and {other:?} collide");
        }
    }
}
