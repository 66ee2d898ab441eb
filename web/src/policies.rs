//! Default call policies of products. `static/products.js` gets them from the tools binary.

use serde::Deserialize;

use crate::late;

/// A policy that a product has by default.
#[derive(Clone, PartialEq, Debug, Deserialize)]
pub struct Usual {
    /// The product.
    pub product: String,
    /// Path of the policy.
    pub path: String,
    /// The policy, as it is set.
    pub text: String,
    /// Version, what the policy is called there, and what is not modelled.
    pub about: String,
}

/// Loads the products' default policies for a call; `None` if the download fails.
pub(crate) async fn load_defaults(call: &str) -> Option<Vec<Usual>> {
    let json = late::call_tools("loadDefaults", &call.into()).await.ok()?;
    serde_json::from_str(&json).ok()
}
