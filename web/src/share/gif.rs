//! Encodes animated GIFs.

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};
use netsplit_base::collections::SortedMap;
use netsplit_base::sort;

/// Pixels are RGBA.
const BYTES_PER_PIXEL: usize = 4;

/// Palette size, excluding the transparent entry.
const MAX_COLOURS: usize = 255;

/// Palette index of the transparent entry.
const TRANSPARENT_INDEX: u8 = 255;

/// Red, green and blue.
type Colour = [u8; 3];

/// Half-open ranges of columns and rows.
type Region = [(usize, usize); 2];

/// A GIF encoder that stores only the changed pixels of each frame.
pub(crate) struct GifWriter {
    encoder: Encoder<Vec<u8>>,
    previous_pixels: Vec<u8>,
    width: usize,
}

impl GifWriter {
    /// Starts an empty, looping animation.
    ///
    /// # Errors
    /// Propagates encoder errors.
    pub(crate) fn new(width: u16, height: u16) -> Result<Self, EncodingError> {
        let mut encoder = Encoder::new(Vec::new(), width, height, &[])?;
        encoder.set_repeat(Repeat::Infinite)?;
        Ok(Self { encoder, previous_pixels: Vec::new(), width: width.into() })
    }

    /// Adds a frame of row-major RGBA pixels, with its delay in hundredths of a second.
    ///
    /// # Errors
    /// Propagates encoder errors.
    pub(crate) fn add_frame(
        &mut self,
        pixels: Vec<u8>,
        delay_centiseconds: u16,
    ) -> Result<(), EncodingError> {
        let [columns, rows] = self.changed_region(&pixels);
        let coordinates = (rows.0..rows.1)
            .flat_map(|row| (columns.0..columns.1).map(move |column| (row, column)));
        let offsets =
            coordinates.map(|(row, column)| (row * self.width + column) * BYTES_PER_PIXEL);
        // Unchanged pixels are transparent, so that the previous frame shows through.
        let changed_colours = offsets.map(|offset| {
            let pixel = &pixels[offset..offset + BYTES_PER_PIXEL];
            let is_same = self.previous_pixels.get(offset..offset + BYTES_PER_PIXEL) == Some(pixel);
            (!is_same).then(|| [pixel[0], pixel[1], pixel[2]])
        });
        let (buffer, palette) = quantize(&changed_colours.collect::<Vec<_>>());
        self.encoder.write_frame(&Frame {
            left: columns.0 as u16,
            top: rows.0 as u16,
            width: (columns.1 - columns.0) as u16,
            height: (rows.1 - rows.0) as u16,
            delay: delay_centiseconds,
            dispose: DisposalMethod::Keep,
            transparent: Some(TRANSPARENT_INDEX),
            palette: Some(palette),
            buffer: buffer.into(),
            ..Frame::default()
        })?;
        self.previous_pixels = pixels;
        Ok(())
    }

    /// The bounding box of the changed pixels; a single pixel if none changed.
    fn changed_region(&self, pixels: &[u8]) -> Region {
        if self.previous_pixels.is_empty() {
            let height = pixels.len() / BYTES_PER_PIXEL / self.width;
            return [(0, self.width), (0, height)];
        }
        let row_bytes = self.width * BYTES_PER_PIXEL;
        let rows = pixels.chunks_exact(row_bytes).zip(self.previous_pixels.chunks_exact(row_bytes));
        // Most rows are unchanged, and comparing a whole row is much faster.
        let rows = rows.enumerate().filter(|(_, (current, previous))| current != previous);
        let changed_points = rows.flat_map(|(y, (current, previous))| {
            let pixel_pairs = current
                .as_chunks::<BYTES_PER_PIXEL>()
                .0
                .iter()
                .zip(previous.as_chunks::<BYTES_PER_PIXEL>().0);
            let differing =
                pixel_pairs.enumerate().filter(|(_, (current, previous))| current != previous);
            differing.map(move |(x, _)| [x, y])
        });
        let bounding_box = changed_points.fold(None, |region: Option<Region>, [x, y]| {
            let [columns, rows] = region.unwrap_or([(x, x + 1), (y, y + 1)]);
            let extend_range = |(from, to): (usize, usize), at| (from.min(at), to.max(at + 1));
            Some([extend_range(columns, x), extend_range(rows, y)])
        });
        bounding_box.unwrap_or([(0, 1), (0, 1)])
    }

