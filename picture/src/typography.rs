//! Text styles, width estimates and sanitising of names.
//!
//! No font metrics are available here, so widths come from a table for a wide system font. Text that fits by this estimate fits on every
//! platform.

use std::borrow::Cow;

/// The maximum number of characters shown for a name. A longer name is truncated with an ellipsis.
pub(crate) const NAME_LIMIT: usize = 40;

/// Size and weight of a line of text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Face {
    /// Title of a figure.
    Title,
    /// Name of a node.
    Name,
    /// Diagram text other than titles and node names, such as a node's subtitle.
    Detail,
    /// The style of an emphasised label, such as one on a time range or on a diagram edge.
    Notice,
    /// An axis label.
    Small,
    /// A number or a letter in a circle, a cell or a badge.
    Digit,
}

impl Face {
    /// The font size in pixels.
    pub fn size(self) -> f64 {
        match self {
            Self::Title => 14.0,
            Self::Name => 13.5,
            Self::Detail | Self::Notice | Self::Digit => 12.0,
            Self::Small => 11.0,
        }
    }

    /// The CSS class of this text style, which sets the font weight.
    pub fn class(self) -> &'static str {
        match self {
            Self::Title => "p-title",
            Self::Name => "p-name",
            Self::Detail => "p-detail",
            Self::Notice => "p-notice",
            Self::Small => "p-small",
            Self::Digit => "p-digit",
        }
    }

    /// The width of this face relative to the regular weight.
    fn width_factor(self) -> f64 {
        match self {
            Self::Title | Self::Name | Self::Notice | Self::Digit => 1.12,
            Self::Detail | Self::Small => 1.0,
        }
    }

    /// The estimated width of a text in this style, in pixels.
    pub fn width(self, text: &str) -> f64 {
        let units: u32 = text.chars().map(advance_width).sum();
        f64::from(units) * self.size() * self.width_factor() / 1000.0
    }

    /// Returns `text`, truncated with an ellipsis if it is wider than `width` pixels in this style.
    pub fn fit(self, text: &str, width: f64) -> Cow<'_, str> {
        if self.width(text) <= width {
            return Cow::Borrowed(text);
        }
        let mut chars: Vec<char> = text.chars().collect();
        while chars.pop().is_some() {
            let truncated = with_ellipsis(&chars);
            if self.width(&truncated) <= width {
                return Cow::Owned(truncated);
            }
        }
        Cow::Borrowed("")
    }
}

fn with_ellipsis(chars: &[char]) -> String {
    let text: String = chars.iter().collect();
    format!("{}\u{2026}", text.trim_end())
}

/// Sanitises a name for display: one line, no invisible characters, and at most `NAME_LIMIT` characters.
pub fn name(text: &str) -> String {
    display_text(text, NAME_LIMIT)
}

/// Sanitises a text for display: one line, no invisible characters, and at most `limit` characters.
pub(crate) fn display_text(text: &str, limit: usize) -> String {
    sanitised(text, limit).into_owned()
}

/// Like [`display_text`], but borrows a text that needs no change, as nearly all do.
pub(crate) fn sanitised(text: &str, limit: usize) -> Cow<'_, str> {
    let mut previous = ' ';
    let is_kept = |letter: char| match (std::mem::replace(&mut previous, letter), letter) {
        (_, '!'..='~') => true,
        (' ', ' ') => false,
        _ => visible_char(letter) == Some(letter) && !is_combining_mark(letter),
    };
    if text.len() <= limit && text.chars().all(is_kept) {
        return Cow::Borrowed(text.trim_end());
    }
    // Untrusted text may be very long, so the scan is bounded.
    let mut visible_chars: Vec<char> = Vec::new();
    let mut combining_marks = 0;
    for letter in text.chars().take(limit * 8).filter_map(visible_char) {
        combining_marks = if is_combining_mark(letter) { combining_marks + 1 } else { 0 };
        let is_extra_space = letter == ' ' && visible_chars.last().is_none_or(|last| *last == ' ');
        if combining_marks <= 2 && !is_extra_space {
            visible_chars.push(letter);
        }
    }
    Cow::Owned(truncate(&visible_chars, text, limit))
}

fn truncate(visible_chars: &[char], original: &str, limit: usize) -> String {
    let is_too_long = visible_chars.len() > limit || original.chars().nth(limit * 8).is_some();
    if is_too_long {
        with_ellipsis(&visible_chars[..visible_chars.len().min(limit.saturating_sub(1))])
    } else {
        visible_chars.iter().collect::<String>().trim_end().to_owned()
    }
}

