//! Entities and the events that they follow from; projections, and how far they are behind.

mod entities;
mod projections;
mod table;

pub(in crate::node_kinds) use entities::ENTITIES;
pub(in crate::node_kinds) use projections::PROJECTIONS;
