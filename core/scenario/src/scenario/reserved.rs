//! URL parameter names that controls may not use.

/// The view settings whose names were reserved in the first release. Newer view settings are not reserved, because saved scenarios may already use
/// their names for controls.
pub const RESERVED_VIEW_NAMES: [&str; 9] =
    ["embed", "view", "controls", "theme", "autoplay", "from", "to", "tab", "select"];

/// URL parameters that links reserve. A lab's controls (sliders and switches) cannot have these names.
pub const RESERVED_NAMES: [&str; 5] = ["lab", "seed", "t", "e", "x"];

/// True if `name` is a reserved URL parameter, which a lab's controls (sliders and switches) cannot use as a name.
pub fn is_reserved(name: &str) -> bool {
    RESERVED_VIEW_NAMES.contains(&name) || RESERVED_NAMES.contains(&name)
}
