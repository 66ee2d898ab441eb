//! Draws the consensus figure.

use netsplit_core::figures::consensus::Consensus;

use super::Canvas;

pub(super) fn draw(_: &mut Canvas, _: &Consensus) {}
