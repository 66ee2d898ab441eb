//! The commands, one file each.

mod check;
mod claims;
mod compare;
mod completions;
mod digest;
mod export;
mod guide;
mod import;
mod inevitable;
mod labs;
mod latency;
mod link;
mod lint;
mod model;
mod new;
mod open;
mod optimize;
mod products;
mod record;
mod render;
mod report;
mod run;
mod schema;
mod search;
mod study;
mod sweep;
mod validate;
mod why;

use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;

use crate::arguments::Command;

/// Runs a command, and returns whether its checks passed.
///
/// # Errors
/// If the input is invalid.
pub(crate) fn execute(command: &Command) -> Result<CheckOutcome, Issues> {
    let all_passed = match command {
        Command::Check(check) => return check::check(check),
        Command::Labs(labs) => labs::list_labs(labs),
        Command::Run(run) => run::run(run),
        Command::Why(why) => why::explain_latency(why),
        Command::Claims(claims) => claims::check_claims(claims),
        Command::Record(record) => return record::export_recording(record),
        Command::Render(render) => return render::render(render),
        Command::Compare(compare) => return compare::compare(compare),
        Command::Sweep(sweep) => return sweep::sweep(sweep),
        Command::Optimize(optimize) => return optimize::optimize(optimize),
        Command::Search(search) => return search::search(search),
        Command::Inevitable(inevitable) => return inevitable::analyze_inevitability(inevitable),
        Command::Latency(latency) => latency::import_latency(latency),
        Command::Model(model) => model::build_model(model),
        Command::Report(report) => return report::report(report),
        Command::Link(address) => link::print_link(address),
        Command::Open(open) => open::open(open),
        Command::Lint(lint) => lint::lint(lint),
        Command::Guide(guide) => guide::print_guide(guide),
        Command::New(new) => new::new(new),
        Command::Export(export) => export::export(export),
        Command::Import(import) => import::import(import),
        Command::Products(products) => products::list_products(products),
        Command::Validate(validate) => validate::validate(validate),
        Command::Completions(completions) => completions::print_completions(completions),
        Command::Schema => schema::print_schema(),
        Command::Digest(digest) => digest::print_digests(digest),
    }?;
    Ok(if all_passed { CheckOutcome::Yes } else { CheckOutcome::No })
}
