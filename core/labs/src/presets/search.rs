//! Lab search by words and synonyms, ranked by relevance.

use std::cmp::Reverse;

use netsplit_base::sort;

use super::GalleryEntry;

/// Common user questions, each paired with the id of the lab (built-in example scenario) that answers it.
pub const QUESTIONS: [(&str, &str); 12] = [
    ("Should I retry three times or use a retry budget?", "metastable-retry"),
    ("What does one slow server do to my p99?", "hedged-requests"),
    ("Do quorums give strong consistency?", "quorum"),
    ("What do I lose in a failover?", "leader-follower"),
    ("Can a network partition cause split brain?", "raft-partition"),
    ("What if a cached key expires?", "cache-stampede"),
    ("Synchronous calls or events?", "sync-or-events"),
    ("A saga, or two-phase commit?", "two-phase-commit"),
    ("Can a customer be charged twice?", "idempotency-keys"),
    ("How many nines do I get?", "nines"),
    ("How do I partition my data?", "partitioning"),
    ("Do I need more than one machine yet?", "start-simple"),
];

/// Common words that the search ignores.
#[rustfmt::skip]
const STOP_WORDS: &[&str] = &[
    "a", "an", "and", "are", "at", "by", "can", "do", "does", "for", "from", "get", "has", "have", "how", "i", "if", "in", "is", "it", "me", "my",
    "not", "of", "on", "one", "or", "the", "three", "to", "two", "vs", "was", "what", "when", "where", "which", "who", "why", "with",
];

/// Groups of synonyms.
const SYNONYMS: [&[&str]; 16] = [
    &["slow", "straggler", "tail", "p99", "latency"],
    &["replica", "copy", "server", "node", "machine", "instance", "leaf"],
    &["retry", "attempt", "again"],
    &["split", "partition", "cut", "network"],
    &["brain", "leader", "majority", "election"],
    &["crash", "fail", "outage", "down", "dead"],
    &["queue", "broker", "message", "event", "kafka"],
    &["consistent", "strong", "stale", "linearizable"],
    &["transaction", "atomic", "commit", "rollback"],
    &["overload", "backpressure", "shed", "spike", "traffic"],
    &["cache", "redis", "ttl"],
    &["shard", "partition", "resharding"],
    &["duplicate", "twice", "idempotent"],
    &["cost", "money", "dollar", "price"],
    &["deploy", "release", "version", "rollout"],
    &["timeout", "deadline", "wait"],
];

/// The score of an exact match.
const EXACT_SCORE: u32 = 10;
const PREFIX_SCORE: u32 = 7;
const SYNONYM_SCORE: u32 = 4;
const TYPO_SCORE: u32 = 3;

/// Searches `all` for the labs that match the most words of `query`, best first. The returned flag is true if the matches are only approximate, as
/// after a typo.
pub fn search<'a>(all: &'a [GalleryEntry], query: &str) -> (Vec<&'a GalleryEntry>, bool) {
    search_with_keywords(all, &[], query)
}

/// Like [`search`], but also matches each lab's `story.keywords`. Pass the keywords in the same order as the labs in `all`.
pub fn search_with_keywords<'a>(
    all: &'a [GalleryEntry],
    keywords: &[Vec<String>],
    query: &str,
) -> (Vec<&'a GalleryEntry>, bool) {
    let lowercase = query.to_lowercase();
    let phrase = stemmed_phrase(query);
    let query = significant_words(&lowercase);
    let exact = best_matches(all, keywords, &query, &phrase, match_score);
    if !exact.is_empty() {
        return (exact, false);
    }
    let approximate = best_matches(all, keywords, &query, &phrase, typo_score);
    let is_approximate = !approximate.is_empty();
    (approximate, is_approximate)
}

