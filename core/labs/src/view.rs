//! What is on a screen. The address, the iframe, the element, the block and the HTML file all serialise one [`View`].

use netsplit_base::time::Span;
use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::example::Example;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::Tab;
use netsplit_scenario::scenario::part_slider::PartSlider;

use crate::link::DEFAULT_SEED;
use crate::link::LinkPrefix;
use crate::link::baseline::CHANGED_FROM;
use crate::link::focus::{ACTED, FOLLOW, read_acted, read_follow, write_acted, write_follow};
use crate::link::introduction::INTRO;
use crate::link::step::{ANSWER, IN_STEP};
use crate::link::view::parse_time_range;
use crate::subject::Subject;

/// A screen without its results. `None` stands for the default, which no format writes. Times are in seconds.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct View {
    /// The design with its changed settings and added faults.
    pub design: LinkPrefix,
    /// The seed.
    pub seed: Option<u32>,
    /// The lesson step.
    pub step: Option<ViewStep>,
    /// True if the run is not the one that the step's answer describes. A whole scenario cannot show that, because it includes its changes.
    pub hides_answer: bool,
    /// The page of the introduction, counted from 1; 0 is the question after it.
    pub intro: Option<u32>,
    /// The encoded run before the last change.
    pub earlier: Option<String>,
    /// The encoded first side of a comparison. `design` is the second.
    pub baseline: Option<String>,
    /// The names of the two sides.
    pub names: [Option<String>; 2],
    /// What they are.
    pub sides: Sides,
    /// The statement of the fix that the comparison shows.
    pub fix: Option<String>,
    /// The id of the figure.
    pub figure: Option<String>,
    /// The figure of the weak points, which takes the place of `figure` and has the same parameter.
    pub weak_points: Option<WeakPointFigure>,
    /// The id of its selected cell.
    pub cell: Option<String>,
    /// The proposed changes that its cells include, as `PATH=VALUE`.
    pub changes: Vec<String>,
    /// The packed list of all proposed changes, with their texts.
    pub proposed: Option<String>,
    /// True for a link from before the map of weak points, which never opens on it unasked. It is no parameter.
    pub predates_weak_points: bool,
    /// The time at which playback is paused.
    pub at: Option<f64>,
    /// What the screen is about.
    pub subject: Subject,
    /// The request that a paused figure draws.
    pub follow: Option<Focus>,
    /// The start of playback.
    pub from: Option<Span>,
    /// The end of playback.
    pub to: Option<Span>,
    /// The ids of the numbers.
    pub tiles: Option<Vec<String>>,
    /// The metrics and verdicts whose SLOs have no tile in an embed. The parameter `tiles` lists them, each after a minus sign.
    pub omitted_slos: Vec<String>,
    /// The id of the metric or verdict whose tile is selected, in an own design.
    pub tile: Option<String>,
    /// The names of the sliders.
    pub controls: Option<Vec<String>>,
    /// The id of the open chart.
    pub chart: Option<String>,
    /// The open detail, such as the log.
    pub tab: Option<Tab>,
    /// The time range of that detail.
    pub stretch: Option<(f64, f64)>,
    /// The check whose evidence is open.
    pub proof: Option<String>,
    /// The selected part.
    pub select: Option<String>,
    /// The section of the Explore panel, or `none`.
    pub explore: Option<String>,
    /// True in an embed, which has no site header and no panel.
    pub is_embed: bool,
    /// The title of an embed. Its parameter is `heading`, because `title` is a path of the scenario.
    pub title: Option<String>,
    /// The text that an embed shows in place of its statement.
    pub caption: Option<String>,
    /// The parts that an embed leaves out.
    pub hidden: Vec<EmbedPart>,
    /// The pictures of the stage.
    pub pictures: Pictures,
    /// The name of the theme.
    pub theme: Option<String>,
    /// Whether playback starts by itself.
    pub autoplay: Option<bool>,
}

