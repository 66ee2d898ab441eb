//! Transactions as data: statements, and how far one is.
//!
//! ```text
//! read a          a = 100
//! require a >= 30
//! work            (time passes, and the transaction stays open)
//! write a: a - 30, b: b + 30     b is read now; both are written
//! ```
//!
//! A name means the value that the transaction has read or written last, and is read where it has not been. So the gap between
//! a read and the write that follows from it is as wide as the statements make it, as in a program that holds the value.

use super::{Abort, Database, Expression, Stop};

/// A statement of a transaction; columns are named by their place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Statement {
    /// Reads columns, again if they were read before.
    Read(Vec<u32>),
    /// Goes on only if this holds.
    Require(Formula),
    /// Writes columns. All values are computed before the first is written.
    Write(Vec<(u32, Formula)>),
    /// Nothing but time.
    Work,
}

/// An expression over the columns of a row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Formula {
    expression: Expression,
    /// The column of each of its names.
    columns: Vec<u32>,
}

impl Formula {
    /// The expression with its names looked up. `Err` has a name that is no column.
    ///
    /// # Errors
    /// If there is such a name.
    pub fn new(expression: Expression, columns: &[&str]) -> Result<Self, String> {
        let place = |name: &String| {
            let place = columns.iter().position(|column| column == name);
            place.map(|place| place as u32).ok_or_else(|| name.clone())
        };
        let columns = expression
            .names()
            .iter()
            .map(place)
            .collect::<Result<_, _>>()?;
        Ok(Self {
            expression,
            columns,
        })
    }

    /// Its value in a row, if that fits.
    pub fn evaluate(&self, value_of: impl Fn(u32) -> i64) -> Option<i64> {
        self.expression
            .evaluate(|name| value_of(self.columns[name]))
    }

    /// Text as written.
    pub fn text(&self) -> &str {
        self.expression.text()
    }
}

/// A transaction that is carried out in one row.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Execution {
    transaction: u32,
    /// First item of the row.
    first: u32,
    /// The value of each column, as far as it knows.
    known: Vec<Option<i64>>,
}

impl Execution {
    /// One that has begun, in a row with so many columns.
    pub fn new(transaction: u32, row: u32, columns: u32) -> Self {
        Self {
            transaction,
            first: row * columns,
            known: vec![None; columns as usize],
        }
    }

    /// Carries out a statement. One that has to wait is carried out anew later.
    ///
    /// # Errors
    /// If the transaction has to wait, or is aborted.
    pub fn carry_out(&mut self, statement: &Statement, on: &mut Database) -> Result<(), Stop> {
        match statement {
            Statement::Read(columns) => {
                for column in columns {
                    self.read(*column, on)?;
                }
            }
            Statement::Require(formula) => {
                if self.value(formula, on)? == 0 {
                    return Err(Stop::Aborted(Abort::Declined));
                }
            }
            Statement::Write(sets) => self.write(sets, on)?,
            Statement::Work => {}
        }
        Ok(())
    }

    fn read(&mut self, column: u32, on: &mut Database) -> Result<(), Stop> {
        let value = on.read(self.transaction, self.first + column)?;
        self.known[column as usize] = Some(value);
        Ok(())
    }

    fn write(&mut self, sets: &[(u32, Formula)], on: &mut Database) -> Result<(), Stop> {
        for (column, _) in sets {
            on.prepare(self.transaction, self.first + column)?;
        }
        let values = sets.iter().map(|(_, formula)| self.value(formula, on));
        let values = values.collect::<Result<Vec<_>, _>>()?;
        for ((column, _), value) in sets.iter().zip(values) {
            on.write(self.transaction, self.first + column, value);
            self.known[*column as usize] = Some(value);
        }
        Ok(())
    }

    fn value(&mut self, formula: &Formula, on: &mut Database) -> Result<i64, Stop> {
        for column in &formula.columns {
            if self.known[*column as usize].is_none() {
                self.read(*column, on)?;
            }
        }
        let known = |column: u32| self.known[column as usize].unwrap_or_default();
        let value = formula.evaluate(known);
        value.ok_or(Stop::Aborted(Abort::Overflow))
    }
}
