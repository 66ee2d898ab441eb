//! Pairs the elements of a scene with those of the previous scene, whose DOM elements they take over.

use netsplit_picture::scene::{Element, Shape};

/// The number of removed siblings across which an element without an identity is recognised.
const LOOKAHEAD: usize = 32;

/// For each new sibling, the index of the old sibling that it replaces.
///
/// Unchanged elements are paired first, so an added token makes the browser lay out no label again.
pub(super) fn partners(old: &[Element], new: &[Element]) -> Vec<Option<usize>> {
    let mut is_taken = vec![false; old.len()];
    let mut next = 0;
    let mut find_same = |element: &Element| {
        let reach = if identity(element).is_some() { old.len() } else { LOOKAHEAD };
        let wrapped = (next..old.len()).chain((0..next).filter(|_| reach == old.len()));
        let found = wrapped
            .take(reach)
            .find(|index| !is_taken[*index] && is_same(&old[*index], element))?;
        (is_taken[found], next) = (true, found + 1);
        Some(found)
    };
    let mut partners: Vec<_> = new.iter().map(&mut find_same).collect();
    // A changed element takes a free one that follows the partner of its predecessor.
    let mut next = 0;
    for (element, partner) in new.iter().zip(&mut partners) {
        if partner.is_none() && identity(element).is_none() {
            let mut free = (next..old.len()).take_while(|index| !is_taken[*index]);
            *partner = free
                .find(|index| identity(&old[*index]).is_none() && is_alike(&old[*index], element));
        }
        if let Some(index) = *partner {
            (is_taken[index], next) = (true, index + 1);
        }
    }
    partners
}

/// The key of an element, or the part that a group stands for. Such an element may have the focus, or a popover.
fn identity(element: &Element) -> Option<(&str, &str)> {
    match (&element.key, &element.shape) {
        (Some(key), _) => Some(("", key)),
        (None, Shape::Group(group)) => group.data.as_ref().map(|(name, value)| (*name, &**value)),
        _ => None,
    }
}

fn is_same(old: &Element, new: &Element) -> bool {
    match identity(new) {
        Some(id) => identity(old) == Some(id) && is_alike(old, new),
        None => old == new,
    }
}

/// True if the DOM element of one can become that of the other.
fn is_alike(old: &Element, new: &Element) -> bool {
    old.tag() == new.tag() && old.title.is_some() == new.title.is_some()
}

#[cfg(test)]
mod tests {
    use netsplit_picture::geometry::Point;

    use super::*;

    fn dot(x: u32) -> Element {
        Element::circle("p-dot", Point::new(x.into(), 0.0), 1.0)
    }

    #[test]
    fn an_added_or_removed_element_leaves_the_others_alone() {
        let (before, after) = ([1, 2, 3].map(dot), [9, 1, 3].map(dot));
        assert_eq!(partners(&before, &after), [None, Some(0), Some(2)]);
    }

    #[test]
    fn a_moved_element_keeps_its_node_unless_its_shape_differs() {
        let line = Element::line("p-dot", Point::default(), Point::default());
        let after = [dot(1), dot(7), line, dot(4)];
        assert_eq!(partners(&[1, 2, 3, 4].map(dot), &after), [Some(0), Some(1), None, Some(3)]);
    }

    #[test]
    fn a_keyed_element_keeps_its_node_anywhere_and_lends_it_to_no_other() {
        let before = [dot(1).keyed("a"), dot(2).keyed("b"), dot(3).keyed("c")];
        let after = [dot(8).keyed("c"), dot(9).keyed("a"), dot(2), dot(2).keyed("d")];
        assert_eq!(partners(&before, &after), [Some(2), Some(0), None, None]);
    }
}
