//! Status badges of processes and calls: a word on a pill.

use netsplit_base::panel::{Mark, Tone};

use crate::geometry::{Point, Rect};
use crate::lettering::{Face, shown};
use crate::scene::{Anchor, Element};

/// Height of a badge.
const HEIGHT: f64 = 14.0;

/// Draws the badge of a mark.
pub(super) fn sign(mark: &Mark, center: Point) -> Vec<Element> {
    let class = match mark.tone {
        _ if mark.letter == "R" => "p-sign is-repeat",
        Tone::Good => "p-sign is-good",
        Tone::Busy => "p-sign is-busy",
        Tone::Bad => "p-sign is-bad",
        Tone::Plain => "p-sign",
    };
    let body = Element::rect(class, Rect::around(center, badge_width(mark), HEIGHT), HEIGHT / 2.0);
    let baseline = center.shifted(0.0, 3.8);
    vec![
        body,
        Element::words("p-sign-letter", Face::Small, baseline, Anchor::Middle, badge_text(mark)),
    ]
}

pub(super) fn badge_width(mark: &Mark) -> f64 {
    Face::Small.width(&badge_text(mark)) + 7.0
}

/// The text of a badge: the first word of the mark's description, unless its letter maps to a better word.
pub(super) fn badge_text(mark: &Mark) -> String {
    let first_word = mark.says.split([' ', ':', ';', ',']).next();
    let word = match mark.letter.chars().next() {
        Some('L') => "leader",
        Some('O') => "open",
        Some('H') => "half-open",
        _ => first_word.unwrap_or_default(),
    };
    shown(word, 12)
}
