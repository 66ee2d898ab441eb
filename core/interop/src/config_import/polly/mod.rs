//! Imports C# code for Polly 7 and 8, and the options of the standard resilience handler in `appsettings.json`.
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
use netsplit_formats::input::{InputError, yaml};

use super::ImportOptions;
use super::fields::{CallJson, Notes};
use interpreter::Interpreter;
use options::Problems;

/// Maximum number of pipelines in a file.
const MAX_PIPELINES: usize = 200;

/// Whether the text is C# that uses Polly, or JSON with its options.
pub(super) fn is_polly_config(text: &str) -> bool {
    if is_json(text) {
        return yaml::read(text)
            .is_ok_and(|documents| !find_option_sections(&documents).is_empty());
    }
    let Ok(tokens) = tokens::tokenize(text) else {
        return text.contains("using Polly") || text.contains("ResiliencePipelineBuilder");
    };
    let mut is_polly = false;
    tokens::visit_names(&tokens, &mut |name| {
        let types = ["ResiliencePipelineBuilder", "HttpPolicyExtensions", "IAsyncPolicy"];
        is_polly |=
            adds_strategy(name) || types.contains(&name) || name.ends_with("StrategyOptions");
    });
    let markers = ["using Polly", "Policy.Handle", "Policy.Timeout"];
    is_polly || markers.iter().any(|marker| text.contains(marker))
}

/// Whether the text starts with `{` and a quoted key, ignoring comments.
fn is_json(text: &str) -> bool {
    let after_brace = skip_comments(text).strip_prefix('{');
    after_brace.is_some_and(|rest| skip_comments(rest).starts_with('"'))
}

fn skip_comments(mut text: &str) -> &str {
    loop {
        text = text.trim_start();
        let terminator = match text.get(..2) {
            Some("//") => "\n",
            Some("/*") => "*/",
            _ => return text,
        };
        text = text.split_once(terminator).map_or("", |(_, rest)| rest);
    }
}

fn find_option_sections(documents: &[serde_json::Value]) -> Vec<standard::Section<'_>> {
    let mut sections = Vec::new();
    for document in documents {
        standard::collect_sections("", document, &mut sections);
    }
    sections
}

/// Reads the call policies, keyed by pipeline name.
pub(super) fn read(
    text: &str,
    options: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, InputError> {
    let route = options.route.as_deref();
    if is_json(text) {
        let documents = yaml::read(text)?;
        let sections = find_option_sections(&documents);
        let mut interpreter = Interpreter::default();
        for section in &sections {
            interpreter.bind_section(section);
        }
        return Ok(convert_pipelines(interpreter, route, Problems::new(), notes)?);
    }
    let tokens = tokens::tokenize(text)?;
    if text.lines().any(|line| line.trim_start().starts_with("#if")) {
        notes.add(
            "#if",
            "preprocessor conditions are not evaluated, so the code in every branch is imported",
        );
    }
    let mut mention_counts = BTreeMap::new();
    tokens::visit_names(&tokens, &mut |name| {
        *mention_counts.entry(name).or_insert(0) += 1;
    });
    let program = syntax::parse_statements(&tokens, 0);
    let mut interpreter = Interpreter::default();
    interpreter.run(&program, &mention_counts);
    if interpreter.pipelines.is_empty() {
        interpreter.create_pipelines_for_options();
    }
    interpreter.apply_client_defaults();
    let problems = skipped_calls(text, &tokens, &interpreter);
    Ok(convert_pipelines(interpreter, route, problems, notes)?)
}

/// The first few calls that add a strategy but did not run, such as those in unsupported syntax.
fn skipped_calls(
    text: &str,
    tokens: &[tokens::Token<'_>],
    interpreter: &Interpreter<'_>,
) -> Problems {
    let mut skipped_names = Vec::new();
    tokens::visit_names(tokens, &mut |name| {
        if adds_strategy(name) && !interpreter.call_sites.contains(&name.as_ptr().addr()) {
            skipped_names.push(name);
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
    skipped_names.into_iter().take(5).map(describe).collect()
}

/// Whether a method name is specific to Polly.
fn adds_strategy(name: &str) -> bool {
    let legacy_methods =
        ["WaitAndRetry", "CircuitBreakerAsync", "AdvancedCircuitBreaker", "BulkheadAsync"];
    builders::is_builder_method(name)
        || legacy_methods.iter().any(|method| name.starts_with(method))
}

/// Converts the top-level pipelines into call policies. If `route` is given, reports only the problems of matching pipelines.
fn convert_pipelines(
    mut interpreter: Interpreter<'_>,
    route: Option<&str>,
    mut problems: Problems,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, String> {
    interpreter.check_step_limit()?;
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
        let base_name =
            if pipeline.name.is_empty() { "pipeline".to_owned() } else { shorten(pipeline.name) };
        let numbered_names = (2..=MAX_PIPELINES).map(|number| format!("{base_name}-{number}"));
        let name = std::iter::once(base_name.clone())
            .chain(numbered_names)
            .find(|name| !by_name.contains_key(name));
        let name = name.unwrap_or_default();
        let mut pipeline_problems = Problems::new();
        let call =
            strategies::convert_pipeline(&mut interpreter, &name, pipeline, &mut pipeline_problems);
        problems.extend(
            pipeline_problems
                .into_iter()
                .filter(|_| route.is_none_or(|route| name.contains(route))),
        );
        by_name.insert(name, call);
    }
    interpreter.check_step_limit()?;
    let is_route_defined = route.is_some_and(|route| by_name.contains_key(route));
    by_name.retain(|_, call: &mut CallJson| {
        call.0.as_object().is_some_and(|policies| !policies.is_empty())
    });
    let is_route_empty =
        is_route_defined && route.is_some_and(|route| !by_name.contains_key(route));
    if (by_name.is_empty() || is_route_empty) && !problems.is_empty() {
        return Err(no_policies_message(problems));
    }
    for (path, problem) in &problems {
        notes.add(path, problem);
    }
    Ok(by_name)
}

/// The error message for a file or route without policies, which lists the problems that explain why.
fn no_policies_message(mut problems: Problems) -> String {
    const MAX_PROBLEMS: usize = 10;
    problems.dedup();
    let mut parts = vec!["the code has no Polly strategy whose options are constants".to_owned()];
    let shown_problems = problems.iter().take(MAX_PROBLEMS);
    parts.extend(shown_problems.map(|(path, problem)| format!("{path}: {problem}")));
    if problems.len() > MAX_PROBLEMS {
        parts.push(format!("and {} more", problems.len() - MAX_PROBLEMS));
    }
    parts.join("; ")
}
