//! `products`: lists the default call policies and node settings of products.

use netsplit_base::params::Issues;
use netsplit_interop::products::{Policy, node_defaults, policies};

use crate::arguments::Products;
use crate::output;
use crate::table::Table;

/// Prints a table of values that `--set` accepts verbatim. For a named product, adds explanations and sources.
///
/// # Errors
/// If the output cannot be written.
pub(super) fn list_products(products: &Products) -> Result<bool, Issues> {
    let name = products.product.as_deref().unwrap_or_default();
    let matches_name =
        |policy: &Policy| policy.product.to_lowercase().contains(&name.to_lowercase());
    let node_policies = node_defaults().into_iter().map(|default| Policy {
        part: format!("nodes.{}.{}", default.kind.to_uppercase(), default.part),
        product: default.product,
        version: default.version,
        value: default.value,
        about: default.about,
        not_modelled: default.not_modelled,
    });
    let mut table = Table::new(0..0);
    let mut explanations = Vec::new();
    let mut differences = Vec::new();
    for policy in policies().into_iter().chain(node_policies).filter(matches_name) {
        let product = format!("{} {}", policy.product, policy.version);
        let value = policy.value.as_str().map(str::to_owned);
        let value = value.unwrap_or_else(|| policy.value.to_string());
        table.add_row(&[&product, &policy.part, &value]);
        let format_line = |text: &String| format!("  {product} {}: {text}\n", policy.part);
        explanations.extend((!name.is_empty()).then(|| format_line(&policy.about)));
        differences.extend(policy.not_modelled.iter().map(format_line));
    }
    output::print(&table.text())?;
    for (title, lines) in [("About", explanations), ("Not modelled", differences)] {
        if !lines.is_empty() {
            output::print(&format!("\n{title}:\n{}", lines.concat()))?;
        }
    }
    Ok(true)
}
