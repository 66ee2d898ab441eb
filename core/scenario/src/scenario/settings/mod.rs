//! What is known about each key beyond its declaration: its role, and for a policy its name in prose and its usual range.
//!
//! Challenges, comparisons, the editor and the search for a fix all ask this one table. The suite `declarations` checks that it covers every key.

mod table;

use serde_json::Value;

use table::SETTINGS;

/// What a key describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// Teaches with a design. No run needs it.
    Lesson,
    /// Names, draws or annotates a design.
    Annotation,
    /// Judges a run.
    Objective,
    /// The problem that a design faces: load, work, network and faults.
    Given,
    /// The parts of a design, and how they connect.
    Structure,
    /// An amount of a resource.
    Size,
    /// Decides which anomalies the data can have.
    Guarantee,
    /// A free choice of behaviour, such as a timeout or a retry.
    Policy,
}

/// What another value of a policy does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tuning {
    /// Either direction may be right.
    Free,
    /// No other value is tried. It states a requirement such as a quota, or only makes sense with further changes.
    Fixed,
    /// A limit that a longer or stronger incident exceeds again.
    Allowance,
    /// A time that has to exceed another one, and so needs a margin.
    Margin,
    /// An allowance of time, after which something is given up. It needs a margin too.
    Expiry,
    /// An expiry for which a request waits.
    Timeout,
    /// An expiry after which the replicas replace their leader.
    Failover,
    /// A higher value only lets more wait, or run.
    Headroom,
    /// A higher value only postpones an expiry.
    Lifetime,
    /// A flag that is off by default because it can do harm. Turning off any other flag removes a safeguard.
    Hazard,
    /// A whole policy that a call can do without.
    Optional,
    /// An optional policy that acts only on failed attempts.
    OnFailure,
}

/// The facts about one key, or about all keys in one object.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Setting {
    /// The canonical path. `*` stands for one name, and `**` for one or more.
    pub pattern: &'static str,
    /// The node kind or replication mode to which the facts are restricted.
    variant: Option<&'static str>,
    /// What the key describes.
    pub role: Role,
    /// The name of a policy in prose, without an article.
    pub noun: &'static str,
    /// The range in which engineers choose a number, in its base unit.
    pub usual: Option<[f64; 2]>,
    /// What another value does.
    pub tuning: Tuning,
}

impl Setting {
    /// Every row of the table.
    pub fn all() -> &'static [Self] {
        SETTINGS
    }

    /// The facts about the key at a canonical path, or else about the nearest object around it that has some.
    pub fn at(path: &str) -> Option<&'static Self> {
        Self::in_design(&Value::Null, path)
    }

    /// Like [`Self::at`], with the meaning that the key has in its node of `scenario`.
    pub fn in_design(scenario: &Value, path: &str) -> Option<&'static Self> {
        let keys: Vec<_> = path.split('.').collect();
        let node = &scenario[keys[0]][keys.get(1).copied().unwrap_or_default()];
        let applies = |row: &Self| {
            row.variant.is_none_or(|it| node["kind"] == it || node["replication"]["mode"] == it)
        };
        (1..=keys.len()).rev().find_map(|length| {
            SETTINGS.iter().find(|row| matches(row.pattern, &keys[..length]) && applies(row))
        })
    }

    /// True if the key at `path` has this role.
    pub fn has_role(path: &str, role: Role) -> bool {
        Self::at(path).is_some_and(|setting| setting.role == role)
    }

    /// True if the key at `path` only presents a design, and so changes no result.
    pub fn is_presentation(path: &str) -> bool {
        Self::at(path).is_some_and(|it| matches!(it.role, Role::Lesson | Role::Annotation))
    }

    /// False if no metric depends on the key at `path`.
    pub fn affects_run(path: &str) -> bool {
        !Self::is_presentation(path) && !Self::has_role(path, Role::Objective)
    }

    /// The keys at the top level of a scenario.
    pub fn sections() -> impl Iterator<Item = &'static str> {
        SETTINGS.iter().map(|row| row.pattern).filter(|pattern| !pattern.contains('.'))
    }

    /// True if the row is about the key at `path` itself, and not about an object around it.
    pub fn is_exactly(&self, path: &str) -> bool {
        matches(self.pattern, &path.split('.').collect::<Vec<_>>())
    }

    /// True if the value has to exceed some other time.
    pub fn needs_margin(&self) -> bool {
        matches!(self.tuning, Tuning::Margin | Tuning::Expiry | Tuning::Timeout | Tuning::Failover)
    }
}

fn matches(pattern: &str, keys: &[&str]) -> bool {
    if pattern.is_empty() || keys.is_empty() {
        return pattern.is_empty() && keys.is_empty();
    }
    match pattern.split_once('.').unwrap_or((pattern, "")) {
        ("**", rest) => (1..=keys.len()).any(|skipped| matches(rest, &keys[skipped..])),
        (first, rest) => (first == "*" || first == keys[0]) && matches(rest, &keys[1..]),
    }
}
