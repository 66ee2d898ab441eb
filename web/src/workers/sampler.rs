//! A worker that runs designs on seeds and keeps nothing but the answers, beside the worker that holds the run of the page.
//!
//! It hears the designs first, then one run after the other: whoever waits for a run has no other use for it.
//! It runs in the tools binary; the page uses only the messages.

use netsplit_core::experiment::TrialNumber;
use netsplit_core::experiment::seeds::{Answers, Design};
use netsplit_core::scenario::Document;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::client::Service;
use super::experiment::{AHEAD, Brief, Conductor, Job, Report};
use super::protocol::{self, Packed};
use super::{program, server};

/// A scenario with some settings, each a name and a value as typed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Draft {
    /// The scenario, as JSON.
    pub scenario: String,
    /// The settings.
    pub set: Vec<(String, String)>,
}

/// A message to a sampler.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Order {
    /// The designs that it will run.
    Plan(Vec<Draft>),
    /// A run of one of them. With a metric id, it computes only that metric and those of the SLOs.
    Run(Place, Option<String>),
    /// A trial of an experiment.
    Try(TrialNumber, Packed),
    /// An experiment that it conducts from now on.
    Begin(Box<Brief>),
    /// Answers of trials of that experiment, and the number of further trials that are wanted.
    Conduct(Vec<(TrialNumber, Packed)>, u32),
}

/// An answer of a sampler.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Done {
    /// That of a run of a design.
    Sample(Box<Sample>),
    /// The result of a trial.
    Tried(TrialNumber, Packed),
    /// The state of an experiment, or the reason why there is none.
    Conducted(Result<Box<Report>, String>),
}

/// A run among those of several designs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Place {
    /// Index of the design.
    pub design: u32,
    /// Seed of the run.
    pub seed: u32,
}

/// The outcome of a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sample {
    /// The run.
    pub place: Place,
    /// Its answers, or what is wrong with the design.
    pub answers: Result<Answers, String>,
}

/// Starts the worker: from here on it listens.
pub fn start_sampler() {
    let mut sampler = Sampler::default();
    server::serve(move |order| sampler.obey(order));
}

/// State of a sampler between two orders.
#[derive(Default)]
pub struct Sampler {
    designs: Vec<Result<Design, String>>,
    conductor: Option<Conductor>,
}

impl Service for Sampler {
    type Request = Order;
    type Response = Done;

    fn program() -> JsValue {
        program::tools("startSampler")
    }

    fn encode(request: &Order) -> JsValue {
        protocol::request(request)
    }

    fn decode(response: &JsValue) -> Option<Done> {
        protocol::unpack(response)
    }
}

impl Sampler {
    /// Carries out an order; `None` if it has no answer.
    pub fn obey(&mut self, order: Order) -> Option<Done> {
        Some(match order {
            Order::Plan(drafts) => {
                self.designs = drafts.iter().map(planned).collect();
                return None;
            }
            Order::Run(place, metric) => {
                Done::Sample(Box::new(run(&self.designs, place, metric.as_deref())))
            }
            Order::Try(number, trial) => Done::Tried(number, trial.unpack::<Job>()?.run()),
            Order::Begin(brief) => Done::Conducted(self.begin(&brief)),
            Order::Conduct(answers, wanted) => {
                Done::Conducted(Ok(self.conductor.as_mut()?.go_on(answers, wanted)))
            }
        })
    }

    fn begin(&mut self, brief: &Brief) -> Result<Box<Report>, String> {
        let conductor = Conductor::new(brief).map_err(|issues| issues.to_string())?;
        Ok(self.conductor.insert(conductor).go_on(Vec::new(), AHEAD))
    }
}

fn planned(draft: &Draft) -> Result<Design, String> {
    let design = Document::parse(&draft.scenario);
    let design = design.and_then(|document| Design::with(&document, &draft.set));
    design.map_err(|issues| issues.to_string())
}

fn run(designs: &[Result<Design, String>], place: Place, metric: Option<&str>) -> Sample {
    let answers = match designs.get(place.design as usize) {
        Some(Ok(design)) => Ok(match metric {
            Some(id) => design.run_for(place.seed, &[id]),
            None => design.run(place.seed),
        }),
        Some(Err(refusal)) => Err(refusal.clone()),
        None => Err("the worker did not receive this design".to_owned()),
    };
    Sample { place, answers }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_is_answered_or_refused_in_a_sentence() {
        let draft = |value: &str| Draft {
            scenario: netsplit_core::presets::first().document().text(),
            set: vec![("rate".to_owned(), value.to_owned())],
        };
        let designs: Vec<_> = [draft("200/s"), draft("fast")]
            .iter()
            .map(planned)
            .collect();
        let of = |design| run(&designs, Place { design, seed: 1 }, None).answers;
        assert!(
            of(0)
                .unwrap()
                .value("offered")
                .is_some_and(|rate| rate > 150.0)
        );
        assert!(of(1).unwrap_err().contains("fast"));
    }
}
