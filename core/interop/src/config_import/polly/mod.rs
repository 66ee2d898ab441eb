//! Polly: C# for versions 7 and 8, and the options of the standard resilience handler in `appsettings.json`.
//!
//! C# passes through `tokens`, `syntax` and `interpreter`, which collects the pipelines; `strategies` converts each one to policies.

mod builders;
mod expressions;
mod interpreter;
mod legacy;
mod options;
mod predicate;
mod retry;
mod standard;
mod strategies;
mod syntax;
#[cfg(test)]
mod tests;
mod tokens;
mod value;

use std::collections::BTreeMap;

use netsplit_base::params::shorten;

use super::ImportOptions;
use super::fields::{CallJson, Notes};
use crate::input::Refusal;
use interpreter::Interpreter;
use netsplit_formats::internal::yaml;
use options::Problems;

/// Maximum number of pipelines in a file.
const MAX_PIPELINES: usize = 200;

/// Whether the text is C# that uses Polly, or JSON with its options.
pub(super) fn is_match(text: &str) -> bool {
    if is_json(text) {
        return yaml::read(text).is_ok_and(|documents| !sections(&documents).is_empty());
    }
    let Ok(tokens) = tokens::tokenize(text) else {
        return text.contains("using Polly") || text.contains("ResiliencePipelineBuilder");
    };
    let mut is_polly = false;
    tokens::visit_names(&tokens, &mut |name| {
        let types = [
            "ResiliencePipelineBuilder",
            "HttpPolicyExtensions",
            "IAsyncPolicy",
        ];
        is_polly |=
            adds_strategy(name) || types.contains(&name) || name.ends_with("StrategyOptions");
    });
    let markers = ["using Polly", "Policy.Handle", "Policy.Timeout"];
    is_polly || markers.iter().any(|marker| text.contains(marker))
}

/// Whether the first thing after any comments is `{` and a quoted key.
fn is_json(text: &str) -> bool {
    let inside = skip_comments(text).strip_prefix('{');
    inside.is_some_and(|inside| skip_comments(inside).starts_with('"'))
}

fn skip_comments(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        let end = match text.get(..2) {
            Some("//") => "\n",
            Some("/*") => "*/",
            _ => return text,
        };
        text = text.split_once(end).map_or("", |(_, rest)| rest);
    }
}

fn sections(documents: &[serde_json::Value]) -> Vec<standard::Section<'_>> {
    let mut sections = Vec::new();
    for document in documents {
        standard::sections("", document, &mut sections);
    }
    sections
}

/// The call policies by pipeline name.
pub(super) fn read(
    text: &str,
    options: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, Refusal> {
    let route = options.route.as_deref();
    if is_json(text) {
        let documents = yaml::read(text)?;
        let sections = sections(&documents);
        let mut interpreter = Interpreter::default();
        for section in &sections {
            interpreter.bind_section(section);
        }
        return Ok(convert(interpreter, route, Problems::new(), notes)?);
    }
    let tokens = tokens::tokenize(text)?;
    if text
        .lines()
        .any(|line| line.trim_start().starts_with("#if"))
    {
        notes.add(
            "#if",
            "preprocessor conditions are not evaluated, so the code in every branch is imported",
        );
    }
    let mut mentions = BTreeMap::new();
    tokens::visit_names(&tokens, &mut |name| *mentions.entry(name).or_insert(0) += 1);
    let program = syntax::statements(&tokens, 0);
    let mut interpreter = Interpreter::default();
    interpreter.run(&program, &mentions);
    if interpreter.pipelines.is_empty() {
        interpreter.adopt_options();
    }
    interpreter.apply_client_defaults();
    let skipped = skipped_calls(text, &tokens, &interpreter);
    Ok(convert(interpreter, route, skipped, notes)?)
}

/// The first few calls that add a strategy but did not run, such as those in unsupported syntax.
fn skipped_calls(
    text: &str,
    tokens: &[tokens::Token<'_>],
    interpreter: &Interpreter<'_>,
) -> Problems {
    let mut skipped = Vec::new();
    tokens::visit_names(tokens, &mut |name| {
        if adds_strategy(name) && !interpreter.call_sites.contains(&name.as_ptr().addr()) {
            skipped.push(name);
        }
    });
    let describe = |name: &str| {
        let offset = name.as_ptr().addr() - text.as_ptr().addr();
        let line = text[..offset].matches('\n').count() + 1;
        let path = format!("{} on line {line}", shorten(name));
        (
            path,
            "not imported; the surrounding code is unreachable or uses unsupported C#".to_owned(),
        )
    };
    skipped.into_iter().take(5).map(describe).collect()
}

/// Whether a method name is specific to Polly.
fn adds_strategy(name: &str) -> bool {
    let legacy = [
        "WaitAndRetry",
        "CircuitBreakerAsync",
        "AdvancedCircuitBreaker",
        "BulkheadAsync",
    ];
    builders::is_builder_method(name) || legacy.iter().any(|method| name.starts_with(method))
}

/// Converts the pipelines that are not part of another pipeline. With a route, only its problems are reported.
fn convert(
    mut interpreter: Interpreter<'_>,
    route: Option<&str>,
    mut problems: Problems,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, String> {
    interpreter.check_limit()?;
    let mut pipelines = interpreter.pipelines.clone();
    pipelines.retain(|pipeline| {
        (!pipeline.is_nested || route == Some(pipeline.name))
            && pipeline.strategies.len() + pipeline.problems.len() > 0
    });
    if pipelines.len() > MAX_PIPELINES {
        return Err(format!(
            "expected at most {MAX_PIPELINES} pipelines, found {}",
            pipelines.len()
        ));
    }
    let mut by_name = BTreeMap::new();
    for pipeline in &pipelines {
        let base = if pipeline.name.is_empty() {
            "pipeline".to_owned()
        } else {
            shorten(pipeline.name)
        };
        let numbered = (2..=MAX_PIPELINES).map(|number| format!("{base}-{number}"));
        let name = std::iter::once(base.clone())
            .chain(numbered)
            .find(|name| !by_name.contains_key(name));
        let (name, mut pipeline_problems) = (name.unwrap_or_default(), Problems::new());
        let call = strategies::policies(&mut interpreter, &name, pipeline, &mut pipeline_problems);
        problems.extend(
            pipeline_problems
                .into_iter()
                .filter(|_| route.is_none_or(|route| name.contains(route))),
        );
        by_name.insert(name, call);
    }
    interpreter.check_limit()?;
    let is_route_defined = route.is_some_and(|route| by_name.contains_key(route));
    by_name.retain(|_, call: &mut CallJson| {
        call.0
            .as_object()
            .is_some_and(|policies| !policies.is_empty())
    });
    let is_route_empty =
        is_route_defined && route.is_some_and(|route| !by_name.contains_key(route));
    if (by_name.is_empty() || is_route_empty) && !problems.is_empty() {
        return Err(refusal(problems));
    }
    for (path, problem) in &problems {
        notes.add(path, problem);
    }
    Ok(by_name)
}

/// The refusal of a file or route without policies, with the problems that explain it.
fn refusal(mut problems: Problems) -> String {
    const MAX_PROBLEMS: usize = 10;
    problems.dedup();
    let mut parts = vec!["the code has no Polly strategy whose options are constants".to_owned()];
    let listed = problems.iter().take(MAX_PROBLEMS);
    parts.extend(listed.map(|(path, problem)| format!("{path}: {problem}")));
    if problems.len() > MAX_PROBLEMS {
        parts.push(format!("and {} more", problems.len() - MAX_PROBLEMS));
    }
    parts.join("; ")
}
