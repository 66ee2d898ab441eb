//! Previews: while a slider is dragged, a scenario that is too heavy to follow it runs shortened.

use netsplit_base::time::Span;
use serde_json::Value;

use super::State;

/// Events of a full run from which a drag shows previews.
pub(crate) const HEAVY_RUN_EVENTS: u64 = 500_000;

/// Events that a preview aims for.
const PREVIEW: f64 = 100_000.0;

impl State {
    /// The scenario of the newest run.
    pub fn scenario_to_run(&self) -> String {
        let text = self.design().text();
        let ratio = PREVIEW / self.full_events.max(1) as f64;
        let preview = self
            .is_preview()
            .then(|| shortened(text, self.duration(), ratio));
        preview.flatten().unwrap_or_else(|| text.to_owned())
    }

    /// True if the newest run is shortened.
    pub fn is_preview(&self) -> bool {
        self.preview_run == self.run
    }

    /// Remembers the cost of a run, unless it was shortened.
    pub(crate) fn note_cost(&mut self, run: u32, events: u64) {
        if run > self.preview_run {
            self.full_events = events;
        }
    }

    /// Labs always run in full, because their stories refer to times.
    pub(crate) fn needs_preview(&self) -> bool {
        self.is_dragging()
            && !self.history.is_typing()
            && self.lab.is_none()
            && self.full_events > HEAVY_RUN_EVENTS
    }
}

/// The scenario with `ratio` of its measurement window.
fn shortened(text: &str, duration: f64, ratio: f64) -> Option<String> {
    let mut scenario: Value = serde_json::from_str(text).ok()?;
    let seconds = |key: &str, default: f64| match scenario.get(key) {
        Some(value) => Some(value.as_str()?.parse::<Span>().ok()?.as_secs()),
        None => Some(default),
    };
    let unmeasured = seconds("warm_up", 0.0)? + seconds("cool_down", 1.0)?;
    let duration = unmeasured + (duration - unmeasured) * ratio;
    scenario["duration"] = format!("{}ms", (duration * 1e3).ceil()).into();
    Some(scenario.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_measurement_window_shrinks() {
        let preview = shortened(r#"{"duration":"43s","warm_up":"2s"}"#, 43.0, 0.25).unwrap();
        assert!(preview.contains(r#""duration":"13000ms""#), "{preview}");
    }
}
