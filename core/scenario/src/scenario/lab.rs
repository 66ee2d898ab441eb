//! The parts that make a scenario a lab: controls, objectives, claims and a story.

use std::collections::BTreeMap;

use netsplit_base::params::{
    Field, Issues, Kind, Object, Param, Path, Ratio, choices, declare, one_entry,
};
use netsplit_base::time::Span;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use serde_json::Value;

use super::lesson::{self, Lesson};
use super::{Scenario, StandardSlider};

/// The id that selects the architecture diagram instead of a figure.
pub const DIAGRAM: &str = "diagram";

declare! {
    /// A slider, switch or choice that edits one or more parameters. A control with `path` edits
    /// that parameter. If it also has a `template`, its value is first inserted into that string. A
    /// control with `options` offers named groups of settings.
    pub struct Control {
        /// The name that identifies this control in shared links and in the `--set` flag. Renaming a control breaks existing links to
        /// its lab.
        name: String, @fixed;
        /// The label that the page shows beside the control.
        label: String;
        /// Help text for the control: one sentence that explains its effect.
        help: String = String::new();
        /// Path of the scenario parameter that the control changes.
        path: Option<String> = None;
        /// Paths of additional parameters that the control sets to the same value.
        also: Vec<String> = Vec::new();
        /// A template that turns the control's value into the parameter's value: in `exp({})`, the control's value replaces `{}`. In a
        /// template, `{*3}` stands for the control's value multiplied by 3.
        template: Option<String> = None;
        /// Lowest value on the slider. Users can type a value below the slider's range, down to the parameter's minimum.
        from: Option<Value> = None;
        /// Highest value on the slider. Users can type a value above the slider's range, up to the parameter's maximum.
        to: Option<Value> = None;
        /// Step size of the slider. Without a step size, the slider snaps to round numbers.
        step: Option<Value> = None;
        /// Name of another control whose value is the upper bound of this control.
        at_most: Option<String> = None;
        /// Shows the control only while the listed parameters have the given values, keyed by parameter path. A control whose `when`
        /// condition is not met is hidden and cannot be set.
        when: BTreeMap<String, Value> = BTreeMap::new();
        /// Initial value of the control. Set `default` only if the control has a `template` or a `when` condition; other controls start at the value of the parameter that they change. For a control with a `template`, the slider uses the unit in which `default` is written.
        default: Option<Value> = None;
        /// The built-in slider (latency, packet loss, error rate or load) that the page hides in favour of this control.
        replaces: Option<StandardSlider> = None;
        /// Display labels for particular values of the control, keyed by value. A label given here overrides the value's built-in label (for example, the value `none` is labelled `unbounded` by default).
        labels: BTreeMap<String, String> = BTreeMap::new();
        /// The named options that the control offers, each of which sets a group of parameters. The control starts with its first
        /// option selected.
        options: Vec<Choice> = Vec::new();
    }
}

declare! {
    /// One option of a control.
    pub struct Choice {
        /// Name of this control option, as shown on the page and used in shared links.
        name: String;
        /// The parameter values that this control option sets, keyed by parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
    }
}

declare! {
    /// An SLO (service level objective). SLOs determine the exit code of the CLI.
    pub struct Objective {
        /// The SLO to check, such as `availability >= 99.9%`, `p99 <= 250ms` or the id of a correctness check (verdict).
        want: String;
    }
}

declare! {
    /// A statement about the lab that is tested over many seeds.
    pub struct Claim {
        /// The statement about the lab that this claim tests, as a plain-language sentence.
        says: String;
        /// Settings to apply before the claim is tested, keyed by control name or parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// An SLO that the lab is claimed to meet; `ratio` sets the minimum percentage of runs that must meet it.
        holds: Option<String> = None;
        /// An SLO that the lab is claimed to miss, both in the run with the default seed and in at least `ratio` (a percentage) of all runs.
        violates: Option<String> = None;
        /// IDs of the metrics or pass/fail verdicts that must be better with the settings in `set` than with the baseline settings in `than`. Each
        /// comparison runs the changed design and the baseline with the same seed. An `improves` claim fails if a key metric, such as availability, goodput or p99 latency, gets clearly worse and is not listed as an accepted trade-off in `price`.
        improves: Vec<String> = Vec::new();
        /// Ids of the metrics that are allowed to get worse as the trade-off for the claimed improvement.
        price: Vec<String> = Vec::new();
        /// The baseline settings against which an `improves` claim is compared. By default, the baseline is the unchanged scenario.
        than: BTreeMap<String, Value> = BTreeMap::new();
        /// Number of runs, each with a different random seed, over which the claim is tested.
        seeds: u32 = 100, in 1.0..=10_000.0;
        /// Minimum percentage of runs, each with a different random seed, in which the claim must be true.
        share: Ratio = Ratio(1.0), in 0.0..=1.0;
    }
}

