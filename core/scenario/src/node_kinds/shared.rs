//! The fields that node kinds share. Their help text and ranges are written once, here; each kind supplies its defaults.

use crate::scenario::ConnectionLimit;

/// Access to the fields that several node kinds have in common. The `node!` macro implements this trait.
pub trait SharedFields {
    /// The connection limit of one process, if it has one.
    fn connection_limit(&self) -> Option<&ConnectionLimit> {
        None
    }

    /// True if `zone` is set but `zones` overrides it.
    fn ignores_zone(&self) -> bool {
        false
    }

    /// True if someone else runs the node.
    fn is_external(&self) -> bool {
        false
    }
}

impl SharedFields for super::client::params::Client {}

/// Declares the parameters of a node kind like `declare!`, followed by a `shared` block with any of these lines:
///
/// | line | fields | methods |
/// |---|---|---|
/// | `threads: 64;` | `concurrency`, `queue`, `queueing` | `pool()` |
/// | `connections;` | `connections` | |
/// | `zones;` | `zones` | |
/// | `zone;` | `zone`, and `zones` that overrides it | `zones()` |
/// | `price: 100.0;` | `price` | |
///
/// A doc comment on `threads`, `zones` or `zone` continues the help text of `concurrency` or `zones`.
///
/// Every kind also gets `external`. An optional `advanced` block declares further fields, which forms list last.
macro_rules! node {
    (
        $(#[doc = $about:literal])+ pub struct $name:ident { $($fields:tt)* }
        shared { $($shared:tt)* }
        $(advanced { $($advanced:tt)* })?
    ) => {
        node!(@add [$(#[doc = $about])+] $name [$($fields)*] [] $($shared)* { $($($advanced)*)? });
    };
    (@add [$($about:tt)*] $name:ident [$($fields:tt)*] [$($methods:tt)*] { $($advanced:tt)* }) => {
        netsplit_base::params::declare! {
            $($about)* pub struct $name {
                $($fields)*
                /// Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has
                /// no thread limit unless `threads` is set.
                external: bool = false, @fixed;
                $($advanced)*
            }
        }

        impl $crate::node_kinds::shared::SharedFields for $name {
            $($methods)*

            fn is_external(&self) -> bool {
                self.external
            }
        }
    };
    (@add $about:tt $name:ident [$($fields:tt)*] $methods:tt
        $(#[doc = $more:literal])* threads: $default:literal; $($rest:tt)*
    ) => {
        node!(@add $about $name [$($fields)*
            /// Threads per instance: the maximum number of requests that one instance processes concurrently.
            $(#[doc = $more])*
            concurrency: Option<u32> = Some($default), in 1.0..=100_000.0;
            /// Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted.
            queue: Option<u32> = None, in 0.0..=10_000_000.0;
            /// How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding).
            queueing: $crate::scenario::Queueing = $crate::scenario::defaults();
        ] $methods $($rest)*);

        impl $name {
            /// The threads and the queue of one process.
            pub(crate) fn pool(&self) -> netsplit_machines::traffic::PoolSettings {
                $crate::node_kinds::contract::pool(self.concurrency, self.queue, &self.queueing)
            }
        }
    };
    (@add $about:tt $name:ident [$($fields:tt)*] [$($methods:tt)*] connections; $($rest:tt)*) => {
        node!(@add $about $name [$($fields)*
            /// The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections.
            connections: Option<$crate::scenario::ConnectionLimit> = None;
        ] [$($methods)*
            fn connection_limit(&self) -> Option<&$crate::scenario::ConnectionLimit> {
                self.connections.as_ref()
            }
        ] $($rest)*);
    };
    (@add $about:tt $name:ident [$($fields:tt)*] $methods:tt $(#[doc = $more:literal])* zones; $($rest:tt)*) => {
        node!(@add $about $name [$($fields)*
            /// The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones
            /// round-robin. If the scenario names only one region, the default is the zone `a` of that region.
            $(#[doc = $more])*
            zones: Vec<String> = vec![$crate::scenario::DEFAULT_ZONE.to_owned()], @fixed;
        ] $methods $($rest)*);
    };
    (@add $about:tt $name:ident [$($fields:tt)*] [$($methods:tt)*] $(#[doc = $more:literal])* zone; $($rest:tt)*) => {
        node!(@add $about $name [$($fields)*
            /// The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region.
            zone: String = $crate::scenario::DEFAULT_ZONE.to_owned(), @fixed;
            /// Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones
            /// round-robin.
            $(#[doc = $more])*
            zones: Vec<String> = Vec::new(), @fixed;
        ] [$($methods)*
            fn ignores_zone(&self) -> bool {
                self.zone != $crate::scenario::DEFAULT_ZONE && !self.zones().contains(&self.zone)
            }
        ] $($rest)*);

        impl $name {
            /// The zones, which are assigned to the processes round robin.
            pub(crate) fn zones(&self) -> &[String] {
                if self.zones.is_empty() {
                    std::slice::from_ref(&self.zone)
                } else {
                    &self.zones
                }
            }
        }
    };
    (@add $about:tt $name:ident [$($fields:tt)*] $methods:tt price: $default:literal; $($rest:tt)*) => {
        node!(@add $about $name [$($fields)*
            /// Monthly price per instance, in dollars.
            price: netsplit_base::params::Money = netsplit_base::params::Money($default), in 0.0..=1e6;
        ] $methods $($rest)*);
    };
}

pub(crate) use node;
