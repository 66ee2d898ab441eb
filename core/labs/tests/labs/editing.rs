//! Tests of `editing`.

use netsplit_scenario::editing::change;

#[test]
fn every_invalid_setting_is_reported() {
    let mut document = netsplit_labs::presets::first().document();
    let settings = ["rate", "colour", "latency"].map(|name| (name.into(), "5ms".into()));
    let issues = change(&mut document, &settings).unwrap_err();
    let paths: Vec<_> = issues.0.iter().map(|issue| issue.path.as_str()).collect();
    assert_eq!(paths, ["rate", "colour"]);
}
