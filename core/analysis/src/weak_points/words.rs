//! States the harm of one incident: in a few words for its cell, and in a sentence.

use netsplit_base::unit::Unit;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::Damage;
use netsplit_scenario::scenario::only_instance::Instance;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{IS, Piece, Quantity, Sentence, verb};

use super::cell::{Evidence, State, state_of_count, state_of_suffering};
use super::incident::{FailureMode, Incident, Part, SLOWDOWN_FACTOR};
use super::suffering::{Fate, MINOR_RATIO, Suffering};
use super::survey::Survey;
use super::untested::Untested;
use crate::diagnosis::review::MeasuredHarm;
use crate::distinct::distinct;

/// The maximum length of a cell, in characters, in a table that wraps text.
pub(super) const CELL_WIDTH: usize = 56;

/// The maximum length of a single-line cell, so that three fit beside a label in 120 columns.
pub(super) const NARROW_CELL_WIDTH: usize = 28;

/// The most request types or topics that a sentence names in one clause.
const MAX_NAMED: usize = 4;

/// The most clauses of a sentence.
const MAX_CLAUSES: usize = 3;

/// From this ratio on, a harm hits all of its victim's requests.
const NEARLY_ALL: f64 = 0.9;

/// From this ratio on, a cell without room for the number may leave it out.
const MOST: f64 = 0.75;

/// One clause serves victims whose ratios differ by at most this much.
const SIMILAR_EXTENT: f64 = 0.15;

/// Up to this many failed requests are counted, since their ratio would be chance.
const FEW_REQUESTS: f64 = 9.0;

/// How a clause names its victims.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Style {
    /// "Quote and Book requests stall".
    Prose,
    /// "Quote and Book stall".
    Names,
    /// "30 % of requests stall".
    Count,
}

/// The words for one cell.
pub(super) struct Wording<'a> {
    pub(super) evidence: &'a Evidence<'a>,
    pub(super) survey: &'a Survey,
}

/// Victims with one fate.
type Group<'a> = Vec<&'a Suffering<'a>>;

/// One harm of a cell.
struct Clause {
    state: State,
    subject: Subject,
    /// True if some of its victims never use the part.
    spreads: bool,
    text: Sentence,
}

/// What a clause is about.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Subject {
    /// A count, or a guarantee.
    Data,
    /// Requests that fail or stall.
    Outage,
    /// A small number of failed or stalled requests, a fallback, or increased latency.
    Detail,
}

/// The clauses that a cell must not omit: the worst, those on an outage, and one on a spreading harm.
fn essential(clauses: &[Clause]) -> Vec<&Clause> {
    let spreading = clauses.iter().position(|clause| clause.spreads);
    let kept = clauses.iter().enumerate().filter(|(index, clause)| {
        *index == 0 || clause.subject == Subject::Outage || Some(*index) == spreading
    });
    kept.map(|(_, clause)| clause).collect()
}

