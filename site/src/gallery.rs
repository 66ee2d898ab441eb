//! The static gallery page: the search, a few animated posters, the learning paths, then a card for every lab.

use netsplit_labs::presets::{LearningPath, family_title, learning_paths};
use netsplit_picture::svg::escape_html;

use crate::lab::{Lab, WIDE_SIZE};
use crate::markup::{PageInfo, titled_page};
use crate::search::{self, Entry};

const PAGE_INFO: PageInfo<'_> = PageInfo {
    folder: "labs/",
    title: "Labs",
    description: "Each lab simulates one distributed system in your browser. Break it, drag a slider, and see why it fails.",
};

/// The labs whose posters the gallery shows. Each uses a different type of figure.
pub(crate) const FEATURED_LABS: [&str; 4] =
    ["metastable-retry", "raft-election", "retry-jitter", "idempotency-keys"];

/// The page: the search, the featured labs, the learning paths, then the labs by family.
pub(crate) fn render_page(labs: &[Lab]) -> String {
    let paths = learning_paths().iter();
    let paths: String =
        paths.map(|learning_path| render_learning_path(learning_path, labs)).collect();
    let families = labs.chunk_by(|lab, next| lab.gallery_entry.family == next.gallery_entry.family);
    let sections: String = families.map(family_section).collect();
    let search_form = search::form("../", PAGE_INFO.folder, "Search the labs", "cards");
    let featured_ids = FEATURED_LABS.iter();
    let featured_labs =
        featured_ids.filter_map(|id| labs.iter().find(|lab| lab.gallery_entry.id == *id));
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
    titled_page(&PAGE_INFO, &body)
}

/// The search index of the labs.
pub(crate) fn search_index(labs: &[Lab]) -> Vec<Entry> {
    let entry = |lab: &Lab| {
        let id = &lab.gallery_entry.id;
        Entry {
            url: format!("{id}/"),
            title: lab.gallery_entry.title.clone(),
            keywords: [std::slice::from_ref(id), &lab.scenario.story.keywords].concat(),
            text: lab.gallery_entry.claim.clone(),
            picture: Some(format!("{id}.svg")),
        }
    };
    labs.iter().map(entry).collect()
}

/// Renders a featured lab as its question above its poster. `static/posters.js` animates the poster.
fn featured_item(lab: &Lab) -> String {
    let id = &lab.gallery_entry.id;
    let question = escape_html(&lab.gallery_entry.question);
    format!(
        "      <li><a href=\"{id}/\">{question}<netsplit-poster><img src=\"../posters/{id}.svg#still\" alt=\"\"></netsplit-poster></a></li>\n"
    )
}

fn render_learning_path(path: &LearningPath, labs: &[Lab]) -> String {
    let find_lab = |id: &&str| labs.iter().find(|lab| lab.gallery_entry.id == *id);
    let lab_item = |lab: &Lab| {
        let id = &lab.gallery_entry.id;
        let title = escape_html(&lab.gallery_entry.title);
        format!("<li><a href=\"{id}/\">{title}</a></li>")
    };
    let steps: String = path.labs.iter().filter_map(find_lab).map(lab_item).collect();
    let title = escape_html(path.title);
    let challenge_item = |(id, title): &(&str, &str)| {
        format!("<li><a href=\"{id}/\">Challenge: {}</a></li>", escape_html(title))
    };
    let challenges: String = path.challenges.iter().map(challenge_item).collect();
    format!(
        "      <section><h3>{title}</h3><p class=\"progress\"></p><ol>{steps}{challenges}</ol></section>\n"
    )
}

fn family_section(labs: &[Lab]) -> String {
    let name = escape_html(&family_title(&labs[0].gallery_entry.family));
    let cards: String = labs.iter().map(render_card).collect();
    format!("    <h2>{name}</h2>\n    <ul class=\"cards labs\">\n{cards}    </ul>\n")
}

fn render_card(lab: &Lab) -> String {
    let id = &lab.gallery_entry.id;
    let (width, height) = WIDE_SIZE;
    format!(
        "      <li><a href=\"{id}/\"><picture><source media=\"(prefers-color-scheme: dark)\" srcset=\"{id}.svg#dark\">\
         <img src=\"{id}.svg\" alt=\"\" width=\"{width}\" height=\"{height}\" loading=\"lazy\"></picture>{}</a><p>{}</p></li>\n",
        escape_html(&lab.gallery_entry.question),
        escape_html(&lab.gallery_entry.title)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_labs::presets;

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn every_lab_has_a_card_and_every_path_its_steps() {
        let labs: Vec<Lab> = presets::all().iter().map(|preset| Lab::of(preset).unwrap()).collect();
        let page = render_page(&labs);
        let (paths, cards) = page.split_once("class=\"cards labs\"").unwrap();
        for lab in &labs {
            let id = &lab.gallery_entry.id;
            assert!(cards.contains(&format!("<a href=\"{id}/\"><picture>")));
            assert!(cards.contains(&format!("<img src=\"{id}.svg\"")));
            assert!(
                page.contains(&format!("<h2>{}</h2>", family_title(&lab.gallery_entry.family)))
            );
        }
        let featured = paths.split_once("Learning paths").unwrap().0;
        for lab in labs.iter().filter(|lab| FEATURED_LABS.contains(&&*lab.gallery_entry.id)) {
            assert!(
                lab.gallery_entry.question.ends_with('?')
                    && featured.contains(&escape_html(&lab.gallery_entry.question))
            );
        }
        assert_eq!(featured.matches("../posters/").count(), FEATURED_LABS.len());
        for id in learning_paths().iter().flat_map(|path| path.labs) {
            assert!(paths.contains(&format!("<a href=\"{id}/\">")), "{id}");
        }
    }
}
