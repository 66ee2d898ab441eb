//! The view settings of a link. Invalid values are reported and dropped.

use netsplit_base::params::{Issue, shorten};
use netsplit_base::time::Span;
use netsplit_replay::figures::example::Example;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::editing::apply;
use netsplit_scenario::planner::deployments::hosting;
use netsplit_scenario::scenario::Tab;
use netsplit_scenario::scenario::control_names;

use super::Link;
use super::baseline::CHANGED_FROM;
use super::focus::{ACTED, FOLLOW, read_acted, read_follow};
use super::introduction::INTRO;
use super::step::{ANSWER, IN_STEP};
use crate::path_control::{part_slider_problem, path_control, with_slider_names};
use crate::story::figure_list_if_unknown;
use crate::view::{EmbedPart, View, read_list};
use netsplit_scenario::scenario::reserved::{RESERVED_VIEW_NAMES, is_reserved};

/// The maximum length, in characters, of the names (`name-a`, `name-b`) that a link gives to the two runs of a comparison.
pub const LONGEST_NAME: usize = 40;

/// The maximum length of a caption, or of the statement of a fix, in characters.
pub const LONGEST_STATEMENT: usize = 400;

/// The view settings that were added after the first release. A scenario's controls may have the same names.
pub const UNRESERVED_VIEW_NAMES: [&str; 27] = [
    "stretch",
    "proof",
    "chart",
    "baseline",
    "name-a",
    "name-b",
    "experiment",
    "tiles",
    "step",
    "figure",
    "heading",
    "explore",
    "example",
    "check",
    "fix",
    "tile",
    "cell",
    "changes",
    "proposed",
    "caption",
    "hide",
    INTRO,
    IN_STEP,
    ANSWER,
    CHANGED_FROM,
    FOLLOW,
    ACTED,
];

/// True if `name` is a view setting.
pub fn is_view_name(name: &str) -> bool {
    RESERVED_VIEW_NAMES.contains(&name) || UNRESERVED_VIEW_NAMES.contains(&name)
}

impl Link {
    /// Reads a view setting. A control of the same name takes precedence if it accepts the value.
    pub(super) fn read_view_setting(&mut self, name: &str, value: &str) {
        let is_control = !is_reserved(name)
            && (self.document.scenario())
                .is_ok_and(|scenario| scenario.controls.iter().any(|control| control.name == name));
        if !is_control || apply(&mut self.document, name, value).is_err() {
            self.view.push((name.to_owned(), value.to_owned()));
        }
    }

    /// Checks the view settings of the link, once the scenario that it shows is known.
    pub(super) fn check_view(&mut self) {
        let mut view = self.view.clone();
        for (_, names) in view.iter_mut().filter(|(name, _)| name == "controls") {
            // Only the page writes a whole scenario into a link, so there an unknown part is a removed one, and no typo.
            let is_kept = |name: &&str| {
                self.lab.is_some() || part_slider_problem(&self.document, name).is_none()
            };
            let listed = read_list(names);
            *names = with_slider_names(
                &self.document,
                listed.iter().map(String::as_str).filter(is_kept),
            );
        }
        view.retain(|(name, value)| {
            let allowed = self.expected_if_invalid(name, value);
            let is_valid = allowed.is_none();
            self.problems.extend(allowed.map(|allowed| {
                Issue::new(
                    name.clone(),
                    format!("expected {allowed}, found \"{}\"", shorten(value)),
                )
            }));
            is_valid
        });
        self.view = view;
        self.check_playback_range();
    }

    /// The unparsed value of the presentation parameter `name`, such as `theme`, if the link sets it.
    pub fn shown(&self, name: &str) -> Option<&str> {
        let setting = self.view.iter().find(|(key, _)| key == name);
        setting.map(|(_, value)| value.as_str())
    }

    /// The time range that the view shows, in seconds, if the link sets one.
    #[doc(alias = "time_range")]
    pub fn stretch(&self) -> Option<(f64, f64)> {
        self.shown("stretch").and_then(parse_time_range)
    }

    /// The playback range in seconds, if the link sets `from` or `to`.
    pub fn window(&self) -> Option<(f64, f64)> {
        View::read(&self.view).window()
    }

