//! Parameters of a balancer.

use std::collections::BTreeMap;

use netsplit_base::params::{Field, Issues, Kind, Param, Path};
use serde_json::Value;

use crate::node_kinds::shared::node;

node! {
    /// A load balancer forwards each request to one replica of its backend. The `balance` setting of its call selects the algorithm.
    pub struct Balancer {
        /// Weighted traffic splitting: the backend pools and their relative weights, such as `{"blue": 90, "green": 10}`. Each request goes to a randomly chosen backend pool, with a probability proportional to the pool's weight. If `to` is omitted, the load balancer forwards every request to the single backend listed in `calls`.
        to: BTreeMap<String, Weight> = BTreeMap::new();
        /// Number of load balancer replicas.
        replicas: u32 = 1, in 1.0..=200.0, @fixed;
    }
    shared {
        connections;
        zones;
        price: 20.0;
    }
}

/// The relative weight of a load balancer's backend pool. Each weight is a parameter, so that sliders and `set` faults can change it.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Weight(pub f64);

impl Weight {
    /// The largest weight.
    pub(super) const MAX: f64 = 1e6;
}

impl Field for Weight {
    const KIND: Kind = f64::KIND;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        f64::read(value, path, issues).map(Self)
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    fn schema() -> Value {
        f64::schema()
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        let mut param = Balancer::param_of("to").filter(|_| path.is_empty())?;
        "The pool's relative weight.".clone_into(&mut param.help);
        (param.kind, param.min, param.max) = (Self::KIND, 0.0, Self::MAX);
        (param.default, param.bare) = (Value::Null, Value::Null);
        Some(param)
    }

    fn list(&self, prefix: &str, params: &mut Vec<(String, Param)>) {
        params.extend(self.find(&[]).map(|param| (prefix.to_owned(), param)));
    }
}
