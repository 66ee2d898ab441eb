//! Link previews: the tags that tell chat and social sites which image to show for a shared page.

use std::env::{self, VarError};

use netsplit_picture::svg::escape_html;

use crate::lab::Lab;

pub(crate) const WIDTH: u32 = 1200;
pub(crate) const HEIGHT: u32 = 630;
const SITE_URL_VAR: &str = "NETSPLIT_SITE_URL";

/// The public address of the site, with a trailing slash, if it is known.
#[derive(Debug, Default)]
pub(crate) struct SiteUrl(Option<String>);

impl SiteUrl {
    /// Reads `NETSPLIT_SITE_URL`. An empty value counts as unset, because CI passes undefined variables that way.
    pub(crate) fn from_environment() -> Result<Self, String> {
        match env::var(SITE_URL_VAR) {
            Err(VarError::NotPresent) => Ok(Self(None)),
            Err(VarError::NotUnicode(text)) => Self::parse(&text.to_string_lossy()),
            Ok(text) if text.is_empty() => Ok(Self(None)),
            Ok(text) => Self::parse(&text),
        }
    }

    fn parse(text: &str) -> Result<Self, String> {
        let after_scheme = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        let is_allowed =
            |letter: char| letter.is_ascii_alphanumeric() || "-._~:/%[]+".contains(letter);
        let is_valid = after_scheme.is_some_and(|rest| {
            rest.starts_with(|first: char| first.is_ascii_alphanumeric() || first == '[')
                && rest.chars().all(is_allowed)
        });
        if is_valid {
            Ok(Self(Some(format!("{}/", text.trim_end_matches('/')))))
        } else {
            Err(format!(
                "{SITE_URL_VAR}: expected an http or https URL without a query or fragment, found {text:?}; \
                 use a value such as https://example.org/netsplit/"
            ))
        }
    }

    /// The preview tags of a lab's page. A relative image address resolves against the page's base, the site root.
    ///
    /// There is no `og:url`: a preview would link to that address, and lose the settings of the shared link.
    pub(crate) fn preview_tags(&self, lab: &Lab) -> String {
        let root = self.0.as_deref().unwrap_or_default();
        let id = &lab.gallery_entry.id;
        let title = escape_html(&lab.gallery_entry.title);
        format!(
            r#"
  <meta property="og:image" content="{root}labs/{id}.png">
  <meta property="og:image:width" content="{WIDTH}">
  <meta property="og:image:height" content="{HEIGHT}">
  <meta property="og:image:alt" content="{title}">
  <meta name="twitter:card" content="summary_large_image">"#
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_labs::presets;

    #[test]
    fn the_site_url_makes_addresses_absolute() {
        let lab = Lab::of(&presets::first()).unwrap();
        let site = SiteUrl::parse("https://example.org/netsplit").unwrap();
        let tags = site.preview_tags(&lab);
        assert!(!tags.contains("og:url"));
        assert!(tags.contains("content=\"https://example.org/netsplit/labs/start.png\""));
        let relative_tags = SiteUrl::default().preview_tags(&lab);
        assert!(
            relative_tags.contains("content=\"labs/start.png\"")
                && !relative_tags.contains("og:url")
        );
    }

    #[test]
    fn a_malformed_site_url_is_refused() {
        for text in
            ["example.org", "https://", "https:///a", "https://a/?b", "https://a/\"", "ftp://a"]
        {
            let error = SiteUrl::parse(text).unwrap_err();
            assert!(error.starts_with("NETSPLIT_SITE_URL: expected"), "{error}");
        }
    }
}
