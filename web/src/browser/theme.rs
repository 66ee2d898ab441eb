//! The colour theme and its persistence in local storage.

use crate::browser;

/// The colour theme.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Theme {
    /// Follows the system preference.
    #[default]
    Auto,
    /// Dark on light.
    Light,
    /// Light on dark.
    Dark,
}

/// The local storage key.
const STORAGE_KEY: &str = "netsplit.theme";

impl Theme {
    /// The theme's name in links and attributes.
    pub fn name(self) -> &'static str {
        match self {
            Self::Auto => "auto",
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    /// Parses a theme name.
    pub fn named(name: &str) -> Option<Self> {
        [Self::Auto, Self::Light, Self::Dark].into_iter().find(|theme| theme.name() == name)
    }

    /// The next theme in the theme button's cycle.
    #[must_use]
    pub fn next(self) -> Self {
        match self {
            Self::Auto => Self::Light,
            Self::Light => Self::Dark,
            Self::Dark => Self::Auto,
        }
    }

    /// The stored theme, or the default.
    pub fn stored() -> Self {
        let name = browser::storage().and_then(|storage| storage.get_item(STORAGE_KEY).ok()?);
        name.and_then(|name| Self::named(&name)).unwrap_or_default()
    }

    /// Stores the theme, if local storage is available.
    pub fn store(self) {
        if let Some(storage) = browser::storage() {
            let _ = storage.set_item(STORAGE_KEY, self.name());
        }
    }

    /// Applies the theme to the page.
    pub fn show(self) {
        let root = browser::root();
        let _ = match self {
            Self::Auto => root.remove_attribute("data-theme"),
            Self::Light | Self::Dark => root.set_attribute("data-theme", self.name()),
        };
    }
}

/// Returns the URL fragment that makes a lab's image match the page's theme.
pub(crate) fn image_fragment() -> &'static str {
    let is_dark = match browser::root().get_attribute("data-theme") {
        Some(name) => name == Theme::Dark.name(),
        None => browser::matches_media("(prefers-color-scheme: dark)"),
    };
    if is_dark { "#dark" } else { "" }
}
