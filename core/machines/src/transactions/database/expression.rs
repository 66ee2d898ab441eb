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
    variable_names: Vec<String>,
    postfix_ops: Vec<Op>,
}

/// One instruction of the postfix code.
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

/// The comparison operators. Longer tokens come first, so that `>=` is not parsed as `>`.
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
        Parser::parse(text, Parser::parse_sum)
    }

    /// Parses a comparison, such as `a + b >= 100`. It evaluates to 1 if true and 0 if false.
    ///
    /// # Errors
    /// The same as for [`Self::sum`].
    pub fn condition(text: &str) -> Result<Self, String> {
        Parser::parse(text, Parser::parse_condition)
    }

    /// The source text of the expression.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The distinct variable names, in order of first use.
    pub fn names(&self) -> &[String] {
        &self.variable_names
    }

    /// Evaluates the expression. `value_of` takes an index into [`Self::names`]. Returns `None` on overflow.
    pub fn evaluate(&self, value_of: impl Fn(usize) -> i64) -> Option<i64> {
        let mut stack: Vec<i64> = Vec::with_capacity(self.postfix_ops.len());
        for op in &self.postfix_ops {
            let value = match op {
                Op::Number(number) => *number,
                Op::Name(index) => value_of(*index),
                Op::Negate => stack.pop()?.checked_neg()?,
                Op::Add => apply_binary(&mut stack, i64::checked_add)?,
                Op::Subtract => apply_binary(&mut stack, i64::checked_sub)?,
                Op::Multiply => apply_binary(&mut stack, i64::checked_mul)?,
                Op::Compare(relation) => apply_binary(&mut stack, |left, right| {
                    Some(i64::from(relation.holds(left, right)))
                })?,
            };
            stack.push(value);
        }
        stack.pop()
    }
}

/// Pops the right operand and then the left operand, and applies `operator` to them.
fn apply_binary(stack: &mut Vec<i64>, operator: impl Fn(i64, i64) -> Option<i64>) -> Option<i64> {
    let right = stack.pop()?;
    let left = stack.pop()?;
    operator(left, right)
}

/// A recursive descent parser.
struct Parser<'a> {
    text: &'a str,
    /// The current byte offset.
    offset: usize,
    variable_names: Vec<String>,
    postfix_ops: Vec<Op>,
}

impl<'a> Parser<'a> {
    fn parse(
        text: &'a str,
        rule: impl FnOnce(&mut Self) -> Result<(), String>,
    ) -> Result<Expression, String> {
        if text.len() > MAX_LENGTH {
            let length = text.len();
            return Err(format!(
                "expected an expression of at most {MAX_LENGTH} bytes, found {length}"
            ));
        }
        let mut parser =
            Self { text, offset: 0, variable_names: Vec::new(), postfix_ops: Vec::new() };
        rule(&mut parser)?;
        if !parser.skip_whitespace().is_empty() {
            return Err(parser.syntax_error("+, -, * or the end"));
        }
        Ok(Expression {
            text: text.to_owned(),
            variable_names: parser.variable_names,
            postfix_ops: parser.postfix_ops,
        })
    }

    fn parse_condition(&mut self) -> Result<(), String> {
        self.parse_sum()?;
        let mut relations = RELATIONS.iter();
        let Some((_, relation)) = relations.find(|(token, _)| self.consume(token)) else {
            return Err(self.syntax_error("+, -, * or one of >=, <=, >, <, ==, !="));
        };
        self.parse_sum()?;
        self.postfix_ops.push(Op::Compare(*relation));
        Ok(())
    }

    fn parse_sum(&mut self) -> Result<(), String> {
        self.parse_product()?;
        loop {
            let op = if self.consume("+") {
                Op::Add
            } else if self.consume("-") {
                Op::Subtract
            } else {
                return Ok(());
            };
            self.parse_product()?;
            self.postfix_ops.push(op);
        }
    }

    fn parse_product(&mut self) -> Result<(), String> {
        self.parse_factor()?;
        while self.consume("*") {
            self.parse_factor()?;
            self.postfix_ops.push(Op::Multiply);
        }
        Ok(())
    }

    fn parse_factor(&mut self) -> Result<(), String> {
        if self.consume("-") {
            self.parse_factor()?;
            self.postfix_ops.push(Op::Negate);
            return Ok(());
        }
        if self.consume("(") {
            self.parse_sum()?;
            if !self.consume(")") {
                return Err(self.syntax_error("+, -, * or )"));
            }
            return Ok(());
        }
        let word = self.peek_word();
        let op = match word.as_bytes().first() {
            None => return Err(self.syntax_error("a number, a name, - or (")),
            Some(b'0'..=b'9') => Op::Number(self.parse_number(word)?),
            Some(_) => Op::Name(self.intern_name(word)),
        };
        self.offset += word.len();
        self.postfix_ops.push(op);
        Ok(())
    }

