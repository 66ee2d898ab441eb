//! Earlier revisions of labs, kept for links that no longer apply to the current lab.
//!
//! A link stores only its differences from a lab. When a lab loses a released path or control value, its released JSON is
//! kept as `core/labs/revisions/<id>.e<engine>.json` and listed here. The compatibility tests say when that is needed.

/// An archived version of a lab, as released with an earlier engine version. Older links open it instead of the current lab.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Revision {
    /// The id of the lab (built-in example scenario) of which this is an archived version.
    pub lab: &'static str,
    /// The last engine version that shipped this revision.
    pub engine: u32,
    /// The scenario as JSON. `None` without the Cargo feature `presets`; the web playground then downloads the file.
    pub text: Option<&'static str>,
}

macro_rules! revisions {
    ($($lab:literal @ $engine:literal,)*) => {
        &[$(Revision {
            lab: $lab,
            engine: $engine,
            #[cfg(feature = "presets")]
            text: Some(include_str!(concat!("../../revisions/", $lab, ".e", $engine, ".json"))),
            #[cfg(not(feature = "presets"))]
            text: None,
        }),*]
    };
}

/// The archived revisions, one line for each file: `"start" @ 1,` stands for `start.e1.json`.
const REVISIONS: &[Revision] = revisions![
    "bulkhead" @ 4,
    "consistency-spectrum" @ 4,
    "double-spend" @ 4,
    "layered-architecture" @ 1,
    "out-of-order-events" @ 10,
    "quorum" @ 4,
    "rolling-deployment" @ 1,
    "saga-choreography" @ 10,
    "sync-or-events" @ 4,
    "two-phase-commit" @ 4,
];

/// All archived versions of the labs (built-in example scenarios). They are kept so that older links still open.
pub fn revisions() -> &'static [Revision] {
    REVISIONS
}

impl Revision {
    /// The revision's file name, both in `core/labs/revisions/` and in the site's `labs/`.
    pub fn file_name(&self) -> String {
        format!("{}.e{}.json", self.lab, self.engine)
    }
}
