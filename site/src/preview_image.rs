//! The PNG that chat and social sites show for a shared page.

use std::path::Path;

use netsplit_picture::svg::escape_html;
use netsplit_picture::theme::Theme;
use netsplit_picture::{png, svg};

use crate::lab::{Lab, WIDE_SIZE};
use crate::preview::{HEIGHT, WIDTH};
use crate::write_file;

/// Writes `<id>.png` for every lab.
pub(crate) fn write(folder: &Path, labs: &[Lab]) -> Result<(), String> {
    let write_lab = |_, lab: &Lab| {
        let file = folder.join(format!("{}.png", lab.gallery_entry.id));
        let image = png::from_svg(&preview_svg(lab));
        write_file(&file, image.map_err(|cause| format!("{}: {cause}", file.display()))?)
    };
    crate::progress::run_step("Drawing the link previews", labs, write_lab).map(drop)
}

/// The preview as SVG. The figure's style sheet also colours the background.
fn preview_svg(lab: &Lab) -> String {
    let title = &lab.gallery_entry.title;
    let font_size = (1900 / title.chars().count().max(1)).min(42);
    let figure = lab.fitted_svg(WIDE_SIZE, |scene| svg::standalone(scene, Theme::Light));
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}">
<rect class="p-ground" width="{WIDTH}" height="{HEIGHT}"/><rect width="{WIDTH}" height="8" fill="#1f5fbf"/>
<text x="56" y="54" font-size="22" font-weight="700" fill="#1f5fbf">Netsplit</text>
<text x="56" y="102" font-size="{font_size}" font-weight="700" fill="#1b1f26">{}</text>
<g transform="translate(56 130) scale(1.6)">{figure}</g></svg>"##,
        escape_html(title)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_labs::presets;

    #[test]
    fn the_title_and_the_figure_are_rendered() {
        let lab = Lab::of(&presets::first()).unwrap();
        let image = png::rasterize(&preview_svg(&lab)).unwrap();
        let dark_pixels = |top: usize, bottom: usize| {
            let rows = &image.pixels()[top * 1200..bottom * 1200];
            rows.iter().filter(|pixel| pixel.blue() < 100).count()
        };
        assert!(dark_pixels(65, 115) > 1000, "the title is missing");
        assert!(dark_pixels(130, 630) > 200, "the figure is missing");
        assert!(image.pixels().iter().all(|pixel| pixel.alpha() == u8::MAX));
    }
}
