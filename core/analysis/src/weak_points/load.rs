//! Raises the load until an SLO no longer passes, and finds the resource that fills first.

use netsplit_base::caveat::CaveatCode;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::simulation::Progress;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::survey::Survey;
use crate::executor::Serial;
use crate::experiment::other_seeds::SeedCheck;
use crate::guidance::advisor::resources::{Bottleneck, bottleneck};
use crate::guidance::simulator::{Sample, Simulator};

/// The load doubles up to this multiple of the present load, while a run has at most this many events.
const MAX_FACTOR: f64 = 64.0;
const MAX_EVENTS: f64 = 3e6;

/// The number of bisections between the last load that passes and the first that does not.
const BISECTIONS: usize = 2;

/// No caller waits at this fraction of a saturating load.
const LIGHT_RATIO: f64 = 0.25;

/// Every design has a bottleneck at some load. It is a weak point at up to this multiple of the present load.
const REQUIRED_HEADROOM: f64 = 2.0;

/// The load that a design takes. Each factor is a value of `global.load`.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct LoadLimit {
    /// The factor of the design as written.
    pub present: f64,
    /// The highest factor tried at which the SLOs pass; `None` if there is none, or if it is unknown.
    pub holds: Option<f64>,
    /// The next factor tried, at which they do not.
    pub breaks: Option<f64>,
    /// The SLOs that do not pass there.
    pub broken: Vec<String>,
    /// The resource that fills first, as a noun phrase, if one does.
    pub fills: Option<Sentence>,
    /// Why the limit is unknown, if it is.
    pub untested: Option<String>,
    /// All of this in one to three sentences.
    pub text: Sentence,
}

impl LoadLimit {
    /// True if the SLOs do not pass at twice the present load.
    pub fn is_weak(&self) -> bool {
        self.breaks.is_some_and(|breaks| breaks <= REQUIRED_HEADROOM * self.present)
    }
}

/// A design with SLOs, at any load.
pub(super) struct LoadTest<'a> {
    survey: &'a Survey,
    design: Document,
    /// The SLOs that stand in for the design's, if it has none.
    default_slos: Vec<String>,
}

/// One run of a [`LoadTest`].
pub(super) struct Loaded {
    factor: f64,
    pub(super) sample: Sample,
    /// The SLOs that do not pass.
    pub(super) broken: Vec<String>,
}

impl<'a> LoadTest<'a> {
    pub(super) fn new(survey: &'a Survey) -> Self {
        let mut design = survey.design().clone();
        let mut default_slos = Vec::new();
        if survey.plan.goals.is_empty() {
            let p99 = survey.calm().metric("p99").and_then(|metric| metric.value).unwrap_or(0.0);
            let limit = (2000.0 * p99).ceil().max(1.0);
            default_slos = vec!["availability >= 99%".to_owned(), format!("p99 <= {limit}ms")];
            let slos = default_slos.iter().map(|slo| json!({ "want": slo }));
            // Cannot fail: the key is at the top level.
            let _ = design.set("objectives", slos.collect());
        }
        Self { survey, design, default_slos }
    }

    /// `None` if the load is invalid, or its run is truncated.
    pub(super) fn run(&self, factor: f64) -> Option<Loaded> {
        let mut design = self.design.clone();
        design.set("global.load", json!(factor)).ok()?;
        let sample =
            Simulator::new(1, 0.0, &Serial).run_on_seed(&[design], self.survey.seed).pop()??;
        let broken = Self::broken_slos(&sample.runs[0], self.survey.calm());
        (!sample.is_truncated()).then_some(Loaded { factor, sample, broken })
    }

    /// The SLOs that fail, or that the load has put in doubt. One that is inconclusive at any load, such as `recovers`, does not count.
    fn broken_slos(run: &Summary, calm: &Summary) -> Vec<String> {
        let slos = run.objectives.iter().enumerate().filter(|(index, slo)| match slo.holds {
            CheckOutcome::Yes => false,
            CheckOutcome::No => true,
            CheckOutcome::Undecided => {
                run.has_warning(&slo.want, CaveatCode::GrowingBacklog)
                    || calm.objectives.get(*index).is_some_and(|it| it.holds == CheckOutcome::Yes)
                        && !run.has_warning(&slo.want, CaveatCode::Assumption)
            }
        });
        slos.map(|(_, slo)| slo.want.clone()).collect()
    }

    /// Checks a run that passes on the further seeds that `run` would try.
    fn confirm(&self, loaded: &mut Loaded) {
        let first = &loaded.sample.runs[0];
        let Some(mut check) = SeedCheck::new(&loaded.sample.plan, first, first.seed) else {
            return;
        };
        while check.advance(u32::MAX) == Progress::Running {}
        let mut settled = Summary::clone(first);
        check.findings().amend(&mut settled);
        loaded.broken = Self::broken_slos(&settled, self.survey.calm());
        loaded.broken.retain(|slo| !settled.has_warning(slo, CaveatCode::SmallSample));
    }

