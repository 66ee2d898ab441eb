//! Applies a block to its scenario. Every issue gets the path of the block's key that caused it.

use netsplit_base::params::NameSource;
use netsplit_base::params::{Field, Issues, Path, unknown};
use netsplit_base::result_names::{COMPARISON_SIGNS, names_verdict};
use netsplit_base::time::Span;
use netsplit_engine::plan::check_type;
use netsplit_labs::link::changes::Changes;
use netsplit_labs::link::introduction::{INTRO, numbered_page};
use netsplit_labs::link::{DEFAULT_SEED, Link};
use netsplit_labs::path_control::{path_control, with_slider_names};
use netsplit_labs::view::write_list;
use netsplit_replay::figures;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::editing::change;
use netsplit_scenario::scenario;
use netsplit_scenario::scenario::Origin;
use netsplit_scenario::scenario::built_in::{as_lab, inherit_lab};
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::{Document, Scenario, StepTarget, Try, global_controls, located};
use netsplit_scenario::{evaluation, runner};
use serde_json::Value;

use netsplit_labs::view::EmbedPart;

use super::keys::{self, Keys, SCREEN_PARAMETERS, Step};
use super::race::{self, as_settings, check_not_overridden};
use super::{Block, Case, Resolved, Source, Variant, edits};
use crate::input;

/// `revision` is the engine version of `source`, if that is an earlier revision of the lab.
pub(super) fn resolve(
    block: &Block,
    source: &str,
    revision: Option<u32>,
    adjust: fn(&mut Document, u32),
) -> Result<Resolved, Issues> {
    let keys = &block.keys;
    let root = Path::root();
    let listed_steps = keys.listed_steps()?;
    let original = load_revision(block, source, revision)?;
    let page =
        keys.screen.get(INTRO).and_then(|number| numbered_page(&original, &input_text(number)));
    let mut document = edits::apply(page.as_ref().unwrap_or(&original), &edits::of_keys(keys))?;
    adjust(&mut document, keys.seed.unwrap_or(DEFAULT_SEED));
    inherit_lab(&original, &mut document);
    if let Some(steps) = &listed_steps {
        replace_steps(&mut document, steps, keys)?;
    }
    let scenario = document.scenario()?;
    let shows_steps =
        (keys.steps.as_bool()).unwrap_or(listed_steps.is_some() || keys.lab.is_none());
    let story_steps = scenario.story.tries.0.as_slice();
    let steps = if shows_steps { story_steps } else { &[] };

    let mut issues = Issues::default();
    if keys.steps == true && steps.is_empty() {
        issues.add(
            &root.child("steps"),
            "expected a scenario with `story.tries`, found none; list the steps here",
        );
    }
    let variants = race::variants(block, &document)?;
    check_options(keys, &document, &variants, &mut issues)?;
    let initial_step = keys.step.and_then(|step| story_steps.get((step as usize).checked_sub(1)?));
    let initial_document = initial_step.map_or_else(
        || Ok(document.clone()),
        |step| with_settings(&document, &as_settings(&step.set), &root.child("step").child("set")),
    );
    let initial_cases = initial_document.and_then(|opened| {
        Case::for_each_design(&opened, &variants, &keys.expect, &root, &block.source_map)
    });
    let cases_per_step = steps.iter().enumerate().map(|(index, step)| {
        let expect = listed_steps.as_ref().map_or(&Value::Null, |steps| &steps[index].expect);
        step_cases(block, &document, &variants, (index, step), expect)
    });
    let mut cases = Vec::new();
    for case in [initial_cases].into_iter().chain(cases_per_step) {
        match case {
            Ok(step_cases) => cases.extend(step_cases),
            Err(errors) => issues.0.extend(errors.0.into_iter().take(issues.room())),
        }
    }
    issues.or(())?;
    let displayed_document = with_key_metric(keys, &document, &cases)?;
    Ok(Resolved {
        link: build_link(keys, &original, displayed_document, !steps.is_empty())?,
        title: keys.title.as_ref().unwrap_or(&scenario.title).clone(),
        height: keys.height,
        phone_height: keys.phone_height,
        max_height: keys.max_height,
        hide: hidden_parts(keys),
        variants,
        steps: steps.len(),
        cases,
    })
}

