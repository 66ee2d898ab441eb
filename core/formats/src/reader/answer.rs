//! Chooses the scenario in a text that is more than a scenario, merges its [`fragments`], and lists the parts that it leaves out.

use std::ops::Range;

use netsplit_base::params::{join_names, shorten};

use super::fences::{CodeBlock, code_blocks};
use super::foreign::{Foreign, identify};
use super::lines::{
    first_line, has_key, is_meant_as_scenario, is_scenario_line, is_slo_item, key_of,
    starts_as_scenario, starts_test,
};
use super::{
    Content, Excerpt, PROMPT_LAST_HEADING, PROMPT_OPENING, Reading, Unreadable, blocks, fragments,
    links, prose,
};

/// The languages of the code blocks that may hold a part of a scenario.
const DATA_LANGUAGES: [&str; 9] =
    ["", "yaml", "yml", "json", "jsonc", "json5", "netsplit", "text", "diff"];

pub(super) fn read(text: &str) -> Result<Reading, Unreadable> {
    let after_prompt = without_prompt(text);
    let text = prose::without_front_matter(after_prompt.as_deref().unwrap_or(text));
    let mut fenced = code_blocks(&text);
    if let Some(block) = fenced.pop_if(|block| block.is_cut_off)
        && !closes_selection(&block, &fenced, &text)
    {
        return Err(format!(
            "expected a closing fence for the code block that starts at line {}, found the end of the text. It was probably cut off; copy all of it, or ask for the rest",
            block.lines.start + 1
        )
        .into());
    }
    let outside = outside_of(&text, fenced.iter().map(|block| block.lines.clone()));
    let marked = fenced.iter().filter(|block| block.language == "netsplit");
    let marked: Vec<_> = marked.map(|block| block.code.lines_before).collect();
    let is_netsplit = |part: &Excerpt| marked.binary_search(&part.lines_before).is_ok();
    let mut parts: Vec<_> =
        fenced.iter().filter(|block| is_data(block)).map(|block| block.code.clone()).collect();
    if !parts.iter().any(|part| has_key(&part.text, "workload") && is_candidate(part)) {
        parts.extend(unfenced_parts(if parts.is_empty() { &text } else { &outside }));
    }
    let chosen = parts
        .iter()
        .filter(|part| is_candidate(part) || is_netsplit(part))
        .max_by_key(|part| ["nodes", "workload", "v"].map(|key| has_key(&part.text, key)));
    let Some(chosen) = chosen else {
        let reading = without_scenario(&text, &parts);
        return reading.map_err(|error| after_prompt.map_or(error, |_| Foreign::Prompt.into()));
    };
    let mut left_out = Vec::from_iter(other_scenarios(chosen, &parts));
    let taken =
        parts.iter().map(|part| part.lines_before..part.lines_before + part.text.lines().count());
    let prose = outside_of(&outside, taken);
    let start = start_of_last_answer(chosen, &parts);
    let (mut unmerged, mut superseded): (Vec<_>, Vec<_>) = parts
        .iter()
        .filter(|part| *part != chosen && !is_rival(part, chosen))
        .partition(|part| part.lines_before >= start);
    let merged =
        fragments::merge(chosen, &mut unmerged, &outside_of(&prose, std::iter::once(0..start)))?;
    superseded.append(&mut unmerged);
    left_out.extend(fragment_note(&superseded, Some(chosen), &prose));
    let content = blocks::classify(merged, is_netsplit(chosen), &mut left_out);
    Ok(Reading { content, left_out })
}

/// The index of the first line that may belong to the chosen scenario. What lies between an earlier scenario and it belongs to that one.
fn start_of_last_answer(chosen: &Excerpt, parts: &[Excerpt]) -> usize {
    let is_earlier =
        |part: &Excerpt| part.lines_before < chosen.lines_before && is_rival(part, chosen);
    if parts.iter().any(is_earlier) { chosen.lines_before } else { 0 }
}

/// If the text has our own prompt, the text with blank lines in place of it.
fn without_prompt(text: &str) -> Option<String> {
    let lines: Vec<_> = text.lines().collect();
    let start = lines.iter().position(|line| line.contains(PROMPT_OPENING))?;
    let is_last = |line: &&str| line.trim_matches(['#', '*', '>', ' ']) == PROMPT_LAST_HEADING;
    let end = lines[start..].iter().position(is_last).map_or(lines.len(), |last| start + last + 1);
    Some(outside_of(text, std::iter::once(start..end)))
}

/// The text with blank lines in these ranges.
fn outside_of(text: &str, ranges: impl Iterator<Item = Range<usize>>) -> String {
    let mut lines: Vec<_> = text.split_inclusive('\n').collect();
    for range in ranges {
        lines.get_mut(range).unwrap_or_default().fill("\n");
    }
    lines.concat()
}

/// True for the fence that ends a selection which began inside a code block.
fn closes_selection(fence: &CodeBlock, closed: &[CodeBlock], text: &str) -> bool {
    let before = outside_of(text, std::iter::once(fence.lines.clone()));
    fence.language.is_empty()
        && is_meant_as_scenario(&before)
        && !is_meant_as_scenario(&fence.code.text)
        && !closed.iter().any(|block| is_candidate(&block.code))
}

