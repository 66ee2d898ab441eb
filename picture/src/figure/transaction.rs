//! Draws the transaction figure.

use netsplit_core::figures::transaction::Transaction;

use super::Canvas;

pub(super) fn draw(_: &mut Canvas, _: &Transaction) {}
