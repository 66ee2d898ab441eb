//! Shows the picture crate's scenes as SVG elements.
//!
//! A frame of playback changes a few of a scene's hundreds of elements. A scene is already a tree of plain values, so it is compared with the
//! previous scene directly. A virtual DOM would first format every attribute of every element.

mod pairs;

use netsplit_picture::scene::{Element, Scene};
use wasm_bindgen::UnwrapThrowExt;
use web_sys::Node;
use yew::prelude::*;

use super::shared::Shared;
use crate::browser;

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";

type Attributes = Vec<(&'static str, String)>;

/// Renders a scene as an `svg` element with extra attributes, which override its own.
pub(crate) fn draw(scene: Scene, extra_attributes: Attributes) -> Html {
    let mut attributes = scene.attributes();
    attributes.retain(|(name, _)| extra_attributes.iter().all(|(extra, _)| extra != name));
    attributes.extend(extra_attributes);
    html! { <SceneView {attributes} elements={Shared::new(scene.elements)} /> }
}

#[derive(Properties, PartialEq)]
struct SceneProps {
    attributes: Attributes,
    elements: Shared<Vec<Element>>,
}

/// A DOM element, and those of its scene element's children.
struct Mounted {
    node: web_sys::Element,
    children: Vec<Mounted>,
}

struct SceneView(Mounted);

impl Component for SceneView {
    type Message = ();
    type Properties = SceneProps;

    fn create(context: &Context<Self>) -> Self {
        let mut svg = Mounted::new("svg", &context.props().attributes);
        svg.update_children(&[], &context.props().elements);
        Self(svg)
    }

    fn changed(&mut self, context: &Context<Self>, old: &SceneProps) -> bool {
        self.0.update_attributes(&old.attributes, &context.props().attributes);
        self.0.update_children(&old.elements, &context.props().elements);
        false
    }

    fn view(&self, _: &Context<Self>) -> Html {
        Html::VRef(self.0.node.clone().into())
    }
}

// The DOM calls cannot fail: all names are constants, and every node is a child of the parent that is named.
impl Mounted {
    fn new(tag: &str, attributes: &Attributes) -> Self {
        let node = browser::document().create_element_ns(Some(SVG_NAMESPACE), tag).unwrap_throw();
        let mounted = Self { node, children: Vec::new() };
        mounted.update_attributes(&Vec::new(), attributes);
        mounted
    }

    fn of(element: &Element) -> Self {
        let mut mounted = Self::new(element.tag(), &attributes(element));
        if let Some(text) = &element.title {
            let title = Self::new("title", &Vec::new()).node;
            title.set_text_content(Some(text));
            let _ = mounted.node.append_child(&title);
        }
        if let Some(text) = element.text() {
            let _ = mounted.node.append_with_str_1(text);
        }
        mounted.update_children(&[], element.children());
        mounted
    }

    fn update(&mut self, old: &Element, new: &Element) {
        if old == new {
            return;
        }
        self.update_attributes(&attributes(old), &attributes(new));
        if old.title != new.title {
            self.node.first_child().inspect(|title| title.set_text_content(new.title.as_deref()));
        }
        if old.text() != new.text() {
            self.node.last_child().inspect(|text| text.set_text_content(new.text()));
        }
        self.update_children(old.children(), new.children());
    }

    fn update_attributes(&self, old: &Attributes, new: &Attributes) {
        for (name, _) in old.iter().filter(|(name, _)| new.iter().all(|(kept, _)| kept != name)) {
            let _ = self.node.remove_attribute(name);
        }
        for (name, value) in new.iter().filter(|attribute| !old.contains(attribute)) {
            let _ = self.node.set_attribute(name, value);
        }
    }

    /// Works from the last child to the first, so that each can be put before its successor.
    fn update_children(&mut self, old: &[Element], new: &[Element]) {
        let mut unused: Vec<_> = self.children.drain(..).map(Some).collect();
        let mut first_in_place = usize::MAX;
        for (element, partner) in new.iter().zip(pairs::partners(old, new)).rev() {
            let kept = partner.and_then(|index| Some((index, unused[index].take()?)));
            let is_in_place = kept.as_ref().is_some_and(|(index, _)| *index < first_in_place);
            let child = match kept {
                Some((index, mut child)) => {
                    first_in_place = first_in_place.min(index);
                    child.update(&old[index], element);
                    child
                }
                None => Self::of(element),
            };
            if !is_in_place {
                let successor: Option<&Node> = self.children.last().map(|next| next.node.as_ref());
                let _ = self.node.insert_before(&child.node, successor);
            }
            self.children.push(child);
        }
        self.children.reverse();
        unused.into_iter().flatten().for_each(|child| child.node.remove());
    }
}

fn attributes(element: &Element) -> Attributes {
    let mut attributes = element.attributes();
    // The title already gives an accessible name. Unlike a label, it need not repeat the visible text.
    attributes.retain(|(name, _)| *name != "aria-label" || element.title.is_none());
    attributes
}
