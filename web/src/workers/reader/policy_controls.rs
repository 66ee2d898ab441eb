//! Finds a design's policy controls, and the values that "Find the cheapest" tries for them by default.

use netsplit_analysis::experiment::seeds::Design;
use netsplit_base::params::Kind;
use netsplit_scenario::scenario::settings::{Role, Setting};
use netsplit_scenario::scenario::{Control, ControlState, Document, Widget};

use crate::workers::optimization::Over;

/// Returns a search axis for each policy control, in the design's order. The current value comes first, so that it wins ties on cost.
pub(super) fn search_axes(
    document: &Document,
    controls: &[Control],
    states: &[ControlState],
) -> Vec<Over> {
    let axis = |state: &ControlState| {
        controls.iter().find(|control| control.name == state.name && is_policy(control))?;
        let mut values = Vec::new();
        for value in std::iter::once(state.text.clone()).chain(alternatives(state)) {
            if !values.contains(&value)
                && Design::with(document, &[(state.name.clone(), value.clone())]).is_ok()
            {
                values.push(value);
            }
        }
        if values.iter().any(|value| value.contains(',')) {
            for value in &mut values {
                *value = serde_json::Value::from(value.as_str()).to_string();
            }
        }
        (values.len() > 1).then(|| Over { name: state.name.clone(), values: values.join(",") })
    };
    states.iter().filter_map(axis).collect()
}

/// True if a control always applies and sets only policies, never the load, the network or a fault. More threads would be capacity at no cost.
fn is_policy(control: &Control) -> bool {
    let options = control.options.iter().flat_map(|option| option.set.keys());
    let mut paths = control.path.iter().chain(&control.also).chain(options);
    control.when.is_empty()
        && paths.all(|path| is_whole_call(path) || Setting::has_role(path, Role::Policy))
}

fn is_whole_call(path: &str) -> bool {
    path.strip_prefix("calls.").is_some_and(|call| !call.contains('.'))
}

fn alternatives(state: &ControlState) -> Vec<String> {
    match &state.editor {
        Widget::Choice { options } => options.clone(),
        Widget::Flag => vec!["false".to_owned(), "true".to_owned()],
        Widget::Slider { kind, min, max, magnitude, .. } => {
            let nearby_values = match *magnitude {
                Some(now) if *kind == Kind::Count && now <= 1.0 => [now + 1.0, now + 2.0],
                Some(now) if now > 0.0 => [now / 2.0, now * 2.0],
                _ => [max / 10.0, max / 2.0],
            };
            nearby_values.map(|value| kind.print(value.max(*min).min(*max))).into()
        }
        _ => Vec::new(),
    }
}