declare! {
    /// The explanation that the page shows with a lab.
    pub struct Story {
        /// The lab's summary, which explains the pattern, the failure that the lab demonstrates and where to look.
        claim: String = String::new();
        /// The visualisation that the lab opens with, such as `consensus`, `queue:app` or `diagram` (the architecture diagram).
        figure: String = DIAGRAM.to_owned();
        /// The simulated time that the timeline shows when the lab opens. By default, a lab opens with its timeline positioned half a second after the first marked event.
        opens_at: Option<Span> = None, in 0.0..=86400.0;
        /// Ids of the metrics that the lab is about, most important first. The stage shows the first two.
        tiles: Vec<String> = Vec::new();
        /// Names of up to three controls to show when the lab is embedded in another page.
        embed_controls: Vec<String> = Vec::new();
        /// Extra search terms that find this lab in the gallery, such as synonyms, abbreviations and product names.
        keywords: Vec<String> = Vec::new();
        /// The experiments that the lab suggests to the user, in display order.
        tries: Tries = Tries::default();
        /// A table that compares designs, showing statements from the lab's source material beside the simulator's measurements.
        table: Option<SourceTable> = None;
        /// A hint that tells the user what to watch while the simulation plays.
        watch: String = String::new();
        /// Aspects of real systems that the lab does not model.
        not_modelled: Vec<String> = Vec::new();
        /// The source material that the lab is based on.
        source: String = String::new();
        /// Notable events that the lab marks on its timeline.
        cues: Vec<Cue> = Vec::new();
    }
}

impl Scenario {
    /// The initial playback position, in seconds: `story.opens_at` if set, else half a second after the first event in
    /// `story.cues` or after the first fault, else 40 % of the run.
    pub fn first_moment(&self) -> f64 {
        let duration = self.duration.as_secs();
        if let Some(at) = self.story.opens_at {
            return at.as_secs().min(duration);
        }
        let first_cue_secs = self.story.cues.first().map(|cue| cue.at.as_secs());
        let first_event = first_cue_secs.or_else(|| fault_starts(self).reduce(f64::min));
        first_event.map_or(duration * 0.4, |at| (at + 0.5).min(duration))
    }
}

/// Returns the start time, in seconds, of each enabled fault that begins during the run. Faults that start at time zero are excluded.
pub fn fault_starts(scenario: &Scenario) -> impl Iterator<Item = f64> {
    let schedules = scenario.faults.iter().map(|fault| &fault.occasion);
    let starts = schedules
        .filter(|occasion| occasion.enabled && occasion.at < scenario.duration)
        .map(|occasion| occasion.at.as_secs());
    starts.filter(|at| *at > 0.0)
}

declare! {
    /// A comparison of designs that shows the source's statements beside the lab's measurements.
    pub struct SourceTable {
        /// The table's columns: the properties on which the designs are compared.
        columns: Vec<SourceColumn>;
        /// The table's rows: the designs that are compared.
        rows: Vec<SourceRow>;
    }
}

declare! {
    /// One property in a comparison table.
    pub struct SourceColumn {
        /// The column heading, copied from the lab's source material.
        name: String;
        /// Id of the metric whose measured value appears in this table column.
        metric: String;
    }
}

declare! {
    /// One design in a comparison table.
    pub struct SourceRow {
        /// The name that the lab's source material gives to the design in this table row.
        name: String;
        /// The settings that produce the design in this table row, keyed by control name or parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// The statements that the lab's source material makes about this design, one per table column.
        says: Vec<String>;
        /// The values that the simulator measures for this design with the default seed, one per table column.
        measured: Vec<String>;
    }
}

