//! The products whose configuration can be imported.

use std::str::FromStr;

use netsplit_base::params::choose;

use crate::config_export::Format;

/// A configuration format from which call policies can be imported: any exportable [`Format`], or an import-only format.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ImportFormat {
    /// A format that supports both import and export, such as Envoy.
    Exported(Format),
    /// nginx: `nginx.conf`, an included file, or the output of `nginx -T`.
    Nginx,
    /// HAProxy: `haproxy.cfg`.
    Haproxy,
}

impl ImportFormat {
    /// Every format, with its command-line name.
    pub fn all() -> Vec<(&'static str, Self)> {
        let exportable = Format::ALL.map(|(name, format)| (name, format.into()));
        let import_only = [("nginx", Self::Nginx), ("haproxy", Self::Haproxy)];
        exportable.into_iter().chain(import_only).collect()
    }

    /// The product's display name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Exported(format) => format.name(),
            Self::Nginx => "nginx",
            Self::Haproxy => "HAProxy",
        }
    }
}

impl From<Format> for ImportFormat {
    fn from(format: Format) -> Self {
        Self::Exported(format)
    }
}

impl FromStr for ImportFormat {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        choose(text, &Self::all())
    }
}
