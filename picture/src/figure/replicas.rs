//! Draws the replicas figure.

use netsplit_core::figures::replicas::Replicas;

use super::Canvas;

pub(super) fn draw(_: &mut Canvas, _: &Replicas) {}
