//! The page inside another page: the parts of it that are shown, and the report of its height.

use js_sys::{Object, Reflect};
use netsplit_core::session::Opened;
use wasm_bindgen::JsValue;

use crate::browser::window;
use crate::theme::Theme;

/// Parts of the page that are shown.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Embed {
    /// True if the page stands in a frame of another page; it has less around it then.
    pub on: bool,
    /// Pictures that are shown.
    pub pictures: Pictures,
    /// Metrics to show as tiles, by their ids; the usual ones if the link says nothing.
    pub tiles: Option<Vec<String>>,
    /// The try of the story that is done at once, by its place.
    pub tried: Option<u32>,
    /// Names of the controls to show; all of the lab's if the link says nothing.
    pub controls: Option<Vec<String>>,
    /// The theme that the link wants.
    pub theme: Option<Theme>,
    /// True if it plays as soon as it can.
    pub autoplay: bool,
    /// The part of the run that is played, in seconds.
    pub window: Option<(f64, f64)>,
}

/// Pictures that are shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Pictures {
    /// The diagram and the charts.
    #[default]
    Both,
    /// The diagram.
    Diagram,
    /// The charts.
    Charts,
}

impl Embed {
    /// The view that a link asks for.
    pub fn read(link: &Opened) -> Self {
        let value = |name: &str| {
            let found = link.view.iter().find(|(key, _)| key == name);
            found.map(|(_, value)| value.as_str())
        };
        let list = |names: &str| {
            let names = names.split(',').filter(|name| !name.is_empty());
            names.map(ToOwned::to_owned).collect()
        };
        Self {
            on: value("embed") == Some("1"),
            pictures: match value("view") {
                Some("diagram") => Pictures::Diagram,
                Some("charts") => Pictures::Charts,
                _ => Pictures::Both,
            },
            tiles: value("tiles").map(list),
            tried: value("step").and_then(|number| number.parse::<u32>().ok()?.checked_sub(1)),
            controls: value("controls").map(list),
            theme: value("theme").and_then(Theme::named),
            autoplay: value("autoplay") == Some("1"),
            window: link.window,
        }
    }
}

/// Tells the page around this one how high it would like to be: in our own words and in Embedly's.
pub fn tell_height(height: f64) {
    let Ok(Some(parent)) = window().parent() else {
        return;
    };
    let own = Object::new();
    // A plain object that was just made takes every property.
    let _ = Reflect::set(&own, &"netsplit".into(), &"resize".into());
    let _ = Reflect::set(&own, &"height".into(), &height.into());
    let embedly = Object::new();
    let _ = Reflect::set(&embedly, &"context".into(), &"iframe.resize".into());
    let _ = Reflect::set(&embedly, &"height".into(), &height.into());
    let words = js_sys::JSON::stringify(&embedly).map_or(JsValue::NULL, Into::into);
    // Any page may embed this one, and a height is no secret.
    let _ = parent.post_message(&own, "*");
    let _ = parent.post_message(&words, "*");
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_core::link::Link;

    #[test]
    fn a_link_says_what_is_shown() {
        let link = Link::open(
            "lab=start&embed=1&view=charts&controls=rate,latency&theme=dark&from=10s&tiles=p99&step=2",
            "",
        );
        let embed = Embed::read(&Opened::of(&link).unwrap());
        assert!(embed.on && !embed.autoplay);
        assert_eq!(embed.pictures, Pictures::Charts);
        assert_eq!(embed.theme, Some(Theme::Dark));
        assert_eq!(embed.window, Some((10.0, f64::INFINITY)));
        assert_eq!(
            (embed.tiles, embed.tried),
            (Some(vec!["p99".to_owned()]), Some(1))
        );
        let names = embed.controls.unwrap_or_default();
        assert_eq!(names, ["rate", "latency"]);
    }
}
