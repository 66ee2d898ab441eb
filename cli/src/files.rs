//! Output files. They never replace the input, and are written atomically wherever a file can be replaced.

use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use netsplit_core::params::{Issue, Issues};
use same_file::Handle;

use crate::{embedded, output, source};

/// The longest chain of symbolic links that is followed, as in Linux.
const MAX_LINKS: usize = 40;

/// Checks the output files of a command, each given with its flag, before the command starts its work.
///
/// # Errors
/// If an output is the scenario file, or two outputs are the same file.
pub(crate) fn check(scenario: &str, outputs: &[(&str, Option<&Path>)]) -> Result<(), Issues> {
    let input = match scenario {
        "-" if embedded::with(|_| ()).is_none() => Handle::stdin().ok(),
        _ if source::is_file(scenario) => identity(Path::new(scenario)),
        _ => None,
    };
    let mut earlier = Vec::new();
    for (flag, file) in outputs
        .iter()
        .filter_map(|(flag, file)| Some((flag, (*file)?)))
    {
        let refuse = |conflict: &str| {
            Err(issue(
                file,
                format!("{flag} would overwrite {conflict}; choose another file"),
            ))
        };
        let file_id = identity(file);
        if file_id.is_some() && file_id == input {
            return refuse("the input scenario");
        }
        let Ok(Destination::File(path)) = destination(file) else {
            continue;
        };
        let same = earlier
            .iter()
            .find(|(_, other, handle)| *other == path || file_id.is_some() && file_id == *handle);
        if let Some((other, ..)) = same {
            return refuse(&format!("the output of {other}"));
        }
        earlier.push((flag, path, file_id));
    }
    Ok(())
}

/// Replaces a file atomically, or writes to a pipe or a device.
///
/// # Errors
/// If the output cannot be written.
pub(crate) fn write(file: &Path, text: &str) -> Result<(), Issues> {
    let written = destination(file).and_then(|destination| match destination {
        Destination::Standard(stream) => stream.as_file().write_all(text.as_bytes()),
        Destination::Stream => File::options()
            .append(true)
            .open(file)?
            .write_all(text.as_bytes()),
        Destination::File(path) => replace(&path, text),
    });
    written.map_err(|cause| issue(file, format!("cannot write this file: {cause}")))
}

enum Destination {
    /// The file that standard output or standard error is redirected to.
    Standard(Handle),
    /// A pipe, a device or an open file descriptor.
    Stream,
    /// A regular or new file, with symbolic links resolved.
    File(PathBuf),
}

fn destination(file: &Path) -> io::Result<Destination> {
    if fs::metadata(file).is_ok_and(|metadata| !metadata.is_file()) {
        return Ok(Destination::Stream);
    }
    let file_id = identity(file);
    let mut standard = [Handle::stdout(), Handle::stderr()].into_iter().flatten();
    if let Some(stream) = standard.find(|stream| Some(stream) == file_id.as_ref()) {
        return Ok(Destination::Standard(stream));
    }
    // `canonicalize` alone fails on a link whose target does not exist yet.
    let mut path = std::path::absolute(file)?;
    for _ in 0..MAX_LINKS {
        let (folder, name) = path
            .parent()
            .zip(path.file_name())
            .ok_or(ErrorKind::NotFound)?;
        let folder = folder.canonicalize()?;
        if folder.starts_with("/proc") || folder.starts_with("/dev/fd") {
            return Ok(Destination::Stream);
        }
        match fs::read_link(&path) {
            Ok(target) => path = folder.join(target),
            Err(_) if path.to_string_lossy().ends_with(std::path::is_separator) => {
                return Err(ErrorKind::NotADirectory.into());
            }
            Err(_) => return Ok(Destination::File(folder.join(name))),
        }
    }
    Err(io::Error::other("too many levels of symbolic links"))
}

/// Identifies a regular file under any of its names. Opening a named pipe would block.
fn identity(file: &Path) -> Option<Handle> {
    file.is_file().then(|| Handle::from_path(file).ok())?
}

fn replace(path: &Path, text: &str) -> io::Result<()> {
    // Opening the file refuses a read-only one, which renaming would replace.
    let earlier = match File::options().write(true).open(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        opened => Some(opened?.metadata()?),
    };
    match write_and_rename(path, text, earlier.as_ref()) {
        // A file in a read-only folder, or mounted into a container, can only be written in place.
        Err(error)
            if earlier.is_some()
                && matches!(
                    error.kind(),
                    ErrorKind::PermissionDenied
                        | ErrorKind::ReadOnlyFilesystem
                        | ErrorKind::ResourceBusy
                ) =>
        {
            output::note(&format!(
                "{} cannot be replaced ({}), so it is overwritten in place. A failed write leaves it incomplete.",
                path.display(),
                error.kind()
            ));
            fs::write(path, text)
        }
        result => result,
    }
}

fn write_and_rename(path: &Path, text: &str, earlier: Option<&Metadata>) -> io::Result<()> {
    let folder = path.parent().ok_or(ErrorKind::NotFound)?;
    // Unlike the library's default, `create_new` gives the usual permissions of a new file.
    let temporary = tempfile::Builder::new()
        .prefix(".netsplit-")
        .make_in(folder, |path| File::create_new(path))?;
    let mut file = temporary.as_file();
    if let Some(earlier) = earlier {
        #[cfg(unix)]
        {
            use std::os::unix::fs::{MetadataExt, fchown};
            // Only root may change the owner, and only a group's member may assign that group.
            let _ = fchown(file, None, Some(earlier.gid()));
            let _ = fchown(file, Some(earlier.uid()), None);
        }
        file.set_permissions(earlier.permissions())?;
    }
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    temporary.persist(path)?;
    Ok(())
}

fn issue(file: &Path, problem: String) -> Issues {
    let path = file.display().to_string();
    Issue { path, problem }.into()
}
