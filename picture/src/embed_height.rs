//! The height that a design adds to an embed. Its host reserves that, so that the text below never moves.

/// The size for which a figure in a text column is drawn, in pixels.
pub const FIGURE_SIZE: (f64, f64) = (680.0, 300.0);

/// An embed of the usual height has one row of tiles, one row of sliders, and this many pixels for its figure.
const FIGURE_ROOM: f64 = 190.0;

const TILES_PER_ROW: usize = 3;
const TILE_ROW_HEIGHT: usize = 84;
const SLIDERS_PER_ROW: usize = 4;
const SLIDER_ROW_HEIGHT: usize = 70;

/// The pixels that an embed needs beyond its usual height, for so many tiles and sliders and a figure of this height.
pub fn extra_height(tiles: usize, sliders: usize, figure_height: f64) -> usize {
    let height = tiles.saturating_sub(1) / TILES_PER_ROW * TILE_ROW_HEIGHT
        + sliders.saturating_sub(1) / SLIDERS_PER_ROW * SLIDER_ROW_HEIGHT
        + (figure_height - FIGURE_ROOM).max(0.0).ceil() as usize;
    height.next_multiple_of(10)
}
