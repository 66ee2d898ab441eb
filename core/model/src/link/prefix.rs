//! The scenario part of a link. The seed, playback position and view can be added without parsing the scenario again.

use netsplit_base::time::Span;
use netsplit_engine::ENGINE;
use serde::{Deserialize, Serialize};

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
    /// Formats the link as `?...` or `?...#s1=...`, with a seed, a playback position in seconds and extra view settings.
    pub fn address(&self, seed: u32, at: Option<f64>, view: &[(String, String)]) -> String {
        let mut query = form_urlencoded::Serializer::new(String::new());
        query.extend_pairs(&self.settings);
        if seed != DEFAULT_SEED {
            query.append_pair("seed", &seed.to_string());
        }
        if let Some(at) = at {
            query.append_pair("t", &Span::from_secs(at).to_string());
        }
        match self.revision {
            Some(engine) => query.append_pair("e", &engine.to_string()),
            None => query.append_pair("e", ENGINE),
        };
        for (name, value) in view.iter().chain(&self.view) {
            // A whole scenario already has the settings of its page.
            if name != INTRO || self.fragment.is_empty() {
                query.append_pair(name, value);
            }
        }
        format!("?{}{}", readable(query.finish()), self.fragment)
    }
}

/// Unescapes the characters that need no escape in a query.
pub(super) fn readable(query: String) -> String {
    let escapes = [("%2F", "/"), ("%3A", ":"), ("%2C", ","), ("%40", "@")];
    escapes.iter().fold(query, |query, (escaped, character)| query.replace(escaped, character))
}