fn hidden_parts(keys: &Keys) -> Vec<String> {
    let is_hidden = |part: EmbedPart| part.is_hidden_beside(keys.caption.as_deref());
    keys.hide.iter().filter(|word| EmbedPart::named(word).is_some_and(is_hidden)).cloned().collect()
}

fn replace_steps(document: &mut Document, steps: &[Step], keys: &Keys) -> Result<(), Issues> {
    document.set("story.tries", steps.iter().map(to_story_step).collect())?;
    if keys.lab.is_some() {
        // Drop the lab's introduction, because it refers to the lab's own steps and default settings.
        document.set("question", Value::Null)?;
        document.set("story.claim", "".into())?;
    }
    Ok(())
}

/// If the scenario names no key metrics, makes a metric from the block's expectations the key metric.
fn with_key_metric(keys: &Keys, document: &Document, cases: &[Case]) -> Result<Document, Issues> {
    let scenario = document.scenario()?;
    let mut updated_document = document.clone();
    let needs_headline =
        keys.lab.is_none() && keys.tiles.is_none() && scenario.story.tiles.is_empty();
    if let Some(id) =
        expected_metric(cases, scenario.objectives.is_empty()).filter(|_| needs_headline)
    {
        updated_document.set("story.tiles", vec![id].into())?;
    }
    Ok(updated_document)
}

/// Returns the metric of the first SLO that the block expects to fail. With `allow_passing`, falls back to the metric of the block's first SLO.
fn expected_metric(cases: &[Case], allow_passing: bool) -> Option<&str> {
    let catalogue = runner::catalogue();
    let expectations =
        cases.iter().flat_map(|case| &case.expectations).map(|expectation| expectation.text.trim());
    let failing_slos = expectations.clone().filter_map(|text| text.strip_prefix("not "));
    let mut ids = failing_slos
        .chain(expectations.filter(|_| allow_passing))
        .filter_map(|bound| bound.split(COMPARISON_SIGNS).next())
        .map(str::trim);
    ids.find_map(|id| match evaluation::verdicts().find(|verdict| names_verdict(id, verdict.id)) {
        Some(verdict) => Harm::metric_of_verdict(verdict.id),
        None => catalogue.unit_of(id).map(|_| id),
    })
}

/// Loads the scenario, and records where it comes from.
fn load_revision(block: &Block, source: &str, revision: Option<u32>) -> Result<Document, Issues> {
    let mut original = load_scenario(block, source)?;
    if block.keys.lab.is_some() {
        original = as_lab(original);
    }
    Origin::of_mut(&mut original).revision = revision;
    if let Some(engine) = block.keys.e {
        // Refuses a newer engine.
        Link::follow_with(&format!("?lab=&e={engine}"), |_| Ok(original.clone()), &[])?;
    }
    Ok(original)
}

/// Loads and validates the scenario, without applying the block's settings.
fn load_scenario(block: &Block, source: &str) -> Result<Document, Issues> {
    let validate = |document: Document| runner::plan(&document).map(|_| document);
    let (Source::Lab(name) | Source::File(name)) = &block.source else {
        let document = Document::from_value(block.inline_scenario.clone()).and_then(validate);
        return document.map_err(keys::add_suggestions);
    };
    let source_error = |problem: String| block.source_issue(format!("in {name}: {problem}"));
    let json = input::scenario_json(source).map_err(|refusal| source_error(refusal.problem))?;
    Document::parse(&json).and_then(validate).map_err(|issues| {
        let issues = located(&json, issues).0.into_iter();
        Issues(issues.flat_map(|issue| source_error(issue.to_string()).0).collect())
    })
}

/// Applies `settings` to a copy of `document`, and reports issues under `path`.
pub(super) fn with_settings(
    document: &Document,
    settings: &[(String, String)],
    path: &Path,
) -> Result<Document, Issues> {
    let mut document = document.clone();
    change(&mut document, settings)
        .and_then(|()| runner::plan(&document))
        .map(|_| document)
        .map_err(|mut issues| {
            for issue in &mut issues.0 {
                if settings.iter().any(|(name, _)| *name == issue.path) {
                    issue.path = format!("{}.{}", path.as_str(), issue.path);
                } else {
                    issue.problem = issue.to_string();
                    path.as_str().clone_into(&mut issue.path);
                }
            }
            issues
        })
}

