//! The design questionnaire.

use std::collections::BTreeMap;

use netsplit_base::params::{self, Issue, Issues, declare, join_names, shorten, unknown};
use netsplit_scenario::scenario::read_json;
use serde_json::Value;

pub use super::needs::{NEEDS, Need, Pattern};

declare! {
    /// A questionnaire whose answers select a design decision on each topic, with a reason and a lab.
    ///
    /// ```text
    /// answers:    data = money          place = one ...
    /// topic       consistency           replication ...
    /// decisions   [strong, causal, ..]  the first whose conditions the answers meet
    /// ```
    ///
    /// The built-in questions and decisions are in `guide.json`.
    pub struct Guide {
        /// The questions, in the order in which they are asked.
        questions: Vec<Question>;
        /// The topics to decide.
        topics: Vec<Topic>;
        /// The starter templates.
        paths: Vec<GoldenPath>;
    }
}

declare! {
    /// A multiple-choice question. Its first option is the default.
    pub struct Question {
        /// The question's key in a set of answers.
        id: String;
        /// The question.
        asks: String;
        /// A sentence on why it matters.
        help: String;
        /// The answers to choose from.
        options: Vec<Answer>;
    }
}

declare! {
    /// An answer to a question.
    pub struct Answer {
        /// Its name.
        id: String;
        /// The answer in words.
        says: String;
    }
}

declare! {
    /// A design topic, such as consistency or replication.
    pub struct Topic {
        /// Its name.
        id: String;
        /// Title.
        title: String;
        /// The decisions. The first whose conditions are met is taken, and the last has none.
        choices: Vec<Decision>;
    }
}

declare! {
    /// One choice on a topic, with the answers that select it.
    pub struct Decision {
        /// Its name, unique within the topic.
        id: String;
        /// The decision in words.
        says: String;
        /// Answers that lead to it, by question; all must be met.
        when: BTreeMap<String, Vec<String>>;
        /// The reason.
        because: String;
        /// The lab that shows it.
        lab: String;
        /// The scenario fragment that implements the decision.
        part: Option<Value> = None;
    }
}

declare! {
    /// A starter template: a named set of common answers.
    pub struct GoldenPath {
        /// Its name.
        id: String;
        /// Title.
        title: String;
        /// Description, in a sentence or two.
        about: String;
        /// The answers that differ from the defaults.
        answers: BTreeMap<String, String>;
    }
}

/// The id of the chosen answer, by question id.
pub type Answers = BTreeMap<String, String>;

fn load_guide() -> Result<Guide, Issues> {
    read_json(include_bytes!("../../guide.json")).and_then(|value| params::read(&value))
}

/// The built-in questionnaire.
///
/// # Panics
/// If the built-in JSON is invalid, which a test rules out.
pub fn guide() -> Guide {
    load_guide().expect("a test reads the guide")
}

impl Guide {
    /// Fills in the default for each unanswered question.
    ///
    /// # Errors
    /// If a question or an answer is unknown.
    pub fn complete(&self, given: &Answers) -> Result<Answers, Issues> {
        let mut issues = Issues::default();
        let mut add_issue = |id: &str, problem: String| {
            issues.0.push(Issue::new(shorten(id), problem));
        };
        for (id, answer) in given {
            let Some(question) = self.questions.iter().find(|question| question.id == *id) else {
                add_issue(
                    id,
                    unknown(
                        "question",
                        id,
                        self.questions.iter().map(|question| question.id.as_str()),
                    ),
                );
                continue;
            };
            let options = question.options.iter().map(|option| option.id.as_str());
            if !options.clone().any(|option| option == answer) {
                add_issue(id, unknown("answer", answer, options));
            }
        }
        let answer = |question: &Question| {
            let default_option = question.options.first().map(|option| option.id.clone());
            let chosen_option = given.get(&question.id).cloned();
            Some((question.id.clone(), chosen_option.or(default_option)?))
        };
        issues.or(self.questions.iter().filter_map(answer).collect())
    }

    /// Selects, for each design topic (such as replication), the first decision whose conditions match `answers`. Fill in unanswered questions
    /// with [`Self::complete`] first.
    pub fn decide(&self, answers: &Answers) -> Vec<(&Topic, &Decision)> {
        let decision_index = |topic: &'_ Topic| {
            topic.choices.iter().position(|decision| decision.matches_answers(answers))
        };
        let topics = self.topics.iter();
        topics.filter_map(|topic| Some((topic, &topic.choices[decision_index(topic)?]))).collect()
    }

    /// Looks up a starter template by its id.
    ///
    /// # Errors
    /// If the id is unknown. The message lists the valid ids.
    #[doc(alias = "template")]
    pub fn path(&self, id: &str) -> Result<&GoldenPath, Issues> {
        let template = self.paths.iter().find(|path| path.id == id);
        template.ok_or_else(|| {
            let valid_ids = join_names(self.paths.iter().map(|path| path.id.as_str()));
            let problem = format!("expected one of {valid_ids}, found \"{}\"", shorten(id));
            Issue::whole(problem).into()
        })
    }
}

