//! Draws the log figure.

use netsplit_core::figures::log::Log;

use super::Canvas;

pub(super) fn draw(_: &mut Canvas, _: &Log) {}
