//! Checks serializability. The evidence of a violation is a short dependency cycle.

use std::collections::BTreeMap;

use netsplit_base::internal::SortedMap;
use netsplit_base::params::capital;
use netsplit_base::summary::Evidence;
use netsplit_base::unit::Unit;
use netsplit_checker::verdicts::isolation::{
    self, Dependency, Edge, Finding, History, Read, Report, Transaction,
};
use netsplit_engine::observer::{Derived, Facts, Judgement};

use super::fold::{Ended, Transactions};
use super::{Settings, transactional};

/// Reports on the dependencies in each database, in the order of the plan.
pub(super) struct Reports(Vec<Report>);

impl Derived for Reports {
    fn of(facts: &Facts<'_>) -> Self {
        let all = facts.get::<Transactions>();
        let report = |ended: &Vec<Ended>| isolation::check(&history(ended));
        Self(all.0.iter().map(report).collect())
    }
}

impl Reports {
    /// The transactions that are part of a dependency cycle.
    pub(super) fn entangled<'a>(&self, all: &'a Transactions) -> impl Iterator<Item = &'a Ended> {
        let each = self.0.iter().zip(&all.0);
        each.flat_map(|(report, ended)| {
            let places = report.entangled.iter();
            places.map(|place| &ended[*place as usize])
        })
    }
}

/// Converts transactions to the checker's history, keeping their indices. Commit numbers give the version order.
pub fn history(ended: &[Ended]) -> History {
    let mut writers = SortedMap::new();
    let mut versions: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (place, one) in ended.iter().enumerate() {
        if let Some(commit) = one.commit().filter(|commit| *commit > 0) {
            writers.insert(commit, place as u32);
        }
        for (item, _) in &one.writes {
            versions.entry(*item).or_default().push(place as u32);
        }
    }
    let read = |(item, commit): &(u32, u32)| Read {
        item: *item,
        writer: writers.get(commit).copied(),
        intermediate: false,
    };
    let transactions = ended.iter().map(|one| Transaction {
        aborted: one.commit().is_none(),
        reads: one.reads.iter().map(read).collect(),
    });
    History {
        transactions: transactions.collect(),
        versions,
        ..History::default()
    }
}

pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    let (all, reports) = (facts.get::<Transactions>(), facts.get::<Reports>());
    let count = all.ended().filter(|one| one.commit().is_some()).count();
    let committed = Unit::Count.print(count as f64);
    let databases = transactional(facts.plan);
    let mut each = databases.zip(all.0.iter().zip(&reports.0));
    let found = each.find_map(|((_, settings), (ended, report))| {
        Some((settings, ended, report.finding.as_ref()?))
    });
    let Some((settings, ended, finding)) = found else {
        let says = format!(
            "The committed transactions ({committed}) are equivalent to a serial execution."
        );
        return Judgement::checked(count, "committed transactions", says, None);
    };
    let entangled = Unit::Count.print(reports.entangled(&all).count() as f64);
    let says = format!(
        "The history contains {}. Committed transactions that are not serializable because they form a dependency cycle: {entangled} of {committed}.",
        finding.anomaly.name()
    );
    Judgement::failed(says, evidence(settings, ended, finding))
}

fn evidence(settings: &Settings, ended: &[Ended], finding: &Finding) -> Evidence {
    let edges = finding.edges.iter();
    let told: Vec<_> = edges
        .clone()
        .map(|edge| tell(settings, ended, edge))
        .collect();
    let on_circle = || edges.clone().map(|edge| &ended[edge.from as usize]);
    let last = on_circle().map(|one| one.at).max().unwrap_or_default();
    let mut processes: Vec<_> = on_circle().map(|one| one.process).collect();
    processes.dedup();
    Evidence {
        at: last.as_secs(),
        requests: on_circle().map(|one| one.request).collect(),
        processes,
        says: format!("{}.", capital(&told.join(", and "))),
    }
}

/// A dependency in words.
fn tell(settings: &Settings, ended: &[Ended], edge: &Edge) -> String {
    let [from, to] = [edge.from, edge.to].map(|place| ended[place as usize].request);
    let item = settings.name_of(edge.item);
    match edge.dependency {
        Dependency::Overwritten => {
            format!("request {to} overwrote {item} after request {from} wrote it")
        }
        Dependency::Read => {
            format!("request {to} read the value of {item} that request {from} wrote")
        }
        Dependency::RealTime => format!("request {from} completed before request {to} started"),
        Dependency::ReadBefore => {
            format!("request {from} read {item} without seeing the write of request {to}")
        }
    }
}