declare! {
    /// A notable event, marked on the timeline.
    pub struct Cue {
        /// Simulated time at which this event is marked on the timeline.
        at: Span, in 0.0..=86400.0;
        /// Duration of the event that is marked on the timeline. Playback slows down during a short timeline event, so that the event stays on screen for a few seconds.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The caption that the timeline shows for this event.
        says: String;
    }
}

declare! {
    /// An experiment that the user can run with one click.
    pub struct Try {
        /// The text of a suggested experiment, which tells the user what to change and what to observe.
        says: String;
        /// The answer to the experiment's question, revealed after the user runs the experiment.
        answer: String = String::new();
        /// The visualisation that the page opens when the user runs this experiment. By default, running an experiment keeps the
        /// current visualisation open.
        figure: Option<String> = None;
        /// The settings that this experiment applies, keyed by control name or parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// The simulated time at which playback of this experiment starts. By default, it starts just before an example of the experiment's effect.
        at: Option<Span> = None, in 0.0..=86400.0;
        /// The parts of the page, such as metrics or the log, that this experiment opens or highlights. The experiment must change
        /// each listed metric, or quote it in its answer. If `shows` lists a correctness check (verdict), the experiment must change that check's result or produce evidence for it.
        shows: Vec<StepTarget> = Vec::new();
    }
}

/// The page element that a suggested experiment ([`Try`]) opens or highlights.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum StepTarget {
    /// The metric with this id.
    Metric(String),
    /// The result of the built-in check with this id, and the details of any violation.
    Verdict(String),
    /// A detailed view of the run, such as the log.
    Tab(Tab),
    /// The settings of the named node, process or call.
    Select(String),
}

one_entry! {
    StepTarget {
        /// The metric that the stage shows.
        Metric(String) = "metric": "\"p99\"",
        /// The verdict whose evidence is shown.
        Verdict(String) = "verdict": "\"linearizable\"",
        /// The detailed view that opens.
        Tab(Tab) = "tab": "\"log\"",
        /// The node, instance or call whose settings open.
        Select(String) = "select": "\"app\"",
    }
}

choices! {
    /// A detailed view of the run, such as the log.
    pub enum Tab {
        /// Time series charts.
        Charts = "charts",
        /// The latency histogram.
        Latencies = "latencies",
        /// A timeline of client operations, each drawn from its start to its completion.
        Operations = "operations",
        /// A space-time diagram of the messages between instances.
        SpaceTime = "space-time",
        /// The log of events near the selected time on the timeline.
        Log = "log",
    }
}

impl Tab {
    /// Every view, in display order.
    pub const ALL: [Self; 5] =
        [Self::Charts, Self::Latencies, Self::Operations, Self::SpaceTime, Self::Log];

    /// Looks up a view by name.
    pub fn named(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|tab| tab.word() == word)
    }
}

impl Serialize for Tab {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.word())
    }
}

impl<'de> Deserialize<'de> for Tab {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let word = String::deserialize(deserializer)?;
        Self::named(&word).ok_or_else(|| de::Error::unknown_variant(&word, Self::WORDS))
    }
}

/// The suggested experiments of a lab (example scenario), in order. In JSON, an experiment that changes no settings may be written as
/// a plain string.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Tries(pub Vec<Try>);

impl Field for Tries {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        Vec::<TryEntry>::read(value, path, issues)
            .map(|tries| Self(tries.into_iter().map(|TryEntry(step)| step).collect()))
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    fn schema() -> Value {
        Vec::<TryEntry>::schema()
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.0.find(path)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.0.list(prefix, into);
    }
}

/// An entry of `story.tries`, written as a string or an object.
struct TryEntry(Try);

impl Field for TryEntry {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if value.is_string() {
            let step_text = String::read(value, path, issues)?;
            return Some(Self(Try {
                says: step_text,
                answer: String::new(),
                figure: None,
                set: BTreeMap::new(),
                at: None,
                shows: Vec::new(),
            }));
        }
        let mut object = Object::open(value, path, issues)?;
        let mut step = Try::read_fields(&mut object, issues);
        lesson::read_keys(&mut object, step.as_mut(), path, issues);
        object.close(issues);
        step.map(Self)
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    fn schema() -> Value {
        let mut step_schema = Try::schema();
        for (key, schema) in Lesson::schema()["properties"].as_object().into_iter().flatten() {
            step_schema["properties"][key] = schema.clone();
        }
        serde_json::json!({ "anyOf": [String::schema(), step_schema] })
    }
}
