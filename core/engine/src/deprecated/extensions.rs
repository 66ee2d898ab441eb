//! Per-node and per-route type maps, kept for API compatibility. The planner stores nothing in them.

use std::any::Any;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use crate::plan::Settings;
use crate::plan::options::RouteOptions;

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
        self.0.iter().rev().find_map(|value| (&**value as &dyn Any).downcast_ref())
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

/// Marker types that a library user can add to a route's extensions.
pub mod data_access {
    /// A request keeps its pooled connection until its handler ends.
    #[derive(Clone, Copy, Debug)]
    pub struct HoldsConnection;

    /// Reads prefer the callee's followers to its primary.
    #[derive(Clone, Copy, Debug)]
    pub struct ReadsFromFollowers;
}

/// Enables the route options that correspond to the marker types in the route's extensions.
#[inline]
pub(crate) fn with_markers(
    mut options: RouteOptions,
    settings: &Settings,
    route: usize,
) -> RouteOptions {
    let markers = settings.route_extensions(route);
    options.holds_connection |= markers.get::<data_access::HoldsConnection>().is_some();
    options.reads_from_followers |= markers.get::<data_access::ReadsFromFollowers>().is_some();
    options
}
