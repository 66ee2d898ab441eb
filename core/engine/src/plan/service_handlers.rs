//! The handlers of a service by name, for the saga check.

/// The undo of an effect that nothing undoes, as in `effects: { charge: none }`.
pub const NO_UNDO: &str = "none";

/// The names of a service's handlers, and the effects that it declares for the saga check.
#[derive(Clone, Debug)]
pub struct ServiceHandlers {
    /// Index of the service's node.
    pub node: u16,
    /// True for a third party.
    pub is_external: bool,
    /// True if the service has the handler `any`. Without it, a call that matches no other handler runs none.
    pub has_any_handler: bool,
    /// A handler that no call of the scenario can run, which may be a forgotten undo.
    pub uncalled: Option<String>,
    /// By request type: the handler of a write that names no endpoint.
    pub defaults: Vec<String>,
    /// Each handler that has an effect, with the handler that undoes it; `None` if the service does not say.
    pub effects: Option<Vec<(String, String)>>,
}
