//! The document that a plan was built from.

use std::any::Any;
use std::sync::Arc;

/// The origin of a plan, for its evaluation. The simulation never reads it. A plan that was built in code has the default.
#[derive(Clone, Debug, Default)]
pub struct Source {
    /// The `Document` of `netsplit-scenario`, which depends on this crate. It distinguishes explicit values from defaults.
    pub document: Option<Arc<dyn Any + Send + Sync>>,
    /// True if the document is a lab.
    pub is_lab: bool,
    /// The ids of the metrics that the document displays in its dashboard tiles and guided steps.
    pub shown_metrics: Vec<String>,
}