impl Wording<'_> {
    /// The most exact form of the harm that has at most `width` characters, or else the shortest.
    pub(super) fn few_words(&self, width: usize) -> String {
        let [named, counted] =
            [Style::Names, Style::Count].map(|style| self.clauses(style, &|_| true));
        let texts = |clauses: &[&Clause]| clauses.iter().map(|it| it.text.clause()).collect();
        let summary = |clauses: &[Clause]| {
            let texts = essential(clauses).into_iter().map(|clause| {
                if clause.state == State::Slower || clause.subject == Subject::Data {
                    clause.text.clause()
                } else {
                    self.outage_clause().clause()
                }
            });
            distinct(texts)
        };
        let first = |texts: Vec<String>| texts.into_iter().take(1).collect();
        let worst = named.first().filter(|clause| clause.subject == Subject::Outage);
        let rounded = |select: &dyn Fn(&Suffering<'_>) -> bool| {
            worst.and_then(|_| self.rounded_clause(select)).iter().map(Sentence::clause).collect()
        };
        let bystanders = worst.filter(|clause| clause.state == State::Spreads);
        let forms: [Vec<String>; 7] = [
            texts(&essential(&named)),
            rounded(&|_| true),
            texts(bystanders.as_slice()),
            rounded(&|it| it.spreads),
            summary(&named),
            first(summary(&named)),
            first(summary(&counted)),
        ];
        let forms = forms.map(|clauses| clauses.join("; "));
        let mut fitting = forms.iter().filter(|words| (1..=width).contains(&words.chars().count()));
        fitting.next().or(forms.last()).cloned().unwrap_or_default()
    }

    /// Names the selected victims that fail or stall with their main fate, if that meets most of each throughout.
    fn rounded_clause(&self, select: &dyn Fn(&Suffering<'_>) -> bool) -> Option<Sentence> {
        let sufferings = self.evidence.sufferings.iter();
        let mut group: Group<'_> = sufferings.filter(|it| it.is_severe() && select(it)).collect();
        netsplit_base::sort::by(&mut group, |left, right| right.hit.total_cmp(&left.hit));
        let fate = group.first()?.fate;
        let is_typical = |it: &&Suffering<'_>| {
            (it.fate == fate || it.is_mixed) && it.extent >= MOST && it.brief_length.is_none()
        };
        if group.len() > MAX_NAMED || self.is_everyone(&group) || !group.iter().all(is_typical) {
            return None;
        }
        let (victims, is_plural) = self.victims(&group, Style::Names);
        let verb = if fate == Fate::Fails { "fail" } else { "stall" };
        Some(sentence![victims, format!("{verb}{}", if is_plural { "" } else { "s" })])
    }

    /// One clause for all requests that fail or stall.
    fn outage_clause(&self) -> Sentence {
        let severe: Group<'_> =
            self.evidence.sufferings.iter().filter(|it| it.is_severe()).collect();
        let hit: f64 = severe.iter().map(|it| it.hit).sum();
        let failed: f64 = severe.iter().map(|it| it.failed).sum();
        let (verb, count) = match hit - failed {
            stalled if stalled <= MINOR_RATIO * failed => ("fail", failed),
            stalled if failed <= MINOR_RATIO * stalled => ("stall", stalled),
            _ => ("fail or stall", hit),
        };
        let is_whole = |it: &&Suffering<'_>| it.extent >= NEARLY_ALL && it.brief_length.is_none();
        if self.is_everyone(&severe) && severe.iter().all(is_whole) {
            return sentence!["all requests", verb];
        }
        sentence![
            Quantity::percent(self.evidence.share * count / hit.max(1.0)),
            "of requests",
            verb
        ]
    }

    pub(super) fn statement(&self) -> Sentence {
        let evidence = self.evidence;
        let spreads = evidence.state() == State::Spreads;
        let clauses = self.clauses(Style::Prose, &|it| !spreads || it.spreads && it.is_severe());
        let clauses: Vec<_> = if spreads {
            essential(&clauses).into_iter().take(2).map(|it| it.text.clone()).collect()
        } else {
            clauses.into_iter().take(MAX_CLAUSES).map(|clause| clause.text).collect()
        };
        let harm = match &clauses[..] {
            [] => "no request fails, and none is clearly slower".into(),
            clauses => Sentence::list(clauses, ", and"),
        };
        let contrast = spreads.then(|| self.contrast());
        let lasting = evidence.persisting.map(|damage| {
            let timing = evidence.incident.timing;
            let time = Quantity::exact(timing.duration - timing.start - timing.length);
            let state =
                if damage == Damage::Slow { "is still slower" } else { "has not recovered" };
            sentence!["the design", state, time, "after the failure ends"]
        });
        sentence![
            sentence!["if", evidence.incident.condition(), ",", harm, contrast].stop(),
            lasting
        ]
        .stop()
    }

    /// Says that the victims of a spreading harm do not use the part.
    fn contrast(&self) -> Sentence {
        let users: Vec<_> = self.survey.usage.users(&self.evidence.incident.nodes).collect();
        let too = self.evidence.sufferings.iter().any(|it| !it.spreads && it.is_severe());
        let too = too.then_some("too");
        if users.len() > MAX_NAMED || users.contains(&&Victim::Requests(None)) {
            return sentence![too, ", although they never use it"];
        }
        let names: Vec<_> = users.iter().map(|victim| self.name(victim)).collect();
        let uses = if names.len() == 1 { "uses it" } else { "use it" };
        sentence![too, ", although only", Sentence::list(&names, "and"), uses]
    }

    /// The clauses for the counted harms and for the selected victims, the worst first.
    fn clauses(&self, style: Style, select: &dyn Fn(&Suffering<'_>) -> bool) -> Vec<Clause> {
        let evidence = self.evidence;
        let mut clauses = Vec::new();
        let mut counted: Vec<(&MeasuredHarm, u64)> = Vec::new();
        for harm in &evidence.counts {
            match counted.iter_mut().find(|(other, _)| other.metric == harm.metric) {
                Some((_, total)) => *total += harm.count,
                None => counted.push((harm, harm.count)),
            }
        }
        let mut groups = groups(evidence.sufferings.iter().filter(|it| select(it)));
        let hit = |group: &Group<'_>| group.iter().map(|it| it.hit).sum::<f64>();
        let most = groups.iter().map(hit).fold(0.0, f64::max);
        netsplit_base::sort::by_key(&mut groups, |group| hit(group) <= MINOR_RATIO * most);
        for group in groups {
            let state = group.iter().map(|it| state_of_suffering(it)).max();
            let is_outage = group[0].is_severe() && !is_few(&group);
            clauses.push(Clause {
                state: state.unwrap_or(State::Slower),
                subject: if is_outage { Subject::Outage } else { Subject::Detail },
                spreads: group.iter().any(|it| it.spreads),
                text: self.group_clause(&group, style),
            });
        }
        let on_data = |state, text| Clause { state, subject: Subject::Data, spreads: false, text };
        clauses.extend(counted.iter().map(|(harm, total)| {
            on_data(state_of_count(harm), count_clause(harm, *total, style == Style::Prose))
        }));
        let worst = clauses.iter().map(|clause| clause.state).max();
        let check = evidence.broken.iter().max_by_key(|check| check.state());
        if let Some(check) = check.filter(|check| Some(check.state()) > worst) {
            let name = format!("the check \"{}\"", check.name);
            let subject = if style == Style::Count { "a check".to_owned() } else { name };
            clauses.push(on_data(check.state(), sentence![subject, "fails"]));
        }
        if style == Style::Prose && evidence.state() == State::Spreads {
            clauses.retain(|clause| clause.state == State::Spreads);
        }
        netsplit_base::sort::by_key(&mut clauses, |clause| std::cmp::Reverse(clause.state));
        clauses
    }

    fn group_clause(&self, group: &Group<'_>, style: Style) -> Sentence {
        let (victims, is_plural) = self.victims(group, style);
        let form = |singular, plural| if is_plural { plural } else { singular };
        let sum =
            |value: &dyn Fn(&Suffering<'_>) -> f64| group.iter().map(|it| value(it)).sum::<f64>();
        let ratio = sum(&|it| it.extent * it.sent) / sum(&|it| it.sent).max(1.0);
        let lengths = group.iter().map(|it| it.brief_length);
        let seconds = lengths.reduce(|left, right| Some(left?.max(right?))).flatten();
        let time = seconds.map(|seconds| sentence!["for", duration(seconds)]);
        let latency = duration(group.iter().map(|it| it.value()).fold(0.0, f64::max));
        let is_topic = matches!(group[0].harm.victim, Victim::Topic(_));
        let (singular, plural) = match group[0].fate {
            Fate::Fails if is_few(group) => {
                let count = sum(&|it| it.hit).round().max(1.0) as u64;
                let is_beside = |other: &Suffering<'_>| {
                    other.is_severe() && group.iter().all(|it| it.harm.victim != other.harm.victim)
                };
                let is_rest =
                    style == Style::Prose && self.evidence.sufferings.iter().any(is_beside);
                return sentence![
                    Quantity::count(count, if is_rest { "other request" } else { "request" }),
                    if count == 1 { "fails" } else { "fail" }
                ];
            }
            _ if group.iter().any(|it| it.is_mixed) => ("fails or stalls", "fail or stall"),
            Fate::Fails => ("fails", "fail"),
            Fate::Stalls => ("stalls", "stall"),
            Fate::FallsBack if style == Style::Prose => ("gets a fallback", "get a fallback"),
            Fate::FallsBack => ("falls back", "fall back"),
            Fate::Slows => {
                let verb = if is_topic { "wait" } else { form("takes", "take") };
                let percentile = (style == Style::Prose).then_some("at the 99th percentile");
                return sentence![victims, verb, latency, percentile];
            }
        };
        if ratio < NEARLY_ALL && style == Style::Count {
            // Without names or a time, the ratio is that of all requests during the failure.
            let length = self.evidence.incident.timing.length.as_secs();
            let ratio =
                ratio * self.share_of_traffic(group) * seconds.map_or(1.0, |it| it / length);
            return sentence![Quantity::percent(ratio), "of requests", plural];
        } else if ratio < NEARLY_ALL {
            return sentence![Quantity::percent(ratio), "of", victims, plural, time];
        }
        let all = self.is_everyone(group).then_some("all");
        sentence![all, victims, form(singular, plural), time]
    }

    fn is_everyone(&self, group: &Group<'_>) -> bool {
        let types =
            self.survey.calm_harms().flows.keys().filter(|it| matches!(it, Victim::Requests(_)));
        matches!(group[0].harm.victim, Victim::Requests(_)) && group.len() >= types.count()
    }

    /// The fraction of all requests that a group sends.
    fn share_of_traffic(&self, group: &Group<'_>) -> f64 {
        let count = |select: &dyn Fn(&Victim) -> bool| {
            let flows = self.survey.calm_harms().flows.iter().filter(|(victim, _)| select(victim));
            flows.map(|(_, flow)| flow.work.len() as f64).sum::<f64>()
        };
        count(&|victim| group.iter().any(|it| it.harm.victim == *victim))
            / count(&|victim| matches!(victim, Victim::Requests(_))).max(1.0)
    }

    /// The subject of a group's clause, and whether it is plural.
    fn victims(&self, group: &Group<'_>, style: Style) -> (Sentence, bool) {
        let names: Vec<_> = group.iter().map(|it| self.name(&it.harm.victim)).collect();
        let is_named = style != Style::Count && names.len() <= MAX_NAMED;
        let list = Sentence::list(&names, "and");
        let has_untyped = group.iter().any(|it| it.harm.victim == Victim::Requests(None));
        let subject = match (&group[0].harm.victim, style) {
            (Victim::Topic(_), Style::Prose) if is_named => sentence!["events on", list],
            (Victim::Topic(_), _) if is_named => sentence![list, "events"],
            (Victim::Topic(_), _) => "events".into(),
            _ if self.is_everyone(group) => "requests".into(),
            (_, Style::Prose) if is_named => sentence![list, "requests"],
            _ if is_named && has_untyped => sentence![list, "requests"],
            _ if is_named => return (list, names.len() > 1),
            (_, Style::Prose) => {
                sentence!["requests of", Quantity::count(names.len() as u64, "type")]
            }
            _ => sentence![Quantity::percent(self.share_of_traffic(group)), "of requests"],
        };
        (subject, true)
    }

    /// The name of a request type or topic. Requests without a type go by their only client.
    fn name(&self, victim: &Victim) -> Sentence {
        let clients: Vec<_> = self.survey.usage.clients(victim, &self.survey.plan).collect();
        match (victim, &clients[..]) {
            (Victim::Requests(Some(name)), _) => sentence![Piece::RequestType(name.clone())],
            (Victim::Topic(name), _) => sentence![Piece::Topic(name.clone())],
            (_, [client]) => sentence![self.survey.names().node(usize::from(*client))],
            _ => "other".into(),
        }
    }
}

