//! Validates a lab's suggested experiments (`story.tries`).

use netsplit_base::params::{Issues, Path, join_names, shorten, unknown};
use netsplit_base::time::Span;
use netsplit_engine::plan::{Plan, check_type};
use netsplit_scenario::cause::Mechanism;
use netsplit_scenario::editing::changed;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_scenario::scenario::{Document, StepTarget, Try};

use netsplit_scenario::runner::{catalogue, plan};

/// Validates a lab's suggested experiments (`story.tries`): the settings of each must give a valid scenario, its time must
/// be within the run, and its `shows` entries must exist.
///
/// # Errors
/// All problems, with the path of the try.
pub fn validate_tries(document: &Document) -> Result<(), Issues> {
    let mut issues = Issues::default();
    netsplit_labs::story::check_story(document, &mut issues);
    let (opening, opening_path) = (Lesson::of_opening(document), Path::root().child("opening"));
    check_cause(&opening, &opening_path, &mut issues);
    if !opening.beats.is_empty() {
        check_beats(&opening, &plan(document)?, &opening_path, &mut issues);
    }
    let list_path = Path::root().child("story").child("tries");
    for (index, step) in document.scenario()?.story.tries.0.iter().enumerate() {
        let path = list_path.child(&index.to_string());
        let lesson = Lesson::of(document, index);
        check_lesson(document, &lesson, step, &path, &mut issues);
        match changed(document, &step.set).and_then(|design| Ok((plan(&design)?, design))) {
            Ok((plan, design)) => {
                check_time_and_views(step, &lesson, &plan, &path, &mut issues);
                check_beats(&lesson, &plan, &path, &mut issues);
                check_rival(&design, &lesson, &path, &mut issues);
            }
            Err(problems) => {
                for issue in problems.0 {
                    issues.add(&path.child("set"), issue.to_string());
                }
            }
        }
    }
    issues.or(())
}

fn check_lesson(
    document: &Document,
    lesson: &Lesson,
    step: &Try,
    path: &Path,
    issues: &mut Issues,
) {
    match (lesson.comparison(step), &lesson.control) {
        (None, Some(control)) => {
            let known_keys = join_names(step.set.keys().map(String::as_str));
            issues.add(
                &path.child("control"),
                format!("expected a key of `set` ({known_keys}), found \"{}\"", shorten(control)),
            );
        }
        _ if lesson.from.is_none() => {}
        (None, None) => issues.add(
            &path.child("from"),
            "expected a `control` that this value belongs to, found none",
        ),
        (Some(settings), _) => {
            if let Err(problems) = changed(document, &settings).and_then(|baseline| plan(&baseline))
            {
                issues.add(&path.child("from"), problems.to_string());
            }
        }
    }
    check_cause(lesson, path, issues);
}

fn check_cause(lesson: &Lesson, path: &Path, issues: &mut Issues) {
    if let Some(cause) = lesson.cause.as_ref().filter(|cause| !Mechanism::is_name(cause)) {
        let problem = format!(
            "expected a mechanism such as queue, split-vote or disjoint-quorums, found \"{}\"",
            shorten(cause)
        );
        issues.add(&path.child("cause"), problem);
    }
}

/// Checks that each beat lies within the run, and names parts of the design.
fn check_beats(lesson: &Lesson, plan: &Plan, path: &Path, issues: &mut Issues) {
    let topology = &plan.shape.topology;
    let nodes = topology.nodes.iter().map(|node| node.name.as_str());
    let names = nodes.chain(topology.processes.iter().map(|process| process.name.as_str()));
    for (index, beat) in lesson.beats.iter().enumerate() {
        let path = path.child("beats").child(&index.to_string());
        check_time(Some(beat.at), plan, &path.child("at"), issues);
        let ends = beat.parts.iter().flat_map(|part| part.split("->"));
        for end in ends.filter(|end| names.clone().all(|name| name != *end)) {
            issues.add(&path.child("parts"), unknown("node or instance", end, names.clone()));
        }
    }
}

fn check_time(time: Option<Span>, plan: &Plan, path: &Path, issues: &mut Issues) {
    if let Some(at) = time.filter(|at| *at > plan.duration) {
        let end = plan.duration;
        issues.add(path, format!("expected a time within the run (at most {end}), found {at}"));
    }
}

fn check_rival(design: &Document, lesson: &Lesson, path: &Path, issues: &mut Issues) {
    if lesson.versus.is_empty() {
        return;
    }
    let problem =
        match changed(design, &lesson.versus).and_then(|rival| plan(&rival).map(|_| rival)) {
            Ok(rival) if rival.value() != design.value() => return,
            Ok(_) => "expected a setting that differs from the step's, found none".to_owned(),
            Err(problems) => problems.to_string(),
        };
    issues.add(&path.child("versus"), problem);
}

fn check_time_and_views(
    step: &Try,
    lesson: &Lesson,
    plan: &Plan,
    path: &Path,
    issues: &mut Issues,
) {
    for (key, time) in
        [("at", step.at), ("moment", lesson.moment.filter(|_| lesson.beats.is_empty()))]
    {
        check_time(time, plan, &path.child(key), issues);
    }
    for (index, shown) in step.shows.iter().enumerate() {
        if let Err(problem) = check_shows_entry(shown, plan) {
            issues.add(&path.child("shows").child(&index.to_string()), problem);
        }
    }
}

/// Checks that the metric, verdict or component named by a `shows` entry exists.
fn check_shows_entry(shown: &StepTarget, plan: &Plan) -> Result<(), String> {
    let topology = &plan.shape.topology;
    let catalogue = catalogue();
    let metrics = || catalogue.metrics.iter().map(|(id, _)| *id);
    let (name, exists, expected) = match shown {
        StepTarget::Tab(_) => return Ok(()),
        StepTarget::Metric(id) => {
            let types = plan.request_types.iter().map(String::as_str);
            check_type(id, types)?;
            let exists = catalogue.unit_of(id).is_some();
            (id, exists, metrics().collect::<Vec<_>>().join(", "))
        }
        StepTarget::Verdict(id) => {
            let exists = catalogue.verdicts.contains(&id.as_str());
            (id, exists, catalogue.verdicts.join(", "))
        }
        StepTarget::Select(name) => {
            let nodes = topology.nodes.iter().map(|node| node.name.as_str());
            let expected =
                format!("a node ({}), one of its instances, or a call", join_names(nodes));
            (name, topology.has(name), expected)
        }
    };
    if exists {
        return Ok(());
    }
    Err(format!("expected {expected}, found \"{}\"", shorten(name)))
}
