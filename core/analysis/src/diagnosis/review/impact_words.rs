//! Words an Impact: the incidents, then what requests and events suffered meanwhile, then the counts of the whole run.

use netsplit_base::caveat::CaveatCode;
use netsplit_base::sort;
use netsplit_base::unit::Unit;
use netsplit_scenario::censoring::bound_prefix;
use netsplit_scenario::evaluation::harm_list::{HarmList, Victim};
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::fault_clause::period;
use netsplit_scenario::sentence::{Names, Piece, Quantity, Sentence};
use netsplit_scenario::{evaluation, sentence};

use super::impact::MeasuredHarm;
use super::periods::Timing;
use crate::diagnosis::trigger::suspects::{self, Suspect};

/// The most request types or topics that a clause names. It counts the others.
const MAX_NAMED: usize = 3;

/// From this ratio on, a harm hits nearly every request.
const NEARLY_ALL: f64 = 0.95;

/// Request types suffer alike if the smallest ratio is at least this fraction of the largest.
const ALIKE_RATIO: f64 = 0.75;

/// Beside failed requests, events that are late by fewer seconds are not worth a clause.
const MIN_LAG_BESIDE_FAILURES: f64 = 1.0;

/// The incidents and the work that an Impact is about.
pub(super) struct Subjects<'a> {
    pub(super) harmful: Vec<&'a Suspect>,
    /// The incidents among several that have done no harm.
    pub(super) harmless: Vec<&'a Suspect>,
    /// The victims that have work during the incidents.
    pub(super) active: Vec<&'a Victim>,
    /// Those among them that are at least a little slower.
    pub(super) delayed: Vec<&'a Victim>,
    /// True if a check fails only with the incidents.
    pub(super) breaks_check: bool,
}

/// The text of an impact. Incidents without harm stand last, so that "meanwhile" never seems to include them.
pub(super) fn describe(
    harms: &[MeasuredHarm],
    subjects: &Subjects<'_>,
    run: (&Run, &HarmList),
) -> Sentence {
    let harmless = (!subjects.harmful.is_empty() && !subjects.harmless.is_empty())
        .then(|| sentence!["without harm,", suspects::describe(&subjects.harmless)]);
    sentence![describe_harms(harms, subjects, run), harmless].stop()
}

fn describe_harms(
    harms: &[MeasuredHarm],
    subjects: &Subjects<'_>,
    (run, list): (&Run, &HarmList),
) -> Sentence {
    let Subjects { harmful, harmless, active, delayed, breaks_check } = subjects;
    let has_incident = !harmful.is_empty() || !harmless.is_empty();
    let counts = count_clauses(harms, Names(&run.plan.shape.topology), list, has_incident);
    let counts = (!counts.is_empty()).then(|| Sentence::list(&counts, ", and"));
    let opening = match (&harmful[..], &harmless[..]) {
        ([], []) => return sentence![counts].stop(),
        ([], main) | (main, _) => suspects::describe(main),
    };
    let none_fails = if list.count(Damage::Failed) == 0 {
        "no request fails"
    } else {
        "no more requests fail than usual"
    };
    let clauses = period_clauses(harms, active, run.summary.duration);
    if clauses.is_empty() {
        let has_harm = harms.iter().any(|harm| !harm.is_unrelated);
        let is_tested = run.summary.caveats.iter().all(|it| it.code != CaveatCode::NotExercised);
        let verdict = (!has_harm && !breaks_check && is_tested).then_some("that does no harm:");
        let rest = sentence![verdict, none_fails, ", and none is clearly slower"];
        let counts = counts
            .map(|counts| sentence![if has_harm { "but" } else { "in the whole run," }, counts]);
        return sentence![opening.stop(), rest.stop(), counts].stop();
    }
    let has_failures = harms.iter().any(|harm| harm.damage == Damage::Failed);
    let contrast = (!has_failures).then(|| sentence![none_fails, ", but"]);
    let timed = with_times(clauses, run.summary.duration, has_failures);
    let middle = sentence![contrast, timed];
    let is_harmed =
        |victim: &Victim| harms.iter().any(|harm| harm.victim == *victim && !harm.is_unrelated);
    let spared = spared_clause(active, delayed, &is_harmed);
    match counts {
        None => sentence![opening.stop(), middle.stop(), spared].stop(),
        Some(counts) => {
            let middle = sentence![middle, spared.map(|clause| sentence![";", clause])];
            sentence![opening.stop(), middle.stop(), "in the whole run,", counts].stop()
        }
    }
}