    fn time_setting(&self, name: &str) -> Option<Span> {
        self.shown(name)?.parse().ok()
    }

    /// Describes the allowed values if `value` is invalid for the view setting `name`.
    fn expected_if_invalid(&self, name: &str, value: &str) -> Option<String> {
        let one_of = |words: &[&str]| {
            let is_listed = words.contains(&value);
            (!is_listed).then(|| format!("one of {}", words.join(", ")))
        };
        match name {
            "embed" | "autoplay" | "experiment" | ANSWER => one_of(&["0", "1"]),
            "view" => one_of(&["both", "diagram", "charts"]),
            "theme" => one_of(&["auto", "light", "dark"]),
            "explore" => one_of(&["settings", "metrics", "events", "analyse", "none"]),
            "tab" => one_of(Tab::WORDS),
            "from" | "to" => {
                let is_time = value.parse::<Span>().is_ok();
                (!is_time).then(|| "a time such as 12.43s".to_owned())
            }
            "stretch" => parse_time_range(value)
                .is_none()
                .then(|| "a time range such as 3.1s-3.4s".to_owned()),
            "baseline" | CHANGED_FROM => {
                let issues = self.decode_baseline(value).err()?;
                let issues: Vec<_> = issues.0.iter().map(ToString::to_string).collect();
                Some(format!("valid settings for the baseline ({})", issues.join(". ")))
            }
            "name-a" | "name-b" => (value.chars().count() > LONGEST_NAME)
                .then(|| format!("a name of at most {LONGEST_NAME} characters")),
            "step" | IN_STEP => self.validate_step(value),
            INTRO => self.validate_page(value),
            FOLLOW => read_follow(value)
                .is_none()
                .then(|| "a request's arrival time and number, such as 5.82s,37".to_owned()),
            ACTED => read_acted(value).is_none().then(|| {
                "a time and an optional request, such as 5.85s or 5.85s,5.82s,37".to_owned()
            }),
            "example" => Example::parse(value).is_none().then(|| {
                "an example from a shared link, such as 5820000000-n37-k5e1f0a".to_owned()
            }),
            "check" | "tile" => {
                let catalogue = netsplit_scenario::runner::catalogue();
                let is_known =
                    catalogue.verdicts.contains(&value) || catalogue.unit_of(value).is_some();
                (!is_known)
                    .then(|| "the id of a metric or verdict, such as availability".to_owned())
            }
            "fix" | "caption" => (value.chars().count() > LONGEST_STATEMENT)
                .then(|| format!("a statement of at most {LONGEST_STATEMENT} characters")),
            "hide" => read_list(value)
                .iter()
                .any(|word| EmbedPart::named(word).is_none())
                .then(|| format!("a list of {}", EmbedPart::join(&EmbedPart::ALL, ", "))),
            "controls" => self.validate_controls(value),
            "select" => self.validate_selection(value),
            "figure" if WeakPointFigure::named(value).is_some() => None,
            "figure" => figure_list_if_unknown(
                value,
                &netsplit_scenario::runner::plan(&self.document).ok()?,
            ),
            _ => None,
        }
    }

    fn validate_controls(&self, names: &str) -> Option<String> {
        let scenario = self.document.scenario().ok()?;
        let names = read_list(names);
        if let Some(problem) =
            names.iter().find_map(|name| part_slider_problem(&self.document, name))
        {
            return Some(format!("sliders of the scenario's parts ({problem})"));
        }
        let known_names = control_names(&scenario.controls);
        let is_path = |name: &str| path_control(&self.document, &self.document, name).is_some();
        let are_known = names
            .iter()
            .all(|name| known_names.iter().any(|control| control == name) || is_path(name));
        (!are_known).then(|| {
            format!("a list of {} or parameter paths, or an empty value", known_names.join(", "))
        })
    }

    /// Validates a story step number. Steps count from 1, as on the page.
    fn validate_step(&self, number: &str) -> Option<String> {
        let step_count = self.document.scenario().ok()?.story.tries.0.len();
        let is_known = number.parse().is_ok_and(|number| (1..=step_count).contains(&number));
        (!is_known).then(|| format!("the number of a suggested experiment, from 1 to {step_count}"))
    }

