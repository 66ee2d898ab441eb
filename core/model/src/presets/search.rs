//! Lab search by words and synonyms, ranked by relevance.

use std::cmp::Reverse;

use netsplit_base::sort;

use super::Listed;

/// Common user questions, each paired with the id of the lab (built-in example scenario) that answers it.
pub const QUESTIONS: [(&str, &str); 12] = [
    (
        "Should I retry three times or use a retry budget?",
        "metastable-retry",
    ),
    ("What does one slow server do to my p99?", "hedged-requests"),
    ("Do quorums give strong consistency?", "quorum"),
    ("What do I lose in a failover?", "leader-follower"),
    (
        "Can a network partition cause split brain?",
        "raft-partition",
    ),
    ("What if a cached key expires?", "cache-stampede"),
    ("Synchronous calls or events?", "sync-or-events"),
    ("A saga, or two-phase commit?", "two-phase-commit"),
    ("Can a customer be charged twice?", "idempotency-keys"),
    ("How many nines do I get?", "nines"),
    ("How do I partition my data?", "partitioning"),
    ("Do I need more than one machine yet?", "start-simple"),
];

/// Stop words.
const FILLING: &str = " a an and are at by can do does for from get has have how i if in is it me my not of on one or the three to two \
                       vs was what when where which who why with ";

/// Groups of synonyms.
const ALIKE: [&str; 16] = [
    "slow straggler tail p99 latency",
    "replica copy server node machine instance leaf",
    "retry attempt again",
    "split partition cut network",
    "brain leader majority election",
    "crash fail outage down dead",
    "queue broker message event kafka",
    "consistent strong stale linearizable",
    "transaction atomic commit rollback",
    "overload backpressure shed spike traffic",
    "cache redis ttl",
    "shard partition resharding",
    "duplicate twice idempotent",
    "cost money dollar price",
    "deploy release version rollout",
    "timeout deadline wait",
];

/// The score of an exact match.
const EXACT: u32 = 10;
const BEGINNING: u32 = 7;
const ALIKE_WORD: u32 = 4;
const SLIP: u32 = 3;

/// Searches `all` for the labs that match the most words of the query `wanted`, best first. The flag is true if the matches
/// are only approximate, as after a typo.
pub fn search<'a>(all: &'a [Listed], wanted: &str) -> (Vec<&'a Listed>, bool) {
    search_with_keywords(all, &[], wanted)
}

/// Like [`search`], but also matches each lab's `story.keywords`. Pass the keywords in the same order as the labs in `all`.
pub fn search_with_keywords<'a>(
    all: &'a [Listed],
    keywords: &[Vec<String>],
    wanted: &str,
) -> (Vec<&'a Listed>, bool) {
    let (lowercase, phrase) = (wanted.to_lowercase(), phrase(wanted));
    let wanted = words(&lowercase);
    let found = best(all, keywords, &wanted, &phrase, meant);
    if !found.is_empty() {
        return (found, false);
    }
    let found = best(all, keywords, &wanted, &phrase, nearly);
    let is_near = !found.is_empty();
    (found, is_near)
}

/// The words of a text without stop words, unless it has only stop words.
fn words(text: &str) -> Vec<&str> {
    let all: Vec<&str> = pieces(text).filter(|word| !word.is_empty()).collect();
    let mut telling = all.clone();
    telling.retain(|word| !FILLING.contains(&format!(" {word} ")));
    if telling.is_empty() { all } else { telling }
}

fn pieces(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric())
}

/// The labs that match the most query words, ordered by score.
fn best<'a>(
    all: &'a [Listed],
    keywords: &[Vec<String>],
    wanted: &[&str],
    phrase: &str,
    worth: fn(&str, &str) -> u32,
) -> Vec<&'a Listed> {
    let scored = all.iter().enumerate().map(|(index, lab)| {
        let keywords = keywords.get(index).map_or(&[][..], Vec::as_slice);
        let worths = wanted.iter().map(|word| in_lab(lab, keywords, word, worth));
        let found: Vec<u32> = worths.filter(|worth| *worth > 0).collect();
        (
            found.len(),
            found.iter().sum::<u32>() + of_phrase(lab, keywords, phrase),
            lab,
        )
    });
    let mut scored: Vec<_> = scored.collect();
    let most = scored.iter().map(|one| one.0).max().unwrap_or(0);
    scored.retain(|one| most > 0 && one.0 == most);
    sort::by_key(&mut scored, |one| Reverse(one.1));
    scored.into_iter().map(|one| one.2).collect()
}

/// The stems of a text's words, each between spaces, so that one phrase can be found in another.
fn phrase(text: &str) -> String {
    let text = text.to_lowercase();
    let stems = pieces(&text).filter(|word| !word.is_empty()).map(stem);
    stems.fold(" ".to_owned(), |phrase, stem| phrase + stem + " ")
}

