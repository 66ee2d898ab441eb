//! The API of the validation page, which compares simulated and published results. `netsplit.js` exports it, and
//! `netsplit.d.ts` declares its types.

use js_sys::Float64Array;
use netsplit_analysis::validation::{Figure, FormattedRow, Reference, Row, Topic};
use netsplit_base::params::{Issue, Issues};
use netsplit_web::workers::protocol::plain;
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::api::scenario_error;

/// The published results of one validation topic, with the scenarios that reproduce them.
#[wasm_bindgen(skip_typescript)]
#[derive(Debug)]
pub struct References(Topic);

#[derive(Serialize)]
struct TopicContents<'a> {
    title: &'a str,
    about: &'a str,
    references: Vec<ReferenceListing<'a>>,
}

#[derive(Serialize)]
struct ReferenceListing<'a> {
    name: &'a str,
    source: &'a str,
    runs: u32,
    /// A link to the first run.
    link: String,
    figures: Vec<FigureListing<'a>>,
}

#[derive(Serialize)]
struct FigureListing<'a> {
    name: &'a str,
    expected: String,
    tolerance: String,
}

/// A row, and its numbers as displayed.
#[derive(Serialize)]
struct ReferenceRow {
    #[serde(flatten)]
    row: Row,
    shown: FormattedRow,
}

#[wasm_bindgen]
impl References {
    /// Reads a topic from JSON.
    ///
    /// # Errors
    /// An `Error` with every issue, if it cannot be read.
    #[wasm_bindgen(constructor)]
    pub fn new(text: &str) -> Result<Self, JsValue> {
        Topic::parse(text).map(Self).map_err(|issues| scenario_error(&issues))
    }

    /// Lists the topic's references and expected values without running them.
    ///
    /// # Errors
    /// An `Error`, if a reference has no scenario that can be run.
    pub fn contents(&self) -> Result<JsValue, JsValue> {
        let references = self.0.references.iter();
        let references: Result<_, Issues> =
            references.map(|reference| self.reference_listing(reference)).collect();
        Ok(plain(&TopicContents {
            title: &self.0.title,
            about: &self.0.about,
            references: references.map_err(|issues| scenario_error(&issues))?,
        }))
    }

    /// Runs a reference once and returns one sample per figure. `run` starts at 1.
    ///
    /// # Errors
    /// An `Error`, if there is no such reference or it cannot be measured.
    pub fn sample(&self, reference: u32, run: u32) -> Result<Float64Array, JsValue> {
        let sample = self
            .reference(reference)
            .and_then(|reference| self.0.sample(reference, run))
            .map_err(|issues| scenario_error(&issues))?;
        Ok(Float64Array::from(sample.as_slice()))
    }

    /// Computes the rows of a reference from the concatenated samples of its runs.
    ///
    /// # Errors
    /// An `Error`, if there is no such reference, or there are no whole runs.
    pub fn rows(&self, reference: u32, samples: &[f64]) -> Result<JsValue, JsValue> {
        let reference = self.reference(reference).map_err(|issues| scenario_error(&issues))?;
        let figure_count = reference.figures.len();
        if samples.is_empty() || !samples.len().is_multiple_of(figure_count.max(1)) {
            let problem = format!(
                "expected a positive multiple of {figure_count} as the number of samples, found {}",
                samples.len()
            );
            return Err(scenario_error(&Issue::whole(problem).into()));
        }
        let runs: Vec<_> = samples.chunks(figure_count).map(<[f64]>::to_vec).collect();
        let rows = reference.rows(&runs).into_iter();
        let formatted_rows = rows.map(|row| ReferenceRow { shown: row.shown(), row });
        Ok(plain(&formatted_rows.collect::<Vec<_>>()))
    }

    fn reference(&self, index: u32) -> Result<&Reference, Issues> {
        let found = self.0.references.get(index as usize);
        found.ok_or_else(|| {
            let problem = format!(
                "expected a reference index below {}, found {index}",
                self.0.references.len()
            );
            Issue::whole(problem).into()
        })
    }

    fn reference_listing<'a>(
        &self,
        reference: &'a Reference,
    ) -> Result<ReferenceListing<'a>, Issues> {
        Ok(ReferenceListing {
            name: &reference.name,
            source: &reference.source,
            runs: reference.runs,
            link: self.0.link(reference)?,
            figures: reference.figures.iter().map(figure_listing).collect(),
        })
    }
}

fn figure_listing(figure: &Figure) -> FigureListing<'_> {
    FigureListing {
        name: &figure.name,
        expected: figure.expected.to_string(),
        tolerance: figure.tolerance.says(),
    }
}