    fn validate_selection(&self, name: &str) -> Option<String> {
        let scenario = self.document.scenario().ok()?;
        let is_known = name.splitn(2, "->").all(|end| match end.split_once('/') {
            Some((node, process)) => {
                let number = process.strip_prefix('c').unwrap_or(process).parse();
                scenario.nodes.get(node).is_some_and(|definition| {
                    let processes = hosting(&scenario, node, definition).processes();
                    number.is_ok_and(|k| (1..=processes).contains(&k))
                })
            }
            None => scenario.nodes.contains_key(end),
        });
        (!is_known).then(|| {
            let nodes =
                netsplit_base::params::join_names(scenario.nodes.keys().map(String::as_str));
            format!("a node ({nodes}), one of its instances, or a call")
        })
    }

    /// Checks that the playback range ends after it begins.
    fn check_playback_range(&mut self) {
        if let (Some(from), Some(to)) = (self.time_setting("from"), self.time_setting("to"))
            && from >= to
        {
            let problem = format!("expected a time after `from` ({from}), found {to}");
            self.view.retain(|(name, _)| name != "to");
            self.problems.push(Issue::new("to", problem));
        }
    }
}

pub(crate) fn parse_time_range(value: &str) -> Option<(f64, f64)> {
    let (from, to) = value.split_once('-')?;
    let [from, to] = [from.parse::<Span>().ok()?, to.parse().ok()?];
    (from < to).then(|| (from.as_secs(), to.as_secs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_view_settings_are_reported_and_dropped() {
        for (query, expected_text) in [
            ("view=map", "one of both, diagram, charts"),
            ("embed=yes", "one of 0, 1"),
            ("autoplay=2", "one of 0, 1"),
            ("theme=blue", "one of auto, light, dark"),
            ("tab=chart", "one of charts, latencies"),
            ("select=moon", "a node (app, db, lb, users)"),
            ("select=app/9", "one of its instances"),
            ("select=app->moon", "or a call"),
            ("controls=rate,colour", "a list of rate"),
            ("controls=latency@app/9", "an instance of app"),
            ("from=soon", "a time such as"),
            ("to=-1s", "a time such as"),
            ("from=5s&to=5s", "a time after `from` (5s)"),
            ("stretch=5s", "a time range such as 3.1s-3.4s"),
            ("stretch=5s-4s", "a time range"),
            ("check=luck", "the id of a metric or verdict"),
            (&format!("fix={}", "a".repeat(401)), "at most 400 characters"),
            ("hide=title,figure", "a list of title, timeline, verdict, sentence"),
            ("step=9", "a suggested experiment"),
            ("intro=1", "no lab with an introduction"),
            ("in-step=0", "a suggested experiment"),
            ("changed-from=colour", "valid settings"),
            (&format!("name-a={}", "a".repeat(41)), "at most 40 characters"),
        ] {
            let link = Link::open(&format!("lab=start&{query}"), "");
            let [problem] = link.problems.as_slice() else {
                panic!("{query}: {:?}", link.problems);
            };
            assert!(problem.problem.contains(expected_text), "{query}: {problem}");
            let (name, value) =
                query.rsplit_once('&').unwrap_or(("", query)).1.split_once('=').unwrap();
            assert!(!link.view.contains(&(name.to_owned(), value.to_owned())));
        }
    }

    #[test]
    fn valid_view_settings_are_kept() {
        for query in [
            "embed=1&view=diagram&theme=dark&autoplay=1&controls=rate,latency",
            "from=1s&to=2.5s&tab=space-time&select=app/2",
            "select=lb->app&controls=",
            "controls=rate,nodes.db.concurrency",
            "tab=operations&stretch=3.1s-3400ms&proof=linearizable",
            "replicas=5&select=app/5",
            "name-a=No+retries&name-b=A+budget",
            "embed=1&tiles=p99,availability&step=1",
        ] {
            let link = Link::open(&format!("lab=start&{query}"), "");
            assert_eq!(link.problems, [], "{query}");
        }
    }
}
