//! The notices on the run of a claim or an expectation.

use netsplit_base::caveat::Caveat;

use crate::output::sanitize_line;

pub(super) fn format_notices(notices: &[Caveat]) -> String {
    let line = |notice: &Caveat| format!("      notice: {}\n", sanitize_line(&notice.to_string()));
    notices.iter().map(line).collect()
}
