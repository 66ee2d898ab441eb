//! `JMeter` results in XML.

use std::io::Read;

use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};

use super::fit::ExtractedLatencies;
use super::request::ImportRequest;
use super::samples::{SampleCollector, SeriesFilter};
use super::stream::{Input, MAX_BYTES};
use super::values::{MILLISECOND, Notation};

const FORMAT: &str = "JMeter XML results";

/// Maximum nesting of elements.
const MAX_DEPTH: usize = 128;

pub(super) fn is_jmeter_xml(text: &str) -> bool {
    text.trim_start().starts_with('<') && text.contains("<testResults")
}

/// Reads the elapsed time `t` of each top-level sample. Nested samples, such as redirects, are part of their parent's time.
pub(super) fn read(
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    request.forbid_column(FORMAT)?;
    let mut samples = SampleCollector::new(request.resolve_unit(Some(MILLISECOND)))?;
    let mut filter = SeriesFilter::new(request.series);
    let mut reader = Reader::from_reader(input.into_reader().take(0));
    let mut buffer = Vec::new();
    let mut depth = 0_usize;
    let mut line = 1;
    loop {
        buffer.clear();
        reader.get_mut().set_limit(MAX_BYTES as u64 + 1);
        let event = reader.read_event_into(&mut buffer);
        if reader.get_ref().limit() == 0 || depth > MAX_DEPTH {
            let problem = format!(
                "line {line}: the XML element is too large or too deeply nested; the limits are {MAX_BYTES} bytes and {MAX_DEPTH} levels"
            );
            return Err(problem.into());
        }
        let event = event.map_err(|error| {
            format!("line {line}: invalid XML: {}", shorten(&error.to_string()))
        })?;
        if let Event::Start(element) | Event::Empty(element) = &event
            && depth == 1
            && filter.accepts(&attribute(element, "lb"))
        {
            let elapsed = attribute(element, "t");
            match Notation::Unknown.parse_latency(&elapsed) {
                _ if attribute(element, "s") == "false" => samples.record_failure(),
                Some(value) => samples.add(line, value)?,
                None => samples.record_skipped_row(line, || format!("t=\"{}\"", shorten(&elapsed))),
            }
        }
        match event {
            Event::Start(_) => depth += 1,
            Event::End(_) => depth = depth.saturating_sub(1),
            Event::Eof => break,
            _ => {}
        }
        line += buffer.split(|byte| *byte == b'\n').count() as u64 - 1;
    }
    let series = filter.describe_selection()?;
    let mut extracted = samples.finish(FORMAT)?;
    extracted.selection.extend(series);
    Ok(extracted)
}

/// The value of an attribute; empty if it is missing or malformed.
fn attribute(element: &BytesStart<'_>, name: &str) -> String {
    let mut attributes = element.attributes();
    let mut attributes = attributes.with_checks(false).map_while(Result::ok);
    let matching_attribute = attributes.find(|attribute| attribute.key.as_ref() == name);
    let value = matching_attribute
        .and_then(|attribute| attribute.normalized_value(XmlVersion::Implicit1_0).ok());
    value.unwrap_or_default().into_owned()
}