/// The score of the whole query as a phrase. It outweighs the same words scattered over a lab's text.
fn of_phrase(lab: &Listed, keywords: &[String], wanted: &str) -> u32 {
    let keywords: Vec<_> = keywords.iter().map(|keyword| phrase(keyword)).collect();
    let title = phrase(&lab.title);
    let matches = [
        (2000, phrase(&lab.id) == wanted),
        (1000, keywords.iter().any(|keyword| keyword == wanted)),
        (400, title.starts_with(wanted)),
        (400, title.contains(wanted)),
        (300, keywords.iter().any(|keyword| keyword.contains(wanted))),
        (100, phrase(&lab.claim).contains(wanted)),
    ];
    matches
        .iter()
        .map(|(worth, is_found)| worth * u32::from(*is_found))
        .sum()
}

/// The score of a word in a lab. A match in the title counts more than one in a metric name.
fn in_lab(lab: &Listed, keywords: &[String], wanted: &str, worth: fn(&str, &str) -> u32) -> u32 {
    let [keywords, controls, metrics] =
        [keywords, &lab.controls[..], &lab.metrics[..]].map(|words| words.join(" "));
    let name = format!("{} {}", lab.title, lab.id.replace('-', " "));
    let fields = [
        (12, &name),
        (12, &keywords),
        (5, &lab.claim),
        (4, &lab.family),
        (4, &controls),
        (1, &metrics),
    ];
    let worths = fields.into_iter().map(|(weight, text)| {
        let text = text.to_ascii_lowercase();
        let worths = pieces(&text).map(|word| worth(wanted, word));
        weight * worths.max().unwrap_or(0)
    });
    worths.max().unwrap_or(0)
}

/// Scores a word against a query word: an exact match, a shared stem or a synonym.
fn meant(wanted: &str, word: &str) -> u32 {
    let stem = stem(wanted);
    if word == wanted {
        EXACT
    } else if word.starts_with(stem) {
        BEGINNING
    } else if ALIKE
        .iter()
        .any(|group| has(group, stem) && has_whole(group, word))
    {
        ALIKE_WORD
    } else {
        0
    }
}

/// True if a word in the synonym group starts with `stem`.
fn has(group: &str, stem: &str) -> bool {
    stem.len() > 2 && group.split(' ').any(|word| word.starts_with(stem))
}

/// True if a group has the word itself, with any ending: "SLO" is no synonym of "slow".
fn has_whole(group: &str, word: &str) -> bool {
    group.split(' ').any(|own| stem(own) == stem(word))
}

/// A word without its ending: hedging, hedged and hedges are one.
fn stem(word: &str) -> &str {
    let endings = ["ing", "ies", "ed", "es", "s", "y", "e"];
    let cut = endings.iter().find_map(|ending| word.strip_suffix(ending));
    cut.filter(|stem| stem.len() > 2).unwrap_or(word)
}

/// Scores a word that differs from the query word by a typo.
fn nearly(wanted: &str, word: &str) -> u32 {
    let slips = if wanted.len() < 4 {
        0
    } else {
        1 + wanted.len() / 9
    };
    let is_near =
        word.len().abs_diff(wanted.len()) <= slips && strsim::osa_distance(word, wanted) <= slips;
    if is_near { SLIP } else { 0 }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::presets;

    fn listed() -> Vec<Listed> {
        let listed = |preset: &presets::Preset| {
            let scenario = preset.document().scenario().expect("a preset");
            let controls = scenario.controls.iter();
            Listed {
                id: preset.id.to_owned(),
                family: scenario.family.clone(),
                title: scenario.title.clone(),
                claim: scenario.story.claim.clone(),
                controls: controls.map(|control| control.label.clone()).collect(),
                metrics: vec!["Latency p99".to_owned()],
            }
        };
        presets::all().iter().map(listed).collect()
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn people_find_a_lab_by_their_own_words() {
        let all = listed();
        let keywords = |preset: &presets::Preset| {
            let scenario = preset.document().scenario().expect("a preset");
            scenario.story.keywords.clone()
        };
        let keywords: Vec<_> = presets::all().iter().map(keywords).collect();
        for (words, lab) in [
            ("hedging", "hedged-requests"),
            ("cap theorem", "cap"),
            ("split brain", "raft-partition"),
            ("slow node", "hedged-requests"),
            ("retry storm", "metastable-retry"),
            ("two phase commit", "two-phase-commit"),
            ("circuit braeker", "circuit-breaker"),
            ("cache expires", "cache-stampede"),
        ] {
            let (found, _) = search_with_keywords(&all, &keywords, words);
            let first: Vec<_> = found.iter().take(5).map(|lab| lab.id.as_str()).collect();
            assert!(first.contains(&lab), "{words}: {first:?}");
        }
        assert!(search(&all, "nonsense").0.is_empty());
    }

    #[test]
    fn synonyms_match_whole_words() {
        assert_eq!(meant("node", "servers"), ALIKE_WORD);
        assert_eq!(meant("node", "series"), 0);
        assert_eq!(meant("latency", "slo"), 0);
    }

    #[test]
    fn each_question_has_its_lab() {
        for (question, lab) in QUESTIONS {
            assert!(presets::find(lab).is_some(), "{question}: {lab}");
        }
    }
}
