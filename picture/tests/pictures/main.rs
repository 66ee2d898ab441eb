//! The tests of the pictures, in one binary.

mod canvas;
mod charts;
mod diagrams;
mod golden;
mod markup;
mod samples;
mod stretches;
