//! Reads an earlier output of `report --json`, and compares cells with it.

use netsplit_analysis::weak_points::{
    Cell, CellKey, CellRecord, FailureMode, HarmRecord, LoadLimit, State,
};
use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::Damage;
use serde::Deserialize;

use crate::source;

/// The fields of `super::json` that a comparison needs.
#[derive(Deserialize)]
pub(super) struct Baseline {
    pub(super) engine: String,
    slos: Vec<String>,
    cells: Vec<StoredCell>,
    pub(super) load: StoredLoad,
}

#[derive(Deserialize)]
pub(super) struct StoredLoad {
    pub(super) holds: Option<f64>,
}

#[derive(Deserialize)]
struct StoredCell {
    part: String,
    failure: FailureMode,
    state: State,
    seconds: f64,
    broken: Vec<String>,
    harms: Vec<StoredHarm>,
}

#[derive(Deserialize)]
struct StoredHarm {
    harm: Damage,
    metric: Option<String>,
    #[serde(flatten)]
    victim: serde_json::Map<String, serde_json::Value>,
    value: Option<f64>,
    usual: Option<f64>,
    count: Option<f64>,
    share: f64,
}

impl StoredHarm {
    fn record(&self) -> HarmRecord {
        let name = |key: &str| self.victim.get(key)?.as_str().map(str::to_owned);
        let call = name("call").and_then(|call| {
            call.split_once("->")
                .map(|(from, to)| Victim::AsyncCalls(from.to_owned(), to.to_owned()))
        });
        let requests =
            self.victim.get("request_type").map(|_| Victim::Requests(name("request_type")));
        HarmRecord {
            damage: self.harm,
            victim: requests.or(name("topic").map(Victim::Topic)).or(call).unwrap_or(Victim::Other),
            metric: self.metric.clone(),
            value: self.value.or(self.count).unwrap_or_default(),
            usual: self.usual.unwrap_or_default(),
            share: self.share,
        }
    }
}

impl Baseline {
    /// # Errors
    /// If the file is no such output.
    pub(super) fn read(path: &str) -> Result<Self, Issues> {
        serde_json::from_str(&source::read_file_text(path)?).map_err(|error| {
            let problem =
                format!("expected the output of `netsplit report --json`, but found {error}");
            Issue::whole(format!("--baseline {path}: {problem}")).into()
        })
    }

    fn cell(&self, key: &CellKey) -> Option<&StoredCell> {
        let part = key.part.target();
        self.cells.iter().find(|cell| cell.part == part && cell.failure == key.failure)
    }

    pub(super) fn has(&self, key: &CellKey) -> bool {
        self.cell(key).is_some()
    }

    pub(super) fn has_untested(&self, key: &CellKey) -> bool {
        self.cell(key).is_some_and(|cell| cell.state == State::NotTested)
    }

    /// Says how a harmful cell is worse. The harm of a new part is new.
    pub(super) fn regression(&self, cell: &Cell) -> Option<String> {
        let Some(old) = self.cell(&cell.incident.key) else {
            return Some(format!("New: {}", cell.statement));
        };
        let new_slos = cell.broken.iter().filter(|check| !self.slos.contains(check));
        let record = CellRecord {
            length: old.seconds,
            excused: old.broken.iter().chain(new_slos).cloned().collect(),
            harms: old.harms.iter().map(StoredHarm::record).collect(),
        };
        let worst = cell.regressions(&record).into_iter().find(|it| !it.is_trade)?;
        Some(format!("Worse: {}", worst.text.stop()))
    }

    pub(super) fn load_regression(&self, load: &LoadLimit) -> Option<String> {
        Some(format!("Worse: {}", load.regression(self.load.holds?)?.stop()))
    }
}
