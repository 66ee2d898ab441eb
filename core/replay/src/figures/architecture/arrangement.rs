//! The column, band and order of every node. They depend on the topology alone, so no fault, load or choice of figure changes them.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::topology::Topology;

use super::bands::{self, Part};
use super::blueprint::Blueprint;
use super::order::{self, Item};
use super::{rank, spans};

/// A call that skips columns needs a dummy node, or passage, in each. This limit per node and call keeps the layout's cost linear.
const PASSAGE_BUDGET: usize = 8;

/// A larger system gets only one assignment of columns.
const MAX_NODES_TO_RERANK: usize = 30;

pub(super) struct Arrangement {
    crossings: usize,
    pub zones: Vec<String>,
    /// The first items are these parts, and the others are passages.
    pub parts: Vec<Part>,
    pub items: Vec<Item>,
    /// The items of each column, in order.
    pub columns: Vec<Vec<usize>>,
    /// The passages from a part towards a node that it calls.
    pub passages: SortedMap<(usize, usize), Vec<usize>>,
}

impl Arrangement {
    /// The arrangement with the fewest crossings among a few assignments of columns. A `design` has one part per node.
    pub(super) fn of(topology: &Topology, design: Option<&Blueprint>) -> Self {
        let calls = rank::call_edges(topology);
        let mut tried = vec![rank::ranks(topology, &calls, 1)];
        let mut best = Self::with_ranks(topology, design, &calls, tried[0].clone());
        for surplus in [0, isize::MIN, isize::MAX] {
            let ranks = rank::ranks(topology, &calls, surplus);
            if best.crossings >= order::MIN_SAVING
                && ranks.len() <= MAX_NODES_TO_RERANK
                && !tried.contains(&ranks)
            {
                let other = Self::with_ranks(topology, design, &calls, ranks.clone());
                if other.crossings + order::MIN_SAVING <= best.crossings {
                    best = other;
                }
                tried.push(ranks);
            }
        }
        best
    }

    fn with_ranks(
        topology: &Topology,
        design: Option<&Blueprint>,
        calls: &[(usize, usize)],
        mut ranks: Vec<usize>,
    ) -> Self {
        let spanning = design.and_then(|_| spans::divide(topology, &mut ranks));
        let (zones, parts) =
            spanning.unwrap_or_else(|| bands::divide(topology, &ranks, design.is_none()));
        let steps: Vec<_> = design.into_iter().flat_map(Blueprint::steps).collect();
        let rows = topology.nodes.iter().map(|node| {
            let step = steps.iter().position(|step| step.node == node.name);
            node.place.map(|place| place.1).or(step.map(|index| index as f64))
        });
        let places: Vec<_> = ranks.into_iter().zip(rows).collect();
        Self::of_parts((zones, parts), calls, &places, order::MAX_STARTS)
    }

    /// Orders parts that have their bands, given the column of each node and its row, if it has one.
    pub(super) fn of_parts(
        (zones, parts): (Vec<String>, Vec<Part>),
        calls: &[(usize, usize)],
        places: &[(usize, Option<f64>)],
        starts: usize,
    ) -> Self {
        let has_spans = parts.iter().any(|part| part.extra_bands > 0);
        let ranks: Vec<_> = places.iter().map(|(column, _)| *column).collect();
        let mut parts_of = vec![Vec::new(); ranks.len()];
        let mut items = Vec::new();
        for part in &parts {
            parts_of[part.node].push(items.len());
            let (column, row) = places[part.node];
            items.push(Item { column, band: part.band, row, ..Item::default() });
        }
        let max_span = max_span_in_budget(&ranks, calls);
        let mut passages = SortedMap::new();
        for &(from, to) in calls {
            if (1..=max_span).contains(&ranks[from].abs_diff(ranks[to])) {
                for &caller in &parts_of[from] {
                    passages.insert((caller, to), add_call(&mut items, caller, &parts_of[to]));
                }
            }
        }
        // Within one band, the call of a spanning card would seem to come from that region alone.
        for (_, passed) in passages.iter().filter(|((caller, _), _)| parts[*caller].extra_bands > 0)
        {
            for passage in passed {
                items[*passage].band = spans::OUTER_BAND;
            }
        }
        for passage in items[parts.len()..].iter_mut().filter(|_| zones.len() > 1) {
            let mut column = parts.iter().filter(|part| ranks[part.node] == passage.column);
            let is_unbanded = passage.band == zones.len();
            if has_spans && (is_unbanded || column.any(|part| part.spans(passage.band))) {
                passage.band = spans::OUTER_BAND;
            } else if is_unbanded {
                passage.band = column.map(|part| part.band).max().unwrap_or(passage.band);
            }
        }
        let (crossings, columns) = order::reduce_crossings(&items, starts);
        Self { crossings, zones, parts, items, columns, passages }
    }
}

/// The longest call, in columns, that gets passages. A longer one runs behind the cards.
fn max_span_in_budget(ranks: &[usize], calls: &[(usize, usize)]) -> usize {
    let mut spans: Vec<_> =
        calls.iter().map(|(from, to)| ranks[*from].abs_diff(ranks[*to])).collect();
    sort::ascending(&mut spans);
    let mut total = 0;
    let too_long = spans.into_iter().find(|span| {
        total += span.saturating_sub(1);
        total > PASSAGE_BUDGET * (ranks.len() + calls.len())
    });
    too_long.map_or(usize::MAX, |span| span - 1)
}

/// Links a caller to the parts of its callee, and returns the passages that this adds in the columns between them.
fn add_call(items: &mut Vec<Item>, caller: usize, callees: &[usize]) -> Vec<usize> {
    let Item { mut column, band, .. } = items[caller];
    let target = items[callees[0]].column;
    let side = usize::from(column < target);
    let link = |items: &mut [Item], from: usize, to: usize| {
        items[from].neighbours[side].push(to);
        items[to].neighbours[1 - side].push(from);
    };
    let mut passages = Vec::new();
    let mut last = caller;
    while column.abs_diff(target) > 1 {
        column = column + 2 * side - 1;
        let passage = items.len();
        items.push(Item { column, band, ..Item::default() });
        link(items, last, passage);
        passages.push(passage);
        last = passage;
    }
    for callee in callees {
        link(items, last, *callee);
    }
    passages
}
