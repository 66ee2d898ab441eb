//! Arguments of `completions`, and the command definition from which its scripts are generated.

use clap::builder::PossibleValuesParser;
use clap::{Arg, Args, Command};
use clap_complete::Shell;
use netsplit_labs::presets;

use super::{Arguments, SOURCE_HELP};

/// Prints a shell completion script.
#[derive(Args)]
#[command(
    after_help = "The script completes commands and options. The Bash script also completes lab ids.

Examples:
  netsplit completions bash > ~/.local/share/bash-completion/completions/netsplit
  netsplit completions zsh > ~/.zfunc/_netsplit  with ~/.zfunc in fpath
  netsplit completions fish > ~/.config/fish/completions/netsplit.fish
  netsplit completions powershell >> $PROFILE
  netsplit completions elvish >> ~/.config/elvish/rc.elv"
)]
pub(crate) struct Completions {
    /// The shell.
    pub(crate) shell: Shell,
}

impl Completions {
    /// The command definition from which the completion script is generated.
    pub(crate) fn clap_command(&self) -> Command {
        let program = Arguments::clap_command();
        // Offer lab ids only in Bash: no other shell falls back to file names when no listed value matches.
        if self.shell == Shell::Bash {
            program.mut_subcommands(|command| command.mut_args(with_lab_ids))
        } else {
            program
        }
    }
}

/// Lists the lab ids as the values of a positional argument that names a scenario.
fn with_lab_ids(argument: Arg) -> Arg {
    let value_names = argument.get_value_names().unwrap_or_default();
    let is_scenario = value_names.iter().any(|name| name.starts_with("LAB"))
        || argument.get_help().is_some_and(|help| help.to_string().ends_with(SOURCE_HELP));
    if !is_scenario || !argument.is_positional() {
        return argument;
    }
    let ids = presets::all().iter().map(|preset| preset.id);
    argument.value_parser(PossibleValuesParser::new(ids))
}