    /// Returns the encoded file.
    ///
    /// # Errors
    /// Propagates encoder errors.
    pub(crate) fn finish(self) -> Result<Vec<u8>, EncodingError> {
        self.encoder.into_inner()
    }
}

/// Returns palette indices and a palette of the most frequent colours. Other colours map to the nearest entry.
fn quantize(pixels: &[Option<Colour>]) -> (Vec<u8>, Vec<u8>) {
    let mut counts: SortedMap<Colour, usize> = SortedMap::new();
    for colour in pixels.iter().flatten() {
        *counts.entry(*colour).or_default() += 1;
    }
    let mut frequent_colours: Vec<_> =
        counts.iter().map(|(colour, count)| (*colour, *count)).collect();
    sort::by_key(&mut frequent_colours, |(_, count)| usize::MAX - count);
    frequent_colours.truncate(MAX_COLOURS);
    let nearest = |colour: Colour| {
        let distance_to = |(index, (other, _)): (usize, &(Colour, usize))| {
            let channel_deltas = colour
                .iter()
                .zip(other)
                .map(|(channel, other)| u32::from(channel.abs_diff(*other)));
            (channel_deltas.map(|delta| delta * delta).sum::<u32>(), index as u8)
        };
        frequent_colours.iter().enumerate().map(distance_to).min()
    };
    let index_by_colour: SortedMap<Colour, u8> =
        counts.keys().filter_map(|colour| Some((*colour, nearest(*colour)?.1))).collect();
    let palette_index =
        |pixel: &Option<Colour>| pixel.map_or(TRANSPARENT_INDEX, |colour| index_by_colour[&colour]);
    let mut palette = frequent_colours.iter().flat_map(|(colour, _)| *colour).collect::<Vec<_>>();
    palette.resize((MAX_COLOURS + 1) * 3, 0);
    (pixels.iter().map(palette_index).collect(), palette)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: (usize, usize) = (5, 4);

    /// A white picture with a red pixel.
    fn red_pixel_frame(at: (usize, usize)) -> Vec<u8> {
        let mut pixels = vec![255; SIZE.0 * SIZE.1 * BYTES_PER_PIXEL];
        let offset = (at.1 * SIZE.0 + at.0) * BYTES_PER_PIXEL;
        pixels[offset..offset + BYTES_PER_PIXEL].copy_from_slice(&[200, 10, 10, 255]);
        pixels
    }

    #[test]
    fn gif_frames_round_trip() {
        let frames = [red_pixel_frame((1, 1)), red_pixel_frame((3, 2)), red_pixel_frame((3, 2))];
        let mut writer = GifWriter::new(SIZE.0 as u16, SIZE.1 as u16).expect("it is in memory");
        for pixels in &frames {
            writer.add_frame(pixels.clone(), 10).expect("it is in memory");
        }
        let file = writer.finish().expect("it is in memory");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let mut animation = options.read_info(&file[..]).expect("it is a GIF");
        let mut canvas = vec![0; SIZE.0 * SIZE.1 * BYTES_PER_PIXEL];
        for (number, pixels) in frames.iter().enumerate() {
            let frame = animation.read_next_frame().expect("it is whole");
            let frame = frame.expect("every picture is there");
            if number == 1 {
                let region = (frame.left, frame.top, frame.width, frame.height);
                assert_eq!(region, (1, 1, 3, 2), "only what changed is kept");
            }
            for (index, pixel) in frame.buffer.as_chunks::<BYTES_PER_PIXEL>().0.iter().enumerate() {
                let (x, y) = (index % usize::from(frame.width), index / usize::from(frame.width));
                let canvas_index =
                    (y + usize::from(frame.top)) * SIZE.0 + x + usize::from(frame.left);
                if pixel[3] > 0 {
                    canvas[canvas_index * BYTES_PER_PIXEL..(canvas_index + 1) * BYTES_PER_PIXEL]
                        .copy_from_slice(pixel);
                }
            }
            assert_eq!(&canvas, pixels, "picture {number}");
        }
    }
}
