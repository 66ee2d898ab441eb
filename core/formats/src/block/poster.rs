//! The file name of a block's poster. `web/element/poster-name.js` computes the same name without the engine.

use netsplit_engine::ENGINE;

use super::text::dedent;

/// Returns the poster's file name, without extension, given the text of a block and of its lab or `src` file.
///
/// The name is a hash of everything that determines the run, so it never matches an outdated poster.
pub fn poster_name(block: &str, source: &str) -> String {
    hash(&format!("{ENGINE}{}{}", hash(block), hash(source)))
}

/// Hashes `text` with FNV-1a, ignoring the white space that site generators may change.
fn hash(text: &str) -> String {
    let text = dedent(text.trim_start_matches('\u{feff}'));
    let lines = text.lines().map(|line| line.trim_end_matches([' ', '\t']));
    let lines = lines.filter(|line| !line.is_empty());
    let bytes = lines.flat_map(|line| line.bytes().chain(*b"\n"));
    let hash = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)
    });
    format!("{hash:016x}")
}
