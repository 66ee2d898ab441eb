//! Do the replicas come to the same, and does each show causes before their effects?

use super::writes::{AllWrites, Disorder, Made, Writes};
use crate::observer::{Facts, Judgement};
use crate::summary::Evidence;
use crate::time::Instant;
use crate::vocabulary::written_by;

/// Every write of the measured window is everywhere when the run ends, and the same writes make the same values.
pub(super) fn check_convergence(facts: &Facts<'_>) -> Judgement {
    let (_, to) = facts.window();
    let writes = facts.get::<AllWrites>();
    let found = writes.0.iter().find_map(|store| {
        let unequal = store.unequal.map(|(key, at)| unequal(store, key, at));
        unequal.or_else(|| missing(facts, store, to))
    });
    let says = "At the end every replica has every write of the measured window, and where they had the same writes they had the same values.";
    let says = found.as_ref().map_or(says, |evidence| &evidence.says);
    Judgement::by(says.to_owned(), found)
}

fn unequal(store: &Writes, key: u32, at: Instant) -> Evidence {
    Evidence {
        at: at.as_secs(),
        requests: Vec::new(),
        processes: vec![store.first],
        says: format!(
            "At {:.3} s every replica has all writes of key {key}, and not all show the same value.",
            at.as_secs()
        ),
    }
}

/// A write that some replica never got.
fn missing(facts: &Facts<'_>, store: &Writes, to: Instant) -> Option<Evidence> {
    let mut made = store.durable().take_while(|(_, own)| own.at < to);
    let (own, lacking) = made.find_map(|(write, own)| Some((own, store.lacking(write)?)))?;
    let process = store.first + lacking;
    let name = facts.plan.process_label(process);
    Some(Evidence {
        at: facts.recording.end.as_secs(),
        requests: request(own).into_iter().collect(),
        processes: vec![process],
        says: format!(
            "When the run ends, {name} does not have the write of {} to key {}, taken at {:.3} s.",
            own.value,
            own.key,
            own.at.as_secs()
        ),
    })
}

pub(super) fn request(write: &Made) -> Option<u32> {
    write.value.checked_sub(written_by(0))
}

/// No replica shows a write before one that the writer's replica had shown.
pub(super) fn check_order(facts: &Facts<'_>) -> Judgement {
    let writes = facts.get::<AllWrites>();
    let count: usize = writes.0.iter().map(|store| store.disorders.len()).sum();
    let first = writes.0.iter().find_map(|store| {
        let first = store.disorders.first()?;
        Some(disorder(facts, store, first))
    });
    let says = match &first {
        None => {
            "No replica showed a write before one that the writer's replica had shown.".to_owned()
        }
        Some(first) if count == 1 => first.says.clone(),
        Some(first) => format!(
            "{count} times an effect came before its cause. {}",
            first.says
        ),
    };
    Judgement::by(says, first)
}

fn disorder(facts: &Facts<'_>, store: &Writes, found: &Disorder) -> Evidence {
    let [shown, missing] = [found.shown, found.missing].map(|one| &store.made[one as usize]);
    let processes = [found.replica, shown.dot.replica].map(|replica| store.first + replica);
    let [here, there] = processes.map(|process| facts.plan.process_label(process));
    Evidence {
        at: found.at.as_secs(),
        requests: [missing, shown].into_iter().filter_map(request).collect(),
        processes: processes.to_vec(),
        says: format!(
            "At {:.3} s {here} shows the write of {} to key {}, and not yet that of {} to key {}, which {there} had shown before it took the other.",
            found.at.as_secs(),
            shown.value,
            shown.key,
            missing.value,
            missing.key
        ),
    }
}
