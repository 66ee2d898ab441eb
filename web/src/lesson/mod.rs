//! Labs: the gallery, the story and its steps.

pub(crate) mod banner;
pub(crate) mod challenge;
pub(crate) mod gallery;
pub(crate) mod glossary;
pub(crate) mod inline;
pub(crate) mod loading;
pub(crate) mod path;
pub(crate) mod progress;
pub(crate) mod steps;
pub(crate) mod story;