/// Maps line breaks to spaces, and drops control and formatting characters.
fn visible_char(letter: char) -> Option<char> {
    match letter {
        '\t' | '\n' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some(' '),
        c if c.is_control() || is_invisible(c) => None,
        c => Some(c),
    }
}

/// True for zero-width characters, bidirectional controls and noncharacters.
fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}'
        | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
        | '\u{fff0}'..='\u{fffb}' | '\u{e0000}'..='\u{e0fff}')
}

/// True for a combining mark.
fn is_combining_mark(letter: char) -> bool {
    matches!(letter, '\u{300}'..='\u{36f}' | '\u{483}'..='\u{489}' | '\u{591}'..='\u{5bd}'
        | '\u{610}'..='\u{61a}' | '\u{64b}'..='\u{65f}' | '\u{1ab0}'..='\u{1aff}'
        | '\u{1dc0}'..='\u{1dff}' | '\u{20d0}'..='\u{20ff}' | '\u{fe00}'..='\u{fe0f}' | '\u{fe20}'..='\u{fe2f}')
}

/// A character's advance width, in thousandths of the font size.
fn advance_width(letter: char) -> u32 {
    match letter {
        'i' | 'j' | 'l' | 'I' | 'J' | '\'' => 296,
        ' ' | '.' | ',' | '/' | '\\' | '|' | ':' | ';' | '\u{b7}' => 338,
        'f' | 't' | 'r' | '-' | '(' | ')' | '[' | ']' | '!' => 412,
        's' | 'c' | 'z' | '*' | '_' | '`' | '"' | '?' => 551,
        'v' | 'x' | 'y' | 'k' | 'L' | 'F' => 593,
        'a'..='h' | 'n'..='u' | '0'..='9' | '$' | '{' | '}' | 'E' | 'P' | 'S' | 'T' | 'Y' => 637,
        'A' | 'B' | 'C' | 'K' | 'R' | 'V' | 'X' | 'Z' => 699,
        'w' | 'D' | 'G' | 'H' | 'N' | 'O' | 'Q' | 'U' | '&' => 819,
        '+' | '<' | '=' | '>' | '#' | '^' | '~' | 'M' => 864,
        'm' | 'W' | '%' | '@' | '\u{2026}' => 1000,
        mark if is_combining_mark(mark) => 0,
        other => non_ascii_advance(other),
    }
}

/// The width of a non-ASCII character, estimated as the widest common character of its script.
fn non_ascii_advance(letter: char) -> u32 {
    match u32::from(letter) {
        0xa0..=0x2af => 820,
        0x370..=0x58f => 900,
        0x590..=0x8ff => 800,
        0x900..=0x10ff => 1100,
        0x1100..=0x2fff => 1050,
        0x3000..=0xd7ff | 0xff00..=0xffef => 1020,
        0xfdf0..=0xfdff => 6000,
        0x12000..=0x123ff => 3000,
        0x1f000.. => 1400,
        _ => 1300,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_text_is_truncated_with_an_ellipsis() {
        assert_eq!(name("app"), "app");
        assert_eq!(name(&"a".repeat(40)).chars().count(), 40);
        let truncated = name(&"a".repeat(4000));
        assert_eq!(truncated.chars().count(), 40);
        assert!(truncated.ends_with('\u{2026}'));
    }

    #[test]
    fn invisible_characters_are_removed() {
        assert_eq!(name("a\u{202e}b\u{0}c\nd  e "), "abc d e");
        assert_eq!(name("e\u{301}\u{301}\u{301}\u{301}"), "e\u{301}\u{301}");
        assert_eq!(name("\u{200b}\u{200b}"), "");
        assert_eq!([" a", "a  b", "a \u{d7} b "].map(name), ["a", "a b", "a \u{d7} b"]);
    }

    #[test]
    fn text_is_truncated_to_fit_its_width() {
        let truncated = Face::Name.fit("a very long name of a node", 80.0);
        assert!(Face::Name.width(&truncated) <= 80.0);
        assert!(truncated.ends_with('\u{2026}'));
        assert_eq!(Face::Name.fit("app", 80.0), "app");
        assert_eq!(Face::Name.fit("app", 1.0), "");
    }
}
