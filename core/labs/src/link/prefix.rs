//! The scenario part of a link. The seed, playback position and view can be added without parsing the scenario again.

use netsplit_base::time::Span;
use netsplit_engine::ENGINE;
use serde::{Deserialize, Serialize};

use super::completeness::{END, START};
use super::introduction::INTRO;
use super::packed::pack_scenario;
use super::{DEFAULT_SEED, Link};

/// A link prefix: the encoded scenario, without the seed and playback position.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct LinkPrefix {
    /// The lab id and the overrides, as query pairs.
    settings: Vec<(String, String)>,
    view: Vec<(String, String)>,
    /// The `#` fragment with the whole scenario, if overrides cannot express it.
    fragment: String,
    /// The engine version of the lab revision that the overrides apply to; `None` for the current lab.
    revision: Option<u32>,
}

impl Link {
    /// The link without its seed and playback position.
    pub fn stem(&self) -> LinkPrefix {
        if let Some(link) = self.prepared_for_encoding() {
            return link.stem();
        }
        let lab_and_settings = self.lab.clone().and_then(|lab| Some((lab, self.override_pairs()?)));
        let revision = self.revision().filter(|_| lab_and_settings.is_some());
        let (settings, fragment) = match lab_and_settings {
            Some((lab, mut settings)) => {
                settings.insert(0, ("lab".to_owned(), lab));
                (settings, String::new())
            }
            None => (Vec::new(), format!("#s1={}", pack_scenario(&self.document))),
        };
        LinkPrefix { settings, view: self.view.clone(), fragment, revision }
    }
}

/// Removes the `baseline` parameter of a link, and returns its value.
pub fn take_baseline(stem: &mut LinkPrefix) -> Option<String> {
    let index = stem.view.iter().position(|(name, _)| name == "baseline")?;
    Some(stem.view.remove(index).1)
}

impl LinkPrefix {
    /// True if it names a lab and its changes; false if it holds a whole scenario.
    pub fn is_lab(&self) -> bool {
        self.fragment.is_empty()
    }

    /// Formats the link as `?...` or `?...#s1=...`, with a seed, a playback position in seconds and extra view settings.
    pub fn address(&self, seed: u32, at: Option<f64>, view: &[(String, String)]) -> String {
        let pair = |name: &str, value: String| (name.to_owned(), value);
        let mut pairs = self.settings.clone();
        pairs.extend((seed != DEFAULT_SEED).then(|| pair("seed", seed.to_string())));
        pairs.extend(at.map(|at| pair("t", Span::from_secs(at).to_string())));
        let engine = self.revision.map_or_else(|| ENGINE.to_owned(), |engine| engine.to_string());
        let is_lab = self.is_lab();
        // The order lets a reader notice a cut; see `completeness`.
        pairs.insert(if is_lab { pairs.len() } else { 0 }, pair("e", engine));
        // A whole scenario already has the settings of its page.
        let view = view.iter().chain(&self.view).filter(|(name, _)| name != INTRO || is_lab);
        pairs.extend(view.cloned());
        let needs_end = is_lab && pairs.iter().any(|(name, _)| name != "lab" && name != "e");
        if needs_end {
            pairs.insert(1, pair(START.0, START.1.to_owned()));
        }
        let mut query = form_urlencoded::Serializer::new(String::new());
        query.extend_pairs(pairs);
        if needs_end {
            query.append_key_only(END);
        }
        format!("?{}{}", readable(query.finish()), self.fragment)
    }
}

/// Unescapes the characters that need no escape in a query.
pub(super) fn readable(query: String) -> String {
    let escapes = [("%2F", "/"), ("%3A", ":"), ("%2C", ","), ("%40", "@")];
    escapes.iter().fold(query, |query, (escaped, character)| query.replace(escaped, character))
}
