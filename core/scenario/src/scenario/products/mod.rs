//! Named products, such as nginx or PostgreSQL. A product is data in `products.json`: the defaults of a node, and of the calls around it.
//!
//! A document keeps what its author wrote. The defaults are merged in while it is read, so every user of a `Scenario` sees the values that run.

mod inheritance;
mod shorthand;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use netsplit_base::params::{self, Field, Issues, Kind, Path, choices, declare, unknown};
use serde_json::{Value, json};

pub use inheritance::{Inheritance, Inherited};
pub use shorthand::{add_implied_tags, replica_key, restore_shorthands};
pub(super) use shorthand::{extend_schema, move_replicas};

declare! {
    /// A product, or a library that only has call policies.
    pub struct Product {
        /// The value of `product`.
        id: String;
        /// Its name in prose.
        name: String;
        /// The version whose defaults these are.
        version: String;
        /// The node kinds that it can be, the usual one first.
        kinds: Vec<String> = Vec::new();
        /// Its other names in images and labels.
        aliases: Vec<String> = Vec::new();
        /// True if its provider runs it.
        is_managed: bool = false;
        /// True if it is replicated by default.
        is_clustered: bool = false;
        /// The client whose defaults the calls to it have.
        client: Option<String> = None;
        /// What a customer can change, unless that is everything.
        adjustable: Option<Adjustable> = None;
        /// Its defaults.
        defaults: Vec<ProductDefault>;
    }
}

declare! {
    /// The settings that a provider leaves to its customers.
    pub struct Adjustable {
        /// The keys of the node.
        node: Vec<String>;
        /// The keys of its calls; all if omitted.
        outgoing: Option<Vec<String>> = None;
        /// The shortest time that some of those may have.
        minima: BTreeMap<String, Value> = BTreeMap::new();
    }
}

declare! {
    /// A default of one setting or group.
    pub struct ProductDefault {
        /// What has the setting.
        at: Owner;
        /// Its path there. `topics.*` stands for each topic.
        part: String;
        /// The node kinds to which it is restricted.
        kinds: Vec<String> = Vec::new();
        /// When it applies.
        when: Condition = Condition::Always;
        /// The value.
        value: Option<Value> = None;
        /// The product's name for it.
        about: String = String::new();
        /// Where the value comes from.
        source: String = String::new();
        /// Differences from the product.
        not_modelled: Vec<String> = Vec::new();
        /// What a cause says if it rests on this default.
        remarks: Vec<Remark> = Vec::new();
    }
}

declare! {
    /// A sentence on a default.
    pub struct Remark {
        /// The key in the group that it is about.
        key: Option<String> = None;
        /// The names of the mechanisms that rest on it, or `leaderless` for any time without a leader.
        mechanisms: Vec<String>;
        /// The sentence.
        text: String;
    }
}

choices! {
    /// What has a setting.
    pub enum Owner {
        /// The node.
        Node = "node",
        /// Each `cached` step that uses it.
        Lookup = "lookup",
        /// Each member of its consumer groups.
        Consumer = "consumer",
        /// Each call to it.
        Incoming = "incoming",
        /// Each call to it from a node that brings no policies.
        Driver = "driver",
        /// Each call that it makes.
        Outgoing = "outgoing",
    }
}

choices! {
    /// When a default applies. The instances are those of the node, or of a call's callee.
    pub enum Condition {
        /// Always.
        Always = "always",
        /// If the scenario turns the group on.
        Written = "written",
        /// With one instance.
        OneInstance = "one-instance",
        /// With several.
        SeveralInstances = "several-instances",
    }
}

