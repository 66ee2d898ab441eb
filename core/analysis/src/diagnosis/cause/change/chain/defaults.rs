//! The sentence on the default of a product on which a cause rests.

use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::cause::{Cause, Place};
use netsplit_scenario::scenario::products::{Inherited, Owner, Remark};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Piece, Sentence};

use super::super::profile::Profile;
use super::Links;

impl Profile {
    /// The remark for the first of `causes` that has one, on a value that the design does not write.
    pub(super) fn product_default(&self, causes: &[Cause], links: &Links) -> Option<Sentence> {
        let inheritance = custom_document(&self.plan)?.inheritance();
        let remark_on = |cause: Cause, inherited: &Inherited| {
            let mechanism = cause.mechanism.name();
            let is_leaderless = cause.mechanism.vacancy().is_some();
            let applies = |remark: &&Remark| {
                let path =
                    remark.key.iter().fold(inherited.path.clone(), |path, key| path + "." + key);
                remark
                    .mechanisms
                    .iter()
                    .any(|it| *it == mechanism || is_leaderless && it == "leaderless")
                    && inheritance.source_of(&path).is_some()
            };
            inherited.default.remarks.iter().find(applies)
        };
        let remark = causes.iter().find_map(|cause| {
            let mut defaults = inheritance.defaults.iter();
            defaults
                .find_map(|it| remark_on(*cause, it).filter(|_| self.bears_on(it, *cause, links)))
        })?;
        Some(sentence![Piece::Verbatim(remark.text.trim_end_matches('.').to_owned())].stop())
    }

    /// True if a default belongs to the node of a cause, or to the call or the topic on which the victims reach it.
    fn bears_on(&self, inherited: &Inherited, cause: Cause, links: &Links) -> bool {
        let shape = &self.plan.shape;
        let name = |node: u16| shape.topology.nodes[usize::from(node)].name.as_str();
        let node = cause.place.node(shape);
        let route = match cause.place {
            Place::Call(route) => Some(usize::from(route)),
            Place::Process(_) => {
                links.entry.map(usize::from).filter(|it| shape.routes[*it].to == node)
            }
        };
        let keys: Vec<_> = inherited.path.split('.').collect();
        match (inherited.default.at, &keys[..]) {
            (Owner::Node, [_, broker, "topics", topic, ..]) => {
                let is_delivery = route.is_some_and(|it| name(shape.routes[it].from) == *broker);
                links.topic.as_ref().map_or(is_delivery, |harmed| {
                    harmed == topic && (is_delivery || name(node) == *broker)
                })
            }
            (Owner::Node | Owner::Lookup | Owner::Consumer, _) => inherited.node == name(node),
            (_, [_, call, ..]) => route.is_some_and(|it| shape.topology.routes[it].name == *call),
            _ => false,
        }
    }
}
