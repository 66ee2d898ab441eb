//! Tests of `planner`.

use netsplit_base::time::Span;
use netsplit_labs::presets;
use netsplit_scenario::runner;

#[test]
fn time_bins_have_round_widths_and_a_bounded_count() {
    for (duration, bin) in
        [("30s", Span::from_millis(200)), ("60s", Span::from_millis(500)), ("1ms", Span(10_000))]
    {
        let scenario = serde_json::json!({
            "v": 1, "duration": duration, "cool_down": "0s",
            "nodes": { "users": { "kind": "client" }, "db": { "kind": "store" } },
            "workload": { "users": { "loop": "open", "to": "db", "rate": "10/s" } },
        });
        let document = netsplit_scenario::scenario::Document::from_value(scenario).unwrap();
        assert_eq!(runner::plan(&document).unwrap().bin, bin);
    }
    for preset in presets::all() {
        let plan = runner::plan(&preset.document()).unwrap();
        assert!(plan.bins() <= 150);
        assert_eq!(plan.notices, []);
    }
}
