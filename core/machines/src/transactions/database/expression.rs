//! Integer expressions for transaction conditions and writes.

/// Maximum source length in bytes, which also bounds the nesting depth.
const MAX_LENGTH: usize = 200;

/// A parsed integer expression: either arithmetic (a sum) or a comparison (a condition).
///
/// ```text
/// condition = sum (">=" | "<=" | ">" | "<" | "==" | "!=") sum
/// sum       = product (("+" | "-") product)*
/// product   = factor ("*" factor)*
/// factor    = number | name | "-" factor | "(" sum ")"
/// ```
///
/// Expressions have no side effects. They are compiled to postfix order and evaluated on a stack, with checked 64-bit arithmetic.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Expression {
    text: String,
    names: Vec<String>,
    code: Vec<Op>,
}

/// One step of the evaluation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Op {
    Number(i64),
    /// The value of the variable with this index in `names`.
    Name(usize),
    Negate,
    Add,
    Subtract,
    Multiply,
    Compare(Relation),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Relation {
    AtLeast,
    AtMost,
    More,
    Less,
    Equal,
    Unequal,
}

/// How relations are written; longer ones first.
const RELATIONS: [(&str, Relation); 6] = [
    (">=", Relation::AtLeast),
    ("<=", Relation::AtMost),
    ("==", Relation::Equal),
    ("!=", Relation::Unequal),
    (">", Relation::More),
    ("<", Relation::Less),
];

impl Relation {
    fn holds(self, left: i64, right: i64) -> bool {
        match self {
            Self::AtLeast => left >= right,
            Self::AtMost => left <= right,
            Self::More => left > right,
            Self::Less => left < right,
            Self::Equal => left == right,
            Self::Unequal => left != right,
        }
    }
}

impl Expression {
    /// Parses an arithmetic expression, such as `a - 100`.
    ///
    /// # Errors
    /// Returns a message that says what was expected, what was found, and where.
    pub fn sum(text: &str) -> Result<Self, String> {
        Parser::read(text, Parser::sum)
    }

    /// Parses a comparison, such as `a + b >= 100`. It evaluates to 1 if true and 0 if false.
    ///
    /// # Errors
    /// The same as for [`Self::sum`].
    pub fn condition(text: &str) -> Result<Self, String> {
        Parser::read(text, Parser::condition)
    }

    /// The source text of the expression.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The distinct variable names, in order of first use.
    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// Evaluates the expression. `value_of` takes an index into [`Self::names`]. Returns `None` on overflow.
    pub fn evaluate(&self, value_of: impl Fn(usize) -> i64) -> Option<i64> {
        let mut stack: Vec<i64> = Vec::with_capacity(self.code.len());
        for op in &self.code {
            let value = match op {
                Op::Number(number) => *number,
                Op::Name(index) => value_of(*index),
                Op::Negate => stack.pop()?.checked_neg()?,
                Op::Add => pair(&mut stack, i64::checked_add)?,
                Op::Subtract => pair(&mut stack, i64::checked_sub)?,
                Op::Multiply => pair(&mut stack, i64::checked_mul)?,
                Op::Compare(relation) => pair(&mut stack, |left, right| {
                    Some(i64::from(relation.holds(left, right)))
                })?,
            };
            stack.push(value);
        }
        stack.pop()
    }
}

/// Takes two values off the stack, the right one first.
fn pair(stack: &mut Vec<i64>, of: impl Fn(i64, i64) -> Option<i64>) -> Option<i64> {
    let (right, left) = (stack.pop()?, stack.pop()?);
    of(left, right)
}

/// A recursive descent parser.
struct Parser<'a> {
    text: &'a str,
    /// The current byte offset.
    at: usize,
    names: Vec<String>,
    code: Vec<Op>,
}

impl<'a> Parser<'a> {
    fn read(
        text: &'a str,
        rule: impl FnOnce(&mut Self) -> Result<(), String>,
    ) -> Result<Expression, String> {
        if text.len() > MAX_LENGTH {
            let found = text.len();
            return Err(format!(
                "expected an expression of at most {MAX_LENGTH} bytes, found {found}"
            ));
        }
        let mut parser = Self {
            text,
            at: 0,
            names: Vec::new(),
            code: Vec::new(),
        };
        rule(&mut parser)?;
        if !parser.rest().is_empty() {
            return Err(parser.expected("+, -, * or the end"));
        }
        Ok(Expression {
            text: text.to_owned(),
            names: parser.names,
            code: parser.code,
        })
    }

    fn condition(&mut self) -> Result<(), String> {
        self.sum()?;
        let mut relations = RELATIONS.iter();
        let Some((_, relation)) = relations.find(|(sign, _)| self.consume(sign)) else {
            return Err(self.expected("+, -, * or one of >=, <=, >, <, ==, !="));
        };
        self.sum()?;
        self.code.push(Op::Compare(*relation));
        Ok(())
    }

    fn sum(&mut self) -> Result<(), String> {
        self.product()?;
        loop {
            let op = if self.consume("+") {
                Op::Add
            } else if self.consume("-") {
                Op::Subtract
            } else {
                return Ok(());
            };
            self.product()?;
            self.code.push(op);
        }
    }

    fn product(&mut self) -> Result<(), String> {
        self.factor()?;
        while self.consume("*") {
            self.factor()?;
            self.code.push(Op::Multiply);
        }
        Ok(())
    }

