//! Pictures of one size as a film: a GIF, which every post, slide and message can show.

use std::collections::BTreeMap;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};
use netsplit_core::sort;

/// Bytes of a pixel: red, green, blue, and how much of it covers what is below.
const PIXEL: usize = 4;

/// Colours that a picture of a film can have, beside the transparent one.
const COLOURS: usize = 255;

/// Index of the transparent one.
const CLEAR: u8 = 255;

/// Red, green and blue.
type Colour = [u8; 3];

/// Columns and rows, each from the first to behind the last.
type Part = [(usize, usize); 2];

/// A film that is made. Of each picture only what changed since the one before is kept.
pub(crate) struct Reel {
    encoder: Encoder<Vec<u8>>,
    before: Vec<u8>,
    width: usize,
}

impl Reel {
    /// A film without pictures, which will begin anew at its end.
    ///
    /// # Errors
    /// None that occur in memory.
    pub(crate) fn new(width: u16, height: u16) -> Result<Self, EncodingError> {
        let mut encoder = Encoder::new(Vec::new(), width, height, &[])?;
        encoder.set_repeat(Repeat::Infinite)?;
        Ok(Self {
            encoder,
            before: Vec::new(),
            width: width.into(),
        })
    }

    /// Adds a picture, row by row, that is seen for so many hundredths of a second.
    ///
    /// # Errors
    /// None that occur in memory.
    pub(crate) fn add(&mut self, pixels: Vec<u8>, hundredths: u16) -> Result<(), EncodingError> {
        let [columns, rows] = self.changed(&pixels);
        let places = (rows.0..rows.1)
            .flat_map(|row| (columns.0..columns.1).map(move |column| (row, column)));
        let places = places.map(|(row, column)| (row * self.width + column) * PIXEL);
        // What is as before is transparent: what is below it stays.
        let shown = places.map(|place| {
            let now = &pixels[place..place + PIXEL];
            let is_same = self.before.get(place..place + PIXEL) == Some(now);
            (!is_same).then(|| [now[0], now[1], now[2]])
        });
        let (buffer, palette) = reduced(&shown.collect::<Vec<_>>());
        self.encoder.write_frame(&Frame {
            left: columns.0 as u16,
            top: rows.0 as u16,
            width: (columns.1 - columns.0) as u16,
            height: (rows.1 - rows.0) as u16,
            delay: hundredths,
            dispose: DisposalMethod::Keep,
            transparent: Some(CLEAR),
            palette: Some(palette),
            buffer: buffer.into(),
            ..Frame::default()
        })?;
        self.before = pixels;
        Ok(())
    }

    /// The part in which a picture differs from the one before; one pixel if it does not.
    fn changed(&self, pixels: &[u8]) -> Part {
        if self.before.is_empty() {
            let height = pixels.len() / PIXEL / self.width;
            return [(0, self.width), (0, height)];
        }
        let row = self.width * PIXEL;
        let rows = pixels.chunks_exact(row).zip(self.before.chunks_exact(row));
        // Most rows are unchanged, and comparing a whole row is much faster.
        let rows = rows.enumerate().filter(|(_, (now, then))| now != then);
        let places = rows.flat_map(|(y, (now, then))| {
            let all = now.chunks_exact(PIXEL).zip(then.chunks_exact(PIXEL));
            let differing = all.enumerate().filter(|(_, (now, then))| now != then);
            differing.map(move |(x, _)| [x, y])
        });
        let around = places.fold(None, |part: Option<Part>, [x, y]| {
            let [columns, rows] = part.unwrap_or([(x, x + 1), (y, y + 1)]);
            let wider = |(from, to): (usize, usize), at| (from.min(at), to.max(at + 1));
            Some([wider(columns, x), wider(rows, y)])
        });
        around.unwrap_or([(0, 1), (0, 1)])
    }

    /// The film as a file.
    ///
    /// # Errors
    /// None that occur in memory.
    pub(crate) fn finish(self) -> Result<Vec<u8>, EncodingError> {
        self.encoder.into_inner()
    }
}

/// Pixels as places in a palette, and the palette: the colours that most of them have. The others, at the edges of letters, get the
/// nearest of these.
fn reduced(pixels: &[Option<Colour>]) -> (Vec<u8>, Vec<u8>) {
    let mut counts: BTreeMap<Colour, usize> = BTreeMap::new();
    for colour in pixels.iter().flatten() {
        *counts.entry(*colour).or_default() += 1;
    }
    let mut common: Vec<_> = counts
        .iter()
        .map(|(colour, count)| (*colour, *count))
        .collect();
    sort::by_key(&mut common, |(_, count)| usize::MAX - count);
    common.truncate(COLOURS);
    let nearest = |colour: Colour| {
        let apart = |(place, (other, _)): (usize, &(Colour, usize))| {
            let steps = colour
                .iter()
                .zip(other)
                .map(|(one, other)| u32::from(one.abs_diff(*other)));
            (steps.map(|step| step * step).sum::<u32>(), place as u8)
        };
        common.iter().enumerate().map(apart).min()
    };
    let places: BTreeMap<Colour, u8> = counts
        .keys()
        .filter_map(|colour| Some((*colour, nearest(*colour)?.1)))
        .collect();
    let place = |pixel: &Option<Colour>| pixel.map_or(CLEAR, |colour| places[&colour]);
    let mut palette = common
        .iter()
        .flat_map(|(colour, _)| *colour)
        .collect::<Vec<_>>();
    palette.resize((COLOURS + 1) * 3, 0);
    (pixels.iter().map(place).collect(), palette)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: (usize, usize) = (5, 4);

    /// A white picture with a red pixel.
    fn picture(at: (usize, usize)) -> Vec<u8> {
        let mut pixels = vec![255; SIZE.0 * SIZE.1 * PIXEL];
        let place = (at.1 * SIZE.0 + at.0) * PIXEL;
        pixels[place..place + PIXEL].copy_from_slice(&[200, 10, 10, 255]);
        pixels
    }

    #[test]
    fn a_film_shows_what_was_put_in() {
        let shown = [picture((1, 1)), picture((3, 2)), picture((3, 2))];
        let mut reel = Reel::new(SIZE.0 as u16, SIZE.1 as u16).expect("it is in memory");
        for pixels in &shown {
            reel.add(pixels.clone(), 10).expect("it is in memory");
        }
        let file = reel.finish().expect("it is in memory");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let mut film = options.read_info(&file[..]).expect("it is a GIF");
        let mut seen = vec![0; SIZE.0 * SIZE.1 * PIXEL];
        for (number, pixels) in shown.iter().enumerate() {
            let frame = film.read_next_frame().expect("it is whole");
            let frame = frame.expect("every picture is there");
            if number == 1 {
                let part = (frame.left, frame.top, frame.width, frame.height);
                assert_eq!(part, (1, 1, 3, 2), "only what changed is kept");
            }
            for (place, pixel) in frame.buffer.chunks_exact(PIXEL).enumerate() {
                let (x, y) = (
                    place % usize::from(frame.width),
                    place / usize::from(frame.width),
                );
                let to = (y + usize::from(frame.top)) * SIZE.0 + x + usize::from(frame.left);
                if pixel[3] > 0 {
                    seen[to * PIXEL..(to + 1) * PIXEL].copy_from_slice(pixel);
                }
            }
            assert_eq!(&seen, pixels, "picture {number}");
        }
    }
}
