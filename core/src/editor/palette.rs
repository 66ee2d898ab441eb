//! The palette: parts that a diagram can gain, and how each kind of node comes to call another.
//!
//! Both are patches of a scenario, listed in `palette.json`. In a patch `$new`, `$from` and `$to` stand for names, and `$topics of $to` for the
//! first name in the list `topics` of that node.

use netsplit_base::params::{self, Issues, declare, listed, shorten};
use netsplit_model::scenario::read_json;
use serde_json::Value;

use super::refused;

declare! {
    /// Parts and wires.
    pub struct Palette {
        /// A scenario to begin with.
        blank: Value;
        /// Parts, in the order in which they are shown.
        parts: Vec<Part>;
        /// Ways to call, of which the first that fits is taken.
        wires: Vec<Wire>;
    }
}

declare! {
    /// A part that a diagram can gain.
    pub struct Part {
        /// Kind of the node.
        kind: String;
        /// Title, which becomes its label.
        title: String;
        /// Its purpose, in a few words.
        says: String;
        /// Patch that the scenario gets.
        adds: Value;
        /// A further one for a part that finds nobody whom it could call.
        alone: Option<Value> = None;
        /// The node that others call then.
        entry: String = "$new".to_owned();
        /// The part stands for what is behind it: callers go on to that where it is taken away.
        passes: bool = false;
    }
}

declare! {
    /// A way in which nodes of one kind call others.
    pub struct Wire {
        /// Kind of the caller.
        from: String;
        /// Kind of the callee; any if left out.
        to: Option<String> = None;
        /// Patch that the scenario gets.
        adds: Value;
        /// The caller calls one node at a time.
        only: bool = false;
    }
}

/// The palette.
///
/// # Panics
/// Never: a test reads it.
pub fn palette() -> Palette {
    read().expect("a test reads the palette")
}

fn read() -> Result<Palette, Issues> {
    read_json(include_bytes!("../../palette.json")).and_then(|value| params::read(&value))
}

impl Palette {
    /// The part of a kind.
    pub(super) fn part(&self, kind: &str) -> Result<&Part, Issues> {
        let found = self.parts.iter().find(|part| part.kind == kind);
        found.ok_or_else(|| {
            let known = listed(self.parts.iter().map(|part| part.kind.as_str()));
            refused(format!(
                "expected a node kind ({known}), found \"{}\"",
                shorten(kind)
            ))
        })
    }

    /// The ways in which a kind calls another, the best first.
    pub(super) fn wires(&self, from: &str, to: &str) -> impl Iterator<Item = &Wire> {
        let fits =
            move |wire: &&Wire| wire.from == from && wire.to.as_ref().is_none_or(|kind| kind == to);
        self.wires.iter().filter(fits)
    }
}