impl Decision {
    fn matches_answers(&self, answers: &Answers) -> bool {
        let is_met = |(question, allowed): (&String, &Vec<String>)| {
            answers.get(question).is_some_and(|answer| allowed.contains(answer))
        };
        self.when.iter().all(is_met)
    }
}

#[cfg(test)]
pub(super) mod tests {
    use std::collections::BTreeSet;

    use netsplit_labs::presets;

    use super::*;

    /// Returns every combination of answers.
    pub(in crate::guidance) fn all_answer_combinations(guide: &Guide) -> Vec<Answers> {
        let mut combinations = vec![Answers::new()];
        for question in &guide.questions {
            let extend = |answers: &Answers| {
                let option = |option: &Answer| {
                    let mut answers = answers.clone();
                    answers.insert(question.id.clone(), option.id.clone());
                    answers
                };
                question.options.iter().map(option).collect::<Vec<_>>()
            };
            combinations = combinations.iter().flat_map(extend).collect();
        }
        combinations
    }

    #[test]
    fn all_answers_lead_to_a_decision_on_each_topic_and_each_decision_is_reached() {
        let guide = load_guide().unwrap_or_else(|issues| panic!("{issues}"));
        let mut reached_decisions = BTreeSet::new();
        for answers in all_answer_combinations(&guide) {
            assert_eq!(guide.complete(&answers).unwrap(), answers);
            let decisions = guide.decide(&answers);
            assert_eq!(decisions.len(), guide.topics.len(), "{answers:?}");
            reached_decisions
                .extend(decisions.iter().map(|(topic, decision)| (&topic.id, &decision.id)));
        }
        for topic in &guide.topics {
            for choice in &topic.choices {
                assert!(
                    reached_decisions.contains(&(&topic.id, &choice.id)),
                    "{} is never reached",
                    choice.id
                );
                assert!(presets::find(&choice.lab).is_some(), "there is no lab {}", choice.lab);
            }
        }
    }

    #[test]
    fn each_use_case_gets_its_standard_pattern() {
        let guide = guide();
        let cases = [
            ("data=live", "consistency", "bounded", "consistency-spectrum"),
            ("data=carts", "replication", "quorum", "quorum"),
            ("load=views", "model", "cqrs", "cqrs"),
            ("data=audit", "model", "events", "event-sourcing"),
            ("load=rereads", "cache", "through", "caching"),
            ("data=counters load=writes", "cache", "behind", "caching"),
            ("callers=users", "discovery", "balancer", "service-discovery"),
            ("callers=services", "discovery", "client", "service-discovery"),
            ("callers=many", "discovery", "mesh", "service-discovery"),
        ];
        for (given, topic, id, lab) in cases {
            let pairs = given.split(' ').filter_map(|pair| pair.split_once('='));
            let answers = pairs.map(|(question, answer)| (question.into(), answer.into()));
            let decisions = guide.decide(&guide.complete(&answers.collect()).unwrap());
            let (_, decision) = decisions.iter().find(|(other, _)| other.id == topic).unwrap();
            assert_eq!((&*decision.id, &*decision.lab), (id, lab), "{given}");
        }
    }

    #[test]
    fn conditions_and_templates_name_existing_questions() {
        let guide = guide();
        let assert_valid = |question: &str, answer: &str| {
            let answers = Answers::from([(question.to_owned(), answer.to_owned())]);
            assert!(guide.complete(&answers).is_ok(), "{question}: {answer}");
        };
        for choice in guide.topics.iter().flat_map(|topic| &topic.choices) {
            for (question, answers) in &choice.when {
                for answer in answers {
                    assert_valid(question, answer);
                }
            }
        }
        for path in &guide.paths {
            path.answers.iter().for_each(|(question, answer)| assert_valid(question, answer));
            assert_eq!(guide.path(&path.id).unwrap(), path);
        }
        let invalid_answers = [("colour", "red"), ("data", "gold")];
        let invalid_answers =
            invalid_answers.map(|(question, answer)| (question.to_owned(), answer.to_owned()));
        let issues = guide.complete(&invalid_answers.into()).unwrap_err();
        assert_eq!(issues.0.len(), 2, "{issues}");
        assert!(guide.path("gold").unwrap_err().to_string().contains("payments"));
    }
}
