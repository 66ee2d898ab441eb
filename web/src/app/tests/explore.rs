//! Tests of the Explore panel: the tab that a link opens, and the way from a number or a check to its chart.

use super::links::visit;
use super::*;

#[test]
fn a_released_link_opens_the_tab_that_lists_its_view() {
    for (query, section) in [
        ("tab=charts", Some(Section::Metrics)),
        ("tab=latencies", Some(Section::Metrics)),
        ("tab=operations", Some(Section::Events)),
        ("tab=space-time", Some(Section::Events)),
        ("tab=log", Some(Section::Events)),
        ("chart=latency", Some(Section::Metrics)),
        ("proof=recovers&tab=operations", Some(Section::Metrics)),
        ("select=app", Some(Section::Settings)),
        ("figure=diagram", None),
        ("tab=log&embed=1", None),
    ] {
        let state = open(&Link::open(&format!("lab=start&{query}"), ""));
        assert_eq!(state.layout.section(), section, "{query}");
    }
}

#[test]
fn the_address_keeps_the_tab_and_the_view_below_the_figure() {
    for section in Section::ALL.map(Some).into_iter().chain([None]) {
        for tab in [Tab::Charts, Tab::Log] {
            let sender =
                visit("?lab=start").after(Action::Tab(tab)).after(Action::Explore(section));
            let recipient = visit(&address_bar_link(&sender));
            assert_eq!((recipient.layout.section(), recipient.panel.tab()), (section, tab));
        }
    }
}

#[test]
fn a_number_or_an_slo_opens_its_chart() {
    let link = Link::open("lab=start&rate=20/s", "");
    let summary = netsplit_scenario::runner::run(&link.document, 1).unwrap().summary;
    let slo = summary.objectives[0].want.clone();
    let mut state = Rc::new(open(&link)).after(ran(1, summary, 0.0));
    for (metric, chart, section) in [
        ("amplification", Some("attempts"), None),
        ("p95", Some("latency"), None),
        ("p95", None, None),
        ("cost", None, Some(Section::Metrics)),
    ] {
        state = state.after(Action::ShowMetric(metric.to_owned()));
        assert_eq!(
            (state.panel.linked_chart(), state.layout.section()),
            (chart, section),
            "{metric}"
        );
    }
    let verdict = OpenVerdict { key: format!("want {slo}"), evidence: None };
    let state = state.after(Action::Evidence(EvidenceAction::Verdict(Some(verdict))));
    assert_eq!(state.panel.linked_chart(), Some("availability"));
}
