//! Draws the queue figure.

use netsplit_core::figures::queue::Queue;

use super::Canvas;

pub(super) fn draw(_: &mut Canvas, _: &Queue) {}