/// A clause, and a harm that has its time range.
struct TimedClause<'a> {
    clause: Sentence,
    harm: &'a MeasuredHarm,
    /// True if the clause itself gives that range.
    has_time: bool,
}

/// Joins clauses, each with its time range unless the one before it has the same.
fn with_times(clauses: Vec<TimedClause<'_>>, duration: f64, starts_sentence: bool) -> Sentence {
    let mut stated = None;
    let timed = clauses.into_iter().map(|TimedClause { clause, harm, has_time }| {
        let range = Some((harm.from, harm.until, harm.timing));
        let time = match harm.timing {
            _ if has_time || stated == range => Sentence::default(),
            Timing::Meanwhile if starts_sentence && stated.is_none() => "meanwhile,".into(),
            Timing::Meanwhile if stated.is_none() => "meanwhile".into(),
            Timing::AtTimes => "at times".into(),
            Timing::Outlasting if harm.until >= duration => "until the end of the run,".into(),
            Timing::Outlasting => sentence![period(0.0, harm.until, duration), ","],
            Timing::Meanwhile => "during the incident".into(),
            Timing::Range => sentence![period(harm.from, harm.until, duration), ","],
        };
        stated = range;
        sentence![time, clause]
    });
    Sentence::list(&timed.collect::<Vec<_>>(), ", and")
}

fn request_type(victim: &Victim) -> Option<&str> {
    match victim {
        Victim::Requests(name) => name.as_deref(),
        _ => None,
    }
}

fn is_requests(victim: &Victim) -> bool {
    matches!(victim, Victim::Requests(_))
}

/// The clauses for failures, fallbacks and slowness.
fn period_clauses<'a>(
    harms: &'a [MeasuredHarm],
    active: &[&Victim],
    duration: f64,
) -> Vec<TimedClause<'a>> {
    let worst_first = |damage: Damage, of_requests: bool| {
        let mut harms: Vec<_> = harms
            .iter()
            .filter(|harm| harm.damage == damage && is_requests(&harm.victim) == of_requests)
            .collect();
        let size = |harm: &MeasuredHarm| match harm.values {
            Some([latency, usual]) if damage == Damage::Slow => latency / usual,
            _ => value(harm),
        };
        sort::by(&mut harms, |left, right| size(right).total_cmp(&size(left)));
        harms
    };
    let type_count = active.iter().filter(|victim| is_requests(victim)).count();
    let failed = worst_first(Damage::Failed, true);
    let mut slow = worst_first(Damage::Slow, true);
    // The few survivors of an outage say little.
    slow.retain(|harm| {
        failed.iter().all(|other| other.victim != harm.victim || value(other) < 0.5)
    });
    let degraded = worst_first(Damage::Fallback, true);
    let mut late = worst_first(Damage::Slow, false);
    late.retain(|harm| failed.is_empty() || value(harm) >= MIN_LAG_BESIDE_FAILURES);
    let ratio = |harms: &[&'a MeasuredHarm], verbs: [&'static str; 2]| {
        let harm = *harms.first()?;
        // Requests count when they are sent, and those that hang fail long after that.
        let sent = (harm.timing == Timing::Range)
            .then(|| sentence!["sent", period(harm.from, harm.until, duration)]);
        let clause = ratio_clause(harms, type_count, verbs.map(|verb| sentence![sent, verb]))?;
        Some(TimedClause { clause, harm, has_time: sent.is_some() })
    };
    let latency = |harms: &[&'a MeasuredHarm], noun| {
        let clause = latency_clause(harms, noun)?;
        Some(TimedClause { clause, harm: harms[0], has_time: false })
    };
    let clauses = [
        ratio(&failed, ["fails", "fail"]),
        ratio(&degraded, ["gets a fallback", "get a fallback"]),
        latency(&slow, "request type"),
        latency(&late, "topic"),
    ];
    clauses.into_iter().flatten().collect()
}

fn value(harm: &MeasuredHarm) -> f64 {
    harm.values.map_or(0.0, |[value, _]| value)
}

