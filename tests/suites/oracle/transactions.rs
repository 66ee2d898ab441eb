//! Transactional histories and the sequential semantics of their operations.

use super::schedule::{self, EdnOperation, Timing, join_with_spaces};

/// The maximum number of keys in a history.
pub(super) const MAX_KEYS: usize = 3;

/// The contents of a key: a list, or at most one value for a register. Empty is `nil`.
pub(super) type Version = Vec<u32>;

pub(super) type State = [Version; MAX_KEYS];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Model {
    ListAppend,
    RwRegister { initial: Option<u32> },
    MultiRegister,
}

impl Model {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::ListAppend => "list-append",
            Self::RwRegister { .. } => "rw-register",
            Self::MultiRegister => "multi-register",
        }
    }

    pub(super) fn initial_value(self) -> Option<u32> {
        match self {
            Self::RwRegister { initial } => initial,
            Self::ListAppend | Self::MultiRegister => None,
        }
    }

    pub(super) fn initial_state(self) -> State {
        std::array::from_fn(|_| self.initial_value().into_iter().collect())
    }

    pub(super) fn write(self, version: &mut Version, value: u32) {
        if self != Self::ListAppend {
            version.clear();
        }
        version.push(value);
    }

    /// Applies all writes of a transaction.
    pub(super) fn commit(self, state: &mut State, transaction: &Transaction) {
        for op in &transaction.ops {
            if let Op::Write(key, value) = op {
                self.write(&mut state[*key], *value);
            }
        }
    }

    fn format_op(self, op: &Op, has_result: bool) -> String {
        let (read, write) = match self {
            Self::ListAppend => ("r", "append"),
            Self::RwRegister { .. } => ("r", "w"),
            Self::MultiRegister => ("read", "write"),
        };
        match op {
            Op::Write(key, value) => format!("[:{write} {key} {value}]"),
            // Databases return an empty list as `[]` or as `nil`; key 0 uses the first form.
            Op::Read(key, list)
                if has_result && self == Self::ListAppend && (*key == 0 || !list.is_empty()) =>
            {
                format!("[:{read} {key} [{}]]", join_with_spaces(list))
            }
            Op::Read(key, version) => match version.first().filter(|_| has_result) {
                Some(value) => format!("[:{read} {key} {value}]"),
                None => format!("[:{read} {key} nil]"),
            },
        }
    }
}

/// A micro-operation on a key.
#[derive(Clone, Debug)]
pub(super) enum Op {
    Write(usize, u32),
    Read(usize, Version),
}

/// The values that the operations write to a key, in program order.
pub(super) fn values_written_to(ops: &[Op], key: usize) -> impl Iterator<Item = u32> {
    ops.iter().filter_map(move |op| match op {
        Op::Write(written, value) if *written == key => Some(*value),
        Op::Write(..) | Op::Read(..) => None,
    })
}

#[derive(Clone, Debug)]
pub(super) struct Transaction {
    pub(super) timing: Timing,
    pub(super) ops: Vec<Op>,
}

/// A read whose result the client received.
pub(super) struct Read<'a> {
    pub(super) key: usize,
    pub(super) version: &'a [u32],
    /// The earlier operations of its transaction.
    pub(super) earlier_ops: &'a [Op],
    /// The later operations of its transaction.
    pub(super) later_ops: &'a [Op],
}

impl Transaction {
    /// Returns the reads with known results. Only an `ok` transaction has any.
    pub(super) fn reads(&self) -> impl Iterator<Item = Read<'_>> {
        let ops = self.ops.iter().enumerate();
        ops.filter_map(|(index, op)| match op {
            Op::Read(key, version) if self.timing.is_ok() => Some(Read {
                key: *key,
                version,
                earlier_ops: &self.ops[..index],
                later_ops: &self.ops[index + 1..],
            }),
            Op::Read(..) | Op::Write(..) => None,
        })
    }

    pub(super) fn writes_value(&self, key: usize, value: u32) -> bool {
        values_written_to(&self.ops, key).any(|written| written == value)
    }

    /// True if both transactions write some key.
    pub(super) fn conflicts_with(&self, other: &Self) -> bool {
        let writes_key = |ops, key| values_written_to(ops, key).next().is_some();
        (0..MAX_KEYS).any(|key| writes_key(&self.ops, key) && writes_key(&other.ops, key))
    }
}

#[derive(Clone, Debug)]
pub(super) struct History {
    pub(super) model: Model,
    pub(super) transactions: Vec<Transaction>,
}

impl History {
    pub(super) fn reads(&self) -> impl Iterator<Item = Read<'_>> {
        self.transactions.iter().flat_map(Transaction::reads)
    }

    pub(super) fn has_reads(&self) -> bool {
        self.reads().next().is_some()
    }

    pub(super) fn to_edn(&self) -> String {
        schedule::to_edn(self.transactions.iter().map(|transaction| {
            let format_ops = |has_result| {
                let ops = transaction.ops.iter();
                format!(
                    "[{}]",
                    join_with_spaces(ops.map(|op| self.model.format_op(op, has_result)))
                )
            };
            EdnOperation {
                timing: transaction.timing,
                function: "txn",
                argument: format_ops(false),
                result: format_ops(true),
            }
        }))
    }
}
