//! Selects the documents of the active Spring profiles.

use std::collections::BTreeSet;

use netsplit_base::params::shorten;
use netsplit_formats::input::{InputError, ambiguous};

use super::spring::{Document, Environment, normalize_name};
use crate::config_import::fields::Notes;

const ON_PROFILE_KEY: &str = "spring.config.activate.on-profile";

/// Returns the documents of the active profiles, in file order. If `chosen_profiles` is `None`, uses the file's `spring.profiles.active`.
pub(super) fn active_documents<'a>(
    documents: &'a [Document],
    chosen_profiles: Option<&str>,
    notes: &Notes,
) -> Result<Vec<&'a Document>, InputError> {
    let unconditional = documents.iter().filter(|document| profile_expression(document).is_none());
    let base_environment = Environment::of_documents(&unconditional.collect::<Vec<_>>());
    let defined_profiles: BTreeSet<_> =
        documents.iter().filter_map(profile_expression).flat_map(profile_names).collect();
    let choices = || defined_profiles.iter().copied().map(shorten).collect();
    let is_known = |name: &str| {
        name == "default"
            || defined_profiles.contains(name)
            || base_environment.get(&group_key(name)).is_some()
    };
    if let Some(name) =
        chosen_profiles.into_iter().flat_map(profile_names).find(|name| !is_known(name))
    {
        let problem = format!("the file has no Spring profile \"{}\"", shorten(name));
        return Err(if defined_profiles.is_empty() {
            format!("{problem}; the file has no profiles").into()
        } else {
            ambiguous(problem, "profile", choices())
        });
    }
    let active_profile_lists = profile_lists(&base_environment, chosen_profiles);
    let profiles = active_profile_lists.iter().flat_map(|list| profile_names(list)).collect();

    let mut selected = Vec::new();
    let mut skipped = Vec::new();
    for document in documents {
        match profile_expression(document) {
            Some(expression) if !is_active(expression, &profiles)? => {
                skipped.extend(has_policies(document).then_some((expression, document)));
            }
            _ => selected.push(document),
        }
    }
    if !skipped.is_empty() && !selected.iter().copied().any(has_policies) {
        if let ([(expression, only_document)], None) = (&skipped[..], chosen_profiles) {
            let problem =
                format!("imported {}, the only profile with policies", shorten(expression));
            notes.add(ON_PROFILE_KEY, &problem);
            selected.push(*only_document);
            return Ok(selected);
        }
        let problem = "all resilience4j settings are in inactive profiles";
        return Err(ambiguous(problem.to_owned(), "profile", choices()));
    }
    for (expression, _) in skipped.iter().filter(|_| chosen_profiles.is_none()) {
        let problem = format!(
            "the Spring profile {} is not active, so its settings are skipped; choose it with --profile",
            shorten(expression)
        );
        notes.add(ON_PROFILE_KEY, &problem);
    }
    Ok(selected)
}

/// The active profiles as comma-separated lists: the selected profiles, their group members and `spring.profiles.include`.
fn profile_lists(environment: &Environment<'_>, chosen_profiles: Option<&str>) -> Vec<String> {
    let setting = |name: &str| environment.resolve_placeholders(environment.get(name)?);
    let list = chosen_profiles
        .map(str::to_owned)
        .or_else(|| setting("spring.profiles.active"))
        .or_else(|| setting("spring.profiles.default"))
        .unwrap_or_else(|| "default".to_owned());
    let groups = profile_names(&list).filter_map(|name| setting(&group_key(name)));
    let mut lists: Vec<_> = groups.chain(setting("spring.profiles.include")).collect();
    lists.push(list);
    lists
}

fn group_key(profile: &str) -> String {
    format!("spring.profiles.group.{profile}")
}

fn has_policies(document: &Document) -> bool {
    document.iter().any(|(name, _)| normalize_name(name).starts_with("resilience4j"))
}

/// The profile expression of a document. Before Spring Boot 2.4 its key was `spring.profiles`.
fn profile_expression(document: &Document) -> Option<&str> {
    let keys = ["spring.config.activate.onprofile", "spring.profiles"];
    let property = document.iter().find(|(name, _)| keys.contains(&normalize_name(name).as_str()));
    property.map(|(_, value)| value.as_str()).filter(|value| !value.is_empty())
}

fn profile_names(expression: &str) -> impl Iterator<Item = &str> {
    let names = expression.split([',', '|', '&', '!', '(', ')']).map(str::trim);
    names.filter(|name| !name.is_empty())
}

/// Evaluates a profile expression such as `prod & (eu | us)`.
fn is_active(expression: &str, profiles: &BTreeSet<&str>) -> Result<bool, String> {
    const MAX_LENGTH: usize = 200;
    if expression.len() > MAX_LENGTH {
        let length = expression.len();
        return Err(format!(
            "{ON_PROFILE_KEY}: expected at most {MAX_LENGTH} bytes, found {length}"
        ));
    }
    Ok(evaluate(expression, profiles))
}

fn evaluate(expression: &str, profiles: &BTreeSet<&str>) -> bool {
    let expression = expression.trim();
    for operator in [',', '|', '&'] {
        let mut depth = 0;
        let operands = expression.split_once(|c| {
            depth += i32::from(c == '(') - i32::from(c == ')');
            depth == 0 && c == operator
        });
        if let Some((left, right)) = operands {
            let (left, right) = (evaluate(left, profiles), evaluate(right, profiles));
            return if operator == '&' { left && right } else { left || right };
        }
    }
    if let Some(negated) = expression.strip_prefix('!') {
        return !evaluate(negated, profiles);
    }
    match expression.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')) {
        Some(inner) => evaluate(inner, profiles),
        None => profiles.contains(expression),
    }
}