/// True if too few requests fail or stall for their ratio to be statistically meaningful.
fn is_few(group: &Group<'_>) -> bool {
    group.iter().all(|it| it.is_severe() && it.extent < NEARLY_ALL)
        && group.iter().map(|it| it.hit).sum::<f64>() < FEW_REQUESTS + 0.5
}

/// Joins the victims whose clauses would differ in little but their names.
fn groups<'a>(sufferings: impl Iterator<Item = &'a Suffering<'a>>) -> Vec<Group<'a>> {
    let is_topic = |it: &Suffering<'_>| matches!(it.harm.victim, Victim::Topic(_));
    let are_alike = |left: &Suffering<'_>, right: &Suffering<'_>| {
        let may_mix = (left.is_mixed || right.is_mixed) && left.is_severe() && right.is_severe();
        (left.fate == right.fate || may_mix)
            && is_topic(left) == is_topic(right)
            && (left.extent - right.extent).abs() <= SIMILAR_EXTENT
    };
    let mut groups: Vec<Group<'a>> = Vec::new();
    for suffering in sufferings {
        match groups.iter_mut().find(|group| are_alike(group[0], suffering)) {
            Some(group) => group.push(suffering),
            None => groups.push(vec![suffering]),
        }
    }
    // Their clauses are bare counts, which add up.
    let is_count = |group: &mut Group<'_>| group[0].fate == Fate::Fails && is_few(group);
    if let Some(first) = groups.iter_mut().position(is_count) {
        let others: Vec<_> = groups.extract_if(first + 1.., is_count).flatten().collect();
        groups[first].extend(others);
    }
    groups
}

