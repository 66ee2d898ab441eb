//! The help dialog.

use netsplit_picture::diagram;
use yew::prelude::*;

use super::offline::Offline;
use super::shortcuts::BINDINGS;
use crate::store::{Action, Dispatch, Topic};
use crate::ui::modal::Modal;
use crate::ui::scene;

#[derive(Properties, PartialEq)]
pub(crate) struct HelpProps {
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn Help(props: &HelpProps) -> Html {
    let close = props.dispatch.callback(|()| Action::ShowDialog(None));
    let dispatch = props.dispatch.clone();
    let find_cheapest = move |_: MouseEvent| {
        dispatch.dispatch(Action::ShowDialog(None));
        dispatch.dispatch(Action::Study(Some(Topic::Cheapest(None))));
    };
    html! {
        <Modal title="Help" on_close={close}>
            <p>
                { "Netsplit simulates a distributed system in your browser. Drag a slider to change a setting, or click a part of the figure \
                   to slow or break it. Every change reruns the simulation from the start. Figure, beside the timeline, offers the architecture and other figures. Runs are deterministic: the same link always gives the same results." }
            </p>
            { crate::workspace::import::import_prompt(&props.dispatch) }
            <p>
                <button type="button" class="do" onclick={find_cheapest}>{ "Find the cheapest" }</button>
                { " design that meets the SLOs, for example how many replicas you need. The optimizer, parameter sweeps and the failure search are in Explore, under Analyse." }
            </p>
            { changes_section() }
            <h3>{ "Steps" }</h3>
            <p>
                { "Each step of a lab asks a question, marks one control or process, and waits for you to change it. \
                   The lab's name opens all its steps and notes. This browser remembers your place, and marks the lab as completed once you have done every step." }
            </p>
            <h3>{ "Inject a fault" }</h3>
            <p>
                { "Click a node or link in a figure. Its sliders affect the whole run, and its buttons start a fault at the cursor. \
                   Click a message to lose it. After a pause, the buttons beside Play step from message to message. \
                   With the keyboard, Tab to the figure, move with the arrow keys and press Enter. Undo removes the fault. \
                   To see one request as a waterfall, choose Follow a request under Figure." }
            </p>
            <h3>{ "Pictures" }</h3>
            <p>{ "Share saves the screen as SVG or PNG, and a slider's drag as a GIF. Drop a saved SVG or PNG on the page to reopen its screen." }</p>
            <h3>{ "Challenges" }</h3>
            <p>
                { "Each learning path under Labs ends with challenges: meet the SLOs within a budget, while the load and the faults are locked. " }
                <a href="./?lab=challenge-slow-dependency">{ "Try the first challenge" }</a>{ ", or " }<a href="./docs/challenges/">{ "write your own" }</a>{ "." }
            </p>
            <h3>{ "Your own design" }</h3>
            <p>
                { "New design, or Edit, opens the workspace. \
                   Click a node, call or step for its main settings, and an SLO to change it. Drag a node to move it, or onto another node to connect the two. \
                   Drag the background to pan, and pinch or use Ctrl and the wheel to zoom. Text shows the design as YAML or JSON; \
                   Ctrl + Space lists the keys. Every change is saved in this browser, under My designs in the menu." }
            </p>
            <p>{ "On the canvas, the arrow keys pan, + and \u{2212} zoom, and 0 fits the design. On a node, Shift and an arrow key move it, and F2 renames it." }</p>
            { weak_points_section() }
            <h3>{ "Offline use" }</h3>
            <Offline />
            { shortcuts_section() }
            <h3>{ "Diagram legend" }</h3>
            { scene::draw(diagram::key(), Vec::new()) }
            <h3>{ "Sliders" }</h3>
            <p>
                { "The arrow keys move a slider by one step; Page Up and Page Down move it by ten steps. Double-click a slider to reset it. \
                   You can also type a value with its unit, such as 250ms, 0.1% or 300/s. A dot marks a value that differs from the lab's default." }
            </p>
            <h3>{ "Playback" }</h3>
            <p>
                { "Playback slows down around a run's key moments, which Events lists. While Events is open, the run plays to its end instead of in a loop. \
                   Click the speed to change it, or to scrub through a very short event such as an election." }
            </p>
            { further_reading() }
        </Modal>
    }
}

fn changes_section() -> Html {
    html! {
        <>
            <h3>{ "See what a change did" }</h3>
            <p>
                { "After a change, each number shows its old and new value, one sentence says why, and the earlier run stays as a dashed line. \
                   The curve behind a slider is the first number that it changes, at each position. The track is dashed where an SLO or check fails. \
                   Click a number to open its chart." }
            </p>
            <h3>{ "Explore" }</h3>
            <p>
                { "Explore opens a panel beside the figure. Settings has every control, node, call and fault. Metrics has the checks with their evidence, \
                   and every number. Events shows single operations and messages. Analyse answers questions over many runs. \
                   A pin keeps a number or a setting beside the figure." }
            </p>
        </>
    }
}

fn weak_points_section() -> Html {
    html! {
        <>
            <h3>{ "What breaks it?" }</h3>
            <p>
                { "A design without an incident opens on the map of its weak points; any other has it under Figure. Each part crashes, hangs and is ten times slower in turn, and each cell shows the harm. \
                   Point at a cell for its cause, and click it to watch that incident. With the keyboard, Tab to the cells, move with the arrow keys and press Enter. \
                   Find fixes lists changes that you can tick, and then apply in one undo step." }
            </p>
        </>
    }
}

fn shortcuts_section() -> Html {
    html! {
        <>
            <h3>{ "Keyboard shortcuts" }</h3>
            <table class="keys">
                <thead class="unseen"><tr><th scope="col">{ "Keys" }</th><th scope="col">{ "Action" }</th></tr></thead>
                <tbody>
                    { for BINDINGS.iter().map(|binding| html! {
                        <tr key={binding.keys}><td><kbd>{ binding.keys }</kbd></td><td>{ binding.description }</td></tr>
                    }) }
                </tbody>
            </table>
        </>
    }
}

fn further_reading() -> Html {
    html! {
        <>
            <h3>{ "Learn more" }</h3>
            <p>
                { "Hover over a term with a dotted underline to see its definition, or read " }<a href="./glossary/">{ "the glossary" }</a>{ ". " }
                { "Use the Share button to embed a lab in a web page. " }
                <a href="./api/">{ "The JavaScript API" }</a>{ " runs scenarios from your own code. " }
                <a href="./reference/">{ "The reference" }</a>{ " lists every scenario key. " }
                <a href="./validate/">{ "The validation page" }</a>{ " compares the simulator with published results. " }
                <a href="./check/">{ "The history checker" }</a>{ " checks the consistency of a history recorded from a real system, for example by Jepsen." }
            </p>
            <p class="source">{ format!("Netsplit {}, engine {}", env!("CARGO_PKG_VERSION"), netsplit_engine::ENGINE) }</p>
        </>
    }
}
