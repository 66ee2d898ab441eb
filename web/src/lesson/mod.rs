//! Labs: the gallery, the story and its tries.

pub(crate) mod banner;
pub(crate) mod gallery;
pub(crate) mod glossary;
pub(crate) mod loading;
pub(crate) mod reveal;
pub(crate) mod state;
pub(crate) mod story;