/// The clause for a harm to some of `type_count` request types, with its verb in the singular and the plural.
fn ratio_clause(
    harms: &[&MeasuredHarm],
    type_count: usize,
    [singular, plural]: [Sentence; 2],
) -> Option<Sentence> {
    let (highest, lowest) = (value(harms.first()?), value(harms.last()?));
    let is_alike = harms.len() == type_count && lowest >= ALIKE_RATIO * highest;
    if harms.len() == 1 || is_alike {
        let name = request_type(&harms[0].victim).filter(|_| harms.len() == 1);
        let [high, low] = [highest, lowest].map(Quantity::percent);
        return Some(match lowest {
            1.0 => sentence!["every", Sentence::of_request_type("request", name), singular],
            NEARLY_ALL.. => {
                sentence!["nearly every", Sentence::of_request_type("request", name), singular]
            }
            _ if harms.len() == 1 => sentence![
                high,
                "of",
                Sentence::of_request_type("requests", name),
                plural,
                usual_phrase(harms[0])
            ],
            _ if high == low => sentence![high, "of the requests of every type", plural],
            _ => sentence![low, "to", high, "of the requests of every type", plural],
        });
    }
    let name = |harm: &MeasuredHarm| {
        request_type(&harm.victim)
            .map_or_else(|| "other".into(), |name| sentence![Piece::RequestType(name.to_owned())])
    };
    let count = if harms.len() > MAX_NAMED { MAX_NAMED - 1 } else { harms.len() };
    let is_total = value(harms[count - 1]) == 1.0;
    let share = |harm: &&MeasuredHarm| {
        sentence![(!is_total).then(|| sentence![Quantity::percent(value(harm)), "of"]), name(harm)]
    };
    let named: Vec<_> = harms[..count].iter().map(share).collect();
    let others =
        others(harms.len(), count, "type").map(|count| sentence![", as do requests of", count]);
    Some(sentence![
        is_total.then_some("all"),
        Sentence::list(&named, "and"),
        "requests",
        plural,
        others
    ])
}

/// The ratio without the incidents, if that is notable.
fn usual_phrase(harm: &MeasuredHarm) -> Option<Sentence> {
    let [_, usual] = harm.values.filter(|[ratio, usual]| *usual >= 0.1 * ratio)?;
    Some(sentence!["instead of", Quantity::percent(usual)])
}

fn others(count: usize, named: usize, noun: &str) -> Option<Quantity> {
    (count > named).then(|| Quantity::count((count - named) as u64, &format!("other {noun}")))
}

/// The clause for the slowest request type or topic.
fn latency_clause(harms: &[&MeasuredHarm], noun: &str) -> Option<Sentence> {
    let worst = harms.first()?;
    let [latency, usual] = worst.values?.map(|seconds| Quantity::measured(Unit::Seconds, seconds));
    let definition =
        evaluation::metrics().find(|metric| Some(metric.id) == worst.metric.as_deref())?;
    let metric = Piece::Metric {
        id: definition.id.to_owned(),
        name: definition.name.to_owned(),
        unit: Some(definition.unit),
    };
    let scope = match &worst.victim {
        Victim::Topic(topic) => Some(sentence!["on the topic", Piece::Topic(topic.clone())]),
        victim => request_type(victim)
            .map(|name| sentence!["of", Sentence::of_request_type("requests", Some(name))]),
    };
    let others = match harms[1..] {
        [] => None,
        [only] => Some(sentence!["(", victim_phrase(&only.victim), "are slower too)"]),
        _ => Some(sentence!["(", others(harms.len(), 1, noun), "are slower too)"]),
    };
    Some(sentence![
        metric,
        scope,
        "rises from",
        usual,
        "to",
        bound_prefix(worst.is_lower_bound).trim_end(),
        latency,
        others
    ])
}

fn victim_phrase(victim: &Victim) -> Sentence {
    match victim {
        Victim::Topic(topic) => sentence!["events on", Piece::Topic(topic.clone())],
        victim => Sentence::of_request_type("requests", request_type(victim)),
    }
}

/// The clause for the request types without a harm, if others have one.
fn spared_clause(
    active: &[&Victim],
    delayed: &[&Victim],
    is_harmed: &dyn Fn(&Victim) -> bool,
) -> Option<Sentence> {
    let spared =
        active.iter().filter(|victim| !is_harmed(victim)).filter_map(|victim| request_type(victim));
    let names: Vec<_> = spared.map(|name| sentence![Piece::RequestType(name.to_owned())]).collect();
    let has_harmed_type = active.iter().any(|victim| is_requests(victim) && is_harmed(victim));
    let is_delayed = delayed.iter().any(|victim| is_requests(victim) && !is_harmed(victim));
    let fate = if is_delayed { "are at most a little slower" } else { "are unaffected" };
    match names.len() {
        count if count == 0 || !has_harmed_type => None,
        count if count > MAX_NAMED => {
            Some(sentence![Quantity::count(count as u64, "request type"), fate])
        }
        _ => Some(sentence![Sentence::list(&names, "and"), "requests", fate]),
    }
}

