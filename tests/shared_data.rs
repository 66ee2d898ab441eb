//! Locates the shared data: third-party histories and reference results in `../shared/data`, relative to the workspace root.
//!
//! A test that reads it has `shared_data` in its name and `#[ignore = "needs the shared data"]`, so it shows as skipped by default.
//! `cargo xtask test` runs these tests when the folder exists; so does `cargo test shared_data -- --ignored`.
//! Crates include this file with `#[path]`, so that their unit tests do not depend on `netsplit-tests`.

use std::path::{Path, PathBuf};

/// The path of a file or folder of the shared data.
///
/// # Panics
/// If it does not exist.
#[track_caller]
pub(crate) fn path(relative: &str) -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"))
        .ancestors()
        .find(|folder| folder.join("Cargo.lock").is_file())
        .expect("the workspace root has a Cargo.lock");
    let path = root.join("../shared/data").join(relative);
    assert!(
        path.exists(),
        "expected shared data at {}, found nothing; put the folder shared/data beside the checkout",
        path.display()
    );
    path
}
