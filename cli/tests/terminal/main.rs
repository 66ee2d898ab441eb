//! End-to-end tests, which run the `netsplit` binary as users and scripts do.

mod assumptions;
mod cases;
mod cause_size;
mod caveats;
mod check;
mod ci;
mod claims;
mod completions;
mod cures;
mod diagnosed_pictures;
mod diagnosis;
#[path = "../../../tests/doc_pages.rs"]
mod doc_pages;
mod documents;
mod editing;
mod evidence;
mod explanations;
mod export;
mod files;
mod guidance;
mod harness;
mod hidden_cures;
mod labs;
mod links;
mod lint;
mod lower_bounds;
mod model;
mod one_page;
mod optimize;
mod outcomes;
mod own_settings;
mod pictures;
mod positions;
mod progress;
mod refusals;
mod released_flags;
mod render;
mod run;
mod search;
mod seeds;
#[path = "../../../tests/shared_data.rs"]
mod shared_data;
mod unused_settings;
mod validate;
mod warnings;
mod workloads;
