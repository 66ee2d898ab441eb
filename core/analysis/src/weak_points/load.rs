//! Raises the load until an SLO no longer passes, and finds the resource that fills first.

use netsplit_base::caveat::CaveatCode;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::simulation::Progress;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::load_steps::{Bracket, Step};
use super::survey::Survey;
use crate::executor::{Serial, block_on};
use crate::experiment::other_seeds::SeedCheck;
use crate::guidance::advisor::resources::{Bottleneck, bottleneck, resource_usages};
use crate::guidance::advisor::system::System;
use crate::guidance::simulator::{Sample, Simulator};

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
    /// The factor of the design as written.
    present: f64,
    simulator: Simulator<'static>,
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
        let present = design.get("global.load").and_then(Value::as_f64).unwrap_or(1.0);
        let simulator = Simulator::new(1, 0.0, &Serial).reusing(&survey.recordings.apart());
        Self { survey, design, present, simulator, default_slos }
    }

    /// `None` if the load is invalid, or its run is truncated.
    pub(super) fn run(&self, factor: f64) -> Option<Loaded> {
        let sample = if factor == self.present && self.default_slos.is_empty() {
            self.survey.calm_sample.clone()
        } else {
            let mut design = self.design.clone();
            design.set("global.load", json!(factor)).ok()?;
            block_on(self.simulator.run(&design, self.survey.seed))?
        };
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
        while check.advance(u32::MAX) == Progress::Running && !check.has_refuted_slo() {}
        self.survey.recordings.count(check.effort());
        let mut settled = Summary::clone(first);
        check.findings().amend(&mut settled);
        loaded.broken = Self::broken_slos(&settled, self.survey.calm());
        loaded.broken.retain(|slo| !settled.has_warning(slo, CaveatCode::SmallSample));
    }

    /// The runs at the highest factor that passes, and at the lowest that does not.
    fn search(&self) -> (Option<Loaded>, Option<Loaded>) {
        let Some(first) = self.run(self.present) else { return (None, None) };
        if !first.broken.is_empty() {
            let lighter = [0.5, LIGHT_RATIO].map(|ratio| ratio * self.present);
            let mut failed = first;
            for loaded in lighter.into_iter().map_while(|factor| self.run(factor)) {
                if loaded.broken.is_empty() {
                    return self.first_confirmed([loaded].into_iter(), Some(failed));
                }
                failed = loaded;
            }
            return (None, Some(failed));
        }
        let (step, failed) = self.climb(first);
        let steps = std::iter::successors(Some(step), |step| step.rounder());
        self.first_confirmed(steps.filter_map(|it| self.run(self.present * it.ratio())), failed)
    }

    /// The highest step that passes on one seed, and the run of the next. `passed` is the run at the present load.
    fn climb(&self, mut passed: Loaded) -> (Step, Option<Loaded>) {
        let (mut bracket, mut failed) = (Bracket::default(), None);
        while let Some(step) = bracket.next(passed.utilisation(), passed.sample.runs[0].events) {
            match self.run(self.present * step.ratio()) {
                Some(loaded) if loaded.broken.is_empty() => {
                    bracket.pass(step);
                    passed = loaded;
                }
                Some(loaded) => {
                    bracket.fail(step);
                    failed = Some(loaded);
                }
                None => bracket.exclude(step),
            }
        }
        (bracket.passed(), failed)
    }

    /// The first of ever lighter runs that passes on further seeds too, and the last that does not.
    fn first_confirmed(
        &self,
        runs: impl Iterator<Item = Loaded>,
        mut failed: Option<Loaded>,
    ) -> (Option<Loaded>, Option<Loaded>) {
        for mut loaded in runs {
            if loaded.broken.is_empty() {
                self.confirm(&mut loaded);
            }
            if loaded.broken.is_empty() {
                return (Some(loaded), failed);
            }
            failed = Some(loaded);
        }
        (None, failed)
    }

    pub(super) fn bottleneck(&self, loaded: &Loaded) -> Option<Bottleneck> {
        let light = self.run(self.present.min(LIGHT_RATIO * loaded.factor))?;
        bottleneck(&loaded.sample, &light.sample, loaded.factor / light.factor)
    }
}

impl Loaded {
    /// The utilisation of the busiest resource.
    fn utilisation(&self) -> f64 {
        let system = System::new(&self.sample.document).ok();
        let usages = system.map_or_default(|it| resource_usages(&it, &self.sample.runs[0]));
        usages.iter().map(|usage| usage.mean).fold(0.0, f64::max)
    }
}

impl Survey {
    /// Finds the load at which an SLO no longer passes. A design without SLOs gets 99 % availability and twice its p99.
    pub fn load(&self) -> LoadLimit {
        let test = LoadTest::new(self);
        let present = test.present;
        let (passed, failed) = test.search();
        let holds = passed.as_ref().map(|loaded| loaded.factor);
        let bottleneck = failed.as_ref().and_then(|loaded| test.bottleneck(loaded));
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
