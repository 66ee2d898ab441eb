//! Prose for the standard output. On a terminal it is wrapped, and coloured unless `NO_COLOR` is set.

use console::{Style, Term};
use netsplit_base::summary::CheckOutcome;
use textwrap::{Options, WordSeparator, WordSplitter};

use crate::embedded;
use crate::output::{sanitize, sanitize_line};

/// Longer lines are hard to read, however wide the terminal is.
pub(crate) const MAX_WIDTH: usize = 120;

/// Keeps two words on one line. It is printed as a plain space.
const NO_BREAK_SPACE: &str = "\u{a0}";

/// The emphasis of a label.
#[derive(Clone, Copy)]
pub(crate) enum Tone {
    Plain,
    Strong,
    Good,
    Bad,
    Warning,
}

impl Tone {
    pub(crate) fn of(holds: CheckOutcome) -> Self {
        match holds {
            CheckOutcome::Yes => Self::Good,
            CheckOutcome::No => Self::Bad,
            CheckOutcome::Undecided => Self::Warning,
        }
    }

    fn style(self) -> Style {
        match self {
            Self::Plain => Style::new(),
            Self::Strong => Style::new().bold(),
            Self::Good => Style::new().green(),
            Self::Bad => Style::new().red().bold(),
            Self::Warning => Style::new().yellow(),
        }
    }
}

/// Builds the text. Every argument is sanitized, so only this type emits escape sequences.
#[derive(Default)]
pub(crate) struct Terminal {
    /// `None` for a file or a pipe, where a paragraph stays on one line.
    width: Option<usize>,
    has_colour: bool,
    text: String,
    /// The lines that wrapping has added.
    continuation_count: usize,
    is_dense: bool,
}

impl Terminal {
    pub(crate) fn for_stdout() -> Self {
        let stdout = Term::stdout();
        let is_terminal = stdout.is_term() && embedded::with_streams(|_| ()).is_none();
        let forbids_colour = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        Self {
            width: is_terminal.then(|| usize::from(stdout.size().1).min(MAX_WIDTH)),
            has_colour: is_terminal && !forbids_colour && console::colors_enabled(),
            ..Self::default()
        }
    }

    /// Wraps the text for a file or a pipe too.
    pub(crate) fn wrapped(self) -> Self {
        Self { width: self.width.or(Some(MAX_WIDTH)), ..self }
    }

    /// Leaves out the blank lines between groups, if `is_dense`.
    pub(crate) fn dense(self, is_dense: bool) -> Self {
        Self { is_dense, ..self }
    }

    /// The number of lines before wrapping, which is the same for every terminal.
    pub(crate) fn line_count(&self) -> usize {
        self.text.lines().count() - self.continuation_count
    }

    /// Adds a label and its text. Further lines are indented to the start of the text.
    pub(crate) fn paragraph(&mut self, indent: &str, tone: Tone, label: &str, text: &str) {
        let label = sanitize_line(label);
        let styled_label = tone.style().force_styling(self.has_colour).apply_to(&label);
        let lead = format!("{indent}{styled_label}");
        self.wrap(&lead, &sanitize_line(text));
    }

    /// Adds items side by side. An item is never split between lines.
    pub(crate) fn items(&mut self, indent: &str, items: &[String]) {
        let items = items.iter().map(|item| sanitize_line(item).replace(' ', NO_BREAK_SPACE));
        self.wrap(indent, &items.collect::<Vec<_>>().join("   "));
    }

    fn wrap(&mut self, lead: &str, text: &str) {
        let Some(width) = self.width.filter(|_| !text.is_empty()) else {
            self.text.extend([lead, &text.replace(NO_BREAK_SPACE, " "), "\n"]);
            return;
        };
        let hanging_indent = " ".repeat(console::measure_text_width(lead).min(width / 4));
        let options = Options::new(width)
            .initial_indent(lead)
            .subsequent_indent(&hanging_indent)
            .word_separator(WordSeparator::AsciiSpace)
            .word_splitter(WordSplitter::NoHyphenation)
            .break_words(false);
        let lines = textwrap::fill(text, options);
        self.continuation_count += lines.matches('\n').count();
        self.text += &lines.replace(NO_BREAK_SPACE, " ");
        self.text.push('\n');
    }

    /// Adds a line that must survive copying, such as a command's arguments.
    pub(crate) fn unwrapped_line(&mut self, line: &str) {
        self.verbatim(&(sanitize_line(line) + "\n"));
    }

    /// Adds text that is already laid out, after at most one blank line.
    pub(crate) fn verbatim(&mut self, text: &str) {
        let text = if self.text.ends_with("\n\n") { text.trim_start_matches('\n') } else { text };
        self.text += &sanitize(text);
    }

    /// Ends a group of lines, if there is one.
    pub(crate) fn blank_line(&mut self) {
        if !self.text.is_empty() && !self.is_dense {
            self.verbatim("\n");
        }
    }

    pub(crate) fn finish(self) -> String {
        self.text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn paragraph(width: Option<usize>, has_colour: bool, text: &str) -> String {
        let mut out = Terminal { width, has_colour, ..Terminal::default() };
        out.paragraph("  ", Tone::Bad, "failed  ", text);
        out.finish()
    }

    #[test]
    fn only_a_terminal_wraps_and_colour_takes_no_room() {
        let text = "nothing-lost fails because a new leader lacks the write";
        assert_eq!(paragraph(None, false, text), format!("  failed  {text}\n"));
        let wrapped =
            "  failed  nothing-lost fails because a\n          new leader lacks the write\n";
        assert_eq!(paragraph(Some(40), false, text), wrapped);
        let coloured = paragraph(Some(40), true, text);
        assert!(coloured.contains("\x1b[31m"), "{coloured}");
        assert_eq!(console::strip_ansi_codes(&coloured), wrapped);
    }

    #[test]
    fn a_number_stays_with_its_unit() {
        let text = "requests time out after 500\u{a0}ms";
        assert_eq!(
            paragraph(Some(38), false, text),
            "  failed  requests time out after\n         500 ms\n"
        );
        assert_eq!(paragraph(None, false, text), "  failed  requests time out after 500 ms\n");
    }

    #[test]
    fn text_cannot_inject_escapes_or_lines() {
        let expected = "  failed  \u{fffd}[2Jgone\u{fffd}passed \u{fffd}\n";
        assert_eq!(paragraph(None, false, "\x1b[2Jgone\npassed \u{202e}"), expected);
    }
}
