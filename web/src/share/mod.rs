//! Links, files and exported pictures.

pub(crate) mod address_bar;
mod code;
pub(crate) mod dialog;
mod downloads;
pub(crate) mod drop;
pub(crate) mod embed_choices;
mod embed_code;
pub(crate) mod export;
pub(crate) mod files;
pub(crate) mod gif;
mod html_file;
pub(crate) mod images;
pub(crate) mod incomplete_link;
mod job;
pub(crate) mod link_consent;
mod poster;
mod preview;
pub(crate) mod prompt;