fn to_story_step(step: &Step) -> Value {
    let step = step.clone();
    let lab_step = Try {
        says: step.text,
        answer: step.answer,
        figure: step.figure,
        set: step.set,
        at: step.at,
        shows: step.shows,
    };
    lab_step.write()
}

/// Builds the test cases for one step. As on the web page, the step's settings apply to the block's scenario, regardless of earlier steps.
fn step_cases(
    block: &Block,
    document: &Document,
    variants: &[Variant],
    (index, step): (usize, &Try),
    expect: &Value,
) -> Result<Vec<Case>, Issues> {
    let steps_key = if block.keys.steps.is_null() { "story.tries" } else { "steps" };
    let path = Path::root().child(steps_key).child(&index.to_string());
    let document = with_settings(document, &as_settings(&step.set), &path.child("set"))?;
    let scenario = document.scenario()?;
    let mut issues = Issues::default();
    for name in step.set.keys() {
        check_not_overridden(variants, name, &path.child("set").child(name), &mut issues);
    }
    check_time(step.at, &scenario, &path.child("at"), &mut issues);
    check_figure(step.figure.as_deref(), &document, &path, &mut issues)?;
    let verdicts = runner::catalogue().verdicts;
    for shown in &step.shows {
        let path = path.child("shows");
        match shown {
            StepTarget::Metric(id) => check_metric(id, &scenario, &path, &mut issues),
            StepTarget::Verdict(id) if !verdicts.contains(&id.as_str()) => {
                issues.add(
                    &path,
                    NameSource::Metrics.unknown("verdict", id, verdicts.iter().copied()),
                );
            }
            _ => {}
        }
    }
    issues.or(())?;
    let mut cases = Case::for_each_design(&document, variants, expect, &path, &block.source_map)?;
    for case in &mut cases {
        case.step = Some(index + 1);
    }
    Ok(cases)
}

/// Checks the options that refer to a part of the scenario. The remaining options are checked when the link is opened.
fn check_options(
    keys: &Keys,
    document: &Document,
    variants: &[Variant],
    issues: &mut Issues,
) -> Result<(), Issues> {
    let scenario = document.scenario()?;
    let root = Path::root();
    for (key, time) in [("t", keys.t), ("from", keys.from), ("to", keys.to)] {
        check_time(time, &scenario, &root.child(key), issues);
    }
    for id in keys.tiles.iter().flatten() {
        let slo = id.strip_prefix('-');
        if slo.is_none_or(|id| !runner::catalogue().verdicts.contains(&id)) {
            check_metric(slo.unwrap_or(id), &scenario, &root.child("tiles"), issues);
        }
    }
    let global_states = global_controls(document, document);
    let declared_names = scenario.controls.iter().map(|control| control.name.as_str());
    let control_names: Vec<_> =
        declared_names.chain(global_states.iter().map(|state| state.name.as_str())).collect();
    let (key, names) = keys.listed_controls().unwrap_or_default();
    for name in names {
        if !control_names.contains(&name.as_str())
            && !with_slider_names(document, std::iter::once(name.as_str())).is_empty()
            && path_control(document, document, name).is_none()
        {
            let problem = netsplit_labs::path_control::part_slider_problem(document, name)
                .unwrap_or_else(|| unknown("control", name, control_names.iter().copied()));
            issues.add(&root.child(key), problem);
        }
        check_not_overridden(variants, name, &root.child(key), issues);
    }
    for name in keys.screen.keys().filter(|name| !SCREEN_PARAMETERS.contains(&name.as_str())) {
        issues.add(&root.child("screen"), unknown("parameter", name, SCREEN_PARAMETERS));
    }
    for part in keys.hide.iter().filter(|part| EmbedPart::named(part).is_none()) {
        issues.add(&root.child("hide"), unknown("part", part, EmbedPart::ALL.map(EmbedPart::word)));
    }
    if let Some((min, max)) = keys.height.zip(keys.max_height).filter(|(min, max)| min > max) {
        issues.add(
            &root.child("max_height"),
            format!("expected at least `height` ({min}), found {max}"),
        );
    }
    check_figure(keys.figure.as_deref(), document, &root, issues)
}

