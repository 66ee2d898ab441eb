//! The effects of a saga step at services. Only a pair of handlers can fail a saga; any other call that may have had an effect leaves it unchecked.

use netsplit_base::params::join_names;
use netsplit_engine::plan::service_handlers::NO_UNDO;
use netsplit_machines::transactions::saga::Effect;

use super::super::balance::{Anomaly, Entry, UnknownReason};
use super::super::commits::PlainWrites;
use super::super::handler_pairs::{
    Handler, Pair, StepHandlers, declared_effects, uncalled_handler,
};
use super::super::read_only::is_without_data;
use super::super::required_writes::RequiredWrite;
use super::CalledStep;

impl CalledStep<'_> {
    fn own_handlers(&self) -> &StepHandlers<'_> {
        &self.pairs.steps[self.key.step as usize]
    }

    fn is_declared(&self, node: u16) -> bool {
        declared_effects(self.facts.plan, node).is_some()
    }

    /// True if the run of the handler that the orchestrator calls is itself the effect of the step.
    pub(super) fn is_own_effect(&self) -> bool {
        let entries = &self.own_handlers().entries;
        let is_declared = !entries.is_empty() && entries.iter().all(|it| self.is_declared(it.node));
        !is_declared && !self.untracked.only_reads
    }

    /// True if the action can change data, or run a handler that has an effect.
    fn has_known_effect(&self) -> bool {
        self.untracked.reaches_data
            || self.own_handlers().action.iter().any(|handler| self.pairs.is_effect(*handler))
    }

    /// The service of a step that has no endpoint, no compensation and no known effect, like a fraud check or a notification.
    pub(super) fn possible_lookup(&self) -> Option<u16> {
        let is_plain = self.call.compensation.is_none() && self.call.action.endpoint == 0;
        let mut entries = self.own_handlers().entries.iter().map(|handler| handler.node);
        entries.find(|node| is_plain && !self.has_known_effect() && !self.is_declared(*node))
    }

    /// The doubt about a step that only reads data, but calls an undeclared handler that may have an effect too.
    pub(super) fn reading_entry(&self) -> Option<Entry> {
        let step = self.own_handlers();
        let is_excess = self.transactions.executions.commits > usize::from(self.is_completed);
        let is_harmless = !self.untracked.only_reads || self.is_completed && self.call.idempotent;
        let mut entries = step.entries.iter().filter(|_| is_excess && !is_harmless);
        let entry =
            entries.find(|it| step.possible_effects.contains(it) && !self.is_declared(it.node))?;
        Some(Err(UnknownReason::Undeclared(entry.node)))
    }

    /// True if every handler that the action runs at a service is [delegating](StepHandlers::delegating).
    fn delegates(&self, node: u16) -> bool {
        let step = self.own_handlers();
        let mut handlers = step.action.iter().filter(|handler| handler.node == node).peekable();
        handlers.peek().is_some() && handlers.all(|handler| step.delegating.contains(handler))
    }

    /// The worst anomaly of the step's pairs of handlers.
    pub(super) fn pair_anomaly(&self) -> Option<Anomaly> {
        let mut worst = self.missing_effect().map(|_| (Anomaly::Missing, None));
        for (anomaly, pair) in self.unbalanced_pairs() {
            worst =
                worst.filter(|(other, _)| *other <= anomaly).or(Some((anomaly, Some(pair.node))));
        }
        let (anomaly, node) = worst?;
        let is_open = |(other, writes): (u16, PlainWrites)| {
            node.is_none_or(|node| node == other) && writes.is_open
        };
        let is_pending = self.is_unfinished()
            || self.is_running() && self.commits.plain_writes(self.key).any(is_open);
        let effects = self.untracked;
        let is_nested =
            !effects.action_coordinators.is_empty() || !effects.undo_coordinators.is_empty();
        Some(match anomaly {
            Anomaly::Duplicated | Anomaly::Late => anomaly,
            _ if is_pending => Anomaly::Unknown(UnknownReason::InFlight),
            Anomaly::NotUndone | Anomaly::Overcompensated if is_nested => {
                Anomaly::Unknown(UnknownReason::Nested)
            }
            _ => anomaly,
        })
    }

    /// The pairs that do not balance. An ambiguous one has a definite anomaly only if every choice of its handlers has the same.
    fn unbalanced_pairs(&self) -> impl Iterator<Item = (Anomaly, &Pair<'_>)> {
        let step = self.key.step;
        let known = self.pairs.pairs.iter().filter_map(move |pair| {
            Some((self.handlers.anomaly(pair, step, self.is_completed)?, pair))
        });
        let ambiguous = self.own_handlers().ambiguous.iter().filter_map(move |pair| {
            let anomalies = self.handlers.candidate_anomalies(pair, step, self.is_completed);
            let first = *anomalies.iter().flatten().next()?;
            let is_definite = anomalies.iter().all(|anomaly| *anomaly == Some(first));
            let doubt = Anomaly::Unknown(UnknownReason::Undeclared(pair.node));
            Some((if is_definite { first } else { doubt }, pair))
        });
        known.chain(ambiguous)
    }

    /// A declared effect that the step of a completed saga always calls, and that has failed.
    fn missing_effect(&self) -> Option<Handler<'_>> {
        let required = self.untracked.required_writes.iter().filter(|_| self.is_completed);
        required.copied().find_map(|write| {
            let RequiredWrite::Handler { node, endpoint } = write else {
                return None;
            };
            let is_missing = self.is_declared(node)
                && self.commits.plain_writes(self.key).any(|(other, _)| other == node)
                && self.lacks(write);
            Handler::at(self.facts.plan, (node, endpoint), self.kind).filter(|_| is_missing)
        })
    }

    /// The entry of the calls to a service further down, apart from its pairs. Such a call may be a charge or a mere lookup, so it never fails the
    /// check.
    pub(super) fn service_entry(&self, node: u16, writes: PlainWrites) -> Option<Entry> {
        let anomaly = writes.balance().anomaly(self.is_completed);
        let reason = if anomaly == Some(Anomaly::Missing) {
            // Inner coordinators have their own entry.
            let has_lost_write = self.untracked.reaches_data
                && self.untracked.action_coordinators.is_empty()
                && !self.commits.has_changed_data(self.facts, self.key, false)
                && !self.handlers.has_effect(self.key.step);
            has_lost_write.then_some(UnknownReason::SkippedWrite)?
        } else {
            let is_doubtful = !self.pairs.covers(self.facts.plan, self.key.step, node)
                && (self.lacks_undo(node, writes) || self.may_remain(node, anomaly?, writes));
            is_doubtful.then_some(UnknownReason::Undeclared(node))?
        };
        let is_pending = writes.is_open && !writes.is_repeated && self.is_running()
            || self.lacks_undo(node, writes) && self.is_unfinished();
        Some(Err(if is_pending { UnknownReason::InFlight } else { reason }))
    }

    /// True if the action has run a handler of a service that the compensation also calls, but not as often, or whose possible undo has not run,
    /// or that may have an effect and has no undo.
    fn lacks_undo(&self, node: u16, writes: PlainWrites) -> bool {
        let this_step = self.own_handlers();
        let calls = |handler: &Handler<'_>, compensates| {
            self.handlers.calls(self.key.step, *handler, compensates)
        };
        let is_undone = |handler: &Handler<'_>| {
            if this_step.compensation.contains(handler) {
                // Beside a handler that nothing calls, a repeated one may be a mistaken undo.
                let is_suspect = this_step.possible_effects.contains(handler)
                    && uncalled_handler(self.facts.plan, node).is_some();
                return calls(handler, true) == calls(handler, false) && !is_suspect;
            }
            let mut undos =
                this_step.compensation.iter().filter(|undo| !this_step.action.contains(undo));
            self.possible_undo(node).is_none() && !this_step.possible_effects.contains(handler)
                || undos.any(|undo| undo.node == node && calls(undo, true) > 0)
        };
        let mut handlers =
            this_step.action.iter().filter(|it| it.node == node && !this_step.entries.contains(it));
        let is_untracked = |handler: &Handler<'_>| {
            writes.committed.is_some()
                || this_step.possible_effects.contains(handler)
                || is_without_data(self.facts.plan, node)
        };
        !self.is_completed
            && handlers.any(|it| calls(it, false) > 0 && !is_undone(it) && is_untracked(it))
    }

    /// A handler of a service that is in no pair, and that only a compensation calls, or nothing does.
    fn possible_undo(&self, node: u16) -> Option<&str> {
        let this_step = self.own_handlers();
        let steps = std::iter::once(this_step).chain(&self.pairs.steps);
        let mut handlers = steps.flat_map(|step| &step.compensation);
        let undo = handlers.find(|handler| {
            handler.node == node
                && !this_step.action.contains(handler)
                && !self.pairs.is_undo(**handler)
        });
        undo.map(|handler| handler.name).or_else(|| uncalled_handler(self.facts.plan, node))
    }

    /// False for a call that counts as a lookup, because it only reads, or the step has its effect elsewhere or rejected the request.
    fn may_remain(&self, node: u16, anomaly: Anomaly, writes: PlainWrites) -> bool {
        let is_undone_elsewhere = || {
            let mut nodes = self.commits.plain_writes(self.key);
            self.commits.has_changed_data(self.facts, self.key, true)
                || nodes.any(|(node, writes)| writes.balance().undos > 0 && !self.delegates(node))
        };
        match self.state.effect {
            _ if !writes.is_repeated && self.delegates(node) => false,
            _ if anomaly != Anomaly::NotUndone => true,
            Some((Effect::Compensated, at)) if Some(at) < writes.committed => true,
            Some((Effect::Refused, _)) => false,
            _ => !self.has_known_effect() && !writes.has_succeeded[1] && !is_undone_elsewhere(),
        }
    }

    /// See [`StepEffects::service_note`](super::StepEffects::service_note).
    pub(super) fn service_note(&self, anomaly: Anomaly) -> Option<String> {
        if let Anomaly::Unknown(reason) = anomaly {
            let UnknownReason::Undeclared(node) = reason else {
                return None;
            };
            return Some(self.declaration_advice(node));
        }
        let nodes = &self.facts.plan.shape.topology.nodes;
        if let Some(handler) = self.missing_effect() {
            let label = &nodes[usize::from(handler.node)].label;
            return Some(format!("Its call to `{}` at {label} never succeeded.", handler.name));
        }
        let (_, pair) = self.unbalanced_pairs().find(|(other, _)| *other == anomaly)?;
        let (node, total) = (&nodes[usize::from(pair.node)], self.handlers.total(pair));
        let [effects, undos] = [&pair.effects, &pair.undos].map(|names| {
            let quoted: Vec<_> = names.iter().map(|name| format!("`{name}`")).collect();
            join_names(quoted.iter().map(String::as_str))
        });
        let undone = if pair.undos == [NO_UNDO] {
            "nothing undoes it".to_owned()
        } else {
            format!("{undos} {}", times(total.undos))
        };
        let counts =
            format!("{} ran {effects} {}, and {undone}.", node.label, times(total.commits));
        Some(if self.is_declared(pair.node) {
            counts
        } else {
            format!(
                "{counts} If they are no effect and its undo, add `effects: {{}}` to `nodes.{}`.",
                node.name
            )
        })
    }

    /// The lines of which one settles a doubt about a service. A call that runs no handler can only be a lookup.
    fn declaration_advice(&self, node: u16) -> String {
        let plan = self.facts.plan;
        let step = self.own_handlers();
        let called =
            step.action.iter().filter(|handler| handler.node == node && handler.exists(plan));
        let effect = called
            .min_by_key(|it| (step.compensation.contains(it), !step.possible_effects.contains(it)));
        let shared = effect.filter(|handler| step.compensation.contains(handler));
        let undo =
            self.possible_undo(node).or(shared.map(|handler| handler.name)).unwrap_or(NO_UNDO);
        let otherwise = effect.map_or_else(String::new, |effect| {
            format!("; otherwise add `effects: {{ {}: {undo} }}`", effect.name)
        });
        let name = &plan.shape.topology.nodes[usize::from(node)].name;
        format!("For a lookup, add `effects: {{}}` to `nodes.{name}`{otherwise}.")
    }
}

fn times(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{count} times"),
    }
}
