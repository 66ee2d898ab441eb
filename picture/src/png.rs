//! Converts an SVG picture to a PNG.

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree, fontdb};

/// Draws a still SVG with one theme as a PNG of the same size. The font is bundled, so the result does not depend on the machine.
///
/// # Errors
/// If the SVG is malformed or too large.
pub fn from_svg(svg: &str) -> Result<Vec<u8>, String> {
    let image = rasterize(svg).and_then(|pixels| pixels.encode_png().map_err(|it| it.to_string()));
    image.map_err(|cause| format!("cannot draw the PNG: {cause}"))
}

/// The pixels of [`from_svg`].
///
/// # Errors
/// If the SVG is malformed or too large.
pub fn rasterize(svg: &str) -> Result<Pixmap, String> {
    let fonts = FontdbResolver::new(bundled_fonts);
    let resolvers = Resolvers { font: &fonts, ..Resolvers::default() };
    let tree =
        Tree::from_str(svg, &Options::default(), &resolvers).map_err(|cause| cause.to_string())?;
    let size = tree.size().to_int_size();
    let mut pixels = Pixmap::new(size.width(), size.height()).ok_or("the picture is too large")?;
    resvg::render(&tree, Transform::default(), &mut pixels.as_mut());
    Ok(pixels)
}

fn bundled_fonts() -> fontdb::Database {
    // The condensed faces are about as wide as the system fonts that the figures are laid out for.
    let mut fonts = fontdb::Database::new();
    fonts.load_font_data(dejavu::sans_condensed::regular().to_vec());
    fonts.load_font_data(dejavu::sans_condensed::bold().to_vec());
    let family = fonts.faces().find_map(|face| face.families.first().cloned());
    if let Some((family, _)) = family {
        // Every unknown family falls back to the serif family.
        fonts.set_serif_family(family);
    }
    fonts
}