/// What the sides of a comparison are.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Sides {
    /// Two designs, of which the reader may keep one.
    #[default]
    Designs,
    /// Tests of a design. Neither can be kept.
    Experiment,
}

/// The lesson step of a [`View`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ViewStep {
    /// The step's index, counted from 0.
    pub index: u32,
    /// True if the step brings its settings and sliders (`step`); false if the view has its own (`in-step`).
    pub is_applied: bool,
}

/// A part of an embed that the parameter `hide` can name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EmbedPart {
    /// The title, with the question.
    Title,
    /// The chart.
    Timeline,
    /// The outcome of the checks.
    Verdict,
    /// The statement.
    Sentence,
}

impl EmbedPart {
    /// Every part.
    pub const ALL: [Self; 4] = [Self::Title, Self::Timeline, Self::Verdict, Self::Sentence];

    /// Its name in `hide`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Title => "title",
            Self::Timeline => "timeline",
            Self::Verdict => "verdict",
            Self::Sentence => "sentence",
        }
    }

    /// The inverse of [`Self::word`].
    pub fn named(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|part| part.word() == word)
    }

    /// False if the part stays although `hide` names it: a caption takes the place of the statement.
    pub fn is_hidden_beside(self, caption: Option<&str>) -> bool {
        self != Self::Sentence || caption.is_none()
    }

    /// The names of some parts, with a separator between them.
    pub fn join(parts: &[Self], separator: &str) -> String {
        parts.iter().map(|part| part.word()).collect::<Vec<_>>().join(separator)
    }
}

/// The values of the parameter `view`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Pictures {
    /// The figure.
    #[default]
    Figure,
    /// The figure and a chart.
    Both,
    /// The architecture diagram.
    Diagram,
    /// A chart alone.
    Charts,
}

impl Pictures {
    fn word(self) -> Option<&'static str> {
        match self {
            Self::Figure => None,
            Self::Both => Some("both"),
            Self::Diagram => Some("diagram"),
            Self::Charts => Some("charts"),
        }
    }
}

/// The items of a parameter such as `tiles`. Commas separate them; `\,` is a comma within an item, and `\\` a backslash.
pub fn read_list(text: &str) -> Vec<String> {
    let (mut items, mut item) = (Vec::new(), String::new());
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            ',' => items.push(std::mem::take(&mut item)),
            '\\' => item.push(letters.next_if(|next| matches!(next, ',' | '\\')).unwrap_or(letter)),
            _ => item.push(letter),
        }
    }
    items.push(item);
    items.retain(|item| !item.is_empty());
    items
}

/// The inverse of [`read_list`].
pub fn write_list(items: &[String]) -> String {
    let escaped = items.iter().map(|item| item.replace('\\', r"\\").replace(',', r"\,"));
    escaped.collect::<Vec<_>>().join(",")
}

impl View {
    /// The view that a link with these parameters and this time opens. A selected part implies the architecture diagram.
    pub fn opened(parameters: &[(String, String)], at: Option<f64>) -> Self {
        let view = Self::read(parameters);
        let figure = view.figure.clone().or(view.select.as_ref().map(|_| DIAGRAM.to_owned()));
        Self { figure, at, ..view }
    }

