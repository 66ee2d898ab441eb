//! Connects the store to the workers.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use netsplit_session::session::Response;
use netsplit_session::session::message::{Message, RunRequest};

use crate::playback::player::Player;
use crate::share::files;
use crate::store::race::RaceReport;
use crate::store::{Action, Dispatch, Request, State};
use crate::workers::reader;
use crate::workers::session::{Report, SessionClient};

/// A drag rests after this many milliseconds without a move.
const DRAG_REST_MS: u32 = 600;

/// The player, during playback.
pub(crate) type SharedPlayer = Rc<RefCell<Option<Player>>>;

/// Creates the store, and sends its first requests.
pub(super) fn connect(
    (state, requests): (State, Vec<Request>),
    client: &SessionClient,
    player: SharedPlayer,
) -> Dispatch {
    let sender =
        Rc::new(Sender { client: client.clone(), last_run: Cell::new(0), rest: Cell::default() });
    let dispatch = Dispatch::new(state, move |request, dispatch| sender.send(request, dispatch));
    let listener = dispatch.clone();
    client.set_listener((move |report| route_report(report, &player, &listener)).into());
    dispatch.send(requests);
    dispatch
}

struct Sender {
    client: SessionClient,
    last_run: Cell<u32>,
    /// The timer of the run that waits for the drag to rest.
    rest: Cell<Option<Timeout>>,
}

impl Sender {
    fn send(self: &Rc<Self>, request: Request, dispatch: &Dispatch) {
        let report = dispatch.callback(Action::Raced);
        match request {
            Request::Run(run) => {
                self.rest.take();
                self.run(run);
            }
            Request::RunAtRest(run) => {
                let this = Rc::clone(self);
                self.rest.set(Some(Timeout::new(DRAG_REST_MS, move || this.run(run))));
            }
            Request::Edit(message) => self.client.request(message),
            Request::Split(split) => reader::ask(split, move |pair| {
                let pair = pair.unwrap_or_else(|| Err("The designs could not be read.".to_owned()));
                report.emit(RaceReport::Paired(pair));
            }),
            Request::Lineup(key, lineup) => {
                reader::ask(lineup, move |lineup| report.emit(RaceReport::LinedUp(key, lineup)));
            }
        }
    }

    fn run(&self, request: RunRequest) {
        if self.last_run.replace(request.run) != request.run {
            self.client.request(Message::Run(request));
        }
    }
}

/// Routes exports to a download, and all other reports to the reducer. During playback, responses pass through the player.
fn route_report(report: Report, player: &RefCell<Option<Player>>, dispatch: &Dispatch) {
    match report {
        Report::Failed(reason) => dispatch.dispatch(Action::WorkerFailed(reason)),
        Report::Ran(result) => dispatch.dispatch(Action::Ran(result)),
        Report::Response(response) => match (*response, &*player.borrow()) {
            (Response::Written { format, text, .. }, _) => {
                files::download_export(format, text, dispatch);
            }
            (response, Some(player)) => player.receive(response),
            (response, None) => dispatch.dispatch(Action::Received(Box::new(response))),
        },
    }
}
