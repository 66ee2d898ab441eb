//! The height of an embed. Its host reserves that, so that the text below never moves. `web/element/layout.js` has the same usual heights.

/// The height of a row of tiles, in pixels.
const TILE_ROW_HEIGHT: usize = 84;

/// The layout of an embed at one width. Lengths are in pixels.
#[derive(Clone, Copy)]
pub struct EmbedLayout {
    /// The size for which the figure is drawn.
    pub figure_size: (f64, f64),
    /// The height with one row of tiles, one row of sliders, and a figure of `figure_room`.
    pub usual_height: usize,
    figure_room: f64,
    tiles_per_row: usize,
    sliders_per_row: usize,
    slider_row_height: usize,
}

impl EmbedLayout {
    /// In a text column.
    pub const COLUMN: Self = Self {
        figure_size: (680.0, 300.0),
        usual_height: 630,
        figure_room: 195.0,
        tiles_per_row: 3,
        sliders_per_row: 4,
        slider_row_height: 70,
    };

    /// On a phone.
    pub const PHONE: Self = Self {
        figure_size: (340.0, 260.0),
        usual_height: 710,
        figure_room: 240.0,
        tiles_per_row: 2,
        sliders_per_row: 2,
        slider_row_height: 70,
    };

    /// The height beyond the usual one, for so many tiles and sliders and a figure of this height.
    pub fn extra_height(&self, tiles: usize, sliders: usize, figure_height: f64) -> usize {
        let height = tiles.saturating_sub(1) / self.tiles_per_row * TILE_ROW_HEIGHT
            + sliders.saturating_sub(1) / self.sliders_per_row * self.slider_row_height
            + (figure_height - self.figure_room).max(0.0).ceil() as usize;
        height.next_multiple_of(10)
    }
}