    fn factor(&mut self) -> Result<(), String> {
        if self.consume("-") {
            self.factor()?;
            self.code.push(Op::Negate);
            return Ok(());
        }
        if self.consume("(") {
            self.sum()?;
            if !self.consume(")") {
                return Err(self.expected("+, -, * or )"));
            }
            return Ok(());
        }
        let word = self.word();
        let op = match word.as_bytes().first() {
            None => return Err(self.expected("a number, a name, - or (")),
            Some(b'0'..=b'9') => Op::Number(self.number(word)?),
            Some(_) => Op::Name(self.name(word)),
        };
        self.at += word.len();
        self.code.push(op);
        Ok(())
    }

    /// The rest of the text, without the space before it.
    fn rest(&mut self) -> &'a str {
        let rest = self.text[self.at..].trim_start();
        self.at = self.text.len() - rest.len();
        rest
    }

    /// Consumes `sign` if it is the next token.
    fn consume(&mut self, sign: &str) -> bool {
        let is_next = self.rest().starts_with(sign);
        if is_next {
            self.at += sign.len();
        }
        is_next
    }

    /// Peeks at the next identifier or number.
    fn word(&mut self) -> &'a str {
        let rest = self.rest();
        let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        &rest[..end.unwrap_or(rest.len())]
    }

    fn number(&self, word: &str) -> Result<i64, String> {
        word.parse().map_err(|_| {
            format!(
                "expected a whole number up to {1}, found {word} at character {0}",
                self.character(),
                i64::MAX
            )
        })
    }

    fn name(&mut self, word: &str) -> usize {
        let known = self.names.iter().position(|name| name == word);
        known.unwrap_or_else(|| {
            self.names.push(word.to_owned());
            self.names.len() - 1
        })
    }

    /// Number of the next character, from 1.
    fn character(&self) -> usize {
        self.text[..self.at].chars().count() + 1
    }

    fn expected(&mut self, allowed: &str) -> String {
        let found = match self.rest().chars().next() {
            Some(next) if next.is_control() => {
                format!(
                    "U+{:04X} at character {}",
                    u32::from(next),
                    self.character()
                )
            }
            Some(next) => format!("\"{next}\" at character {}", self.character()),
            None => "the end".to_owned(),
        };
        format!("expected {allowed}, found {found}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The value of an expression where `a` is 7 and every other name 100.
    fn value(text: &str) -> Option<i64> {
        let read = Expression::sum(text).or_else(|_| Expression::condition(text));
        let read = read.unwrap_or_else(|problem| panic!("{text}: {problem}"));
        read.evaluate(|index| if read.names()[index] == "a" { 7 } else { 100 })
    }

    #[test]
    fn products_come_before_sums_and_both_go_from_left_to_right() {
        for (text, expected) in [
            ("a - 2 - 3", 2),
            ("2 + a * 3", 23),
            ("(2 + a) * 3", 27),
            ("-a * -2 - -1", 15),
            ("b_2-a", 93),
        ] {
            assert_eq!(value(text), Some(expected), "{text}");
        }
    }

    #[test]
    fn a_condition_is_one_or_zero() {
        for (text, holds) in [
            ("a + b >= 107", true),
            ("a >= 8", false),
            ("a <= 7", true),
            ("a > 7", false),
            ("a < 8", true),
            ("a == 3 + 4", true),
            ("a != b", true),
        ] {
            assert_eq!(value(text), Some(i64::from(holds)), "{text}");
        }
    }

    #[test]
    fn an_overflow_has_no_value() {
        for text in [
            "9223372036854775807 + a",
            "-9223372036854775807 - a",
            "9223372036854775807 * a",
            "-(-9223372036854775807 - 1)",
        ] {
            assert_eq!(value(text), None, "{text}");
        }
    }

    #[test]
    fn a_syntax_error_reports_its_position() {
        for (text, says) in [
            ("", "expected a number, a name, - or (, found the end"),
            ("a + ", "expected a number, a name, - or (, found the end"),
            (
                "a + * 2",
                "expected a number, a name, - or (, found \"*\" at character 5",
            ),
            (
                "a 2",
                "expected +, -, * or the end, found \"2\" at character 3",
            ),
            (
                "a\0",
                "expected +, -, * or the end, found U+0000 at character 2",
            ),
            ("(a + 2", "expected +, -, * or ), found the end"),
            (
                "a / 2",
                "expected +, -, * or the end, found \"/\" at character 3",
            ),
            (
                "ä",
                "expected a number, a name, - or (, found \"ä\" at character 1",
            ),
            (
                "a - 9223372036854775808",
                "expected a whole number up to 9223372036854775807, found 9223372036854775808 at character 5",
            ),
        ] {
            assert_eq!(Expression::sum(text).unwrap_err(), says, "{text}");
        }
        let long = "(".repeat(201);
        let says = "expected an expression of at most 200 bytes, found 201";
        assert_eq!(Expression::sum(&long).unwrap_err(), says);
        assert_eq!(
            Expression::condition("a + b").unwrap_err(),
            "expected +, -, * or one of >=, <=, >, <, ==, !=, found the end"
        );
        let twice = Expression::condition("a < b < 3").unwrap_err();
        let says = "expected +, -, * or the end, found \"<\" at character 7";
        assert_eq!(twice, says);
    }
}
