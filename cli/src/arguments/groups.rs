//! Groups the commands in `netsplit --help` by task, because clap has only one heading for subcommands.

use std::fmt::Write;

use clap::Command;

/// The help headings and their commands, in display order.
const COMMAND_GROUPS: [(&str, &[&str]); 7] = [
    ("Most used", &["new", "run", "compare", "render", "claims"]),
    ("Start a design", &["labs", "guide", "schema"]),
    ("Explain and size", &["why", "sweep", "optimize"]),
    ("Find weaknesses", &["lint", "report", "search", "inevitable"]),
    ("Work with a real system", &["model", "latency", "import", "export", "products", "check"]),
    ("Share", &["link", "open", "record"]),
    ("Other commands", &["digest", "validate", "completions"]),
];

/// Replaces the flat command list in the program's help with the groups.
pub(super) fn with_grouped_help(program: Command) -> Command {
    let styles = program.get_styles();
    let header = styles.get_header();
    let literal = styles.get_literal();
    let name_lengths = program.get_subcommands().map(|command| command.get_name().len());
    let name_width = name_lengths.max().unwrap_or_default();
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in COMMAND_GROUPS {
        let _ = writeln!(template, "\n{header}{heading}:{header:#}");
        for command in names.iter().filter_map(|name| program.find_subcommand(name)) {
            let name = command.get_name();
            let about = command.get_about().unwrap_or_default().ansi();
            let _ = writeln!(template, "  {literal}{name:name_width$}{literal:#}  {about}");
        }
    }
    template.push_str("\n`netsplit help COMMAND` lists a command's options and examples.\n");
    let _ = write!(template, "\n{header}Options:{header:#}\n{{options}}{{after-help}}");
    program.help_template(template)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::arguments::Arguments;

    #[test]
    fn every_command_is_in_exactly_one_group() {
        let program = Arguments::clap_command();
        let mut declared_names: Vec<_> = program.get_subcommands().map(Command::get_name).collect();
        let mut grouped_names = COMMAND_GROUPS.map(|(_, names)| names).concat();
        declared_names.sort_unstable();
        grouped_names.sort_unstable();
        assert_eq!(grouped_names, declared_names);
    }

    #[test]
    fn short_and_long_help_list_each_command_under_its_heading() {
        let mut program = Arguments::clap_command();
        for help in [program.render_help(), program.render_long_help()] {
            let help = help.to_string();
            for (heading, names) in COMMAND_GROUPS {
                let (_, rest) = help.split_once(&format!("\n{heading}:\n")).expect(heading);
                let rows = rest.lines().take_while(|row| !row.is_empty());
                let listed_names = rows.filter_map(|row| Some(row.trim().split_once("  ")?.0));
                assert_eq!(listed_names.collect::<Vec<_>>(), names);
            }
            assert!(!help.contains("Commands:") && help.contains("--version"), "{help}");
        }
    }
}