/// A time with two digits, which is all that one run shows.
pub(super) fn duration(seconds: f64) -> Quantity {
    let scale = [0.01, 0.1, 1.0, 10.0].into_iter().find(|limit| seconds < *limit);
    let scale = scale.map_or(1.0, |limit| 100.0 / limit);
    Quantity::trimmed(Unit::Seconds, (seconds * scale).round() / scale)
}

pub(super) fn count_clause(harm: &MeasuredHarm, total: u64, is_prose: bool) -> Sentence {
    let (noun, fate) = match (harm.damage, &harm.victim) {
        (_, Victim::AsyncCalls(..)) => ("async call", "lost"),
        _ if harm.metric.as_deref() == Some("rows_untold") => ("row", "never published"),
        (Damage::Lost, Victim::Topic(_)) => ("event", "lost"),
        (Damage::Lost, _) => (if is_prose { "acknowledged write" } else { "write" }, "lost"),
        (Damage::DeadLettered, _) => ("event", "dead-lettered"),
        (Damage::Duplicated, Victim::Topic(_)) => ("event", "processed twice"),
        (Damage::Duplicated, _) => ("write", "executed twice"),
        (Damage::Overwrites, _) => ("update", "overwritten"),
        (Damage::Refused, _) => ("connection", "refused"),
        (Damage::Stale, _) => ("read", "stale"),
        (Damage::Reordered, _) => ("event", "out of order"),
        (Damage::Failed | Damage::Fallback | Damage::Slow, _) => ("request", "harmed"),
    };
    let verb = is_prose.then_some(if total == 1 { "is" } else { "are" });
    sentence![Quantity::count(total, noun), verb, fate]
}

impl Incident {
    /// The incident as a clause, such as "the leader of Orders DB hangs".
    pub fn condition(&self) -> Sentence {
        let name = &self.name;
        let instance = self.instance().map(|instance| match instance {
            Instance::Replica => "one instance of",
            Instance::Leader => "the leader of",
        });
        match (self.key.failure, &self.key.part) {
            (FailureMode::Crash, Part::Node(_)) => {
                sentence![instance, name, verb("crashes", "crashed")]
            }
            (FailureMode::Crash, _) => sentence![name, IS, "down"],
            (FailureMode::Hang, _) => sentence![instance, name, verb("hangs", "hung")],
            (FailureMode::Slow, _) => {
                sentence![name, IS, format!("{SLOWDOWN_FACTOR} times slower")]
            }
            (FailureMode::Errors, _) => sentence![name, verb("returns", "returned"), "errors"],
            (FailureMode::Outage, _) => sentence!["all instances of", name, "crash"],
        }
    }
}

pub(super) fn not_tested(incident: &Incident, reason: Untested) -> Sentence {
    let opening = sentence!["it is unknown what happens if", incident.condition()].stop();
    sentence![opening, reason.advice().trim_end_matches('.')].stop()
}
