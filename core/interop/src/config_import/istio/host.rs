//! Istio's host names. `reviews` in the namespace `prod` and `reviews.prod.svc.cluster.local` are the same service.

use std::collections::{BTreeMap, BTreeSet};

/// Maximum length of a DNS name.
const MAX_LENGTH: usize = 253;

/// A Kubernetes service, an external host or a wildcard. Only services have a namespace.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(super) struct Host {
    name: String,
    pub(super) namespace: Option<String>,
}

impl Host {
    /// Parses a host name that appears in a resource of the given `namespace`.
    pub(super) fn parse(text: &str, namespace: Option<&str>) -> Self {
        let text: String = text.chars().take(MAX_LENGTH).collect();
        let (name, namespace) = match text.split('.').collect::<Vec<_>>()[..] {
            [name] if name != "*" => (name, namespace),
            [name, namespace, "svc", ..] if name != "*" => (name, Some(namespace)),
            _ => (text.as_str(), None),
        };
        Self { name: name.to_owned(), namespace: namespace.map(str::to_owned) }
    }

    /// This host, then the wildcards that match it, the most specific first.
    pub(super) fn with_wildcards(&self) -> Vec<Self> {
        let full_name = if self.name.contains('.') {
            self.name.clone()
        } else {
            let namespace = self.namespace.as_deref().unwrap_or("default");
            format!("{}.{namespace}.svc.cluster.local", self.name)
        };
        let suffixes = full_name.match_indices('.').map(|(dot_index, _)| &full_name[dot_index..]);
        let wildcards =
            suffixes.chain([""]).map(|suffix| Self { name: format!("*{suffix}"), namespace: None });
        [self.clone()].into_iter().chain(wildcards).collect()
    }
}

/// Maps each service name to the namespaces that the file mentions it in.
pub(super) struct ServiceNamespaces(BTreeMap<String, BTreeSet<String>>);

impl ServiceNamespaces {
    pub(super) fn new<'a>(hosts: impl Iterator<Item = &'a Host>) -> Self {
        let mut by_service = BTreeMap::<_, BTreeSet<_>>::new();
        for host in hosts {
            let namespaces = by_service.entry(host.name.clone()).or_default();
            namespaces.extend(host.namespace.clone());
        }
        Self(by_service)
    }

    /// Fills in a missing namespace: the service's only namespace in the file, or `default` if it has several.
    pub(super) fn resolve_namespace(&self, host: &Host) -> Host {
        let mut host = host.clone();
        if let (None, Some(namespaces)) = (&host.namespace, self.0.get(&host.name)) {
            host.namespace = match namespaces.len() {
                0 | 1 => namespaces.first().cloned(),
                _ => Some("default".to_owned()),
            };
        }
        host
    }

    /// The host's name, qualified with its namespace if the service appears in several namespaces.
    pub(super) fn unambiguous_name(&self, host: &Host) -> String {
        let is_ambiguous = self.0.get(&host.name).is_some_and(|namespaces| namespaces.len() > 1);
        match &host.namespace {
            Some(namespace) if is_ambiguous => format!("{}.{namespace}", host.name),
            _ => host.name.clone(),
        }
    }
}
