//! The built-in challenges. Links open them like labs, but they are not listed among the labs.

use super::Preset;

macro_rules! challenges {
    ($($id:literal,)+) => {
        &[$(Preset {
            id: $id,
            family: "challenge",
            text: include_str!(concat!("../../challenges/", $id, ".json")),
        }),+]
    };
}

/// Every built-in challenge (graded design exercise), in the recommended order of study.
pub fn challenges() -> &'static [Preset] {
    challenges![
        "challenge-slow-dependency",
        "challenge-retry-storm",
        "challenge-black-friday",
        "challenge-lost-writes",
        "challenge-fresh-reads",
        "challenge-read-heavy",
        "challenge-majority",
        "challenge-stale-leader",
        "challenge-region-outage",
        "challenge-fast-checkout",
        "challenge-pay-once",
        "challenge-dual-write",
        "challenge-stuck-orders",
    ]
}

/// The built-in challenge (graded design exercise) with this id, if there is one.
pub fn challenge(id: &str) -> Option<Preset> {
    challenges().iter().copied().find(|preset| preset.id == id)
}
