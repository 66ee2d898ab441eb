//! The parts that make a scenario a lab: controls, objectives, claims and a story.

use std::collections::BTreeMap;

use netsplit_base::params::{Field, Issues, Kind, Param, Path, Share, choices, declare, one_entry};
use netsplit_base::time::Span;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use serde_json::Value;

use super::{Scenario, StandardSlider};

declare! {
    /// A slider, switch or choice that edits one or more parameters. A control with `path` edits
    /// that parameter. If it also has a `template`, its value is first inserted into that string. A
    /// control with `options` offers named groups of settings.
    pub struct Control {
        /// Name of the control in links and in `--set`. Do not rename a control after the lab is
        /// published.
        name: String, @fixed;
        /// The label that the page shows.
        label: String;
        /// One sentence that explains the control's effect.
        help: String = String::new();
        /// Path of the parameter to edit.
        path: Option<String> = None;
        /// Paths of additional parameters that the control sets to the same value.
        also: Vec<String> = Vec::new();
        /// A string to insert the value into, such as `exp({})`. `{*3}` inserts the value multiplied by 3.
        template: Option<String> = None;
        /// Lower end of the slider. Users can type in a lower value, down to the parameter's
        /// minimum.
        from: Option<Value> = None;
        /// Upper end of the slider. Users can type in a higher value, up to the parameter's maximum.
        to: Option<Value> = None;
        /// Step size of the slider. If omitted, the slider uses round numbers.
        step: Option<Value> = None;
        /// Name of another control whose value is the upper bound of this control.
        at_most: Option<String> = None;
        /// Condition for showing the control: required parameter values, keyed by path. If any parameter has a different value,
        /// the control is hidden and cannot be set.
        when: BTreeMap<String, Value> = BTreeMap::new();
        /// Initial value of the control. Used if the control has a `template`, or if its parameter exists only while the `when`
        /// condition holds. With a template, this value also sets the unit.
        default: Option<Value> = None;
        /// The standard slider that this control replaces, so that the page shows one slider instead of two.
        replaces: Option<StandardSlider> = None;
        /// Labels to show instead of values, keyed by value. They override the default labels, such as `unbounded` for `none`.
        labels: BTreeMap<String, String> = BTreeMap::new();
        /// The options to choose from. The first is the default.
        options: Vec<Choice> = Vec::new();
    }
}

declare! {
    /// One option of a control.
    pub struct Choice {
        /// Name of the option in links and on the page.
        name: String;
        /// The parameter values that the option sets, keyed by parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
    }
}

declare! {
    /// An SLO (service level objective). SLOs determine the exit code of the CLI.
    pub struct Objective {
        /// The SLO, such as `availability >= 99.9%` or `p99 <= 250ms`, or the name of a verdict.
        want: String;
    }
}

declare! {
    /// A statement about the lab that is tested over many seeds.
    pub struct Claim {
        /// The claim as a plain-language sentence.
        says: String;
        /// Settings to apply before the claim is tested, keyed by control name or parameter path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// An SLO that must pass for at least the percentage of seeds given by `share`.
        holds: Option<String> = None;
        /// An SLO that must fail for the default seed and for at least the percentage of seeds
        /// given by `share`.
        violates: Option<String> = None;
        /// Ids of the metrics or verdicts that must be better with the settings in `set` than with the baseline settings in
        /// `than`, on the same seed. The claim also
        /// fails if a headline metric that is not in `price` gets clearly worse.
        improves: Vec<String> = Vec::new();
        /// Ids of the metrics that the improvement may make worse.
        price: Vec<String> = Vec::new();
        /// Settings of the baseline for `improves`. The default is the unchanged scenario.
        than: BTreeMap<String, Value> = BTreeMap::new();
        /// Number of seeds to test.
        seeds: u32 = 100, in 1.0..=10_000.0;
        /// Percentage of seeds for which the claim must be true.
        share: Share = Share(1.0), in 0.0..=1.0;
    }
}

declare! {
    /// The explanation that the page shows with a lab.
    pub struct Story {
        /// The lab's introduction: the pattern, what goes wrong and what to look at.
        claim: String = String::new();
        /// The figure that is shown first, such as `consensus` or `queue:app`; `diagram` is the architecture diagram.
        figure: String = crate::figures::DIAGRAM.to_owned();
        /// The simulated time at which the lab opens. The default is half a second after the first
        /// cue.
        opens_at: Option<Span> = None, in 0.0..=86400.0;
        /// Ids of the metrics to show as tiles, the most important first. An embed shows the first three.
        tiles: Vec<String> = Vec::new();
        /// Names of the one to three controls that an embed shows.
        embed_controls: Vec<String> = Vec::new();
        /// Search terms: synonyms, abbreviations and product names.
        keywords: Vec<String> = Vec::new();
        /// Suggested experiments, in the order shown.
        tries: Tries = Tries::default();
        /// A comparison table from the lab's source, shown beside measured values.
        table: Option<SourceTable> = None;
        /// What to watch during playback.
        watch: String = String::new();
        /// Aspects of real systems that the lab does not model.
        not_modelled: Vec<String> = Vec::new();
        /// The source material that the lab is based on.
        source: String = String::new();
        /// Notable events, marked on the timeline.
        cues: Vec<Cue> = Vec::new();
    }
}