/// The id and the title of each challenge that `query` matches, best first.
pub fn search_challenges(query: &str) -> Vec<(&'static str, &'static str)> {
    let paths = super::learning_paths().iter();
    let all: Vec<_> =
        paths.flat_map(|path| path.challenges.iter().map(move |it| (path, *it))).collect();
    let entries = all.iter().map(|(path, (id, title))| GalleryEntry {
        id: (*id).to_owned(),
        title: (*title).to_owned(),
        claim: format!("{} challenges", path.title),
        ..GalleryEntry::default()
    });
    let entries: Vec<_> = entries.collect();
    let (found, is_approximate) = search(&entries, query);
    let challenge =
        |entry: &GalleryEntry| all.iter().find(|(_, it)| it.0 == entry.id).map(|it| it.1);
    found.into_iter().filter(|_| !is_approximate).filter_map(challenge).collect()
}

/// Splits a text into words and removes the stop words, unless that would leave no word.
fn significant_words(text: &str) -> Vec<&str> {
    let tokens: Vec<&str> = tokenize(text).filter(|word| !word.is_empty()).collect();
    let mut significant = tokens.clone();
    significant.retain(|word| !STOP_WORDS.contains(word));
    if significant.is_empty() { tokens } else { significant }
}

fn tokenize(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric())
}

/// The labs that match the most query words, ordered by score.
fn best_matches<'a>(
    labs: &'a [GalleryEntry],
    keywords: &[Vec<String>],
    query: &[&str],
    phrase: &str,
    scorer: fn(&str, &str) -> u32,
) -> Vec<&'a GalleryEntry> {
    let scored = labs.iter().enumerate().map(|(index, lab)| {
        let keywords = keywords.get(index).map_or(&[][..], Vec::as_slice);
        let word_scores = query.iter().map(|word| lab_score(lab, keywords, word, scorer));
        let scores: Vec<u32> = word_scores.filter(|score| *score > 0).collect();
        (scores.len(), scores.iter().sum::<u32>() + phrase_score(lab, keywords, phrase), lab)
    });
    let mut scored: Vec<_> = scored.collect();
    let max_matched = scored.iter().map(|&(match_count, _, _)| match_count).max().unwrap_or(0);
    scored.retain(|&(match_count, _, _)| max_matched > 0 && match_count == max_matched);
    sort::by_key(&mut scored, |&(_, score, _)| Reverse(score));
    scored.into_iter().map(|(_, _, lab)| lab).collect()
}

/// The stems of a text's words, each between spaces, so that one phrase can be found in another.
fn stemmed_phrase(text: &str) -> String {
    let text = text.to_lowercase();
    let stems = tokenize(&text).filter(|word| !word.is_empty()).map(stem);
    stems.fold(" ".to_owned(), |phrase, stem| phrase + stem + " ")
}

/// The score of the whole query as a phrase. It outweighs the same words scattered over a lab's text.
fn phrase_score(lab: &GalleryEntry, keywords: &[String], query: &str) -> u32 {
    let keywords: Vec<_> = keywords.iter().map(|keyword| stemmed_phrase(keyword)).collect();
    let title = stemmed_phrase(&lab.title);
    let matches = [
        (2000, stemmed_phrase(&lab.id) == query),
        (1000, keywords.iter().any(|keyword| keyword == query)),
        (400, title.starts_with(query)),
        (400, title.contains(query)),
        (300, keywords.iter().any(|keyword| keyword.contains(query))),
        (100, stemmed_phrase(&lab.claim).contains(query)),
    ];
    matches.iter().map(|(score, is_found)| score * u32::from(*is_found)).sum()
}

/// Scores one query word against a lab. A match in the title counts more than a match in a metric name.
fn lab_score(
    lab: &GalleryEntry,
    keywords: &[String],
    query: &str,
    score: fn(&str, &str) -> u32,
) -> u32 {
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
    let word_scores = fields.into_iter().map(|(weight, text)| {
        let text = text.to_ascii_lowercase();
        let word_scores = tokenize(&text).map(|word| score(query, word));
        weight * word_scores.max().unwrap_or(0)
    });
    word_scores.max().unwrap_or(0)
}

