//! Makes the triggers of a failure three times as long, or three times as strong.

use netsplit_base::params::{Field, Rate, Ratio};
use netsplit_base::time::Span;
use netsplit_scenario::scenario::Scenario;
use netsplit_scenario::scenario::fault_sentence::MESSAGE_LOSS;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{standard_path, value_at};
use serde_json::{Value, json};

use crate::guidance::advisor::system::parse_parameter;

const FACTOR: u64 = 3;

/// The keys that hold the length of a fault or a spike.
const LENGTHS: [&str; 2] = ["lasts", "boot"];

type Settings = Vec<(String, Value)>;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Severity {
    AsWritten,
    Longer,
    Stronger,
}

impl Severity {
    /// The condition under which the triggers have this severity.
    pub(super) fn condition(self) -> Option<&'static str> {
        match self {
            Self::AsWritten => None,
            Self::Longer => Some("if the trigger lasts three times as long"),
            Self::Stronger => Some("if the trigger is three times as strong"),
        }
    }
}

/// The faults and changes of load of a scenario.
pub(super) struct Incident {
    /// The scenario with its defaults.
    json: Value,
    /// The path of each, with true if it is a trigger.
    events: Vec<(String, bool)>,
}

impl Incident {
    pub(super) fn new(scenario: &Scenario, triggers: &[String]) -> Self {
        let json = scenario.write();
        let is_trigger = |path: &str| triggers.iter().any(|trigger| trigger == path);
        let mut events = Vec::new();
        for (index, fault) in scenario.faults.iter().enumerate() {
            let slider = PartSlider::at(scenario, index).map(|slider| slider.name());
            let name = slider.unwrap_or_else(|| fault.path(index).as_str().to_owned());
            events.push((format!("faults.{index}"), is_trigger(&name)));
        }
        for client in scenario.workload.keys() {
            for key in ["spike", "ramp"]
                .into_iter()
                .filter(|key| json["workload"][client][key].is_object())
            {
                let path = format!("workload.{client}.{key}");
                events.push((path.clone(), is_trigger(&path)));
            }
        }
        Self { json, events }
    }

    pub(super) fn is_trigger(&self, fault: usize) -> bool {
        self.events[fault].1
    }

    /// The settings that give the triggers this severity; none if they have no such form.
    pub(super) fn settings(&self, severity: Severity) -> Settings {
        match severity {
            Severity::AsWritten => Vec::new(),
            Severity::Longer => self.longer(),
            Severity::Stronger => self.triggers().filter_map(|path| self.stronger(path)).collect(),
        }
    }

    pub(super) fn has_trigger(&self) -> bool {
        self.triggers().next().is_some()
    }

    /// The settings that switch every fault and change of load off.
    pub(super) fn removals(&self) -> Settings {
        let removal = |(path, _): &(String, bool)| {
            if path.starts_with("faults.") {
                (format!("{path}.enabled"), json!(false))
            } else {
                (path.clone(), Value::Null)
            }
        };
        self.events.iter().map(removal).collect()
    }

    /// The name of a trigger that is a part's slider, or the path of its strength, or else of its length.
    pub(super) fn slider_path(&self) -> Option<String> {
        self.triggers().find_map(|path| {
            if let Some(slider) = self.slider(path) {
                return Some(slider.name());
            }
            let mut keys = LENGTHS.into_iter().chain(["share"]);
            let other =
                keys.find(|key| !self.get(path, key).is_null()).map(|key| format!("{path}.{key}"));
            let ramp = self.get(path, "to").is_string().then(|| format!("{path}.to"));
            let setting = self.stronger(path).map(|(path, _)| path).or(other).or(ramp)?;
            // The path labels the slider, so it has the fault's name and the key's standard spelling.
            let name = self
                .get(path, "name")
                .as_str()
                .filter(|name| !name.is_empty() && !name.contains('.'));
            let owner = name.map_or_else(|| path.to_owned(), |name| format!("faults.{name}"));
            Some(standard_path(&setting.replacen(path, &owner, 1)))
        })
    }

    /// The triggers, except single lost messages, which have neither length nor strength.
    fn triggers(&self) -> impl Iterator<Item = &str> {
        let triggers = self.events.iter().filter(|(_, is_trigger)| *is_trigger);
        triggers
            .map(|(path, _)| path.as_str())
            .filter(|path| self.read(path, "lasts") != Some(MESSAGE_LOSS))
    }

    fn slider(&self, path: &str) -> Option<PartSlider> {
        PartSlider::of_fault(value_at(&self.json, path)?)
    }

    fn get(&self, path: &str, key: &str) -> &Value {
        value_at(&self.json, path).map_or(&Value::Null, |owner| &owner[key])
    }

    fn read<T: Field>(&self, path: &str, key: &str) -> Option<T> {
        parse_parameter(Some(self.get(path, key)).filter(|value| !value.is_null())?)
    }

