//! The four settings that every scenario has: added latency, packet loss, error rate and load.

use netsplit_base::params::{Ratio, choices, declare};
use netsplit_base::time::Span;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

declare! {
    /// Conditions that apply to the whole system. The defaults change nothing.
    pub struct Global {
        /// One-way latency added to every message on every link.
        latency: Span = Span::ZERO, in 0.0..=60.0;
        /// Packet loss rate on every network link. A stream (TCP-like) link retransmits a lost message after a delay.
        loss: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Probability that a request fails with an error, at every service and store.
        errors: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Load multiplier: scales the traffic of every client. The load multiplier applies to the request rate of an open-loop
        /// workload and to the number of users of a closed-loop workload.
        load: f64 = 1.0, in 0.01..=1000.0;
    }
}

choices! {
    /// One of the four standard sliders.
    pub enum StandardSlider {
        /// Added network latency.
        Latency = "latency",
        /// Packet loss.
        Loss = "loss",
        /// Error rate.
        Errors = "errors",
        /// Load.
        Load = "load",
    }
}

impl StandardSlider {
    /// The dotted path of the slider's setting, such as `global.latency`. It is also the slider's URL parameter name.
    pub fn path(self) -> String {
        format!("global.{}", self.word())
    }
}

impl Serialize for StandardSlider {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.word())
    }
}

impl<'de> Deserialize<'de> for StandardSlider {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let word = String::deserialize(deserializer)?;
        let sliders = [Self::Latency, Self::Loss, Self::Errors, Self::Load];
        let matching_slider = sliders.into_iter().find(|slider| slider.word() == word);
        matching_slider.ok_or_else(|| de::Error::unknown_variant(&word, Self::WORDS))
    }
}
