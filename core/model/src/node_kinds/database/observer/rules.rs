//! Do the rules of the data hold after every commit, and do rows add up at the end?

use std::collections::BTreeMap;

use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Facts, Judgement};
use netsplit_machines::transactions::database::Formula;

use super::fold::{Ended, Transactions};
use super::{Settings, transactional};

/// A condition that does not hold, and the commit that left it so.
struct Breach<'a> {
    settings: &'a Settings,
    ended: &'a Ended,
    condition: &'a Formula,
    row: u32,
    /// The row after the commit.
    values: Vec<i64>,
}

/// A row after a commit.
struct Row<'a> {
    number: u32,
    before: Vec<i64>,
    after: Vec<i64>,
    ended: &'a Ended,
}

/// The rows that commits wrote, one commit after the other.
fn written<'a>(settings: &Settings, ended: &'a [Ended]) -> impl Iterator<Item = Row<'a>> {
    let (columns, start) = (settings.start.len() as u32, settings.start.clone());
    let mut rows: BTreeMap<u32, Vec<i64>> = BTreeMap::new();
    let mut by_commit: BTreeMap<u32, Vec<i64>> = BTreeMap::new();
    let commits = ended.iter().filter(|one| !one.writes.is_empty());
    commits.map(move |one| {
        let number = one.writes[0].0 / columns;
        let values = rows.entry(number).or_insert_with(|| start.clone());
        if let Some(previous) = one.follows {
            values.clone_from(by_commit.get(&previous).unwrap_or(&start));
        }
        let before = values.clone();
        for (item, value) in &one.writes {
            values[(item % columns) as usize] = *value;
        }
        if let (Some(_), Some(commit)) = (one.follows, one.commit()) {
            by_commit.insert(commit, values.clone());
        }
        Row {
            number,
            before,
            after: values.clone(),
            ended: one,
        }
    })
}

/// True if a condition holds. A number that does not fit into 64 bits breaks it.
fn holds(condition: &Formula, values: &[i64]) -> bool {
    condition.evaluate(|column| values[column as usize]) == Some(1)
}

/// After every commit.
pub(super) fn always(facts: &Facts<'_>) -> Judgement {
    let all = facts.get::<Transactions>();
    let databases = transactional(facts.plan).zip(&all.0);
    let breaches = databases.flat_map(|((_, settings), ended)| {
        let broken = written(settings, ended).filter_map(|row| {
            let mut rules = settings.rules.iter();
            let broken = rules.find(|rule| holds(rule, &row.before) && !holds(rule, &row.after));
            broken.map(|condition| breach(settings, condition, row))
        });
        broken.collect::<Vec<_>>()
    });
    let breaches: Vec<_> = breaches.collect();
    let count = all.ended().filter(|one| !one.writes.is_empty()).count();
    let commits = Unit::Count.print(count as f64);
    let says = match breaches.first() {
        None => format!(
            "All invariants held after every committed write transaction ({commits} checked)."
        ),
        Some(first) => format!(
            "Committed write transactions that violated an invariant: {} of {commits}. The first such transaction violated the invariant {}.",
            Unit::Count.print(breaches.len() as f64),
            first.condition.text()
        ),
    };
    Judgement::checked(
        count,
        "committed writes",
        says,
        breaches.first().map(evidence),
    )
}

/// At the end, in rows that no request is at work on any more.
pub(super) fn at_rest(facts: &Facts<'_>) -> Judgement {
    let all = facts.get::<Transactions>();
    let (mut count, mut breaches) = (0, Vec::new());
    for ((_, settings), ended) in transactional(facts.plan).zip(&all.0) {
        let kept = written(settings, ended).filter(|row| !row.ended.is_lost);
        let last = kept.map(|row| (row.number, row));
        let last: BTreeMap<_, _> = last.collect();
        for row in last.into_values() {
            let request = facts.recording.operations.get(row.ended.request as usize);
            if request.is_none_or(|request| request.outcome.is_none())
                || facts.recording.unfinished.has(row.ended.request)
            {
                continue;
            }
            count += 1;
            let mut conditions = settings.at_rest.iter();
            let broken = conditions.find(|condition| !holds(condition, &row.after));
            breaches.extend(broken.map(|condition| breach(settings, condition, row)));
        }
    }
    sort::by_key(&mut breaches, |breach| breach.ended.at);
    let resting = Unit::Count.print(count as f64);
    let says = match breaches.first() {
        None => {
            format!(
                "At the end of the run, every written row satisfied its invariants ({resting} checked)."
            )
        }
        Some(first) => format!(
            "Written rows that violated an invariant at the end of the run: {} of {resting}. The first such row violated the invariant {}.",
            Unit::Count.print(breaches.len() as f64),
            first.condition.text()
        ),
    };
    Judgement::checked(
        count,
        "written rows without an unfinished request",
        says,
        breaches.first().map(evidence),
    )
    .of_final_state(facts)
}

fn breach<'a>(settings: &'a Settings, condition: &'a Formula, row: Row<'a>) -> Breach<'a> {
    Breach {
        settings,
        ended: row.ended,
        condition,
        row: row.number,
        values: row.after,
    }
}

fn evidence(breach: &Breach<'_>) -> Evidence {
    let Breach {
        settings, ended, ..
    } = breach;
    let columns = settings.columns.iter().zip(&breach.values);
    let values: Vec<_> = columns
        .map(|(name, value)| format!("{name} = {value}"))
        .collect();
    let place = match settings.rows {
        1 => String::new(),
        _ => format!(" in row {}", breach.row),
    };
    Evidence {
        at: ended.at.as_secs(),
        requests: vec![ended.request],
        processes: vec![ended.process],
        says: format!(
            "A transaction in request {} committed {}{place}, which violates the invariant {}.",
            ended.request,
            values.join(", "),
            breach.condition.text()
        ),
    }
}
