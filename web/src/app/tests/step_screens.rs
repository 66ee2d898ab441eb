//! Tests the heading, the check line, the chart and the numbers of the labs' steps.

use netsplit_labs::presets;
use netsplit_scenario::cause::Family;
use netsplit_scenario::scenario::StepTarget;
use netsplit_session::screen::heading::Heading;
use netsplit_session::screen::statement::Statement;
use netsplit_session::session::checks::checks;

use super::*;

/// The setup and the question.
fn heading(state: &State) -> Option<(&str, &str)> {
    let Heading::Step(text) = &state.screen.heading else { return None };
    Some((&text.setup, &text.question))
}

fn chart_title(address: &str) -> Option<String> {
    Some(visit(address).screen.plot.as_ref()?.title.clone())
}

#[test]
fn a_question_has_its_premise_before_and_after_the_readers_change() {
    let text = ("Raise Attempts to 2.", "App 2 is still down, so why does no request fail?");
    let waiting = settle(visit("?lab=start").after(Action::Approach(Step::Try(0))));
    assert_eq!(heading(&waiting), Some(text));
    assert_eq!(waiting.screen.statement.text(), "Your turn: drag Attempts to 2.");
    let done = settle(waiting.after(set_control("attempts", "2", false)));
    assert_eq!(heading(&done), Some(text));
    assert!(matches!(done.screen.statement, Statement::Answer(_)));
}

#[test]
fn a_number_keeps_its_place_when_the_sentence_is_about_it() {
    let lab = visit("?lab=start");
    for (name, text) in [("latency", "30ms"), ("work", "40ms"), ("attempts", "2")] {
        let changed = settle(Rc::clone(&lab).after(set_control(name, text, false)));
        assert_eq!(changed.screen.numbers, ["availability", "p99"], "{name}");
    }
}

#[test]
fn a_metric_without_a_line_has_a_related_chart_or_none() {
    assert_eq!(chart_title("?lab=vector-clocks&step=2").as_deref(), Some("Divergent keys"));
    assert_eq!(chart_title("?lab=hedged-requests&step=5").as_deref(), Some("p99 latency"));
    assert_eq!(chart_title("?lab=exactly-once&step=1"), None);
}

#[test]
fn a_flat_line_gives_way_to_an_event_but_not_to_noise() {
    let stale_reads = "?lab=vector-clocks&intro=0&tiles=availability,stale_reads";
    assert_eq!(chart_title(stale_reads).as_deref(), Some("Stale reads"));
    assert_eq!(chart_title("?lab=start&faults.0.enabled=false").as_deref(), Some("Availability"));
}

/// What misleads on a lab's screen.
fn problem(state: &State) -> Option<&'static str> {
    let (screen, summary) = (&state.screen, state.runs.summary()?);
    let is_harmed = |id: &String| {
        matches!(Family::of(id), Family::DataLoss | Family::WrongData)
            && summary.metric(id).is_some_and(|metric| metric.value > Some(0.0))
    };
    let mut runs = state.shown_summaries();
    runs.extend(state.comparison_run().map(|run| &run.summary));
    let is_flat = screen.plot.as_ref().is_some_and(|plot| runs.iter().all(|run| plot.is_flat(run)));
    if is_flat && screen.numbers.iter().any(is_harmed) {
        return Some("the chart is flat while data goes wrong");
    }
    let labels: Vec<_> = state.sliders().shown().into_iter().map(|control| control.label).collect();
    if state.shown_metrics().iter().any(|metric| labels.contains(&metric.name)) {
        return Some("a slider has the name of a number");
    }
    let step = state.settings.current_step()?;
    if step.says.ends_with('?') && heading(state).is_none_or(|(_, text)| text.contains(". ")) {
        return Some("the heading is not the question");
    }
    let is_subject = |id: &str| step.shows.contains(&StepTarget::Verdict(id.to_owned()));
    let checks = checks(summary);
    let summed_up = screen.topics.select(&checks).unwrap_or_default();
    let subjects = checks.iter().filter(|check| is_subject(check.subject()));
    let is_right = summed_up.iter().map(|check| check.id).eq(subjects.map(|check| check.id));
    (!is_right).then_some("the check line is not about the step's verdicts")
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_step_has_its_own_question_checks_and_chart() {
    let mut problems = Vec::new();
    for preset in presets::all() {
        let step_count = preset.document().scenario().unwrap().story.tries.0.len();
        let steps = (1..=step_count).map(|number| format!("step={number}"));
        for screen in steps.chain(["intro=0".to_owned()]) {
            let address = format!("?lab={}&{screen}", preset.id);
            problems.extend(problem(&visit(&address)).map(|text| format!("{address}: {text}")));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_figure_draws_the_read_that_the_evidence_names() {
    let labs = presets::all().iter().filter(|lab| lab.text.contains("\"linearizable\""));
    let mut states = labs.map(|lab| {
        let target = StepTarget::Verdict("linearizable".to_owned());
        settle(visit(&format!("?lab={}&intro=0", lab.id)).after(Action::Show(target)))
    });
    let state = states.find(|state| state.panel.evidence().evidence().is_some()).unwrap();
    let evidence = state.panel.evidence().evidence().unwrap();
    let read = state.figure_query("replicas").focus.unwrap().request.unwrap();
    assert!(evidence.says.contains(&format!("read by request #{read} ")), "{}", evidence.says);
}

#[test]
fn the_evidence_names_the_version_that_the_figure_draws() {
    let lab = presets::all().iter().find(|lab| lab.text.contains("\"sloppy\"")).unwrap();
    let state = visit(&format!("?lab={}&intro=0", lab.id));
    let checks = checks(state.runs.summary().unwrap());
    let check = checks.iter().find(|check| check.id == "linearizable").unwrap();
    let evidence = &check.evidence.unwrap().says;
    assert!(evidence.contains("the write of value 40 by"), "{evidence}");
    assert!(evidence.ends_with(" Figures show value 40 as v1."), "{evidence}");
    assert!(check.says.ends_with(evidence), "{}", check.says);
}
