//! Scenes as one animated SVG. It has no script, so it plays in an `<img>`.
//!
//! A shape is written once for each range of frames in which it does not change. A single CSS animation counts the frames, and
//! each range derives its opacity from that count. Print, reduced motion and viewers without CSS animation show one still frame.
//! The gallery plays the same ranges with `static/posters.js`.

use std::fmt::Write as _;
use std::ops::Range;

use netsplit_base::collections::SortedMap;

use super::write_element;
use crate::scene::{Element, Scene, Shape};

const FRAMES_PER_SECOND: f64 = 8.0;

/// The pause before the animation repeats, in frames.
const PAUSE_FRAMES: usize = 12;

/// A shape that persists over consecutive frames. If it is a group, its children may change from frame to frame.
struct Track<'a> {
    first_frame: usize,
    markup: String,
    shapes: Vec<&'a Element>,
}

impl Track<'_> {
    fn frame_range(&self) -> Range<usize> {
        self.first_frame..self.first_frame + self.shapes.len()
    }
}

/// The CSS rules that animate `count` frames.
pub(super) fn css_rules(count: usize, still: usize) -> String {
    let total_frames = (count + PAUSE_FRAMES) as f64;
    let mut keyframes = String::new();
    for frame in 0..count {
        let _ = write!(keyframes, "{:.3}%{{--frame:{frame}}}", frame as f64 * 100.0 / total_frames);
    }
    let seconds = total_frames / FRAMES_PER_SECOND;
    format!(
        "
@keyframes p-play {{{keyframes}}}
@media screen and (prefers-reduced-motion: no-preference) {{
.p-film {{ --frame: {still}; animation: p-play {seconds}s step-end infinite; }}
.p-film [style] {{ opacity: calc((var(--frame) + 1 - var(--a)) * (var(--b) - var(--frame))); }}
}}"
    )
}

/// Writes the shapes of all frames.
pub(super) fn write_frames(out: &mut String, frames: &[Scene], still: usize) {
    let frames: Vec<_> = frames.iter().map(|scene| &scene.elements[..]).collect();
    out.push_str("<g class=\"p-film\">\n");
    write_siblings(out, &frames, 0, still);
    out.push_str("</g>\n");
}

fn write_siblings(out: &mut String, frames: &[&[Element]], start: usize, still: usize) {
    for concurrent_tracks in
        merge_into_tracks(frames, start).chunk_by(|a, b| a.frame_range() == b.frame_range())
    {
        let range = concurrent_tracks[0].frame_range();
        let is_partial = range.len() < frames.len();
        if is_partial {
            let opacity_attribute = if range.contains(&still) { "" } else { " opacity=\"0\"" };
            let _ = write!(
                out,
                "<g style=\"--a:{};--b:{}\"{opacity_attribute}>",
                range.start, range.end
            );
        }
        for track in concurrent_tracks {
            out.push_str(&track.markup);
            if matches!(track.shapes[0].shape, Shape::Group(_)) {
                let children: Vec<_> = track.shapes.iter().map(|shape| shape.children()).collect();
                write_siblings(out, &children, track.first_frame, still);
                out.push_str("</g>\n");
            }
        }
        if is_partial {
            out.push_str("</g>");
        }
    }
}

/// Merges the sibling elements of all frames into one list of tracks, keeping each frame's painting order.
fn merge_into_tracks<'a>(frames: &[&'a [Element]], start: usize) -> Vec<Track<'a>> {
    let mut merged: Vec<Track<'a>> = Vec::new();
    for (frame, shapes) in (start..).zip(frames) {
        let mut open_tracks: SortedMap<String, Vec<usize>> = SortedMap::new();
        for (index, track) in merged.iter().enumerate() {
            if track.frame_range().end == frame {
                open_tracks.entry(track.markup.clone()).or_default().push(index);
            }
        }
        let mut previous_tracks = std::mem::take(&mut merged).into_iter();
        let mut next = 0;
        for shape in *shapes {
            let markup = markup(shape);
            let matching_tracks = open_tracks.get(&markup).map_or(&[][..], Vec::as_slice);
            if let Some(&index) =
                matching_tracks.get(matching_tracks.partition_point(|index| *index < next))
            {
                merged.extend(previous_tracks.by_ref().take(index + 1 - next));
                next = index + 1;
            } else {
                merged.push(Track { first_frame: frame, markup, shapes: Vec::new() });
            }
            let last = merged.len() - 1;
            merged[last].shapes.push(shape);
        }
        merged.extend(previous_tracks);
    }
    merged
}

/// The markup of a shape, or the opening tag of a group. Tooltips and ARIA labels are omitted: they change often, and an `<img>` does not expose them.
fn markup(shape: &Element) -> String {
    let mut out = String::new();
    if let Shape::Group(group) = &shape.shape {
        out.push_str("<g");
        super::write_attributes(&mut out, &[("class", shape.class.to_string())]);
        super::write_attributes(&mut out, group.data.as_slice());
        out.push('>');
    } else {
        write_element(&mut out, &Element { title: None, ..shape.clone() });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_frame_keeps_its_shapes_in_order() {
        let shapes = |names: &str| -> Vec<_> {
            names.chars().map(|name| Element::path("", name.into())).collect()
        };
        let frames = ["abc", "axbc", "acb", "aabb", "a", "cab"].map(shapes);
        let merged = merge_into_tracks(&frames.each_ref().map(Vec::as_slice), 3);
        for (frame, expected) in (3..).zip(&frames) {
            let visible_tracks = merged.iter().filter(|track| track.frame_range().contains(&frame));
            assert!(visible_tracks.map(|track| track.shapes[0]).eq(expected), "frame {frame}");
        }
        assert!(merged.iter().any(|track| track.frame_range() == (3..9)));
    }
}