/// True for a code block that may be a scenario or a part of one.
fn is_data(block: &CodeBlock) -> bool {
    let text = &block.code.text;
    let entry = first_line(text).trim_start_matches(['-', '+', ' ']);
    let is_entry = entry.starts_with('{')
        || key_of(entry).is_some()
        || entry.contains("->") && entry.contains(':');
    let is_test = is_slo_item(first_line(text)) || text.lines().any(starts_test);
    let has_settings = DATA_LANGUAGES.contains(&&*block.language) && (is_entry || is_test);
    // An answer may quote the Compose file or manifest that it was drawn from.
    let is_system_file = || {
        matches!(identify(text), Some(Foreign::System(_))) && !is_scenario_line(first_line(text))
    };
    block.language == "netsplit"
        || is_candidate(&block.code) && has_key(text, "workload")
        || (is_candidate(&block.code) || has_settings) && !is_system_file()
}

/// True for a part that may be the scenario.
fn is_candidate(part: &Excerpt) -> bool {
    let text = &part.text;
    starts_as_scenario(text)
        && (has_key(text, "nodes") || is_meant_as_scenario(text) || blocks::names_source(text))
}

/// The scenarios and their parts between sentences. Outside a fence, the same keys may be those of another format.
fn unfenced_parts(text: &str) -> Vec<Excerpt> {
    let (has_scenario, is_foreign) = (is_meant_as_scenario(text), identify(text).is_some());
    let mut parts = prose::scenarios(text);
    parts.retain(|part| {
        if is_candidate(part) {
            !is_foreign || is_meant_as_scenario(&part.text)
        } else {
            has_scenario && part.text.lines().any(is_scenario_line)
        }
    });
    parts
}

/// Says which scenario was chosen. It is the last complete one, because a conversation ends with the corrected scenario.
fn other_scenarios(chosen: &Excerpt, parts: &[Excerpt]) -> Option<String> {
    let differs =
        |part: &&Excerpt| is_rival(part, chosen) && part.text.trim() != chosen.text.trim();
    let others: Vec<_> = parts.iter().filter(differs).map(Excerpt::place).collect();
    (!others.is_empty()).then(|| {
        format!(
            "The text has {} scenario blocks. Netsplit opened the last complete one, at {}, and left out {}. To run another, give it alone.",
            others.len() + 1,
            chosen.place(),
            join_names(others.iter().map(String::as_str))
        )
    })
}

/// True for a whole scenario. Beside a scenario with a version, a part without one is a fragment, even if it adds a workload.
fn is_rival(part: &Excerpt, chosen: &Excerpt) -> bool {
    let is_complete = has_key(&part.text, "workload")
        && (has_key(&part.text, "v") || !has_key(&chosen.text, "v"));
    is_candidate(part) && (is_complete || blocks::names_source(&part.text))
}

/// Names the parts of a scenario that lie outside the chosen one: in other blocks, or in the `prose`.
fn fragment_note(parts: &[&Excerpt], chosen: Option<&Excerpt>, prose: &str) -> Option<String> {
    let describe = |place: String, line: &str| format!("{place} (\"{}\")", shorten(line.trim()));
    let blocks = parts
        .iter()
        .map(|part| describe(format!("the block at {}", part.place()), first_line(&part.text)));
    let stray = (1..).zip(prose.lines()).find(|(_, line)| is_scenario_line(line));
    let stray = stray.map(|(number, line)| describe(format!("the block at line {number}"), line));
    let mut places: Vec<_> = blocks.chain(stray).collect();
    let more = places.split_off(places.len().min(5)).len();
    places.extend((more > 0).then(|| format!("{more} more")));
    (!places.is_empty()).then(|| {
        let opened = chosen.map_or_else(|| "the link".to_owned(), Excerpt::place);
        format!(
            "Netsplit opened only {opened}, and left out {}. To include those settings, move them into the scenario.",
            places.join(", ")
        )
    })
}

/// Reads a text that has no scenario of its own. `parts` are its blocks of settings.
fn without_scenario(text: &str, parts: &[Excerpt]) -> Result<Reading, Unreadable> {
    let mut links = links::links_in(text);
    if let Some(link) = links.pop() {
        fragments::check_beside_link(parts, text)?;
        let several = (!links.is_empty()).then(|| {
            format!("The text has {} Netsplit links. Netsplit opened the last one, and left out the rest.", links.len() + 1)
        });
        let left_out = several
            .into_iter()
            .chain(
                fragment_note(&Vec::from_iter(parts), None, text)
                    .filter(|_| text.trim().contains('\n')),
            )
            .collect();
        return Ok(Reading { content: Content::Link(link), left_out });
    }
    if let Some(found) = identify(text) {
        return Err(found.into());
    }
    if let Some(part) = parts.first() {
        let place = part.place();
        return Err(format!(
            "expected a whole scenario, found a block without `v` and `nodes` at {place}"
        )
        .into());
    }
    // The parser has the best message for these.
    if starts_as_scenario(text) || has_key(text, "nodes") || text.trim_start().starts_with('[') {
        let whole = Excerpt { text: text.to_owned(), lines_before: 0 };
        return Ok(Reading { content: Content::Scenario(whole), left_out: Vec::new() });
    }
    let (number, line) =
        (1..).zip(text.lines()).find(|(_, line)| !line.trim().is_empty()).unwrap_or((1, ""));
    let line = shorten(&line.trim().replace('\t', " "));
    Err(format!("expected a scenario in JSON or YAML, a Netsplit link or a picture, found \"{line}\" at line {number}").into())
}
