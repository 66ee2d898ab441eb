//! Where the values of an imported scenario come from.

use netsplit_base::params::choices;

choices! {
    /// The source of a value.
    pub enum Provenance {
        /// The value was measured in distributed traces.
        Measured = "measured",
        /// The value was declared in a deployment manifest.
        Declared = "declared",
        /// The value was assumed, because no imported file specifies it.
        Assumed = "assumed",
    }
}
