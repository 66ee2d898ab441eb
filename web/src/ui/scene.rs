//! Converts the picture crate's scenes to virtual DOM nodes.

use netsplit_picture::scene::{Element, Scene};
use yew::virtual_dom::{AttributeOrProperty, Attributes, Key, VNode, VTag, VText};

/// Renders a scene as an `svg` element with extra attributes.
pub(crate) fn draw(scene: &Scene, extra_attributes: Vec<(&'static str, String)>) -> VNode {
    let mut svg = VTag::new("svg");
    for (name, value) in scene.attributes().into_iter().chain(extra_attributes) {
        svg.add_attribute(name, value);
    }
    svg.add_children(render_siblings(&scene.elements));
    svg.into()
}

fn render_siblings(siblings: &[Element]) -> impl Iterator<Item = VNode> {
    siblings.iter().zip(sibling_keys(siblings)).map(render_element)
}

/// Returns a key for each sibling. An element without an explicit key gets one from its tag, its first class, and its position among siblings that
/// share both.
///
/// Yew matches a list by position unless every item has a key. Inserting one element would then replace all the labels next to it, and force the
/// browser to lay out their text again.
fn sibling_keys(siblings: &[Element]) -> impl Iterator<Item = Key> {
    let mut counts: Vec<((&str, &str), u32)> = Vec::new();
    siblings.iter().map(move |element| {
        if let Some(key) = &element.key {
            return key.as_str().into();
        }
        let class = element.class.split(' ').next().unwrap_or_default();
        let kind = (element.tag(), class);
        let existing_index = counts.iter().position(|(other, _)| *other == kind);
        let index = existing_index.unwrap_or_else(|| {
            counts.push((kind, 0));
            counts.len() - 1
        });
        counts[index].1 += 1;
        format!("{} {class} {}", kind.0, counts[index].1).into()
    })
}

fn render_element((element, key): (&Element, Key)) -> VNode {
    let mut tag = VTag::new(element.tag());
    tag.attributes = attributes(element);
    tag.key = Some(key);
    if let Some(title) = &element.title {
        let mut node = VTag::new("title");
        node.add_child(VText::new(title.clone()).into());
        tag.add_child(node.into());
    }
    if let Some(text) = element.text() {
        tag.add_child(VText::new(text.to_owned()).into());
    }
    tag.add_children(render_siblings(element.children()));
    tag.into()
}

/// Lists attributes in a fixed order per tag, so that Yew can diff them without a map.
fn attributes(element: &Element) -> Attributes {
    let keys = element.names();
    let mut values: Box<[_]> = keys.iter().map(|_| None).collect();
    for (name, value) in element.attributes() {
        // The title already gives an accessible name. Unlike a label, it need not repeat the visible text.
        let is_redundant = name == "aria-label" && element.title.is_some();
        if let Some(index) = keys.iter().position(|key| *key == name)
            && !is_redundant
        {
            values[index] = Some(AttributeOrProperty::Attribute(value.into()));
        }
    }
    Attributes::Dynamic { keys, values }
}

#[cfg(test)]
mod tests {
    use netsplit_picture::geometry::Point;

    use super::*;

    #[test]
    fn an_added_dot_changes_no_other_key() {
        let dot = |class| Element::circle(class, Point::new(0.0, 0.0), 1.0);
        let collect_keys = |elements: &[Element]| sibling_keys(elements).collect::<Vec<_>>();
        let before = collect_keys(&[dot("p-dot"), dot("p-node"), dot("p-node").keyed("db")]);
        let after = collect_keys(&[
            dot("p-dot p-failed"),
            dot("p-dot"),
            dot("p-node"),
            dot("p-node").keyed("db"),
        ]);
        assert_eq!(before, [&after[..1], &after[2..]].concat());
        assert!(!before.contains(&after[1]));
    }
}