impl Product {
    /// The products that a node can be, without the prose of their defaults.
    pub fn all() -> &'static [Self] {
        static ALL: LazyLock<Vec<Product>> = LazyLock::new(|| {
            Product::parse(include_bytes!(concat!(env!("OUT_DIR"), "/products.json")))
        });
        &ALL
    }

    /// Every product and library, with the prose.
    pub fn documented() -> Vec<Self> {
        Self::parse(include_bytes!("../../../products.json"))
    }

    fn parse(json: &[u8]) -> Vec<Self> {
        let products = super::read_json(json).and_then(|value| params::read(&value));
        products.expect("products.json is valid")
    }

    /// The product with this id, in any case.
    pub fn find(id: &str) -> Option<&'static Self> {
        Self::all().iter().find(|product| product.id.eq_ignore_ascii_case(id))
    }

    /// The product of a node's JSON.
    pub fn of(node: &Value) -> Option<&'static Self> {
        Self::find(node["product"].as_str()?)
    }

    /// The product for this node kind that a label, such as `Orders Postgres`, or the name of an image mentions.
    pub fn mentioned_in(text: &str, kind: &str) -> Option<&'static Self> {
        let words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
        let words = format!(" {} ", words.collect::<Vec<_>>().join(" ").to_ascii_lowercase());
        Self::all().iter().filter(|product| product.can_be(kind)).find(|product| {
            let mut names = product.aliases.iter().chain([&product.id]);
            names.any(|name| words.contains(&format!(" {name} ")))
        })
    }

    /// True if a node of this kind can be the product.
    pub fn can_be(&self, kind: &str) -> bool {
        self.kinds.iter().any(|word| word == kind)
    }

    /// The replication mode of a store with several replicas.
    pub fn replicated_mode(&self) -> Option<&str> {
        self.defaults.iter().filter_map(ProductDefault::mode).find(|mode| *mode != "single")
    }

    /// True if its customer can change a key of the node, or of a call that it makes.
    pub fn lets_customer_change(&self, owner: Owner, key: &str) -> bool {
        let keys = self.adjustable.as_ref().and_then(|adjustable| {
            if owner == Owner::Node { Some(&adjustable.node) } else { adjustable.outgoing.as_ref() }
        });
        keys.is_none_or(|keys| keys.iter().any(|allowed| is_within(key, allowed)))
    }

    /// The product of the node or the caller that has the setting at `path`, which of the two that is, and the rest of the path.
    pub fn owning<'a>(design: &Value, path: &'a str) -> Option<(&'static Self, Owner, &'a str)> {
        let mut keys = path.splitn(3, '.');
        let owner = match keys.next()? {
            "nodes" => Owner::Node,
            "calls" => Owner::Outgoing,
            _ => return None,
        };
        let product = Self::of(&design["nodes"][keys.next()?.split("->").next()?])?;
        Some((product, owner, keys.next().unwrap_or_default()))
    }
}

impl ProductDefault {
    /// The replication mode to which it belongs.
    pub fn mode(&self) -> Option<&str> {
        self.value.as_ref()?["mode"].as_str()
    }

    /// True if it applies to a node of this kind.
    pub fn fits(&self, kind: &str) -> bool {
        self.kinds.is_empty() || self.kinds.iter().any(|word| word == kind)
    }
}

/// True if a dotted path is `ancestor`, or lies below it.
fn is_within(path: &str, ancestor: &str) -> bool {
    path.strip_prefix(ancestor).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// The product that a node names.
#[derive(Clone, Copy, Debug)]
pub struct NamedProduct(pub &'static Product);

impl PartialEq for NamedProduct {
    fn eq(&self, other: &Self) -> bool {
        self.0.id == other.0.id
    }
}

impl Field for NamedProduct {
    const KIND: Kind = Kind::Text;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let id = String::read(value, path, issues)?;
        let product = Product::find(&id);
        if product.is_none() {
            let ids = Product::all().iter().map(|product| product.id.as_str());
            let kinds = Product::all().iter().flat_map(|product| &product.kinds);
            let meant = kinds.into_iter().find_map(|kind| Product::mentioned_in(&id, kind));
            let hint = |meant: &Product| {
                let found = params::shorten(&id);
                format!("found the unknown product \"{found}\"; did you mean `{}`?", meant.id)
            };
            issues.add(path, meant.map_or_else(|| unknown("product", &id, ids), hint));
        }
        product.map(Self)
    }

    fn write(&self) -> Value {
        self.0.id.as_str().into()
    }

    fn schema() -> Value {
        let option = |product: &Product| json!({ "const": product.id, "description": format!("{} {}.", product.name, product.version) });
        json!({ "oneOf": Product::all().iter().map(option).collect::<Value>() })
    }
}
