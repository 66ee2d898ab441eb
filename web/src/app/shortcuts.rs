//! Keyboard shortcuts. One table drives both dispatch and the help dialog.

use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Command {
    Play,
    /// Step to the next or previous beat or event.
    Event {
        forward: bool,
    },
    /// Jump to the next or previous cue or fault.
    Cue {
        forward: bool,
    },
    /// Jump to the start of the run.
    Start,
    /// Jump to the end of the run.
    End,
    /// Focus the control with this zero-based index.
    Control(u32),
    /// Pin or unpin the run.
    Compare,
    Share,
    /// Open the gallery.
    Labs,
    Help,
    /// Clear the selection.
    Deselect,
    /// Remove the selected node or call.
    Remove,
    /// Zoom the time range.
    Zoom {
        zoom_in: bool,
    },
    /// Pan the time range.
    Pan {
        forward: bool,
    },
    /// Show the whole run.
    Whole,
    Undo,
    Redo,
}

impl Command {
    /// True if an embed handles this command. It leaves other keys to the host page, which may be a slide deck that needs the arrow keys.
    pub(crate) fn works_in_embeds(self) -> bool {
        let is_standalone =
            !crate::browser::host::property("inElement").is_some_and(|flag| flag.is_truthy());
        match self {
            Self::Play | Self::Cue { .. } | Self::Control(_) | Self::Undo | Self::Redo => true,
            Self::Share | Self::Labs | Self::Help | Self::Remove => false,
            _ => is_standalone,
        }
    }
}

/// A shortcut and its row in the help dialog.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Binding {
    /// The key names that the help dialog shows.
    pub keys: &'static str,
    pub description: &'static str,
    matcher: fn(&KeyPress) -> Option<Command>,
}

/// A key that was pressed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct KeyPress {
    /// The value of `KeyboardEvent.key`.
    pub key: String,
    /// True if Shift was held.
    pub shift: bool,
    /// True if Ctrl or Cmd was held.
    pub control: bool,
}

/// All global shortcuts.
pub(crate) const BINDINGS: &[Binding] = &[
    Binding {
        keys: "Space",
        description: "Play or pause",
        matcher: |press| press.match_plain_key(" ", Command::Play),
    },
    Binding {
        keys: "Left, Right",
        description: "Go to the previous or next numbered clause, or else message or event",
        matcher: |press| press.arrow_direction(false).map(|forward| Command::Event { forward }),
    },
    Binding {
        keys: "Shift + Left, Right",
        description: "Go to the previous or next fault or key moment",
        matcher: |press| press.arrow_direction(true).map(|forward| Command::Cue { forward }),
    },
    Binding {
        keys: "Home",
        description: "Go to the start of the run",
        matcher: |press| press.match_plain_key("Home", Command::Start),
    },
    Binding {
        keys: "End",
        description: "Go to the end of the run",
        matcher: |press| press.match_plain_key("End", Command::End),
    },
    Binding {
        keys: "1 to 9",
        description: "Focus the lab's first to ninth control, according to the digit pressed",
        matcher: |press| press.digit_index().map(Command::Control),
    },
    Binding {
        keys: "C",
        description: "Compare two designs, or stop comparing",
        matcher: |press| press.match_plain_key("c", Command::Compare),
    },
    Binding {
        keys: "S",
        description: "Open the Share dialog",
        matcher: |press| press.match_plain_key("s", Command::Share),
    },
    Binding {
        keys: "G",
        description: "Open the list of labs",
        matcher: |press| press.match_plain_key("g", Command::Labs),
    },
    Binding {
        keys: "?",
        description: "Open this help",
        matcher: |press| (press.key == "?" && !press.control).then_some(Command::Help),
    },
    Binding {
        keys: "Esc",
        description: "Close the dialog or clear the selection",
        matcher: |press| press.match_plain_key("Escape", Command::Deselect),
    },
    Binding {
        keys: "Delete",
        description: "In the workspace: remove the selected node or call",
        matcher: |press| press.match_plain_key("Delete", Command::Remove),
    },
    Binding {
        keys: "+, \u{2212}",
        description: "Operations and space-time diagram: zoom in or out",
        matcher: |press| press.zoom_direction().map(|zoom_in| Command::Zoom { zoom_in }),
    },
    Binding {
        keys: "Comma, period",
        description: "Operations and space-time diagram: pan earlier or later",
        matcher: |press| press.pan_direction().map(|forward| Command::Pan { forward }),
    },
    Binding {
        keys: "0",
        description: "Operations and space-time diagram: show the whole run",
        matcher: |press| press.match_plain_key("0", Command::Whole),
    },
    Binding {
        keys: "Ctrl + Z",
        description: "Undo",
        matcher: |press| press.is_undo_key(false).then_some(Command::Undo),
    },
    Binding {
        keys: "Ctrl + Shift + Z",
        description: "Redo",
        matcher: |press| press.is_undo_key(true).then_some(Command::Redo),
    },
];