    /// Reads the view parameters of an opened link. They do not include its design, seed and time.
    pub fn read(parameters: &[(String, String)]) -> Self {
        let value = |name: &str| {
            parameters.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
        };
        let text = |name| value(name).map(str::to_owned);
        let time = |name| value(name)?.parse().ok();
        let list = |name| {
            let canonical =
                |item: String| PartSlider::parse(&item).map_or(item, |slider| slider.name());
            Some(read_list(value(name)?).into_iter().map(canonical).collect())
        };
        let step = |name, is_applied| {
            Some(ViewStep { index: value(name)?.parse::<u32>().ok()?.checked_sub(1)?, is_applied })
        };
        let mut tiles: Option<Vec<String>> = list("tiles");
        let omitted = tiles.iter_mut().flat_map(|ids| ids.extract_if(.., |id| id.starts_with('-')));
        let omitted_slos = omitted.map(|id| id[1..].to_owned()).collect();
        let weak_points = value("figure").and_then(WeakPointFigure::named);
        let fault = value(ACTED).and_then(read_acted);
        let example = value("example").and_then(Example::parse);
        let mut pictures = [Pictures::Both, Pictures::Diagram, Pictures::Charts].into_iter();
        Self {
            step: step("step", true).or(step(IN_STEP, false)),
            hides_answer: value(ANSWER) == Some("0"),
            intro: value(INTRO).and_then(|number| number.parse().ok()),
            earlier: text(CHANGED_FROM),
            baseline: text("baseline"),
            names: [text("name-a"), text("name-b")],
            sides: if value("experiment") == Some("1") {
                Sides::Experiment
            } else {
                Sides::Designs
            },
            figure: text("figure").filter(|_| weak_points.is_none()),
            weak_points,
            cell: text("cell"),
            changes: value("changes").map_or_else(Vec::new, read_list),
            proposed: text("proposed"),
            fix: text("fix"),
            subject: text("check").map_or_else(|| Subject::of(fault, example), Subject::Check),
            follow: value(FOLLOW).and_then(read_follow),
            from: time("from"),
            to: time("to"),
            tiles,
            omitted_slos,
            tile: text("tile"),
            controls: list("controls"),
            chart: text("chart"),
            tab: value("tab").and_then(Tab::named),
            stretch: value("stretch").and_then(parse_time_range),
            proof: text("proof"),
            select: text("select"),
            explore: text("explore"),
            is_embed: value("embed") == Some("1"),
            title: text("heading"),
            caption: text("caption"),
            hidden: value("hide")
                .unwrap_or_default()
                .split(',')
                .filter_map(EmbedPart::named)
                .filter(|part| part.is_hidden_beside(value("caption")))
                .collect(),
            pictures: pictures.find(|choice| choice.word() == value("view")).unwrap_or_default(),
            theme: text("theme"),
            autoplay: value("autoplay").map(|flag| flag == "1"),
            ..Self::default()
        }
    }

    /// The inverse of [`Self::read`].
    pub fn parameters(&self) -> Vec<(String, String)> {
        let range = |(from, to)| format!("{}-{}", Span::from_secs(from), Span::from_secs(to));
        let step_name = if self.applied_step().is_some() { "step" } else { IN_STEP };
        let mut tiles = self.tiles.clone();
        for id in &self.omitted_slos {
            tiles.get_or_insert_default().push(format!("-{id}"));
        }
        let parameters = [
            ("embed", self.is_embed.then(|| "1".to_owned())),
            ("heading", self.title.clone()),
            ("caption", self.caption.clone()),
            ("hide", (!self.hidden.is_empty()).then(|| EmbedPart::join(&self.hidden, ","))),
            ("view", self.pictures.word().map(str::to_owned)),
            ("theme", self.theme.clone()),
            ("autoplay", self.autoplay.map(|plays| u8::from(plays).to_string())),
            ("from", self.from.map(|time| time.to_string())),
            ("to", self.to.map(|time| time.to_string())),
            ("explore", self.explore.clone()),
            ("tab", self.tab.map(|tab| tab.word().to_owned())),
            ("select", self.select.clone()),
            ("proof", self.proof.clone()),
            ("stretch", self.stretch.map(range)),
            ("chart", self.chart.clone()),
            ("figure", self.weak_points.map(|it| it.id().to_owned()).or(self.figure.clone())),
            ("cell", self.cell.clone()),
            ("changes", (!self.changes.is_empty()).then(|| write_list(&self.changes))),
            ("proposed", self.proposed.clone()),
            ("tiles", tiles.as_deref().map(write_list)),
            ("tile", self.tile.clone()),
            ("controls", self.controls.as_deref().map(write_list)),
            (step_name, self.step.map(|step| (step.index + 1).to_string())),
            (ANSWER, self.hides_answer.then(|| "0".to_owned())),
            (INTRO, self.intro.map(|number| number.to_string())),
            ("name-a", self.names[0].clone()),
            ("name-b", self.names[1].clone()),
            ("baseline", self.baseline.clone()),
            ("experiment", (self.sides == Sides::Experiment).then(|| "1".to_owned())),
            (CHANGED_FROM, self.earlier.clone()),
            ("fix", self.fix.clone()),
            ("check", self.subject.check().map(str::to_owned)),
            ("example", self.subject.example().map(String::from)),
            (ACTED, self.subject.fault().map(write_acted)),
            (FOLLOW, self.follow.map(write_follow)),
        ];
        parameters.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
    }

