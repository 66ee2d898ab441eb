//! Names a fault for the label of a slider that changes it.

use netsplit_base::params::capitalize;
use netsplit_scenario::scenario::phrase::region_title;
use serde_json::Value;

use super::Design;

/// The title of a setting of the fault with this index or name, such as "Database slowdown: duration". Without a setting, or for the
/// fault's strength, it is the fault's own title. It has no value, so it stays while a slider moves.
pub fn fault_title(design: &Design, key: &str, setting: Option<&str>) -> String {
    let faults: Vec<Value> = serde_json::from_str(&design.fault_list).unwrap_or_default();
    let mut numbered = faults.iter().enumerate();
    let Some((_, fault)) =
        numbered.find(|(index, fault)| fault["name"] == key || index.to_string() == key)
    else {
        return "A fault".to_owned();
    };
    let title = title_of(design, fault, setting);
    match setting {
        None => title,
        Some("share" | "factor" | "add") if !fault["name"].is_string() => title,
        Some("share") => format!("{title}: rate"),
        Some("add") => format!("{title}: added latency"),
        Some("at") => format!("{title}: start"),
        Some("lasts") => format!("{title}: duration"),
        Some(keys) => format!("{title}: {}", keys.replace(['.', '_'], " ")),
    }
}

fn title_of(design: &Design, fault: &Value, setting: Option<&str>) -> String {
    if let Some(name) = fault["name"].as_str() {
        return capitalize(&name.replace('-', " "));
    }
    let noun = match fault["fault"].as_str().unwrap_or_default() {
        "errors" if setting == Some("share") => "error rate",
        "slow" => "slowdown",
        "cut" | "network-partition" => "partition",
        "latency" => "added latency",
        "loss" => "packet loss",
        "clock" => "clock skew",
        "set" => "change",
        word => word,
    };
    match fault["target"].as_str().or(fault["from"][0].as_str()) {
        Some(target) => format!("{} {noun}", target_label(design, target)),
        None => capitalize(noun),
    }
}

fn target_label(design: &Design, target: &str) -> String {
    let label = |name: &str| {
        let node = design.nodes.iter().find(|(key, _)| key == name);
        node.map_or(name, |(_, label)| label).to_owned()
    };
    match (target.split_once(':'), target.split_once('/')) {
        (Some(("region", region)), _) => capitalize(region_title(region)),
        (Some(("zone", zone)), _) => format!("Zone {zone}"),
        (Some((_, store)), _) => {
            format!("{} leader", label(store.split('+').next().unwrap_or(store)))
        }
        (None, Some((node, replica))) => format!("{} {replica}", label(node)),
        (None, None) => label(target),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_fault_is_titled_by_its_name_or_by_its_target_and_kind() {
        let mut document = netsplit_labs::presets::first().document();
        let faults = json!([
            { "fault": "slow", "target": "db", "factor": 3, "at": "1s" },
            { "fault": "crash", "target": "app/2", "at": "1s" },
            { "fault": "pause", "target": "db", "at": "1s", "name": "long-gc" },
            { "fault": "errors", "target": "db", "share": "5%", "at": "1s" },
        ]);
        let original = document.clone();
        document.set("faults", faults).unwrap();
        let design = Design::of(&document, &original).unwrap();
        let titles = ["0", "1", "long-gc"].map(|key| fault_title(&design, key, None));
        assert_eq!(titles, ["Database slowdown", "App 2 crash", "Long gc"]);
        for (key, setting, title) in [
            ("0", "factor", "Database slowdown"),
            ("1", "lasts", "App 2 crash: duration"),
            ("3", "share", "Database error rate"),
            ("3", "at", "Database errors: start"),
        ] {
            assert_eq!(fault_title(&design, key, Some(setting)), title);
        }
    }
}
