//! Link previews: the PNG that chat and social sites show for a shared page, and the tags that point to it.

use std::env::{self, VarError};

use netsplit_picture::svg;
use netsplit_picture::theme::Theme;
use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree, fontdb};

use crate::lab::{Lab, WIDE};
use crate::markup::escaped;

const WIDTH: u32 = 1200;
const HEIGHT: u32 = 630;
const VARIABLE: &str = "NETSPLIT_SITE_URL";

/// The public address of the site, with a trailing slash, if it is known.
#[derive(Debug, Default)]
pub(crate) struct SiteUrl(Option<String>);

impl SiteUrl {
    /// Reads `NETSPLIT_SITE_URL`. An empty value counts as unset, because CI passes undefined variables that way.
    pub(crate) fn from_environment() -> Result<Self, String> {
        match env::var(VARIABLE) {
            Err(VarError::NotPresent) => Ok(Self(None)),
            Err(VarError::NotUnicode(text)) => Self::parse(&text.to_string_lossy()),
            Ok(text) if text.is_empty() => Ok(Self(None)),
            Ok(text) => Self::parse(&text),
        }
    }

    fn parse(text: &str) -> Result<Self, String> {
        let rest = text
            .strip_prefix("https://")
            .or_else(|| text.strip_prefix("http://"));
        let is_allowed =
            |letter: char| letter.is_ascii_alphanumeric() || "-._~:/%[]+".contains(letter);
        let is_valid = rest.is_some_and(|rest| {
            rest.starts_with(|first: char| first.is_ascii_alphanumeric() || first == '[')
                && rest.chars().all(is_allowed)
        });
        if is_valid {
            Ok(Self(Some(format!("{}/", text.trim_end_matches('/')))))
        } else {
            Err(format!(
                "{VARIABLE}: expected an http or https URL without a query or fragment, found {text:?}; \
                 use a value such as https://example.org/netsplit/"
            ))
        }
    }

    /// The preview tags of the page at `path`. A relative image address resolves against the page's base, the site root.
    pub(crate) fn tags(&self, path: &str, lab: &Lab) -> String {
        let root = self.0.as_deref().unwrap_or_default();
        let (id, title) = (&lab.listed.id, escaped(&lab.listed.title));
        let url = self.0.as_ref().map_or_else(String::new, |root| {
            format!("\n  <meta property=\"og:url\" content=\"{root}{path}\">")
        });
        format!(
            r#"{url}
  <meta property="og:image" content="{root}labs/{id}.png">
  <meta property="og:image:width" content="{WIDTH}">
  <meta property="og:image:height" content="{HEIGHT}">
  <meta property="og:image:alt" content="{title}">
  <meta name="twitter:card" content="summary_large_image">"#
        )
    }
}

/// Renders previews with a bundled font, so that they do not depend on the fonts of the build machine.
pub(crate) struct Renderer(FontdbResolver);

impl Renderer {
    pub(crate) fn new() -> Self {
        Self(FontdbResolver::new(|| {
            // The condensed faces are about as wide as the system fonts that the figures are laid out for.
            let mut fonts = fontdb::Database::new();
            fonts.load_font_data(dejavu::sans_condensed::regular().to_vec());
            fonts.load_font_data(dejavu::sans_condensed::bold().to_vec());
            let family = fonts
                .faces()
                .find_map(|face| face.families.first().cloned());
            if let Some((family, _)) = family {
                // Every unknown family falls back to the serif family.
                fonts.set_serif_family(family);
            }
            fonts
        }))
    }

    /// A lab's title and figure as a PNG.
    pub(crate) fn png(&self, lab: &Lab) -> Result<Vec<u8>, String> {
        let encoded = self.render(lab)?.encode_png();
        encoded.map_err(|cause| format!("preview of {}: {cause}", lab.listed.id))
    }

    fn render(&self, lab: &Lab) -> Result<Pixmap, String> {
        let resolvers = Resolvers {
            font: &self.0,
            ..Resolvers::default()
        };
        let tree = Tree::from_str(&card(lab), &Options::default(), &resolvers)
            .map_err(|cause| format!("preview of {}: {cause}", lab.listed.id))?;
        let mut pixels = Pixmap::new(WIDTH, HEIGHT).ok_or("cannot allocate the preview image")?;
        resvg::render(&tree, Transform::default(), &mut pixels.as_mut());
        Ok(pixels)
    }
}

/// The preview as SVG. The figure's style sheet also colours the background.
fn card(lab: &Lab) -> String {
    let title = &lab.listed.title;
    let size = (1900 / title.chars().count().max(1)).min(42);
    let figure = lab.fitted(WIDE, |scene| svg::standalone(scene, Theme::Light));
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}">
<rect class="p-ground" width="{WIDTH}" height="{HEIGHT}"/><rect width="{WIDTH}" height="8" fill="#1f5fbf"/>
<text x="56" y="54" font-size="22" font-weight="700" fill="#1f5fbf">Netsplit</text>
<text x="56" y="102" font-size="{size}" font-weight="700" fill="#1b1f26">{}</text>
<g transform="translate(56 130) scale(1.6)">{figure}</g></svg>"##,
        escaped(title)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_core::presets;

    #[test]
    fn the_site_url_makes_addresses_absolute() {
        let lab = Lab::of(&presets::first()).unwrap();
        let site = SiteUrl::parse("https://example.org/netsplit").unwrap();
        let tags = site.tags("labs/start/", &lab);
        assert!(tags.contains("og:url\" content=\"https://example.org/netsplit/labs/start/\""));
        assert!(tags.contains("content=\"https://example.org/netsplit/labs/start.png\""));
        let relative = SiteUrl::default().tags("", &lab);
        assert!(relative.contains("content=\"labs/start.png\"") && !relative.contains("og:url"));
    }

    #[test]
    fn a_malformed_site_url_is_refused() {
        for text in [
            "example.org",
            "https://",
            "https:///a",
            "https://a/?b",
            "https://a/\"",
            "ftp://a",
        ] {
            let error = SiteUrl::parse(text).unwrap_err();
            assert!(error.starts_with("NETSPLIT_SITE_URL: expected"), "{error}");
        }
    }

    #[test]
    fn the_title_and_the_figure_are_rendered() {
        let lab = Lab::of(&presets::first()).unwrap();
        let image = Renderer::new().render(&lab).unwrap();
        let dark = |top: usize, bottom: usize| {
            let rows = &image.pixels()[top * 1200..bottom * 1200];
            rows.iter().filter(|pixel| pixel.blue() < 100).count()
        };
        assert!(dark(65, 115) > 1000, "the title is missing");
        assert!(dark(130, 630) > 200, "the figure is missing");
        assert!(image.pixels().iter().all(|pixel| pixel.alpha() == u8::MAX));
    }
}