fn check_time(time: Option<Span>, scenario: &Scenario, path: &Path, issues: &mut Issues) {
    let end = scenario.duration;
    if let Some(time) = time.filter(|time| *time > end) {
        issues.add(path, format!("expected a time up to the end of the run ({end}), found {time}"));
    }
}

fn check_metric(id: &str, scenario: &Scenario, path: &Path, issues: &mut Issues) {
    let catalogue = runner::catalogue();
    if let Err(problem) = check_type(id, scenario.requests.keys().map(String::as_str)) {
        issues.add(path, problem);
    } else if catalogue.unit_of(id).is_none() {
        issues.add(
            path,
            NameSource::Metrics.unknown("metric", id, catalogue.metrics.iter().map(|(id, _)| *id)),
        );
    }
}

fn check_figure(
    id: Option<&str>,
    document: &Document,
    parent: &Path,
    issues: &mut Issues,
) -> Result<(), Issues> {
    let Some(id) = id.filter(|id| *id != scenario::DIAGRAM && WeakPointFigure::named(id).is_none())
    else {
        return Ok(());
    };
    let names = figures::names(&runner::plan(document)?);
    if !names.iter().any(|name| name.matches(id)) {
        let figure_ids = names.iter().map(|name| name.id.as_str());
        issues.add(
            &parent.child("figure"),
            unknown("figure", id, figure_ids.chain([scenario::DIAGRAM])),
        );
    }
    Ok(())
}

/// Builds the block's link and opens it once, so that errors are reported here rather than on the web page.
fn build_link(
    keys: &Keys,
    original: &Document,
    document: Document,
    has_steps: bool,
) -> Result<Link, Issues> {
    // A step starts from the link's original scenario, which must then include the block's settings.
    let needs_full_scenario = (has_steps || keys.step.is_some()) && document != *original;
    // A link that names a revision would warn every reader of the post, although the block shows what its author saw.
    let is_current_lab = keys.lab.is_some() && Origin::of(original).revision.is_none();
    let mut link = Link::to(document);
    if is_current_lab && !needs_full_scenario {
        link.lab.clone_from(&keys.lab);
        link.original = original.clone();
    } else if edits::of_keys(keys) != Changes::default() {
        // These annotations describe the original run, and would mislead for the changed scenario.
        link.document.set("story.cues", Value::Null)?;
        if keys.lab.is_some() {
            link.document.set("story.claim", Value::Null)?;
        }
        link.original = link.document.clone();
    }
    link.seed = keys.seed.unwrap_or(DEFAULT_SEED);
    link.at = keys.t.map(Span::as_secs);
    let options = [
        (
            "controls",
            keys.listed_controls().map(|(_, names)| {
                with_slider_names(&link.document, names.iter().map(String::as_str))
            }),
        ),
        ("tiles", keys.tiles.as_deref().map(write_list)),
        ("from", keys.from.map(|time| time.to_string())),
        ("to", keys.to.map(|time| time.to_string())),
        ("figure", keys.figure.clone()),
        ("view", keys.view.clone()),
        ("chart", keys.chart.clone()),
        ("step", keys.step.map(|step| step.to_string())),
        ("heading", keys.title.clone()),
        ("caption", keys.caption.clone()),
        ("hide", (!keys.hide.is_empty()).then(|| write_list(&keys.hide))),
        ("theme", keys.theme.clone()),
        ("autoplay", keys.autoplay.map(|on| u8::from(on).to_string())),
    ];
    let entry_if_set = |(name, value): (&str, Option<String>)| Some((name.to_owned(), value?));
    link.view = options.into_iter().filter_map(entry_if_set).collect();
    link.view.extend(as_settings(&keys.screen));
    Link::follow_with(&link.address(), |_| Ok(original.clone()), &[]).map_err(|mut issues| {
        for issue in issues.0.iter_mut().filter(|issue| keys.screen.contains_key(&issue.path)) {
            issue.path.insert_str(0, "screen.");
        }
        issues
    })?;
    Ok(link)
}