/// One clause for each metric that counts dropped, lost, duplicated, refused, stale or reordered work.
fn count_clauses(
    harms: &[MeasuredHarm],
    names: Names<'_>,
    list: &HarmList,
    has_incident: bool,
) -> Vec<Sentence> {
    let mut counted: Vec<_> = harms.iter().filter(|harm| harm.values.is_none()).collect();
    sort::by_key(&mut counted, |harm| (harm.damage, harm.metric.clone(), u64::MAX - harm.count));
    let groups: Vec<_> = counted
        .chunk_by(|left, right| left.metric == right.metric && left.metric.is_some())
        .collect();
    let total = |group: &[&MeasuredHarm]| group.iter().map(|harm| harm.count).sum::<u64>();
    // A redelivered event is also a duplicate write of its handler.
    let is_restated = |group: &[&MeasuredHarm]| {
        groups.iter().any(|other| {
            let restated = other[0]
                .metric
                .as_deref()
                .and_then(Declaration::of)
                .and_then(|result| result.restated_metric);
            restated.is_some()
                && restated == group[0].metric.as_deref()
                && total(other) >= total(group)
        })
    };
    let clause = |group: &&[&MeasuredHarm]| {
        let is_unrelated = has_incident && group.iter().all(|harm| harm.is_unrelated);
        sentence![
            count_clause(group, total(group), names, list),
            is_unrelated.then_some("(also without an incident)")
        ]
    };
    groups.iter().filter(|group| !is_restated(group)).map(clause).collect()
}

/// The clause for the victims of one metric, the worst first.
fn count_clause(
    group: &[&MeasuredHarm],
    total: u64,
    names: Names<'_>,
    list: &HarmList,
) -> Sentence {
    let first = group[0];
    let (noun, singular, plural) = counted_words(first);
    let node = first.node.as_ref().filter(|_| group.iter().all(|harm| harm.node == first.node));
    let node = node.map(|key| names.node_with_key(key)).filter(|_| first.damage != Damage::Stale);
    let count = Quantity::count(total, noun);
    let fate = if total == 1 { singular } else { plural };
    match (&first.victim, group.len()) {
        (Victim::AsyncCalls(from, to), _) => {
            sentence![count, "from", names.node_with_key(from), "to", names.node_with_key(to), fate]
        }
        (Victim::Topic(topic), 1) => {
            let all = Quantity::count(
                list.flows.get(&first.victim).map_or(0, |flow| flow.work.len() as u64),
                noun,
            );
            sentence![
                Quantity::number(total as f64),
                "of",
                all,
                "on the topic",
                Piece::Topic(topic.clone()),
                fate
            ]
        }
        (Victim::Topic(topic), topics) => {
            sentence![
                count,
                "on",
                Piece::Topic(topic.clone()),
                "and",
                others(topics, 1, "topic"),
                fate
            ]
        }
        (victim, types) => {
            let name = request_type(victim).filter(|_| types == 1);
            let source =
                name.map(|name| sentence!["of", Sentence::of_request_type("requests", Some(name))]);
            sentence![count, source, fate, node.map(|node| sentence!["at", node])]
        }
    }
}

/// The noun for the occurrences of a harm, and what happens to one and to several.
fn counted_words(harm: &MeasuredHarm) -> (&'static str, &'static str, &'static str) {
    match (harm.damage, &harm.victim, harm.metric.as_deref()) {
        (_, Victim::AsyncCalls(..), _) => (
            "async call",
            "is never completed, so its work may be lost",
            "are never completed, so their work may be lost",
        ),
        (_, _, Some("rows_untold")) => {
            ("committed row", "never gets its event", "never get their event")
        }
        (Damage::Lost, Victim::Topic(_), _) => ("event", "is lost", "are lost"),
        (Damage::Lost, ..) => ("acknowledged write", "is lost", "are lost"),
        (Damage::DeadLettered, ..) => {
            ("event", "ends in the dead-letter queue", "end in the dead-letter queue")
        }
        (Damage::Duplicated, Victim::Topic(_), _) => {
            ("event", "is processed twice", "are processed twice")
        }
        (Damage::Duplicated, ..) => ("duplicate write", "is executed", "are executed"),
        (Damage::Overwrites, ..) => {
            ("write", "overwrites a concurrent update", "overwrite a concurrent update")
        }
        (Damage::Refused, ..) => ("connection", "is refused", "are refused"),
        (Damage::Stale, ..) => ("read", "returns stale data", "return stale data"),
        (Damage::Reordered, ..) => {
            ("event", "is processed out of order", "are processed out of order")
        }
        (Damage::Failed | Damage::Fallback | Damage::Slow, ..) => {
            ("request", "is harmed", "are harmed")
        }
    }
}