    /// The view as a link: `?...` or `?...#s1=...`.
    pub fn address(&self) -> String {
        self.design.address(self.seed.unwrap_or(DEFAULT_SEED), self.at, &self.parameters())
    }

    /// The index of the page of the introduction.
    pub fn page_index(&self) -> Option<u32> {
        self.intro?.checked_sub(1)
    }

    /// The time range to play, in seconds.
    pub fn window(&self) -> Option<(f64, f64)> {
        self.from.or(self.to)?;
        Some((self.from.map_or(0.0, Span::as_secs), self.to.map_or(f64::INFINITY, Span::as_secs)))
            .filter(|(from, to)| from < to)
    }

    /// The index of the step whose settings apply.
    pub fn applied_step(&self) -> Option<u32> {
        self.step.filter(|step| step.is_applied).map(|step| step.index)
    }

    /// True if the view is a screen within a step, which then adds nothing to it.
    pub fn describes_step(&self) -> bool {
        self.step.is_some_and(|step| !step.is_applied)
    }

    /// True if the view has the run before the last change.
    pub fn shows_change(&self) -> bool {
        self.earlier.is_some()
    }

    /// True if the view opens a chart or the events of its run.
    pub fn has_detail(&self) -> bool {
        self.chart.is_some()
            || self.proof.is_some()
            || self.tab.is_some_and(|tab| tab != Tab::Charts)
            || self.explore.as_deref() == Some("events")
    }

    /// False if the view asks for the architecture diagram.
    pub fn allows_figure(&self) -> bool {
        self.pictures != Pictures::Diagram || self.figure.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::Link;

    #[test]
    fn an_item_of_a_list_may_have_commas_and_backslashes() {
        let items = ["p99 of search, filtered", r"a\", r"\,", "p50"].map(str::to_owned);
        assert_eq!(read_list(&write_list(&items)), items);
        assert_eq!(read_list(r"p99,,p50 of a\b,"), ["p99", r"p50 of a\b"]);
    }

    #[test]
    fn every_parameter_round_trips_and_defaults_are_omitted() {
        for query in [
            "",
            "embed=1&heading=A+%26+B&view=charts&theme=dark&autoplay=0&from=1s&to=2.5s",
            "embed=1&caption=Drag+it.&hide=title,timeline&tiles=p99,-recovers",
            "explore=events&tab=operations&select=app/1->db&proof=linearizable&stretch=3.1s-3.4s",
            "chart=latency&figure=diagram&tiles=p99,availability&tile=p99&controls=&step=2",
            "controls=rate,nodes.db.concurrency&in-step=1&answer=0&name-a=Old&name-b=New&baseline=seed%3D2",
            "figure=weak-points-table&cell=db:hang&changes=nodes.app.replicas%3D3,seed%3D2",
            "baseline=&experiment=1&fix=Retry+once.&check=availability",
            "changed-from=&example=5-t7&acted=5.85s,5.82s,37&follow=5.82s,37",
        ] {
            let link = Link::follow(&format!("?lab=start&{query}")).unwrap();
            assert_eq!(View::read(&link.view).parameters(), link.view, "{query}");
        }
    }
}
