//! The steps that break the atomicity of finished sagas, for the figure that draws them.

use netsplit_engine::observer::EvaluationContext;

use super::balance::Anomaly;
use super::effects::StepEffects;
use super::{AllSagas, Saga};
use crate::cause::Mechanism;

/// The way in which a step contradicts the outcome of its saga.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepDefect {
    /// The saga completed without the step's write.
    Missing,
    /// The step took effect more than once.
    Repeated,
    /// The step's write remains after the rollback.
    NotUndone,
    /// The step took effect after its compensation.
    Late,
    /// The compensation undid more than the step had done.
    Overcompensated,
}

/// A step for which a finished saga fails `all-or-compensated`.
#[derive(Clone, Copy, Debug)]
pub struct TornStep {
    /// The id of the saga.
    pub saga: u64,
    /// The index of the step.
    pub step: u32,
    /// What is wrong with the step.
    pub defect: StepDefect,
}

/// The worst step of each finished saga that breaks atomicity.
pub fn torn_steps(facts: &EvaluationContext<'_>) -> Vec<TornStep> {
    let mut effects = StepEffects::of(facts);
    let sagas = facts.get::<AllSagas>();
    let torn_step = |saga: &Saga| {
        saga.outcome()?;
        let (anomaly, step) = effects.anomaly(saga)?;
        let defect = match (anomaly, effects.cause(saga).map(|cause| cause.mechanism)) {
            (Anomaly::Unknown(_), _) => return None,
            (Anomaly::Duplicated, _) | (_, Some(Mechanism::RepeatedStep)) => StepDefect::Repeated,
            (Anomaly::Missing, _) => StepDefect::Missing,
            (Anomaly::NotUndone, _) => StepDefect::NotUndone,
            (Anomaly::Late, _) => StepDefect::Late,
            (Anomaly::Overcompensated, _) => StepDefect::Overcompensated,
        };
        Some(TornStep { saga: saga.number, step, defect })
    };
    sagas.0.iter().filter_map(torn_step).collect()
}
