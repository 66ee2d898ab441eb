//! Tests that resilience4j and Polly exports either preserve each policy or report the difference, and can be imported again without notes.

use netsplit_base::params::{Field, Issues, Path};
use netsplit_labs::presets;
use netsplit_scenario::scenario::Call;
use serde_json::{Value, json};

use super::{Format, export, export_call};
use crate::config_import::import;

fn export_text(call: &Value, format: Format) -> String {
    let call = Call::read(call, &Path::root(), &mut Issues::default()).unwrap();
    export_call("a->b", &call, format).text
}

fn round_trip(call: &Value, format: Format) -> Value {
    let import = import(&export_text(call, format), format).unwrap();
    assert!(import.notes.is_empty(), "{:?}", import.notes);
    import.policies.into_values().next().unwrap()
}

#[test]
fn a_constant_backoff_stays_constant() {
    let call = json!({ "retry": { "attempts": 3, "backoff": "exponential", "base": "40ms", "factor": 1 } });
    for format in [Format::Resilience4j, Format::Polly] {
        let retry = &round_trip(&call, format)["retry"];
        assert_eq!((&retry["base"], &retry["factor"]), (&json!("40ms"), &json!(1.0)));
    }
}

#[test]
fn a_count_window_is_kept_or_reported() {
    let breaker = json!({
        "rate": { "failures": "50%", "minimum": 8, "calls": 16 }, "open": "4s", "growth": 2.0, "longest": "20s",
        "probes": 10, "successes": 6, "failed_probes": 5
    });
    let call = json!({ "breaker": breaker });
    assert_eq!(round_trip(&call, Format::Resilience4j), call);
    assert!(export_text(&call, Format::Polly).contains("- breaker.rate.calls: no equivalent"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn exported_labs_import_without_notes() {
    let mut import_count = 0;
    for preset in presets::all() {
        for (format, marker) in
            [(Format::Resilience4j, "instances:"), (Format::Polly, "TryAddBuilder")]
        {
            let text = export(&preset.document(), format).unwrap().text;
            if text.contains(marker) {
                let notes = import(&text, format).unwrap().notes;
                assert!(notes.is_empty(), "{} {format:?}: {notes:?}", preset.id);
                import_count += 1;
            }
        }
    }
    assert!(import_count > 20);
}
