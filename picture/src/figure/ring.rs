//! Draws the ring figure.

use netsplit_core::figures::ring::Ring;

use super::Canvas;

pub(super) fn draw(_: &mut Canvas, _: &Ring) {}