impl KeyPress {
    /// Reads a key press from an event; `None` if the focused element or the browser handles the key.
    pub(crate) fn read(event: &KeyboardEvent) -> Option<Self> {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_inside = |selector: &str| {
            let ancestor = target.as_ref().and_then(|target| target.closest(selector).ok());
            ancestor.flatten().is_some()
        };
        let has_ctrl_or_meta = event.ctrl_key() || event.meta_key();
        // Ctrl + Z still applies in sliders, checkboxes and menus, because only text fields have their own undo.
        let is_typing = is_inside(
            "dialog:modal, textarea, [contenteditable], input:not([type=range], [type=checkbox], [type=radio])",
        ) || !has_ctrl_or_meta && is_inside("input, select");
        let activates_button = event.key() == " " && is_inside("button, a, summary, [role=button]");
        let is_handled =
            event.default_prevented() || event.alt_key() || is_typing || activates_button;
        (!is_handled).then(|| Self {
            key: event.key(),
            shift: event.shift_key(),
            control: has_ctrl_or_meta,
        })
    }

    pub(crate) fn command(&self) -> Option<Command> {
        BINDINGS.iter().find_map(|binding| (binding.matcher)(self))
    }

    fn match_plain_key(&self, key: &str, command: Command) -> Option<Command> {
        (self.key == key && !self.shift && !self.control).then_some(command)
    }

    fn arrow_direction(&self, shift: bool) -> Option<bool> {
        let forward = match self.key.as_str() {
            "ArrowRight" => true,
            "ArrowLeft" => false,
            _ => return None,
        };
        (self.shift == shift && !self.control).then_some(forward)
    }

    fn digit_index(&self) -> Option<u32> {
        let digit = self.key.parse::<u32>().ok().filter(|_| !self.control)?;
        (1..=9).contains(&digit).then(|| digit - 1)
    }

    /// Matches a zoom key: true to zoom in, false to zoom out. Shift is ignored, because some keyboard layouts need it for `+`.
    fn zoom_direction(&self) -> Option<bool> {
        let zoom_in = match self.key.as_str() {
            "+" | "=" => true,
            "-" => false,
            _ => return None,
        };
        (!self.control).then_some(zoom_in)
    }

    fn pan_direction(&self) -> Option<bool> {
        let forward = match self.key.as_str() {
            "." => true,
            "," => false,
            _ => return None,
        };
        (!self.shift && !self.control).then_some(forward)
    }

    fn is_undo_key(&self, shift: bool) -> bool {
        self.control && self.shift == shift && self.key.eq_ignore_ascii_case("z")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command_for_key(key: &str, shift: bool, control: bool) -> Option<Command> {
        let key = key.to_owned();
        KeyPress { key, shift, control }.command()
    }

    #[test]
    fn shortcuts_map_to_their_documented_commands() {
        assert_eq!(command_for_key(" ", false, false), Some(Command::Play));
        assert_eq!(
            command_for_key("ArrowLeft", false, false),
            Some(Command::Event { forward: false })
        );
        assert_eq!(
            command_for_key("ArrowRight", true, false),
            Some(Command::Cue { forward: true })
        );
        assert_eq!(command_for_key("3", false, false), Some(Command::Control(2)));
        assert_eq!(command_for_key("z", false, true), Some(Command::Undo));
        assert_eq!(command_for_key("Z", true, true), Some(Command::Redo));
        assert_eq!(command_for_key("?", true, false), Some(Command::Help));
        assert_eq!(command_for_key("+", true, false), Some(Command::Zoom { zoom_in: true }));
        assert_eq!(command_for_key(",", false, false), Some(Command::Pan { forward: false }));
        assert_eq!(command_for_key("0", false, false), Some(Command::Whole));
    }

    #[test]
    fn browser_shortcuts_are_not_intercepted() {
        for key in ["s", "c", "g", "1", "ArrowLeft", "Home"] {
            assert_eq!(command_for_key(key, false, true), None, "Ctrl + {key}");
        }
        assert_eq!(command_for_key("0", false, true), None);
        assert_eq!(command_for_key("+", false, true), None);
        assert_eq!(command_for_key("Tab", false, false), None);
    }
}
