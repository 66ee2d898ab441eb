//! EDN, the data notation of Clojure, in which Jepsen and Knossos store histories.
//!
//! All of EDN is read, and of Clojure what its printer writes: maps, vectors, lists, sets, keywords, symbols, texts, characters,
//! numbers of every kind, nil, tagged forms, namespaced maps, patterns. Comments, `#_ discarded` forms and metadata are
//! skipped. Forms are kept so that equal ones are the same: pairs of a map and items of a set are sorted, a list is
//! a vector, numbers have one spelling. As Clojure has it, `1`, `1.0` and `1.0M` differ; `##NaN` is taken as equal to itself.
//! Sources: github.com/edn-format/edn, clojure.lang.EdnReader.

mod atom;
mod reader;

pub(super) use reader::{Reader, only_form};
