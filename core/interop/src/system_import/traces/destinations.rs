//! Merges destinations whose names are generated from data, such as one topic per user or one host per webhook.

use std::collections::{BTreeMap, BTreeSet};

use super::span::{Name, Role, Span};
use super::tree::SpanForest;
use super::vocabulary::Vocabulary;

/// If this many topics differ in only one unknown word, that word is treated as an id.
const MIN_SIBLINGS: usize = 4;

const SEPARATORS: [char; 5] = ['.', '/', ':', '-', '_'];

/// Only this many leading segments of a topic are searched for ids.
const MAX_SEGMENTS: usize = 8;

/// Maximum number of untraced hosts that are taken from URLs; rarer ones are merged.
const MAX_HOSTS: usize = 24;

impl SpanForest {
    /// Merges topics that have the same consumers and differ only in unknown words. The resulting names are exempt from redaction.
    pub(super) fn merge_topics(&mut self) {
        let is_publish = |span: &Span| span.peer.role == Role::Broker;
        let mut consumers: BTreeMap<Name, BTreeSet<Name>> = BTreeMap::new();
        for (index, span) in (0..).zip(&self.spans).filter(|(_, span)| is_publish(span)) {
            let services = (self.children(index)).map(|child| self.spans[child as usize].service);
            (consumers.entry(span.operation).or_default()).extend(services);
        }
        if consumers.is_empty() {
            return;
        }
        let services = self.services();
        let services = services.iter().map(String::as_str);
        let vocabulary = Vocabulary::new(self.names.trusted_names().chain(services));
        let mut siblings: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (topic, services) in &consumers {
            for template in candidate_templates(&self.names[*topic], &vocabulary) {
                (siblings.entry((template, services)).or_default()).push(*topic);
            }
        }
        siblings.retain(|_, topics| topics.len() >= MIN_SIBLINGS);
        // The template that covers the most topics wins, because `chat.ann.{id}` still names a user.
        let mut siblings = Vec::from_iter(siblings);
        siblings.sort_by_key(|(_, topics)| topics.len());
        let mut template_by_topic = BTreeMap::new();
        for ((template, _), topics) in siblings {
            let template = self.names.intern(&template);
            template_by_topic.extend(topics.into_iter().map(|topic| (topic, template)));
        }
        for span in self.spans.iter_mut().filter(|span| is_publish(span)) {
            span.operation = *template_by_topic.get(&span.operation).unwrap_or(&span.operation);
            self.names.mark_trusted(span.operation);
        }
    }

    /// Merges the least frequent untraced hosts that are known only from URLs.
    pub(super) fn merge_hosts(&mut self) {
        let mut calls: BTreeMap<Name, Vec<usize>> = BTreeMap::new();
        for (index, span) in self.spans.iter().enumerate() {
            let is_host = span.peer.is_from_url && span.peer.role == Role::Service;
            if is_host && self.is_leaf_call(index as u32) && self.peer_name(span) == span.peer.name
            {
                calls.entry(span.peer.name).or_default().push(index);
            }
        }
        let mut hosts: Vec<_> = calls.into_values().collect();
        hosts.sort_by_key(|calls| usize::MAX - calls.len());
        for index in hosts.into_iter().skip(MAX_HOSTS).flatten() {
            self.spans[index].peer.name = self.names.intern("other hosts");
        }
    }
}

/// Returns the candidate templates of a topic. Each replaces one unknown word with `{id}`. One more replaces all unknown words except the first word,
/// which may name the topic family.
fn candidate_templates(topic: &str, vocabulary: &Vocabulary) -> BTreeSet<String> {
    let mut templates = BTreeSet::new();
    let mut masked_topic = topic[..topic.find(SEPARATORS).unwrap_or(topic.len())].to_owned();
    if vocabulary.redact(&masked_topic) != masked_topic {
        templates.insert(format!("{{id}}{}", &topic[masked_topic.len()..]));
    }
    for (index, separator) in topic.match_indices(SEPARATORS).take(MAX_SEGMENTS) {
        let (prefix, rest) = topic.split_at(index + 1);
        let (word, suffix) = rest.split_at(rest.find(SEPARATORS).unwrap_or(rest.len()));
        // Events are named in the past tense, as in `order.created`.
        let stems = [Some(word), word.strip_suffix('d'), word.strip_suffix("ed")];
        let is_known = |stem: &str| vocabulary.redact(stem) == stem;
        if stems.into_iter().flatten().any(is_known) {
            masked_topic.extend([separator, word]);
            continue;
        }
        templates.insert(format!("{prefix}{{id}}{suffix}"));
        if !masked_topic.ends_with("{id}") {
            masked_topic.extend([separator, "{id}"]);
        }
    }
    templates.insert(masked_topic);
    templates
}
