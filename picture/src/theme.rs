//! The two themes, read from the style sheet itself so that no colour is written twice.

use crate::STYLE;

/// The comment that separates the variables from the classes in the style sheet.
const CLASSES_MARKER: &str = "/* Shapes. */";

/// A colour theme.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Theme {
    /// Dark text on a light background.
    Light,
    /// Light text on a dark background.
    Dark,
}

impl Theme {
    /// The theme's CSS selector.
    fn selector(self) -> &'static str {
        match self {
            Self::Light => ":root {",
            Self::Dark => ":root[data-theme=dark] {",
        }
    }

    /// The theme's CSS variables as `(name, value)` pairs, in style sheet order.
    pub fn variables(self) -> Vec<(&'static str, &'static str)> {
        let rule = STYLE.split_once(self.selector()).map_or("", |(_, r)| r);
        let body = rule.split('}').next().unwrap_or_default();
        body.split(';')
            .filter_map(|declaration| declaration.split_once(':'))
            .map(|(name, value)| (name.trim(), value.trim()))
            .filter(|(name, _)| name.starts_with("--"))
            .collect()
    }
}

/// The style sheet's rules, with every CSS variable replaced by its value in `theme`.
pub fn resolved(theme: Theme) -> String {
    let classes = STYLE.split_once(CLASSES_MARKER).map_or(STYLE, |(_, rest)| rest);
    let mut text = classes.trim().to_owned();
    for (name, value) in theme.variables() {
        text = text.replace(&format!("var({name})"), value);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Relative luminance of a colour written `#rrggbb`, as WCAG defines it.
    fn luminance(color: &str) -> f64 {
        let channel = |at: usize| {
            let byte = u8::from_str_radix(&color[at..at + 2], 16).unwrap();
            let intensity = f64::from(byte) / 255.0;
            if intensity <= 0.040_45 {
                intensity / 12.92
            } else {
                libm::pow((intensity + 0.055) / 1.055, 2.4)
            }
        };
        0.2126 * channel(1) + 0.7152 * channel(3) + 0.0722 * channel(5)
    }

    fn contrast(theme: Theme, foreground: &str, background: &str) -> f64 {
        let luminance_of = |name: &str| {
            let variables = theme.variables();
            let variable = variables.iter().find(|(key, _)| *key == name);
            luminance(variable.unwrap_or_else(|| panic!("{name} is missing")).1)
        };
        let (a, b) = (luminance_of(foreground), luminance_of(background));
        (a.max(b) + 0.05) / (a.min(b) + 0.05)
    }

    #[test]
    fn text_can_be_read_in_both_themes() {
        let backgrounds = ["--bg", "--panel", "--grid"];
        let mut pairs: Vec<(&str, &str)> = Vec::new();
        for text in ["--ink", "--soft", "--faint", "--again", "--net", "--olive"] {
            pairs.extend(backgrounds.map(|background| (text, background)));
        }
        for (text, tint) in [
            ("--accent", "--accent-soft"),
            ("--ok", "--ok-soft"),
            ("--warn", "--warn-soft"),
            ("--bad", "--bad-soft"),
        ] {
            pairs.extend([(text, "--bg"), (text, "--panel"), (text, tint)]);
            pairs.push(("--ink", tint));
        }
        for theme in [Theme::Light, Theme::Dark] {
            for (text, background) in &pairs {
                let ratio = contrast(theme, text, background);
                assert!(ratio >= 4.5, "{theme:?}: {text} on {background} is {ratio:.2}");
            }
        }
    }

    #[test]
    fn lines_can_be_seen_in_both_themes() {
        for theme in [Theme::Light, Theme::Dark] {
            for line in ["--s1", "--s2", "--s3", "--s4", "--s5", "--s6"] {
                let ratio = contrast(theme, line, "--panel");
                assert!(ratio >= 3.0, "{theme:?}: {line} is {ratio:.2}");
            }
        }
    }

    #[test]
    fn the_dark_colours_are_the_same_in_both_rules() {
        let media = STYLE.split_once(":root:not([data-theme=light]) {").unwrap();
        let body = media.1.split('}').next().unwrap();
        for (name, value) in Theme::Dark.variables() {
            assert!(body.contains(&format!("{name}: {value};")), "{name}");
        }
    }
}
