//! Holds the state outside the components. A frame of playback renders only the components that follow the cursor.

use std::cell::{Cell, RefCell};
use std::ops::Deref;
use std::rc::{Rc, Weak};

use yew::prelude::*;

use super::{Action, Request, State};

/// The changes of the state after which a component renders.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Follows {
    /// All but the frames of playback.
    Actions,
    Frames,
}

type Subscriber = Weak<(Follows, UseForceUpdateHandle)>;
type SendRequest = dyn Fn(Request, &Dispatch);

struct Store {
    state: RefCell<Rc<State>>,
    subscribers: RefCell<Vec<Subscriber>>,
    render_count: Cell<u32>,
    send: Box<SendRequest>,
}

/// Sends actions to the reducer.
#[derive(Clone)]
pub(crate) struct Dispatch(Rc<Store>);

impl PartialEq for Dispatch {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Dispatch {
    /// `send` passes a request to its worker, and the response to the reducer.
    pub(crate) fn new(state: State, send: impl Fn(Request, &Self) + 'static) -> Self {
        let (state, send) = (Rc::new(state).into(), Box::new(send));
        Self(Rc::new(Store {
            state,
            subscribers: RefCell::default(),
            render_count: Cell::new(0),
            send,
        }))
    }

    pub(crate) fn send(&self, requests: Vec<Request>) {
        for request in requests {
            (self.0.send)(request, self);
        }
    }

    /// The number of times that any component has rendered the state.
    pub(crate) fn render_count(&self) -> u32 {
        self.0.render_count.get()
    }

    /// The newest state, which may be frames ahead of the state that a component has rendered.
    pub(crate) fn latest(&self) -> StateHandle {
        StateHandle { state: self.0.state.borrow().clone(), dispatch: self.clone() }
    }

    pub(crate) fn dispatch(&self, action: Action) {
        let before = self.latest().state;
        let is_frame = action.is_frame();
        let (after, requests) = Rc::clone(&before).reduce(action);
        let moves_only_cursor = is_frame && after.has_same_page(&before);
        self.0.state.replace(after);
        // The workers start before the page renders.
        self.send(requests);
        self.0.subscribers.borrow_mut().retain(|subscriber| subscriber.strong_count() > 0);
        let subscribers = self.0.subscribers.borrow().clone();
        for subscriber in subscribers.iter().filter_map(Weak::upgrade) {
            if subscriber.0 == Follows::Frames || !moves_only_cursor {
                subscriber.1.force_update();
            }
        }
    }

    /// Turns events into actions, as Yew's `Scope::callback` does for the messages of a component.
    pub(crate) fn callback<E: 'static>(
        &self,
        action: impl Fn(E) -> Action + 'static,
    ) -> Callback<E> {
        let dispatch = self.clone();
        Callback::from(move |event| dispatch.dispatch(action(event)))
    }
}

/// The state with its dispatcher.
#[derive(Clone)]
pub(crate) struct StateHandle {
    state: Rc<State>,
    dispatch: Dispatch,
}

impl Deref for StateHandle {
    type Target = State;

    fn deref(&self) -> &State {
        &self.state
    }
}

impl StateHandle {
    pub(crate) fn dispatch(&self, action: Action) {
        self.dispatch.dispatch(action);
    }

    pub(crate) fn dispatcher(&self) -> Dispatch {
        self.dispatch.clone()
    }

    /// Renders a part of the page that depends on the cursor, the frame or the figure.
    pub(crate) fn at_cursor(&self, draw: impl Fn(&Self) -> Html + 'static) -> Html {
        html! { <AtCursor dispatch={self.dispatcher()} draw={Callback::from(move |state| draw(&state))} /> }
    }
}

#[hook]
pub(crate) fn use_store(dispatch: &Dispatch, follows: Follows) -> StateHandle {
    let update = use_force_update();
    use_memo((), |()| {
        let subscriber = Rc::new((follows, update));
        dispatch.0.subscribers.borrow_mut().push(Rc::downgrade(&subscriber));
        subscriber
    });
    dispatch.0.render_count.update(|count| count.wrapping_add(1));
    dispatch.latest()
}

#[derive(Properties, PartialEq)]
struct AtCursorProps {
    dispatch: Dispatch,
    draw: Callback<StateHandle, Html>,
}

#[component]
fn AtCursor(props: &AtCursorProps) -> Html {
    let content = props.draw.emit(use_store(&props.dispatch, Follows::Frames));
    // Yew renders a new component before it tells the others of their new siblings. A component without a node of its own would then point it at
    // a removed sibling, which panics. So this one always has a text node.
    html! { <>{ content }{ "" }</> }
}
