//! The extension module `netsplit._native`: the CLI's commands in-process, and diagrams.
//!
//! The typed API is in `python/netsplit`, and `_native.pyi` there describes this module.

mod diagram;
mod worker;

use netsplit::embedded;
use pyo3::create_exception;
use pyo3::exceptions::{PyException, PyImportError};
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;

create_exception!(netsplit, Error, PyException, "Base class of Netsplit's exceptions.");
create_exception!(netsplit, InputError, Error, "Invalid input. The message is the CLI's.");
create_exception!(netsplit, InternalError, Error, "A bug in Netsplit.");

/// The output of a command.
#[pyclass(frozen, get_all, module = "netsplit._native")]
struct Captured {
    code: u8,
    output: String,
    notes: Vec<String>,
    scenario: String,
    files: Vec<String>,
}

/// Runs a command of the CLI. `inputs` has the contents of each `-` argument.
#[pyfunction]
fn invoke(py: Python<'_>, words: Vec<String>, inputs: Vec<PyBackedBytes>) -> PyResult<Captured> {
    let inputs = inputs.into_iter().map(|input| input.to_vec()).collect();
    let captured = worker::run(py, move |interrupt| embedded::invoke(&words, inputs, interrupt))?;
    let scenario = captured.selected.map(|link| link.document.value().to_string());
    Ok(Captured {
        code: captured.code,
        output: captured.output,
        notes: captured.notes,
        scenario: scenario.unwrap_or_default(),
        files: captured.files,
    })
}

/// Runs a scenario and draws one instant as SVG.
#[pyfunction]
fn draw(
    py: Python<'_>,
    scenario: String,
    seed: u32,
    sample: Option<u32>,
    at: Option<f64>,
    figure: Option<String>,
) -> PyResult<String> {
    worker::run(py, move |_| {
        diagram::svg(&scenario, seed, sample, at, figure.as_deref())
            .map_err(|issues| issues.to_string())
    })
}

#[pymodule]
#[pyo3(name = "_native")]
fn native(module: &Bound<'_, PyModule>) -> PyResult<()> {
    if cfg!(panic = "abort") {
        return Err(PyImportError::new_err(
            "expected a build with panic = \"unwind\", found \"abort\", which would kill the interpreter; build with pip or maturin",
        ));
    }
    let py = module.py();
    module.add("ENGINE", netsplit_engine::ENGINE)?;
    module.add("VERSION", env!("CARGO_PKG_VERSION"))?;
    module.add("Error", py.get_type::<Error>())?;
    module.add("InputError", py.get_type::<InputError>())?;
    module.add("InternalError", py.get_type::<InternalError>())?;
    module.add_class::<Captured>()?;
    module.add_function(wrap_pyfunction!(invoke, module)?)?;
    module.add_function(wrap_pyfunction!(draw, module)?)
}
