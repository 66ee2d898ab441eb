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
fn history(ended: &[Ended]) -> History {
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

#[cfg(test)]
mod tests {
    use netsplit_base::time::Instant;
    use netsplit_checker::verdicts::isolation::Anomaly;
    use netsplit_machines::transactions::database::{
        Abort, Commit, Database, Execution, Expression, Formula, Isolation, Statement, Stop,
    };

    use super::*;

    const COLUMNS: [&str; 3] = ["a", "b", "c"];

    /// A generator of small pseudorandom numbers.
    struct Dice(u64);

    impl Dice {
        fn roll(&mut self, below: usize) -> usize {
            let step = self.0.wrapping_mul(6_364_136_223_846_793_005);
            self.0 = step.wrapping_add(1);
            (self.0 >> 33) as usize % below
        }
    }

    /// Reads a column, or writes one from another.
    fn statement(dice: &mut Dice) -> Statement {
        let column = dice.roll(3) as u32;
        if dice.roll(2) == 0 {
            return Statement::Read(vec![column]);
        }
        let sum = Expression::sum(&format!("{} + 1", COLUMNS[dice.roll(3)])).unwrap();
        Statement::Write(vec![(column, Formula::new(sum, &COLUMNS).unwrap())])
    }

    /// A running transaction and its position.
    struct Own {
        number: u32,
        execution: Execution,
        statements: Vec<Statement>,
        waits: bool,
    }

    /// Executes a transaction's next statement or its commit. Returns the result if the transaction has ended.
    fn go_on(database: &mut Database, own: &mut Own) -> Option<Result<Commit, Abort>> {
        let Some(statement) = own.statements.last() else {
            return Some(database.commit(own.number));
        };
        match own.execution.carry_out(statement, database) {
            Ok(()) => drop(own.statements.pop()),
            Err(Stop::Waits) => own.waits = true,
            Err(Stop::Aborted(why)) => {
                database.abort(own.number);
                return Some(Err(why));
            }
        }
        None
    }

    /// Six randomly interleaved transactions on one row, at most four at a time.
    fn ended(isolation: Isolation, dice: &mut Dice) -> Vec<Ended> {
        let log: [Vec<(u32, i64)>; 0] = [];
        let mut database = Database::recover(isolation, vec![0; 3], &log);
        let (mut open, mut ended, mut begun) = (Vec::<Own>::new(), Vec::new(), 0);
        while ended.len() < 6 {
            while open.len() < 4 && begun < 6 {
                begun += 1;
                database.begin(begun);
                open.push(Own {
                    number: begun,
                    execution: Execution::new(begun, 0, 3),
                    statements: (0..4).map(|_| statement(dice)).collect(),
                    waits: false,
                });
            }
            let place = dice.roll(open.len());
            if open[place].waits {
                continue;
            }
            let end = go_on(&mut database, &mut open[place]);
            while let Some(woken) = database.next_woken() {
                let mut open = open.iter_mut();
                open.find(|own| own.number == woken).unwrap().waits = false;
            }
            if let Some(end) = end {
                let commit = end.clone().unwrap_or_default();
                ended.push(Ended {
                    at: Instant::ZERO,
                    process: 0,
                    request: open.remove(place).number,
                    reads: commit.reads,
                    writes: commit.writes,
                    end: end.map(|commit| commit.number),
                    follows: None,
                    is_lost: false,
                });
            }
        }
        ended
    }

    #[test]
    fn in_any_order_each_level_has_the_anomalies_that_it_allows() {
        use Anomaly::{AntiDependencyCycle, LostUpdate, ReadSkew, WriteSkew};
        let (none, skews): (&[_], &[_]) = (&[], &[WriteSkew, AntiDependencyCycle]);
        for (isolation, allowed) in [
            (
                Isolation::ReadCommitted,
                &[LostUpdate, ReadSkew, WriteSkew, AntiDependencyCycle][..],
            ),
            (Isolation::Snapshot, skews),
            (Isolation::Serializable, none),
            (Isolation::SerializableSnapshot, none),
        ] {
            let (mut dice, mut found) = (Dice(1), Vec::new());
            for _ in 0..2_000 {
                let ended = ended(isolation, &mut dice);
                if let Some(finding) = isolation::check(&history(&ended)).finding {
                    let anomaly = finding.anomaly;
                    assert!(allowed.contains(&anomaly), "{isolation:?}: {ended:?}");
                    found.push(anomaly);
                }
            }
            let missing = allowed.iter().filter(|anomaly| !found.contains(anomaly));
            assert_eq!(missing.count(), 0, "{isolation:?}: {found:?}");
        }
    }
}
