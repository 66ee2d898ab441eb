//! The variables to which `set` gives a constant value.

use std::rc::Rc;

use crate::config_import::directive::Directive;

/// Maximum number of assignments in scope, and of bytes in a value.
const MAX_SIZE: usize = 256;

/// The assignments in scope, in order. A value is `None` if it depends on a condition.
#[derive(Clone, Default)]
pub(super) struct Variables(Rc<Vec<(String, Option<String>)>>);

impl Variables {
    /// Adds the assignments of a block.
    pub(super) fn read(&mut self, block: &[Directive]) {
        for directive in block {
            self.assign(directive, false);
            if directive.name == "if" {
                for inner in &directive.block {
                    self.assign(inner, true);
                }
            }
        }
    }

    fn assign(&mut self, directive: &Directive, is_conditional: bool) {
        let name = directive.arg(0).trim_start_matches('$');
        if directive.name != "set" || name.len() > MAX_SIZE {
            return;
        }
        let value = Some(self.substitute(directive.arg(1)));
        let value = value.filter(|value| !is_conditional && value.len() <= MAX_SIZE);
        let all = Rc::make_mut(&mut self.0);
        if all.len() == MAX_SIZE {
            all.remove(0);
        }
        all.push((name.to_owned(), value));
    }

    /// The text with each `$name` and `${name}` replaced by its value, if that is known.
    pub(super) fn substitute(&self, text: &str) -> String {
        let mut parts = text.splitn(MAX_SIZE, '$');
        let mut result = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let end = part.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
            let braced = part.strip_prefix('{').and_then(|rest| rest.split_once('}'));
            let (name, rest) = braced.unwrap_or(part.split_at(end.unwrap_or(part.len())));
            match self.0.iter().rfind(|(own, _)| own == name) {
                Some((_, Some(value))) => result.extend([value, rest]),
                _ => result.extend(["$", part]),
            }
        }
        result
    }
}
