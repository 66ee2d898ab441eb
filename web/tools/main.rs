//! The tools binary.

use netsplit_tools as _;

/// Does nothing: JavaScript calls the exported functions.
fn main() {}
