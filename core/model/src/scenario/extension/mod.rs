//! Extensions: scenario keys that the released structs have no field for.
//!
//! An extension is a declared struct whose keys appear in an existing object, its *owner*. `Scenario`'s implementation of [`Field`]
//! merges them in, so everything that works by path treats them like any other parameter. `docs/adding-a-pattern.md` has an example.

mod field;
mod owners;
mod storage;
#[cfg(test)]
mod tests;

use std::any::TypeId;
use std::marker::PhantomData;
use std::sync::OnceLock;

use netsplit_base::params::{self, Field, Held, Issues, Path};
use netsplit_engine::plan::{RouteSettings, Settings, Shape};
use serde_json::{Map, Value};

use super::{Scenario, defaults};
use crate::node_kinds::{EndpointRemoval, LagTarget, RolloutPercentages, StartupProbeSwitch};
use crate::planner::hosts::{EjectKeys, RetryKeys};
use crate::policies::{InstanceLimits, UserLimit};
pub(crate) use storage::check;

/// Every extension, each as `&PhantomData::<Type>`.
const EXTENSIONS: &[&dyn Registered] = &[
    &PhantomData::<crate::policies::PoolOptions>,
    &PhantomData::<crate::stores::FollowerOptions>,
    &PhantomData::<InstanceLimits>,
    &PhantomData::<UserLimit>,
    &PhantomData::<RetryKeys>,
    &PhantomData::<EjectKeys>,
    &PhantomData::<EndpointRemoval>,
    &PhantomData::<LagTarget>,
    &PhantomData::<StartupProbeSwitch>,
    &PhantomData::<RolloutPercentages>,
    &PhantomData::<crate::node_kinds::ReplacementPolicy>,
    #[cfg(test)]
    &PhantomData::<tests::PoolKeys>,
    #[cfg(test)]
    &PhantomData::<tests::ServiceKeys>,
    #[cfg(test)]
    &PhantomData::<tests::Sections>,
];

/// A declared struct that adds keys to a released one. Every key needs a default, and the defaults must change nothing.
pub(crate) trait Extension: Field + PartialEq + 'static {
    /// The path of the owners; empty for the scenario itself. `*` matches every entry of a map, and `tag=word` keeps one variant,
    /// as in `["nodes", "*", "kind=service"]`.
    const OWNER: &'static [&'static str];

    /// True if the keys are optional counts of the owner, and the extension holds only the values that are percentages.
    const PERCENTAGES: bool = false;

    /// Applies one owner's values to the engine's settings, at the start and after each `set` fault. It is not called for the defaults.
    ///
    /// # Errors
    /// If the values cannot be honoured in this scenario.
    fn apply(
        self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues>;
}

/// An [`Extension`] without its type.
trait Registered {
    fn owner(&self) -> &'static [&'static str];
    fn is_percentages(&self) -> bool;
    fn id(&self) -> TypeId;
    fn list_defaults(&self) -> Map<String, Value>;
    /// The keys with their defaults. They are listed once, since every read and write of a scenario needs them for each owner.
    fn defaults(&self) -> &'static Map<String, Value> {
        static ALL: [OnceLock<Map<String, Value>>; EXTENSIONS.len()] =
            [const { OnceLock::new() }; EXTENSIONS.len()];
        let Some(index) = EXTENSIONS.iter().position(|own| own.id() == self.id()) else {
            unreachable!("every extension is registered");
        };
        ALL[index].get_or_init(|| self.list_defaults())
    }
    fn schema(&self) -> Value;
    /// Validates the keys of one owner, and returns them in canonical form.
    fn read(&self, keys: &Value, path: &Path, issues: &mut Issues) -> Option<Value>;
    fn values(&self, owner: &str, scenario: &Scenario) -> Box<dyn Held>;
    fn apply(
        &self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues>;
}

impl<T: Extension> Registered for PhantomData<T> {
    fn owner(&self) -> &'static [&'static str] {
        T::OWNER
    }

    fn is_percentages(&self) -> bool {
        T::PERCENTAGES
    }

    fn id(&self) -> TypeId {
        TypeId::of::<T>()
    }

    fn list_defaults(&self) -> Map<String, Value> {
        let mut all = Vec::new();
        defaults::<T>().list("", &mut all);
        let own = all.into_iter().filter(|(path, param)| path == param.name);
        own.map(|(key, param)| (key, param.default)).collect()
    }

    fn schema(&self) -> Value {
        T::schema()
    }

    fn read(&self, keys: &Value, path: &Path, issues: &mut Issues) -> Option<Value> {
        Some(T::read(keys, path, issues)?.write())
    }

    fn values(&self, owner: &str, scenario: &Scenario) -> Box<dyn Held> {
        Box::new(scenario.extension::<T>(owner))
    }

    fn apply(
        &self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let values = scenario.extension::<T>(owner);
        if values == defaults() {
            return Ok(());
        }
        values.apply(owner, scenario, shape, settings)
    }
}

impl Scenario {
    /// The values of an extension in the owner at a path, such as `calls.app->db.connections`.
    pub(crate) fn extension<T: Extension>(&self, owner: &str) -> T {
        if storage::is_empty(self) {
            return defaults();
        }
        let stored = PhantomData::<T>.defaults().keys().filter_map(|key| {
            let (_, value) = storage::get(self, &owners::join(owner, key))?;
            Some((key.clone(), value))
        });
        // Only a program that edits the stored entries can make them invalid, and `check` refuses those.
        params::read(&stored.collect()).unwrap_or_else(|_| defaults())
    }
}

/// The keys that extensions add to the object at a path.
pub(super) fn keys(scenario: &Value, path: &str) -> Vec<String> {
    let mut keys = Vec::new();
    for (extension, owner) in owners::all(scenario) {
        if owner.join(".") == path && !extension.is_percentages() {
            keys.extend(extension.defaults().keys().cloned());
        }
    }
    keys
}

/// The settings of the call that an owner such as `calls.app->db.retry` belongs to, unless no request uses that call.
pub(crate) fn route_settings<'a>(
    owner: &str,
    shape: &Shape,
    settings: &'a mut Settings,
) -> Option<&'a mut RouteSettings> {
    let name = owner.split('.').nth(1)?;
    let route = shape
        .topology
        .routes
        .iter()
        .position(|own| own.name == name)?;
    settings.routes.get_mut(route)
}

/// True if the count with this key may be a percentage.
pub(super) fn takes_percentage(key: &str) -> bool {
    EXTENSIONS
        .iter()
        .any(|own| own.is_percentages() && own.defaults().contains_key(key))
}

/// Applies every extension that a scenario sets.
pub(crate) fn apply(
    scenario: &Scenario,
    shape: &Shape,
    settings: &mut Settings,
) -> Result<(), Issues> {
    if storage::is_empty(scenario) {
        return Ok(());
    }
    let mut all = owners::all(&scenario.released_fields()).into_iter();
    all.try_for_each(|(extension, owner)| {
        extension.apply(&owner.join("."), scenario, shape, settings)
    })
}
