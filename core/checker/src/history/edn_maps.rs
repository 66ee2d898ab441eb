//! Operation maps in EDN, as Jepsen and Knossos store histories.
//!
//! ```text
//! {:process 0, :type :invoke, :f :write, :value 3, :time 120}      one after another,
//! [{:process 0, :type :invoke, :f :read, :value nil}               or in one vector or list
//!  {:process 0, :type :ok, :f :read, :value 3}]
//! ```
//!
//! The fields are the same as in the `json` module, but written as keywords. Key-value histories, such as Porcupine's, add `:key`. Other map keys are
//! ignored, as is a record tag such as `#jepsen.history.Op{...}`.

use netsplit_base::params::Issue;

use super::edn::Reader;
use super::error::error_at_line;
use super::fields::Fields;
use super::form::Form;
use super::operation::Value;
use super::options::ReadOptions;

/// Parses the text, and converts each operation map with `convert`.
pub(super) fn parse_entries<'o, T>(
    text: &str,
    options: &'o ReadOptions,
    convert: fn(Fields<'o>) -> Result<Option<T>, Issue>,
) -> Result<Vec<T>, Issue> {
    let mut reader = Reader::at_line(text, 1);
    let mut entries = Vec::new();
    // Stream the items of a top-level vector, so that a large history is never in memory as one tree.
    loop {
        while reader.consume_outer_bracket()? {}
        let line = reader.line();
        match reader.next_form()? {
            Some(form) => entries.extend(convert(extract_fields(line, form, options)?)?),
            None if reader.is_at_end()? => return Ok(entries),
            None => {}
        }
    }
}

fn extract_fields(line: u32, form: Form, options: &ReadOptions) -> Result<Fields<'_>, Issue> {
    let pairs = match form {
        Form::Map(pairs) => pairs,
        Form::Tagged(_, form) => return extract_fields(line, *form, options),
        other => {
            let found = Value::from(other);
            let problem = format!("expected a map such as {{:process 0, ...}}, found {found}");
            return Err(error_at_line(line, problem));
        }
    };
    let mut fields = Fields::new(line, options);
    for (name, value) in pairs {
        if let Some(name) = name.name() {
            fields.set_by_name(name, value)?;
        }
    }
    Ok(fields)
}
