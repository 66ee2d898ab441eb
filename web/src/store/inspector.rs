//! The selected part of the system, and its state tables.

use netsplit_base::panel::StateTable;
use netsplit_labs::view::View;
use netsplit_session::editor::Edit;
use netsplit_session::session::OpenedLink;

use super::Action;
use super::change::NodeRename;
use super::runs::Runs;
use crate::ui::shared::Shared;

/// A selected node, process or call. It is identified by name, because indices change with the topology.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selection {
    /// A node with all its processes.
    Node(String),
    /// One process of a node.
    Process(String),
    /// A call, `caller->callee`.
    Call(String),
    /// The link between two processes.
    Link {
        /// Its name, such as `db/1->db/3`.
        name: String,
        /// The call that it belongs to.
        call: String,
    },
}

impl Selection {
    /// Parses a name such as `app`, `app/2` or `lb->app`.
    pub fn named(name: &str) -> Self {
        if name.contains("->") && name.contains('/') {
            let nodes: Vec<_> = name.split("->").filter_map(|end| end.split('/').next()).collect();
            return Self::Link { name: name.to_owned(), call: nodes.join("->") };
        }
        let kind = if name.contains("->") {
            Self::Call
        } else if name.contains('/') {
            Self::Process
        } else {
            Self::Node
        };
        kind(name.to_owned())
    }

    /// The name of the selected node, process or call.
    pub fn name(&self) -> &str {
        match self {
            Self::Node(name) | Self::Process(name) | Self::Call(name) | Self::Link { name, .. } => {
                name
            }
        }
    }

    /// The name of the node or call. A process resolves to its node.
    pub fn node_or_call(&self) -> &str {
        match self {
            Self::Node(name) | Self::Call(name) | Self::Link { call: name, .. } => name,
            Self::Process(name) => name.split('/').next().unwrap_or(name),
        }
    }

    pub(crate) fn is_call(&self) -> bool {
        matches!(self, Self::Call(_) | Self::Link { .. })
    }

    /// The scenario paths that configure the selection.
    pub fn paths(&self) -> Vec<String> {
        match self {
            Self::Node(_) | Self::Process(_) => {
                let node = self.node_or_call();
                vec![format!("nodes.{node}"), format!("workload.{node}")]
            }
            Self::Call(name) | Self::Link { call: name, .. } => {
                vec![format!("calls.{name}"), format!("network.links.{name}")]
            }
        }
    }
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Inspector {
    selection: Option<Selection>,
    /// True if the node is selected because it was just added, not because the user chose it.
    is_automatic: bool,
    /// True while the workspace shows the dock of the selection.
    has_dock: bool,
    /// The number of selections so far.
    serial: u32,
    /// State tables of the selected node at the cursor, with the index of that node.
    state_tables: Option<(u32, Shared<Vec<StateTable>>)>,
}

/// A change to the workspace's dock.
#[derive(Debug)]
pub enum DockAction {
    /// Selects a part and opens its dock, or clears the selection.
    Open(Option<Selection>),
    /// Closes the dock, and keeps the selection.
    Close,
}

pub(super) enum InspectorMessage {
    Select(Option<Selection>),
    Dock(DockAction),
    /// Selects the node that an edit has added, or nothing after a removal.
    SelectAdded(Option<String>),
    Tables(u32, Vec<StateTable>),
    Rename(NodeRename),
}

impl Inspector {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        Self {
            selection: View::read(&link.view).select.as_deref().map(Selection::named),
            is_automatic: false,
            has_dock: false,
            serial: 0,
            state_tables: None,
        }
    }

    pub(super) fn update(&mut self, message: InspectorMessage) {
        match message {
            InspectorMessage::Select(selection) => self.select(selection, false),
            InspectorMessage::Dock(DockAction::Open(selection)) => {
                self.select(selection, true);
            }
            InspectorMessage::Dock(DockAction::Close) => self.has_dock = false,
            InspectorMessage::SelectAdded(node) => {
                self.select(node.map(Selection::Node), true);
                self.is_automatic = true;
            }
            InspectorMessage::Tables(node, tables) => {
                self.state_tables = Some((node, Shared::new(tables)));
            }
            InspectorMessage::Rename(rename) => match &mut self.selection {
                Some(Selection::Node(name) | Selection::Call(name)) => rename.apply(name),
                Some(Selection::Process(name)) if name.split('/').next() == Some(&rename.old) => {
                    *name = name.replacen(&rename.old, &rename.new, 1);
                }
                other => drop(other.take_if(|part| part.is_call())),
            },
        }
    }

    fn select(&mut self, selection: Option<Selection>, has_dock: bool) {
        (self.selection, self.has_dock, self.is_automatic) = (selection, has_dock, false);
        self.serial += 1;
    }

    pub(crate) fn has_dock(&self) -> bool {
        self.has_dock
    }

    pub(crate) fn is_automatic(&self) -> bool {
        self.is_automatic
    }

    pub(crate) fn serial(&self) -> u32 {
        self.serial
    }

    pub(crate) fn selection(&self) -> Option<&Selection> {
        self.selection.as_ref()
    }

    /// Adds a node after a click in the palette. The editor chooses its place unless the user has selected one.
    pub(crate) fn add_node(&self, kind: String) -> Action {
        match self.selection().map(|part| part.node_or_call().to_owned()) {
            at @ Some(_) if !self.is_automatic => Action::Edit(Edit::Add { kind, at }),
            previous => Action::Edit(Edit::AddNear { kind, previous }),
        }
    }

    /// The state tables of the selected node, once they have arrived.
    pub(crate) fn state_tables(&self, runs: &Runs) -> Option<&Shared<Vec<StateTable>>> {
        let (node, tables) = self.state_tables.as_ref()?;
        (self.selected_node_index(runs) == Some(*node)).then_some(tables)
    }

    /// Index of the node that is selected, or that the selected process belongs to.
    pub(crate) fn selected_node_index(&self, runs: &Runs) -> Option<u32> {
        let topology = &runs.summary()?.topology;
        match self.selection.as_ref()? {
            Selection::Node(name) => {
                let position = topology.nodes.iter().position(|node| node.name == *name);
                position.map(|index| index as u32)
            }
            Selection::Process(name) => {
                let mut processes = topology.processes.iter();
                processes.find(|process| process.name == *name).map(|process| process.node)
            }
            Selection::Call(_) | Selection::Link { .. } => None,
        }
    }
}
