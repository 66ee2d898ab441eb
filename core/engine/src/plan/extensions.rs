//! Settings that the released plan types have no field for.
//!
//! `NodeSettings` and `RouteSettings` are exhaustive, so the values live in private fields of a node's `Handlers` and of a route's
//! `MessageTimes`.

use std::any::Any;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use super::Settings;

/// Additional settings of a node or route (caller-to-callee edge): at most one value of each type.
#[derive(Clone, Default)]
pub struct Extensions(Vec<Arc<dyn Any + Send + Sync + RefUnwindSafe>>);

impl std::fmt::Debug for Extensions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Extensions").finish_non_exhaustive()
    }
}

impl Extensions {
    /// The stored value of type `T`, if any.
    pub fn get<T: Any>(&self) -> Option<&T> {
        self.0
            .iter()
            .rev()
            .find_map(|value| (&**value as &dyn Any).downcast_ref())
    }

    /// Stores a value, overriding any earlier value of type `T`.
    pub fn insert<T: Any + Send + Sync + RefUnwindSafe>(&mut self, value: T) {
        self.0.push(Arc::new(value));
    }
}

#[doc(hidden)]
impl Settings {
    /// The extension settings of a node: a map with at most one value of each type.
    pub fn node_extensions(&self, node: usize) -> &Extensions {
        &self.nodes[node].handlers.extensions
    }

    /// Mutable access to the extension settings of a node.
    pub fn node_extensions_mut(&mut self, node: usize) -> &mut Extensions {
        &mut self.nodes[node].handlers.extensions
    }

    /// The extension settings of a route (caller-to-callee edge): a map with at most one value of each type.
    pub fn route_extensions(&self, route: usize) -> &Extensions {
        &self.message_times[route].extensions
    }

    /// Mutable access to the extension settings of a route (caller-to-callee edge).
    pub fn route_extensions_mut(&mut self, route: usize) -> &mut Extensions {
        &mut self.message_times[route].extensions
    }
}
