//! The static gallery page: a few animated posters, the learning paths, then a card for every lab.

use netsplit_core::presets::{LEARNING_PATHS, LearningPath, family_title};

use crate::lab::{Lab, WIDE};
use crate::markup::{PageInfo, escaped, first_sentence, plain};
use crate::search::{self, Entry};

const PAGE_INFO: PageInfo<'_> = PageInfo {
    folder: "labs/",
    title: "Labs",
    says: "Each lab simulates one distributed system in your browser. Break it, drag a slider, and see why it fails.",
};

/// The labs shown at the top of the gallery. Each uses a different type of figure.
pub(crate) const FEATURED: [&str; 4] = [
    "metastable-retry",
    "raft-election",
    "retry-jitter",
    "idempotency-keys",
];

/// The page: the featured labs, the learning paths, then the labs by family.
pub(crate) fn page(labs: &[Lab]) -> String {
    let paths = LEARNING_PATHS.iter();
    let paths: String = paths
        .map(|learning_path| path(learning_path, labs))
        .collect();
    let families = labs.chunk_by(|lab, next| lab.listed.family == next.listed.family);
    let sections: String = families.map(family_section).collect();
    let search_form = search::form("../", PAGE_INFO.folder, "Search the labs", "cards");
    let featured_ids = FEATURED.iter();
    let featured_labs = featured_ids.filter_map(|id| labs.iter().find(|lab| lab.listed.id == *id));
    let featured_html: String = featured_labs.map(featured_item).collect();
    let body = format!(
        r#"{search_form}    <div id="content">
    <ul class="featured">
{featured_html}    </ul>
    <h2>Learning paths</h2>
    <div class="paths">
{paths}    </div>
{sections}    </div>
    <script type="module" src="../progress.js"></script>
    <script type="module" src="../posters.js"></script>
"#
    );
    plain(&PAGE_INFO, &body)
}

/// The search index of the labs.
pub(crate) fn index(labs: &[Lab]) -> Vec<Entry> {
    let entry = |lab: &Lab| {
        let id = &lab.listed.id;
        Entry {
            url: format!("{id}/"),
            title: lab.listed.title.clone(),
            keywords: [std::slice::from_ref(id), &lab.scenario.story.keywords].concat(),
            text: lab.listed.claim.clone(),
            picture: Some(format!("{id}.svg")),
        }
    };
    labs.iter().map(entry).collect()
}

/// Renders a featured lab as its question above its poster. `static/posters.js` animates the poster.
fn featured_item(lab: &Lab) -> String {
    let (id, question) = (&lab.listed.id, escaped(&lab.question));
    format!(
        "      <li><a href=\"{id}/\">{question}<netsplit-poster><img src=\"../posters/{id}.svg#still\" alt=\"\"></netsplit-poster></a></li>\n"
    )
}

fn path(path: &LearningPath, labs: &[Lab]) -> String {
    let find_lab = |id: &&str| labs.iter().find(|lab| lab.listed.id == *id);
    let lab_item = |lab: &Lab| {
        let (id, title) = (&lab.listed.id, escaped(&lab.listed.title));
        format!("<li><a href=\"{id}/\">{title}</a></li>")
    };
    let steps: String = path
        .labs
        .iter()
        .filter_map(find_lab)
        .map(lab_item)
        .collect();
    let title = escaped(path.title);
    let challenge_item = |(id, title): &(&str, &str)| {
        format!(
            "<li><a href=\"{id}/\">Challenge: {}</a></li>",
            escaped(title)
        )
    };
    let challenges: String = path.challenges.iter().map(challenge_item).collect();
    format!(
        "      <section><h3>{title}</h3><p class=\"progress\"></p><ol>{steps}{challenges}</ol></section>\n"
    )
}

fn family_section(labs: &[Lab]) -> String {
    let name = escaped(&family_title(&labs[0].listed.family));
    let cards: String = labs.iter().map(card).collect();
    format!("    <h2>{name}</h2>\n    <ul class=\"cards labs\">\n{cards}    </ul>\n")
}

fn card(lab: &Lab) -> String {
    let (id, (width, height)) = (&lab.listed.id, WIDE);
    format!(
        "      <li><a href=\"{id}/\"><picture><source media=\"(prefers-color-scheme: dark)\" srcset=\"{id}.svg#dark\">\
         <img src=\"{id}.svg\" alt=\"\" width=\"{width}\" height=\"{height}\" loading=\"lazy\"></picture>{}</a><p>{}</p></li>\n",
        escaped(&lab.listed.title),
        escaped(first_sentence(&lab.listed.claim))
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_core::presets;

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn every_lab_has_a_card_and_every_path_its_steps() {
        let labs: Vec<Lab> = presets::all()
            .iter()
            .map(|preset| Lab::of(preset).unwrap())
            .collect();
        let page = page(&labs);
        let (paths, cards) = page.split_once("class=\"cards labs\"").unwrap();
        for lab in &labs {
            let id = &lab.listed.id;
            assert!(cards.contains(&format!("<a href=\"{id}/\"><picture>")));
            assert!(cards.contains(&format!("<img src=\"{id}.svg\"")));
            assert!(page.contains(&format!("<h2>{}</h2>", family_title(&lab.listed.family))));
        }
        let featured = paths.split_once("Learning paths").unwrap().0;
        for lab in labs
            .iter()
            .filter(|lab| FEATURED.contains(&&*lab.listed.id))
        {
            assert!(lab.question.ends_with('?') && featured.contains(&escaped(&lab.question)));
        }
        assert_eq!(featured.matches("../posters/").count(), FEATURED.len());
        for id in LEARNING_PATHS.iter().flat_map(|path| path.labs) {
            assert!(paths.contains(&format!("<a href=\"{id}/\">")), "{id}");
        }
    }
}
