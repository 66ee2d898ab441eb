//! Tests of the examples in the README and the manual.

#[path = "../../../doc_pages.rs"]
mod doc_pages;
mod paths;
mod readme;
