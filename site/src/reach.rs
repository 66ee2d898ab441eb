//! Functions and data that are there once some of the parts of a program are loaded.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use walrus::ir::{self, Visitor};
use walrus::{ExportItem, Function, FunctionId, FunctionKind, Module};

use crate::linked::{Linked, References};

/// Size of a function, in instructions, up to which it is small.
pub(crate) const SMALL: u64 = 100;

/// Bytes up to which a piece of data stays: it would cost more than it saves.
const SHORT: u32 = 16;

/// Contents of the parts up to some part. Functions have numbers, which are the same in each copy of the program.
#[derive(Default)]
pub(crate) struct Reach {
    /// Functions that are there.
    pub(crate) functions: BTreeSet<usize>,
    /// Functions of later parts that these may call.
    pub(crate) entries: BTreeSet<usize>,
    /// Data that is there, by index.
    data: BTreeSet<usize>,
}

impl Reach {
    /// Follows all references from what JavaScript names, but not into functions that are `late`.
    ///
    /// # Errors
    /// A sentence, if the program is another than the one that was linked.
    pub(crate) fn of(
        module: &Module,
        linked: &Linked,
        late: impl Fn(&str, bool) -> bool,
    ) -> Result<Self, String> {
        check(module, linked)?;
        let mut named: BTreeMap<&str, Vec<FunctionId>> = BTreeMap::new();
        for function in module.funcs.iter() {
            named.entry(name(function)).or_default().push(function.id());
        }
        let mut reach = Self::default();
        let mut next = roots(module);
        while let Some(id) = next.pop() {
            let function = module.funcs.get(id);
            let FunctionKind::Local(body) = &function.kind else {
                continue;
            };
            if late(name(function), body.size() <= SMALL) {
                reach.entries.insert(id.index());
            } else if reach.functions.insert(id.index()) {
                ir::dfs_in_order(&mut Calls(&mut next), body, body.entry_block());
                let references = linked.functions.get(name(function));
                for function in references.map_or_else(BTreeSet::new, |to| reach.refer(linked, to))
                {
                    next.extend(named.get(function).into_iter().flatten());
                }
            }
        }
        Ok(reach)
    }

    /// Adds the data that something refers to, and all that these refer to in turn; returns the functions among it.
    fn refer<'a>(&mut self, linked: &'a Linked, to: &'a References) -> BTreeSet<&'a str> {
        let mut functions = BTreeSet::new();
        let mut next = vec![to];
        while let Some(to) = next.pop() {
            functions.extend(to.functions.iter().map(String::as_str));
            let new = to.data.iter().filter(|piece| self.data.insert(**piece));
            next.extend(new.map(|piece| &linked.data[*piece].references));
        }
        functions
    }

    /// Addresses of the data that may come later. Neighbours come together, with the gaps between them.
    pub(crate) fn late_data(&self, linked: &Linked) -> Vec<Range<u32>> {
        let mut late: Vec<Range<u32>> = Vec::new();
        let mut before = None;
        for (index, piece) in linked.data.iter().enumerate() {
            if !piece.is_constant || self.data.contains(&index) {
                continue;
            }
            let follows = before.replace(index) == index.checked_sub(1) && index > 0;
            match late.last_mut().filter(|_| follows) {
                Some(last) => last.end = piece.place.end,
                None => late.push(piece.place.clone()),
            }
        }
        late.retain(|range| range.end - range.start > SHORT);
        late
    }
}

/// Name of a function as the linker knew it: of functions that share a name, later ones have got a number, as in `f[1]`.
fn name(function: &Function) -> &str {
    let name = function.name.as_deref().unwrap_or_default();
    let (plain, number) = name.rsplit_once('[').unwrap_or((name, ""));
    let is_number = number
        .strip_suffix(']')
        .is_some_and(|number| number.parse::<u32>().is_ok());
    if is_number { plain } else { name }
}

/// Functions that JavaScript calls.
fn roots(module: &Module) -> Vec<FunctionId> {
    let exported = module
        .exports
        .iter()
        .filter_map(|export| match export.item {
            ExportItem::Function(id) => Some(id),
            _ => None,
        });
    exported.chain(module.start).collect()
}

/// Collects the functions that a function names.
struct Calls<'a>(&'a mut Vec<FunctionId>);

impl Visitor<'_> for Calls<'_> {
    fn visit_function_id(&mut self, id: &FunctionId) {
        self.0.push(*id);
    }
}

/// Only wrappers are added after linking. Of any other function that the linker does not know, the data would be missing.
fn check(module: &Module, linked: &Linked) -> Result<(), String> {
    let mut unknown = module.funcs.iter_local().filter(|(id, body)| {
        body.size() > SMALL && !linked.functions.contains_key(name(module.funcs.get(*id)))
    });
    unknown.next().map_or(Ok(()), |(id, _)| {
        let name = name(module.funcs.get(id));
        Err(format!("the linker does not know the function `{name}`"))
    })
}
