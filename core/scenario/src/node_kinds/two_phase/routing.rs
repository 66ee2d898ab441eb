//! 2PC steps at a shard router. The coordinator uses the router's key placement, and sends its messages directly to the shards.

use netsplit_base::random::mix64;
use netsplit_engine::driver::Runtime;
use netsplit_engine::packet::Request;

use crate::node_kinds::contract::Resolver;
use crate::node_kinds::router::RouterSettings;
use crate::scenario::Kind;

/// A router, as a coordinator uses it.
#[derive(Clone, Debug)]
pub(super) struct ShardRouting {
    /// The coordinator's route to the router, which carries no messages.
    pub(super) route: u16,
    router: RouterSettings,
    /// The coordinator's route to each shard.
    shard_routes: Vec<u16>,
}

impl ShardRouting {
    /// Resolves the routing of the node `name`, or returns `None` if the node is not a router.
    pub(super) fn new(resolver: &Resolver<'_>, name: &str) -> Option<Self> {
        let Kind::Router(router) = &resolver.scenario.nodes.get(name)?.kind else {
            return None;
        };
        let shape = resolver.shape;
        let shards = router.shards.iter();
        let shards = shards.map(|shard| shape.route(resolver.node, shard));
        Some(Self {
            route: shape.route(resolver.node, name)?,
            router: RouterSettings::new(shape, shape.node(name)?, router),
            shard_routes: shards.collect::<Option<_>>()?,
        })
    }

    /// The coordinator's route to the shard of each key.
    pub(super) fn routes_by_key(&self, run: &dyn Runtime) -> Vec<u16> {
        let salt = RouterSettings::salt(|purpose, key| run.callee_draw(self.route, purpose, key));
        let placement = self.router.places(salt).into_iter();
        placement.map(|index| self.shard_routes[index as usize]).collect()
    }
}

/// The route and key of a step that follows `earlier_steps` other steps at the same router. Returns `None` if no shard has the request's key.
///
/// The first step uses the request's key, and the others use random keys.
pub(super) fn step_route_and_key(
    directory: &[u16],
    request: &Request,
    earlier_steps: u64,
) -> Option<(u16, u32)> {
    directory.get(request.key as usize)?;
    let key_count = directory.len() as u64;
    let stride = 1 + mix64(request.random_key.as_u64()) % (key_count - 1).max(1);
    let key = (u64::from(request.key) + earlier_steps * stride) % key_count;
    Some((directory[key as usize], key as u32))
}