    fn start(&self, path: &str) -> u64 {
        self.read::<Span>(path, "at").map_or(0, |at| at.0)
    }

    fn length(&self, path: &str) -> Option<(&'static str, Span)> {
        LENGTHS.into_iter().find_map(|key| Some((key, self.read(path, key)?)))
    }

    /// The end of a trigger, in nanoseconds; `None` if it lasts. The next `set` of a parameter ends a `set`.
    fn end(&self, path: &str) -> Option<u64> {
        let start = self.start(path);
        match self.get(path, "fault").as_str() {
            Some("flush") => Some(start),
            Some("set") => {
                let sets = self
                    .events
                    .iter()
                    .filter(|(other, _)| self.get(other, "path") == self.get(path, "path"));
                sets.map(|(other, _)| self.start(other)).filter(|next| *next > start).min()
            }
            _ => self.length(path).map(|(_, length)| start + length.0),
        }
    }

    /// Stretches the time in which a trigger is active. Later events keep their distance from it, so separate faults do not come to overlap.
    fn longer(&self) -> Settings {
        let duration =
            parse_parameter::<Span>(&self.json["duration"]).map_or(0, |duration| duration.0);
        let mut periods: Vec<_> = self
            .triggers()
            .filter(|path| self.slider(path).is_none())
            .map(|path| (self.start(path), self.end(path).unwrap_or(duration)))
            .collect();
        periods.sort_unstable();
        let stretch =
            |time: u64| Span(time + (FACTOR - 1) * covered_before(&periods, time)).to_string();
        if covered_before(&periods, duration) == 0 {
            return Vec::new();
        }
        let mut settings = vec![("duration".to_owned(), json!(stretch(duration)))];
        settings.extend(
            self.events
                .iter()
                .map(|(path, _)| (format!("{path}.at"), json!(stretch(self.start(path))))),
        );
        settings.extend(self.triggers().filter_map(|path| {
            let (key, length) = self.length(path)?;
            Some((format!("{path}.{key}"), json!((length * FACTOR).to_string())))
        }));
        settings
    }

    fn stronger(&self, path: &str) -> Option<(String, Value)> {
        let factor = FACTOR as f64;
        let time = |key: &'static str| {
            Some((key, json!((self.read::<Span>(path, key)? * FACTOR).to_string())))
        };
        let (key, value) = match self.get(path, "fault").as_str() {
            Some("slow") => ("factor", json!(factor * self.get(path, "factor").as_f64()?)),
            Some("latency") => time("add")?,
            Some("clock") => time("offset")?,
            Some("outages") => time("mttr")?,
            Some("chaos") => time("each")?,
            Some("errors" | "loss") => {
                let ratio = self.read::<Ratio>(path, "share").filter(|ratio| ratio.0 < 1.0)?;
                ("share", json!(Ratio((factor * ratio.0).min(1.0)).to_string()))
            }
            Some(_) => return None,
            None => {
                let normal = self.read::<Rate>(path.strip_suffix(".spike")?, "rate")?.0;
                let excess = self.read::<Rate>(path, "rate")?.0 - normal;
                ("rate", json!(Rate(normal + factor * excess).to_string()))
            }
        };
        Some((format!("{path}.{key}"), value))
    }
}

/// The time before `end` that some of the sorted periods cover.
fn covered_before(periods: &[(u64, u64)], end: u64) -> u64 {
    let mut covered = 0;
    let mut reached = 0;
    for (from, to) in periods {
        covered += end.min(*to).saturating_sub(reached.max(*from));
        reached = reached.max(*to);
    }
    covered
}

#[cfg(test)]
mod tests {
    use netsplit_scenario::scenario::Document;

    use super::*;

    #[test]
    fn longer_triggers_keep_the_gaps_between_faults_and_before_the_end() {
        let slow = |at: &str| json!({ "fault": "slow", "target": "app", "factor": 4, "at": at, "lasts": "2s" });
        let scenario = json!({
            "v": 1, "duration": "10s", "faults": [slow("1s"), slow("2s"), slow("6s")],
            "nodes": { "users": { "kind": "client" }, "app": { "kind": "service" } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } },
        });
        let scenario = Document::from_value(scenario).unwrap().scenario().unwrap();
        let incident = Incident::new(&scenario, &["faults.0".to_owned(), "faults.1".to_owned()]);
        let settings = |severity| Value::from_iter(incident.settings(severity));
        let longer = json!({
            "duration": "16s", "faults.0.at": "1s", "faults.1.at": "4s", "faults.2.at": "12s", "faults.0.lasts": "6s", "faults.1.lasts": "6s",
        });
        assert_eq!(settings(Severity::Longer), longer);
        assert_eq!(
            settings(Severity::Stronger),
            json!({ "faults.0.factor": 12.0, "faults.1.factor": 12.0 })
        );
    }
}
