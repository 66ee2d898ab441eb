//! The moving posters of the labs.

use std::env;
use std::path::Path;

use netsplit_core::block::Block;
use netsplit_core::presets::{self, Preset};
use netsplit_picture::internal::Poster;

use crate::lab::{Lab, NARROW, WIDE};

/// Writes `ID.svg` and `ID.narrow.svg` for each lab, and `ID.home.svg` for the home page. Drawing the frames takes minutes without
/// optimisation, so in other builds than the release only the posters of the first lab move.
pub(crate) fn write(folder: &Path, labs: &[Lab]) -> Result<(), String> {
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let save = |name: &str, files: [(&str, String); 2]| {
        let save = |(ending, text)| crate::save(&folder.join(format!("{name}{ending}")), text);
        files.into_iter().try_for_each(save)
    };
    for (index, (preset, lab)) in presets::all().iter().zip(labs).enumerate() {
        let files = if is_release || index == 0 {
            animated_poster(preset, false)?
        } else {
            [
                (".svg", lab.picture(WIDE)),
                (".narrow.svg", lab.picture(NARROW)),
            ]
        };
        save(preset.id, files)?;
    }
    let first = presets::first();
    save(
        &format!("{}.home", first.id),
        animated_poster(&first, true)?,
    )
}

/// The home page opens its lab without the first fault.
fn animated_poster(preset: &Preset, is_home: bool) -> Result<[(&'static str, String); 2], String> {
    let failed =
        |problem: &dyn std::fmt::Display| format!("the poster of {}: {problem}", preset.id);
    let block =
        Block::parse(&format!("lab: {}", preset.id)).and_then(|block| block.resolve(preset.text));
    let mut block = block.map_err(|errors| failed(&errors[0]))?;
    if is_home {
        let document = &mut block.link.document;
        let faults = document.get("faults").and_then(|faults| faults.as_array());
        let rest = faults.into_iter().flatten().skip(1).cloned().collect();
        document
            .set("faults", rest)
            .map_err(|issue| failed(&issue))?;
    }
    let poster = Poster::of(&block).map_err(|issues| failed(&issues))?;
    poster
        .without_captions()
        .files()
        .map_err(|issue| failed(&issue))
}
