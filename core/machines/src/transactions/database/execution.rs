//! Transaction statements and their execution.

use super::{Abort, Database, Expression, Stop};

/// A statement of a transaction. Columns are identified by index.
///
/// ```text
/// read a          a = 100
/// require a >= 30
/// work            (time passes, and the transaction stays open)
/// write a: a - 30, b: b + 30     b is read now; both are written
/// ```
///
/// A column name evaluates to the value that the transaction last read or wrote, and triggers a read on first use. As in application code
/// that keeps a value in a variable, other transactions can run between a read and the write based on it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Statement {
    /// Reads these columns from the database, even if the transaction has read them before.
    Read(Vec<u32>),
    /// Aborts the transaction unless the condition holds.
    Require(Formula),
    /// Writes each `(column index, formula)` pair. All formulas are evaluated before the first column is written.
    Write(Vec<(u32, Formula)>),
    /// Models application work: time passes while the transaction stays open.
    Work,
}

/// An expression over the columns of a row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Formula {
    expression: Expression,
    /// The column index of each name in the expression.
    columns: Vec<u32>,
}

impl Formula {
    /// Resolves the names in `expression` against `columns`.
    ///
    /// # Errors
    /// Returns the first name that is not a column.
    pub fn new(expression: Expression, columns: &[&str]) -> Result<Self, String> {
        let column_index = |name: &String| {
            let index = columns.iter().position(|column| column == name);
            index.map(|index| index as u32).ok_or_else(|| name.clone())
        };
        let columns = expression.names().iter().map(column_index).collect::<Result<_, _>>()?;
        Ok(Self { expression, columns })
    }

    /// Evaluates the formula, given each column's value. Returns `None` on overflow.
    pub fn evaluate(&self, value_of: impl Fn(u32) -> i64) -> Option<i64> {
        self.expression.evaluate(|name| value_of(self.columns[name]))
    }

    /// The source text of the expression.
    pub fn text(&self) -> &str {
        self.expression.text()
    }
}

/// The execution state of a transaction on one row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Execution {
    transaction: u32,
    /// The item index of the row's first column.
    first_item: u32,
    /// The last value read or written for each column.
    column_values: Vec<Option<i64>>,
}

impl Execution {
    /// Starts executing an open transaction on `row`, in a table with `columns` columns.
    pub fn new(transaction: u32, row: u32, columns: u32) -> Self {
        Self { transaction, first_item: row * columns, column_values: vec![None; columns as usize] }
    }

    /// Executes a statement. After [`Stop::Waits`], execute it again once the lock is granted.
    ///
    /// # Errors
    /// Returns [`Stop::Waits`] if the transaction is blocked on a lock, or [`Stop::Aborted`] if it must roll back.
    #[doc(alias = "execute")]
    pub fn carry_out(
        &mut self,
        statement: &Statement,
        database: &mut Database,
    ) -> Result<(), Stop> {
        match statement {
            Statement::Read(columns) => {
                for column in columns {
                    self.read(*column, database)?;
                }
            }
            Statement::Require(formula) => {
                if self.evaluate_formula(formula, database)? == 0 {
                    return Err(Stop::Aborted(Abort::Declined));
                }
            }
            Statement::Write(assignments) => self.write(assignments, database)?,
            Statement::Work => {}
        }
        Ok(())
    }

    fn read(&mut self, column: u32, database: &mut Database) -> Result<(), Stop> {
        let value = database.read(self.transaction, self.first_item + column)?;
        self.column_values[column as usize] = Some(value);
        Ok(())
    }

    fn write(
        &mut self,
        assignments: &[(u32, Formula)],
        database: &mut Database,
    ) -> Result<(), Stop> {
        for (column, _) in assignments {
            database.prepare(self.transaction, self.first_item + column)?;
        }
        let values =
            assignments.iter().map(|(_, formula)| self.evaluate_formula(formula, database));
        let values = values.collect::<Result<Vec<_>, _>>()?;
        for ((column, _), value) in assignments.iter().zip(values) {
            database.write(self.transaction, self.first_item + column, value);
            self.column_values[*column as usize] = Some(value);
        }
        Ok(())
    }

    fn evaluate_formula(
        &mut self,
        formula: &Formula,
        database: &mut Database,
    ) -> Result<i64, Stop> {
        for column in &formula.columns {
            if self.column_values[*column as usize].is_none() {
                self.read(*column, database)?;
            }
        }
        let column_value = |column: u32| self.column_values[column as usize].unwrap_or_default();
        let value = formula.evaluate(column_value);
        value.ok_or(Stop::Aborted(Abort::Overflow))
    }
}
