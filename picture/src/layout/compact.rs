//! Compact node boxes for large systems and small screens: a short name above a thin load bar.

use netsplit_base::internal::SortedMap;
use netsplit_base::topology::Topology;

use super::{Crowd, Form, NodeBox, measure};
use crate::geometry::Rect;
use crate::lettering::Face;

const HEIGHT: f64 = 28.0;
const PADDING: f64 = 6.0;
const MIN_TEXT_WIDTH: f64 = 40.0;
const MAX_TEXT_WIDTH: f64 = 130.0;
/// The font size of a compact name, relative to `Face::Detail`.
const NAME_SCALE: f64 = 13.0 / 12.0;
const SEPARATORS: [char; 4] = ['-', '_', '.', ' '];

/// The box of each node, at the origin.
pub(super) fn measure_boxes(topology: &Topology) -> Vec<NodeBox> {
    let labels: Vec<_> = topology.nodes.iter().map(measure::node_label).collect();
    let make_box = |label: String| {
        let text_width = (Face::Detail.width(&label) * NAME_SCALE).ceil().max(MIN_TEXT_WIDTH);
        NodeBox {
            rect: Rect::new(0.0, 0.0, text_width + 2.0 * PADDING, HEIGHT),
            label,
            details: Vec::new(),
            text_width,
            crowd: Crowd {
                form: Form::Bar,
                bar: Rect::new(PADDING, HEIGHT - 7.0, text_width, 3.0),
                ..Crowd::default()
            },
        }
    };
    abbreviate_labels(&labels).into_iter().map(make_box).collect()
}

/// Drops a first or last word that most labels share, so `shop-cart-service` becomes `cart`. A label is kept in full if its short form would be
/// ambiguous.
fn abbreviate_labels(labels: &[String]) -> Vec<String> {
    let prefix = majority_affix(labels, |label| Some(&label[..=label.find(SEPARATORS)?]));
    let suffix = majority_affix(labels, |label| Some(&label[label.rfind(SEPARATORS)?..]));
    let shorten = |label: &String| {
        let is_name = |rest: &&str| rest.starts_with(char::is_alphabetic);
        let rest = label.strip_prefix(prefix).filter(is_name).unwrap_or(label);
        let rest = rest.strip_suffix(suffix).filter(is_name).unwrap_or(rest);
        Face::Detail.fit(rest, MAX_TEXT_WIDTH).into_owned()
    };
    let short_labels: Vec<_> = labels.iter().map(shorten).collect();
    let occurrences = count_occurrences(short_labels.iter().map(String::as_str));
    let pairs = short_labels.iter().zip(labels);
    pairs
        .map(
            |(short_label, full_label)| {
                if occurrences[short_label.as_str()] == 1 { short_label } else { full_label }
            },
        )
        .cloned()
        .collect()
}

/// The affix that more than half of the labels have; empty if there is none.
fn majority_affix(labels: &[String], affix: fn(&str) -> Option<&str>) -> &str {
    let mut occurrences =
        count_occurrences(labels.iter().filter_map(|label| affix(label))).into_iter();
    let common_affix = occurrences.find(|(_, count)| 2 * count > labels.len());
    common_affix.map_or("", |(affix, _)| affix)
}

fn count_occurrences<'a>(words: impl Iterator<Item = &'a str>) -> SortedMap<&'a str, usize> {
    let mut counts = SortedMap::new();
    for word in words {
        *counts.entry(word).or_default() += 1;
    }
    counts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_words_are_dropped_while_names_stay_distinct() {
        let abbreviate = |labels: [&str; 3]| abbreviate_labels(&labels.map(str::to_owned));
        assert_eq!(
            abbreviate(["a-cart-api", "a-users-api", "users"]),
            ["cart", "a-users-api", "users"]
        );
        let numbered = ["Shard 1", "Shard 2", "Shard 3"];
        assert_eq!(abbreviate(numbered), numbered);
    }
}
