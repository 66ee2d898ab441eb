//! Pairs the entries of a collection before and after an edit, so that comments stay with their entries.

use std::cmp::Reverse;

use serde_json::{Map, Value};

/// The similarity of equal values.
const MAX_SIMILARITY: usize = 1000;

/// The limit on item comparisons. Lists that would exceed it are paired by index, because alignment takes quadratic time.
const MAX_COMPARISONS: usize = 250_000;

/// Compares two values, tolerating the effects of printing and parsing: JavaScript turns `1.0` into `1`, and the last bit of a number may change.
pub(super) fn approx_equal(old: &Value, new: &Value) -> bool {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            let is_unchanged = |(key, old)| new.get(key).is_some_and(|new| approx_equal(old, new));
            old.len() == new.len() && old.iter().all(is_unchanged)
        }
        (Value::Array(old), Value::Array(new)) => {
            old.len() == new.len() && old.iter().zip(new).all(|(old, new)| approx_equal(old, new))
        }
        _ if old.is_f64() || new.is_f64() => (old.as_f64().zip(new.as_f64()))
            .is_some_and(|(old, new)| (old - new).abs() <= 4.0 * f64::EPSILON * old.abs()),
        _ => old == new,
    }
}

/// The number of values in a tree.
pub(super) fn value_count(value: &Value) -> usize {
    1 + match value {
        Value::Object(map) => map.values().map(value_count).sum(),
        Value::Array(items) => items.iter().map(value_count).sum(),
        _ => 0,
    }
}

/// The number of values that two trees have in common.
fn shared_value_count(old: &Value, new: &Value) -> usize {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            let shared_in_child = |(key, old)| new.get(key).map(|new| shared_value_count(old, new));
            1 + old.iter().filter_map(shared_in_child).sum::<usize>()
        }
        (Value::Array(old), Value::Array(new)) => {
            let shared_in_child = |(old, new)| shared_value_count(old, new);
            1 + old.iter().zip(new).map(shared_in_child).sum::<usize>()
        }
        _ => usize::from(approx_equal(old, new)),
    }
}

fn similarity(old: &Value, new: &Value) -> usize {
    MAX_SIMILARITY * shared_value_count(old, new) / value_count(old).max(value_count(new))
}

/// Pairs removed keys with added keys that have a similar value. Similar names break ties, as between `a->b` and `b->c`.
pub(super) fn detect_renames<'a>(
    old: &'a Map<String, Value>,
    new: &'a Map<String, Value>,
) -> Vec<(&'a str, &'a str)> {
    let added_keys: Vec<_> = new.keys().filter(|key| !old.contains_key(*key)).collect();
    let mut candidates = Vec::new();
    for from in old.keys().filter(|key| !new.contains_key(*key)) {
        for to in &added_keys {
            let score = similarity(&old[from], &new[*to]);
            if 2 * score > MAX_SIMILARITY {
                candidates.push((
                    Reverse((score, common_affix_len(from, to))),
                    from.as_str(),
                    to.as_str(),
                ));
            }
        }
    }
    candidates.sort_unstable();
    let mut pairs: Vec<(&str, &str)> = Vec::new();
    for (_, from, to) in candidates {
        if pairs.iter().all(|pair| pair.0 != from && pair.1 != to) {
            pairs.push((from, to));
        }
    }
    pairs
}

fn common_affix_len(old: &str, new: &str) -> usize {
    let is_equal = |(old, new): &(u8, u8)| old == new;
    let suffix = old.bytes().rev().zip(new.bytes().rev()).take_while(is_equal);
    old.bytes().zip(new.bytes()).take_while(is_equal).count() + suffix.count()
}

/// Returns, for each new item, the index of the matching old item. The matching preserves order and maximises total similarity.
pub(super) fn match_old_indices(old: &[Value], new: &[Value]) -> Vec<Option<usize>> {
    let is_same = |(old, new): &(&Value, &Value)| approx_equal(old, new);
    let start = old.iter().zip(new).take_while(is_same).count();
    let pairs_from_end = old[start..].iter().rev().zip(new[start..].iter().rev());
    let suffix_len = pairs_from_end.take_while(is_same).count();
    let end = old.len() - suffix_len;
    let middle = align_items(&old[start..end], &new[start..new.len() - suffix_len]);
    let middle = middle.into_iter().map(|index| Some(start + index?));
    (0..start).map(Some).chain(middle).chain((end..old.len()).map(Some)).collect()
}

/// Returns the moves that put the items common to both lists into their new order. Each move is a pair of indices into `old`.
pub(super) fn reorder_moves(old: &[Value], new: &[Value]) -> Vec<(usize, usize)> {
    if old.len().saturating_mul(new.len()) > MAX_COMPARISONS {
        return Vec::new();
    }
    let origins = match_old_indices(old, new).into_iter().zip(new);
    let mut matched_origins: Vec<_> = origins
        .map(|(origin, item)| origin.filter(|index| approx_equal(&old[*index], item)))
        .collect();
    let mut unmatched_indices: Vec<_> =
        (0..old.len()).filter(|index| !matched_origins.contains(&Some(*index))).collect();
    for (origin, item) in matched_origins.iter_mut().zip(new).filter(|(origin, _)| origin.is_none())
    {
        let position = unmatched_indices.iter().position(|index| approx_equal(&old[*index], item));
        *origin = position.map(|at| unmatched_indices.remove(at));
    }
    let mut destinations: Vec<_> = matched_origins.iter().copied().flatten().collect();
    destinations.sort_unstable();
    let moves = matched_origins.into_iter().flatten().zip(destinations);
    moves.filter(|(from, to)| from != to).collect()
}

/// Needleman-Wunsch alignment without a gap penalty.
fn align_items(old: &[Value], new: &[Value]) -> Vec<Option<usize>> {
    if old.len().saturating_mul(new.len()) > MAX_COMPARISONS {
        return (0..new.len()).map(|index| (index < old.len()).then_some(index)).collect();
    }
    let score = |from: usize, to: usize| match similarity(&old[from], &new[to]) {
        // An unchanged item outweighs two edited items.
        MAX_SIMILARITY => 2 * MAX_SIMILARITY + 1,
        partial => partial + 1,
    };
    let mut best_scores = vec![vec![0; new.len() + 1]; old.len() + 1];
    for from in (0..old.len()).rev() {
        for to in (0..new.len()).rev() {
            let score_if_paired = best_scores[from + 1][to + 1] + score(from, to);
            best_scores[from][to] =
                score_if_paired.max(best_scores[from + 1][to]).max(best_scores[from][to + 1]);
        }
    }
    let mut origins = vec![None; new.len()];
    let mut from = 0;
    let mut to = 0;
    while from < old.len() && to < new.len() {
        if best_scores[from][to] == best_scores[from + 1][to + 1] + score(from, to) {
            origins[to] = Some(from);
            (from, to) = (from + 1, to + 1);
        } else if best_scores[from][to] == best_scores[from + 1][to] {
            from += 1;
        } else {
            to += 1;
        }
    }
    origins
}