impl Scenario {
    /// The instant that is shown first, in seconds: the story's choice, or half a second after the first cue.
    pub fn first_moment(&self) -> f64 {
        let duration = self.duration.as_secs();
        if let Some(at) = self.story.opens_at {
            return at.as_secs().min(duration);
        }
        let first = self.story.cues.first();
        first.map_or(duration * 0.4, |cue| (cue.at.as_secs() + 0.5).min(duration))
    }
}

declare! {
    /// A comparison of designs that shows the source's statements beside the lab's measurements.
    pub struct SourceTable {
        /// The properties to compare.
        columns: Vec<SourceColumn>;
        /// The designs to compare.
        rows: Vec<SourceRow>;
    }
}

declare! {
    /// One property in a comparison table.
    pub struct SourceColumn {
        /// The column title, as in the source.
        name: String;
        /// Id of the metric that measures the property.
        metric: String;
    }
}

declare! {
    /// One design in a comparison table.
    pub struct SourceRow {
        /// The design's name in the source.
        name: String;
        /// The settings that select this design, by control name or path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// What the source says about this design, with one entry per column.
        says: Vec<String>;
        /// The measured value for each column, with the default seed.
        measured: Vec<String>;
    }
}

declare! {
    /// A notable event, marked on the timeline.
    pub struct Cue {
        /// Time of the event.
        at: Span, in 0.0..=86400.0;
        /// Duration of the event. Playback slows down so that the event stays on screen for a few seconds.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// A short description of the event.
        says: String;
    }
}

declare! {
    /// An experiment that the user can run with one click.
    pub struct Try {
        /// What to try and what to look at.
        says: String;
        /// The answer to the experiment's question, revealed after the user runs the experiment.
        answer: String = String::new();
        /// The figure to switch to. If omitted, the current figure stays open.
        figure: Option<String> = None;
        /// Settings to apply, by control name or path.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// The simulated time to move the timeline cursor to. Opening a verdict's evidence
        /// overrides this time.
        at: Option<Span> = None, in 0.0..=86400.0;
        /// Parts of the page to open or highlight. The experiment must change each listed metric.
        /// The experiment must also change each listed verdict, unless that verdict has evidence to show.
        shows: Vec<Shown> = Vec::new();
    }
}

/// Something of the page that a try opens or points at.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Shown {
    /// The tile of a metric.
    Metric(String),
    /// The badge of a verdict, with its evidence.
    Verdict(String),
    /// A tab below the diagram.
    Tab(Tab),
    /// A node, a process or a call, in the inspector.
    Select(String),
}

one_entry! {
    Shown {
        Metric(String) = "metric": "\"p99\"",
        Verdict(String) = "verdict": "\"linearizable\"",
        Tab(Tab) = "tab": "\"log\"",
        Select(String) = "select": "\"app\"",
    }
}

choices! {
    /// A tab below the diagram.
    pub enum Tab {
        /// Time series charts.
        Charts = "charts",
        /// The latency histogram.
        Latencies = "latencies",
        /// Operations from invocation to completion.
        Operations = "operations",
        /// A space-time diagram of the messages between instances.
        SpaceTime = "space-time",
        /// The event log around the cursor.
        Log = "log",
    }
}

impl Tab {
    /// Every tab, in its place.
    pub const ALL: [Self; 5] = [
        Self::Charts,
        Self::Latencies,
        Self::Operations,
        Self::SpaceTime,
        Self::Log,
    ];

    /// The tab of that word.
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

/// Things to try, in their order. A plain text is one that only says.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Tries(pub Vec<Try>);

impl Field for Tries {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        Vec::<Written>::read(value, path, issues)
            .map(|tries| Self(tries.into_iter().map(|Written(one)| one).collect()))
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    fn schema() -> Value {
        Vec::<Written>::schema()
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.0.find(path)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.0.list(prefix, into);
    }
}

/// A try as it is written: a text, or an object.
struct Written(Try);

impl Field for Written {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if value.is_string() {
            let says = String::read(value, path, issues)?;
            return Some(Self(Try {
                says,
                answer: String::new(),
                figure: None,
                set: BTreeMap::new(),
                at: None,
                shows: Vec::new(),
            }));
        }
        Try::read(value, path, issues).map(Self)
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    fn schema() -> Value {
        serde_json::json!({ "anyOf": [String::schema(), Try::schema()] })
    }
}