    /// Skips whitespace, and returns the text that has not been parsed yet.
    fn skip_whitespace(&mut self) -> &'a str {
        let rest = self.text[self.offset..].trim_start();
        self.offset = self.text.len() - rest.len();
        rest
    }

    /// Consumes `token` if it comes next, and returns true if it did.
    fn consume(&mut self, token: &str) -> bool {
        let is_next = self.skip_whitespace().starts_with(token);
        if is_next {
            self.offset += token.len();
        }
        is_next
    }

    /// Peeks at the next identifier or number.
    fn peek_word(&mut self) -> &'a str {
        let rest = self.skip_whitespace();
        let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        &rest[..end.unwrap_or(rest.len())]
    }

    fn parse_number(&self, word: &str) -> Result<i64, String> {
        word.parse().map_err(|_| {
            format!(
                "expected a whole number up to {1}, found {word} at character {0}",
                self.char_position(),
                i64::MAX
            )
        })
    }

    fn intern_name(&mut self, word: &str) -> usize {
        let existing_index = self.variable_names.iter().position(|name| name == word);
        existing_index.unwrap_or_else(|| {
            self.variable_names.push(word.to_owned());
            self.variable_names.len() - 1
        })
    }

    /// The one-based position of the next character.
    fn char_position(&self) -> usize {
        self.text[..self.offset].chars().count() + 1
    }

    fn syntax_error(&mut self, allowed: &str) -> String {
        let found = match self.skip_whitespace().chars().next() {
            Some(next) if next.is_control() => {
                format!("U+{:04X} at character {}", u32::from(next), self.char_position())
            }
            Some(next) => format!("\"{next}\" at character {}", self.char_position()),
            None => "the end".to_owned(),
        };
        format!("expected {allowed}, found {found}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Evaluates an expression with `a` set to 7 and every other variable set to 100.
    fn evaluate_text(text: &str) -> Option<i64> {
        let parse_result = Expression::sum(text).or_else(|_| Expression::condition(text));
        let expression = parse_result.unwrap_or_else(|error| panic!("{text}: {error}"));
        expression.evaluate(|index| if expression.names()[index] == "a" { 7 } else { 100 })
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
            assert_eq!(evaluate_text(text), Some(expected), "{text}");
        }
    }

    #[test]
    fn a_condition_is_one_or_zero() {
        for (text, is_true) in [
            ("a + b >= 107", true),
            ("a >= 8", false),
            ("a <= 7", true),
            ("a > 7", false),
            ("a < 8", true),
            ("a == 3 + 4", true),
            ("a != b", true),
        ] {
            assert_eq!(evaluate_text(text), Some(i64::from(is_true)), "{text}");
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
            assert_eq!(evaluate_text(text), None, "{text}");
        }
    }

    #[test]
    fn a_syntax_error_reports_its_position() {
        for (text, message) in [
            ("", "expected a number, a name, - or (, found the end"),
            ("a + ", "expected a number, a name, - or (, found the end"),
            ("a + * 2", "expected a number, a name, - or (, found \"*\" at character 5"),
            ("a 2", "expected +, -, * or the end, found \"2\" at character 3"),
            ("a\0", "expected +, -, * or the end, found U+0000 at character 2"),
            ("(a + 2", "expected +, -, * or ), found the end"),
            ("a / 2", "expected +, -, * or the end, found \"/\" at character 3"),
            ("ä", "expected a number, a name, - or (, found \"ä\" at character 1"),
            (
                "a - 9223372036854775808",
                "expected a whole number up to 9223372036854775807, found 9223372036854775808 at character 5",
            ),
        ] {
            assert_eq!(Expression::sum(text).unwrap_err(), message, "{text}");
        }
        let too_long = "(".repeat(201);
        let message = "expected an expression of at most 200 bytes, found 201";
        assert_eq!(Expression::sum(&too_long).unwrap_err(), message);
        assert_eq!(
            Expression::condition("a + b").unwrap_err(),
            "expected +, -, * or one of >=, <=, >, <, ==, !=, found the end"
        );
        let chained_error = Expression::condition("a < b < 3").unwrap_err();
        let chained_message = "expected +, -, * or the end, found \"<\" at character 7";
        assert_eq!(chained_error, chained_message);
    }
}