/// Scores a word against a query word: an exact match, a shared stem or a synonym.
fn match_score(query: &str, word: &str) -> u32 {
    let stem = stem(query);
    if word == query {
        EXACT_SCORE
    } else if word.starts_with(stem) {
        PREFIX_SCORE
    } else if SYNONYMS.iter().any(|group| has_prefix(group, stem) && has_whole_word(group, word)) {
        SYNONYM_SCORE
    } else {
        0
    }
}

/// True if a word in the synonym group starts with `stem`.
fn has_prefix(group: &[&str], stem: &str) -> bool {
    stem.len() > 2 && group.iter().any(|word| word.starts_with(stem))
}

/// True if the synonym group contains `word`, ignoring suffixes. A prefix is not enough: "SLO" is not a synonym of "slow".
fn has_whole_word(group: &[&str], word: &str) -> bool {
    group.iter().any(|synonym| stem(synonym) == stem(word))
}

/// Strips a word's suffix, so that "hedging", "hedged" and "hedges" match.
fn stem(word: &str) -> &str {
    let endings = ["ing", "ies", "ed", "es", "s", "y", "e"];
    let without_suffix = endings.iter().find_map(|ending| word.strip_suffix(ending));
    without_suffix.filter(|stem| stem.len() > 2).unwrap_or(word)
}

/// Scores a word that differs from the query word by a typo.
fn typo_score(query: &str, word: &str) -> u32 {
    let max_typos = if query.len() < 4 { 0 } else { 1 + query.len() / 9 };
    let is_similar = word.len().abs_diff(query.len()) <= max_typos
        && strsim::osa_distance(word, query) <= max_typos;
    if is_similar { TYPO_SCORE } else { 0 }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::presets;

    fn gallery_entries() -> Vec<GalleryEntry> {
        let to_entry = |preset: &presets::Preset| {
            let scenario = preset.document().scenario().expect("a preset");
            let controls = scenario.controls.iter();
            GalleryEntry {
                id: preset.id.to_owned(),
                family: scenario.family.clone(),
                title: scenario.title.clone(),
                question: String::new(),
                claim: scenario.story.claim.clone(),
                controls: controls.map(|control| control.label.clone()).collect(),
                metrics: vec!["Latency p99".to_owned()],
            }
        };
        presets::all().iter().map(to_entry).collect()
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn search_finds_labs_by_everyday_terms() {
        let labs = gallery_entries();
        let keywords_of = |preset: &presets::Preset| {
            let scenario = preset.document().scenario().expect("a preset");
            scenario.story.keywords.clone()
        };
        let keywords: Vec<_> = presets::all().iter().map(keywords_of).collect();
        for (query, lab) in [
            ("hedging", "hedged-requests"),
            ("cap theorem", "cap"),
            ("split brain", "raft-partition"),
            ("slow node", "hedged-requests"),
            ("retry storm", "metastable-retry"),
            ("two phase commit", "two-phase-commit"),
            ("circuit braeker", "circuit-breaker"),
            ("cache expires", "cache-stampede"),
        ] {
            let (results, _) = search_with_keywords(&labs, &keywords, query);
            let top_ids: Vec<_> = results.iter().take(5).map(|lab| lab.id.as_str()).collect();
            assert!(top_ids.contains(&lab), "{query}: {top_ids:?}");
        }
        assert_eq!(search(&labs, "nonsense").0, [] as [&presets::GalleryEntry; 0]);
    }

    #[test]
    fn synonyms_match_whole_words() {
        assert_eq!(match_score("node", "servers"), SYNONYM_SCORE);
        assert_eq!(match_score("node", "series"), 0);
        assert_eq!(match_score("latency", "slo"), 0);
    }

    #[test]
    fn every_suggested_question_has_a_lab() {
        for (question, lab) in QUESTIONS {
            assert!(presets::find(lab).is_some(), "{question}: {lab}");
        }
    }
}
