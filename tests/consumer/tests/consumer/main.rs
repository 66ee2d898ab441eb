//! Programs written against each release, and examples of the README.
//!
//! A compile error here is a breaking change. Fix the library, not these files: keep a moved item in the module
//! `deprecated`, and extend a type by a method or a new type instead of a field or variant.
#![expect(deprecated, reason = "released programs use released names")]

#[macro_use]
mod api_macros;

#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_2787c05;
#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_4c48dd4;
#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_638769a;
#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_852fca4;
#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_8dc7978;
#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_cab91dc;
#[allow(unused, clippy::all, clippy::pedantic, reason = "generated, and only type-checked")]
mod api_f86a586;
#[path = "../../../doc_pages.rs"]
mod doc_pages;
mod driver_9019ed6;
mod paths_4c37c88;
mod paths_9019ed6;
mod program_4c37c88;
mod program_9019ed6;
mod readme;
