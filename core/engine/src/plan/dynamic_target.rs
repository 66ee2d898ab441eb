//! Fault targets that are resolved when the fault starts. For example, `leader:db` selects the leader of `db` at that time.

use super::shape::Shape;

/// A fault target that is resolved when the fault starts, such as `leader:db`.
///
/// The resolved target is stored in the recording, so views need not query the state machines. It has no effect on the run before the fault starts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DynamicTarget {
    /// The fault's `leader:` targets, in the order in which the scenario lists them.
    pub leaders: Vec<LeaderTarget>,
    /// The processes or links that the fault affects once the leaders are known.
    pub hits: TargetKind,
}

/// A target that selects a store's leader, and optionally some of its other replicas.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LeaderTarget {
    /// The target as written in the scenario, such as `leader:db`.
    pub text: String,
    /// Index of the store among the nodes.
    pub store: u16,
    /// Number of replicas to target in addition to the leader. They are the replicas that follow the leader in index order, wrapping around.
    pub beside: u32,
    /// For a fault between two groups of processes, such as a partition: true if the target is in the second group.
    pub second: bool,
}

/// The kind of target that a fault affects once the leaders are known.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TargetKind {
    /// Only the processes that the leader targets select.
    Processes,
    /// Links between two sides, see [`links_between`].
    Links(Sides),
}

/// The two sides of a link fault, as membership flags by process. An omitted side is all other processes; omitting both selects all links.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sides {
    /// The sending side.
    pub from: Option<Vec<bool>>,
    /// The receiving side.
    pub to: Option<Vec<bool>>,
    /// True if the links from `to` back to `from` are unaffected.
    pub one_way: bool,
}

/// Processes and links that a fault with a [`DynamicTarget`] hit when it began.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ResolvedTarget {
    /// Index of the fault in the plan's `faults`.
    pub fault: u32,
    /// For each `leader:` target of the fault, the indices of the processes that it selected; empty if that store had no leader.
    pub found: Vec<Vec<u32>>,
    /// Indices of the affected processes.
    pub processes: Vec<u32>,
    /// Indices of the affected network links.
    pub links: Vec<u32>,
}

impl DynamicTarget {
    /// Resolves the target. `leader` returns a store's current leader, if any.
    pub fn resolve(
        &self,
        shape: &Shape,
        fault: u32,
        leader: impl Fn(u16) -> Option<u32>,
    ) -> ResolvedTarget {
        let processes = |target: &LeaderTarget| target.processes(shape, leader(target.store));
        let selected_processes: Vec<_> = self.leaders.iter().map(processes).collect();
        let has_no_leader = selected_processes.iter().all(Vec::is_empty);
        let (processes, links) = match &self.hits {
            TargetKind::Processes => (selected_processes.concat(), Vec::new()),
            TargetKind::Links(_) if has_no_leader => (Vec::new(), Vec::new()),
            TargetKind::Links(sides) => (
                Vec::new(),
                links_between(shape, &self.sides_with_leaders(sides, &selected_processes)),
            ),
        };
        ResolvedTarget { fault, found: selected_processes, processes, links }
    }

    /// Returns `sides` with each leader target's processes added to the group that the target belongs to.
    fn sides_with_leaders(&self, sides: &Sides, selected: &[Vec<u32>]) -> Sides {
        let mut sides = sides.clone();
        for (target, processes) in self.leaders.iter().zip(selected) {
            let side = if target.second { &mut sides.to } else { &mut sides.from };
            for process in processes {
                if let Some(side) = side {
                    side[*process as usize] = true;
                }
            }
        }
        sides
    }
}

impl LeaderTarget {
    fn processes(&self, shape: &Shape, leader: Option<u32>) -> Vec<u32> {
        let node = &shape.topology.nodes[self.store as usize];
        let with_followers = |leader: u32| {
            let count = self.beside.saturating_add(1).min(node.replicas);
            let leader_index = leader - node.first;
            (0..count).map(move |offset| node.first + (leader_index + offset) % node.replicas)
        };
        leader.into_iter().flat_map(with_followers).collect()
    }
}

/// The indices of the network links from the first group of processes in `sides` to the second. Includes the reverse links unless the
/// fault is one-way.
pub fn links_between(shape: &Shape, sides: &Sides) -> Vec<u32> {
    let is_in_group =
        |group: Option<&Vec<bool>>, process: u32| group.map(|group| group[process as usize]);
    let (from, to) = match (&sides.from, &sides.to) {
        // With no source group, select the links between the target group and all other processes, or all links if there is no target group either.
        (None, targets) => (targets.as_ref(), None),
        (sources, targets) => (sources.as_ref(), targets.as_ref()),
    };
    let crosses_sides =
        |sender: u32, receiver: u32| match (is_in_group(from, sender), is_in_group(to, receiver)) {
            (None, _) => true,
            (Some(inside), None) => inside && is_in_group(from, receiver) == Some(false),
            (Some(inside), Some(reached)) => inside && reached,
        };
    let links = shape.topology.links.iter().enumerate();
    links
        .filter(|(_, link)| !shape.is_in_process(link.route as u16))
        .filter(|(_, link)| {
            crosses_sides(link.from, link.to)
                || (!sides.one_way && crosses_sides(link.to, link.from))
        })
        .map(|(index, _)| index as u32)
        .collect()
}

impl ResolvedTarget {
    /// True if the target resolved to at least one process or link.
    pub fn hits_something(&self) -> bool {
        !self.processes.is_empty() || !self.links.is_empty()
    }

    /// The fault's label, with each leader target replaced by the processes that it selected.
    pub fn label(&self, plan: &super::Plan) -> String {
        let fault = &plan.faults[self.fault as usize];
        fault.label.with_leaders(&|text| {
            let targets = fault.dynamic_target.iter().flat_map(|target| &target.leaders);
            let found = targets.zip(&self.found).find(|(target, _)| target.text == text);
            found.map_or_else(|| text.to_owned(), |(_, processes)| leader_names(plan, processes))
        })
    }

    /// A warning message for each `leader:` target whose store had no leader when the fault started.
    pub fn notice(&self, plan: &super::Plan) -> Option<super::Notice> {
        let fault = &plan.faults[self.fault as usize];
        let targets = fault.dynamic_target.iter().flat_map(|target| &target.leaders);
        let (target, _) = targets.zip(&self.found).find(|(_, selected)| selected.is_empty())?;
        let problem = format!(
            "there was no leader at {}, so the fault on {} had no effect",
            fault.from, target.text
        );
        Some(super::Notice::new(&fault.path, problem, "start the fault at another time"))
    }
}

/// The names of the processes that a leader target has selected. The first is the leader.
fn leader_names(plan: &super::Plan, processes: &[u32]) -> String {
    let names: Vec<_> = processes.iter().map(|process| plan.process_label(*process)).collect();
    let is_alone = |process: &u32| {
        let node = plan.shape.processes[*process as usize].node;
        plan.shape.topology.nodes[node as usize].members() == 1
    };
    match names.split_first() {
        Some((name, [])) if processes.iter().all(is_alone) => (*name).to_owned(),
        Some((leader, [])) => format!("{leader} (leader)"),
        Some((leader, followers)) => format!("{leader} (leader), {}", followers.join(", ")),
        None => "the leader (none elected)".to_owned(),
    }
}
