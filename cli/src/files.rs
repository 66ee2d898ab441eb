//! Writes output files, atomically where possible, and never over the input.

use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use netsplit_base::params::{Issue, Issues};
use same_file::Handle;

use crate::{embedded, output, source};

/// The longest chain of symbolic links that is followed, as in Linux.
const MAX_SYMLINKS: usize = 40;

/// Checks the output files of a command, each given with its flag, before the command starts its work.
///
/// # Errors
/// If an output is the scenario file, or two outputs are the same file.
pub(crate) fn check_outputs(
    scenario: &str,
    outputs: &[(&str, Option<&Path>)],
) -> Result<(), Issues> {
    let input_id = match scenario {
        "-" if embedded::with_streams(|_| ()).is_none() => Handle::stdin().ok(),
        _ if source::is_file(scenario) => file_identity(Path::new(scenario)),
        _ => None,
    };
    let mut seen_outputs = Vec::new();
    for (flag, file) in outputs.iter().filter_map(|(flag, file)| Some((flag, (*file)?))) {
        let conflict_error = |conflict: &str| {
            Err(file_error(file, format!("{flag} would overwrite {conflict}; choose another file")))
        };
        let file_id = file_identity(file);
        if file_id.is_some() && file_id == input_id {
            return conflict_error("the input scenario");
        }
        let Ok(Destination::File(path)) = resolve_destination(file) else {
            continue;
        };
        let duplicate = seen_outputs
            .iter()
            .find(|(_, other, handle)| *other == path || file_id.is_some() && file_id == *handle);
        if let Some((other_flag, ..)) = duplicate {
            return conflict_error(&format!("the output of {other_flag}"));
        }
        seen_outputs.push((flag, path, file_id));
    }
    Ok(())
}

/// Replaces a file atomically, or writes to a pipe or a device.
///
/// # Errors
/// If the output cannot be written.
pub(crate) fn write(file: &Path, contents: &(impl AsRef<[u8]> + ?Sized)) -> Result<(), Issues> {
    let bytes = contents.as_ref();
    let result = resolve_destination(file).and_then(|destination| match destination {
        Destination::Standard(stream) => stream.as_file().write_all(bytes),
        Destination::Stream => File::options().append(true).open(file)?.write_all(bytes),
        Destination::File(path) => replace_file(&path, bytes),
    });
    result.map_err(|cause| file_error(file, format!("cannot write this file: {cause}")))
}

enum Destination {
    /// The file that standard output or standard error is redirected to.
    Standard(Handle),
    /// A pipe, a device or an open file descriptor.
    Stream,
    /// A regular or new file, with symbolic links resolved.
    File(PathBuf),
}

fn resolve_destination(file: &Path) -> io::Result<Destination> {
    if fs::metadata(file).is_ok_and(|metadata| !metadata.is_file()) {
        return Ok(Destination::Stream);
    }
    let file_id = file_identity(file);
    let mut std_streams = [Handle::stdout(), Handle::stderr()].into_iter().flatten();
    if let Some(stream) = std_streams.find(|stream| Some(stream) == file_id.as_ref()) {
        return Ok(Destination::Standard(stream));
    }
    // `canonicalize` alone fails on a link whose target does not exist yet.
    let mut path = std::path::absolute(file)?;
    for _ in 0..MAX_SYMLINKS {
        let (folder, name) = path.parent().zip(path.file_name()).ok_or(ErrorKind::NotFound)?;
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

/// Returns a handle that identifies a regular file regardless of its path. Returns `None` for other file types, because opening a named pipe would
/// block.
fn file_identity(file: &Path) -> Option<Handle> {
    file.is_file().then(|| Handle::from_path(file).ok())?
}

fn replace_file(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // Open the file for writing first, to reject a read-only file that a rename would replace.
    let old_metadata = match File::options().write(true).open(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        opened => Some(opened?.metadata()?),
    };
    match write_and_rename(path, bytes, old_metadata.as_ref()) {
        // A file in a read-only folder, or mounted into a container, can only be written in place.
        Err(error)
            if old_metadata.is_some()
                && matches!(
                    error.kind(),
                    ErrorKind::PermissionDenied
                        | ErrorKind::ReadOnlyFilesystem
                        | ErrorKind::ResourceBusy
                ) =>
        {
            output::print_note(&format!(
                "{} cannot be replaced ({}), so it is overwritten in place. A failed write leaves it incomplete.",
                path.display(),
                error.kind()
            ));
            fs::write(path, bytes)
        }
        result => result,
    }
}

fn write_and_rename(path: &Path, bytes: &[u8], old_metadata: Option<&Metadata>) -> io::Result<()> {
    let folder = path.parent().ok_or(ErrorKind::NotFound)?;
    // `create_new` gives the usual permissions of a new file, whereas `tempfile` restricts them by default.
    let temp_file = tempfile::Builder::new()
        .prefix(".netsplit-")
        .make_in(folder, |path| File::create_new(path))?;
    let mut file = temp_file.as_file();
    if let Some(metadata) = old_metadata {
        #[cfg(unix)]
        {
            use std::os::unix::fs::{MetadataExt, fchown};
            // Ignore failures: only root may change the owner, and only a group's member may assign that group.
            let _ = fchown(file, None, Some(metadata.gid()));
            let _ = fchown(file, Some(metadata.uid()), None);
        }
        file.set_permissions(metadata.permissions())?;
    }
    file.write_all(bytes)?;
    file.sync_all()?;
    temp_file.persist(path)?;
    Ok(())
}

fn file_error(file: &Path, problem: String) -> Issues {
    let path = file.display().to_string();
    Issue::new(path, problem).into()
}