    /// The runs at the highest factor that passes, and at the lowest that does not.
    fn search(&self, present: f64) -> (Option<Loaded>, Option<Loaded>) {
        let mut passed: Vec<Loaded> = Vec::new();
        let mut failed: Option<Loaded> = None;
        let mut next = Some(present);
        let mut bisections = 0;
        while let Some(loaded) = next.and_then(|factor| self.run(factor)) {
            let is_affordable =
                loaded.factor == present || 2.0 * loaded.sample.runs[0].events as f64 <= MAX_EVENTS;
            if loaded.broken.is_empty() {
                passed.push(loaded);
            } else {
                failed = Some(loaded);
            }
            next = match (passed.last().map(|it| it.factor), failed.as_ref().map(|it| it.factor)) {
                (Some(low), Some(high)) => {
                    bisections += 1;
                    (bisections <= BISECTIONS && high > present).then(|| f64::midpoint(low, high))
                }
                (Some(low), None) => {
                    (is_affordable && low < MAX_FACTOR * present).then_some(2.0 * low)
                }
                (None, high) => high.map(|it| it / 2.0).filter(|it| *it >= LIGHT_RATIO * present),
            };
        }
        while let Some(mut loaded) = passed.pop() {
            self.confirm(&mut loaded);
            if loaded.broken.is_empty() {
                return (Some(loaded), failed);
            }
            failed = Some(loaded);
        }
        (None, failed)
    }

    pub(super) fn bottleneck(&self, loaded: &Loaded, present: f64) -> Option<Bottleneck> {
        let light = self.run(present.min(LIGHT_RATIO * loaded.factor))?;
        bottleneck(&loaded.sample, &light.sample, loaded.factor / light.factor)
    }
}

impl Survey {
    /// Doubles the load until an SLO no longer passes, and then bisects. A design without SLOs gets 99 % availability and twice its p99.
    pub fn load(&self) -> LoadLimit {
        let test = LoadTest::new(self);
        let present = self.design().get("global.load").and_then(Value::as_f64).unwrap_or(1.0);
        let (passed, failed) = test.search(present);
        let holds = passed.as_ref().map(|loaded| loaded.factor);
        let bottleneck = failed.as_ref().and_then(|loaded| test.bottleneck(loaded, present));
        let assumed_limit = bottleneck.as_ref().and_then(|found| {
            let (path, resource) = (found.assumed_value_path.as_ref()?, found.noun.clause());
            Some(format!("The real capacity is unknown. The model is limited by {resource}, but `{path}` was assumed, not measured. Set that value, or pass `kubectl top pods` output to `netsplit model`."))
        });
        // An imported capacity may be known at the present load, and assumed above it.
        let passing_plan = passed.as_ref().map_or(&self.plan, |loaded| &loaded.sample.plan);
        let untested = assumed_limit.or_else(|| passing_plan.assumptions.capacity.clone());
        let is_truncated = failed.is_none() && holds < Some(REQUIRED_HEADROOM * present);
        let truncation = "The run at twice the load was truncated. Shorten the duration.";
        if let Some(reason) = untested.or(is_truncated.then(|| truncation.to_owned())) {
            let text = sentence![
                "not tested",
                sentence::Piece::Stop,
                reason.trim_end_matches('.').to_owned()
            ]
            .stop();
            return LoadLimit { present, untested: Some(reason), text, ..LoadLimit::default() };
        }
        let mut limit = LoadLimit {
            present,
            holds,
            breaks: failed.as_ref().map(|loaded| loaded.factor),
            broken: failed.as_ref().map_or_default(|loaded| loaded.broken.clone()),
            fills: bottleneck.map(|bottleneck| bottleneck.noun),
            ..LoadLimit::default()
        };
        limit.text = describe(&limit, failed.as_ref(), &test.default_slos);
        limit
    }
}

pub(super) fn times(factor: f64) -> String {
    format!("{}x", (factor * 1000.0).round() / 1000.0)
}

fn describe(limit: &LoadLimit, failed: Option<&Loaded>, default_slos: &[String]) -> Sentence {
    let opening = match limit.holds {
        Some(holds) if failed.is_none() => {
            sentence!["it holds at", times(holds), ", the highest load tried"]
        }
        Some(holds) if holds < limit.present => {
            sentence!["the present load is too high: it holds only up to", times(holds)]
        }
        Some(holds) => sentence!["it holds up to", times(holds)],
        None => "the SLOs pass at no load that was tried".into(),
    };
    let named = |slo: &str| format!("the SLO \"{slo}\"");
    let failure = failed.map(|loaded| {
        let run = &loaded.sample.runs[0];
        let mut slos = run.objectives.iter().filter(|slo| loaded.broken.contains(&slo.want));
        let symptom = match slos.clone().find(|slo| slo.holds == CheckOutcome::No) {
            Some(slo) => sentence![named(&slo.want), "fails"],
            None if slos.clone().all(|slo| slo.holds == CheckOutcome::Yes) => {
                sentence![named(&loaded.broken[0]), "does not pass on every seed"]
            }
            None if slos.any(|slo| run.has_warning(&slo.want, CaveatCode::GrowingBacklog)) => {
                "a backlog keeps growing".into()
            }
            None => sentence![named(&loaded.broken[0]), "is inconclusive"],
        };
        let fills = limit.fills.as_ref().map(|noun| sentence!["the bottleneck is", noun, ", and"]);
        sentence!["at", times(loaded.factor), ",", fills, symptom].stop()
    });
    let defaults = (!default_slos.is_empty())
        .then(|| sentence!["the design has no SLOs, so this assumes", default_slos.join(" and ")]);
    sentence![opening.stop(), failure, defaults].stop()
}
