//! Downloads a tool's official binaries, verifies their pinned checksum and unpacks them.

use crate::run::{command, stdout_of, succeeds_within};
use sha2::{Digest, Sha256};
use std::env::consts::{ARCH, OS};
use std::fs;
use std::path::Path;
use std::time::Duration;

/// Timeout of a download: long enough for 15 MB over a slow line.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(120);

/// The prebuilt binaries of one version of a tool.
pub(super) struct Release {
    /// The URL prefix of the archives, before the platform name.
    pub(super) url_prefix: &'static str,
    /// The number of leading path components to strip when unpacking.
    pub(super) strip_components: u8,
    /// The platform name and hexadecimal SHA-256 checksum of each archive.
    pub(super) archives: &'static [(&'static str, &'static str)],
}

impl Release {
    /// Installs the binaries into a folder. Returns false and leaves nothing behind if this platform has none, the download or
    /// the checksum fails, or `program` does not run.
    pub(super) fn install(&self, folder: &Path, program: &str) -> bool {
        let is_for_host = |(platform, _): &&(&str, &str)| is_host_platform(platform);
        let Some((platform, digest)) = self.archives.iter().find(is_for_host) else {
            return false;
        };
        let url = format!("{}{platform}.tar.gz", self.url_prefix);
        let is_installed =
            self.download_and_unpack(&url, digest, folder) && can_run(&folder.join(program));
        if !is_installed {
            // A partial install would be mistaken for a complete tool.
            let _ = fs::remove_dir_all(folder);
        }
        is_installed
    }

    fn download_and_unpack(&self, url: &str, digest: &str, folder: &Path) -> bool {
        let file = folder.join("archive.tar.gz");
        if fs::create_dir_all(folder).is_err() || !download(url, &file) {
            return false;
        }
        let actual_digest = fs::read(&file).map_or_else(|_| String::new(), |bytes| sha256(&bytes));
        if actual_digest != digest {
            println!("{url} has the digest {actual_digest} instead of {digest}, and is not used");
            return false;
        }
        let mut tar = command("tar", ["-xzf"]);
        tar.arg(&file).arg("-C").arg(folder);
        tar.arg(format!("--strip-components={}", self.strip_components));
        succeeds_within(&mut tar, DOWNLOAD_TIMEOUT) && fs::remove_file(file).is_ok()
    }
}

/// True if a target triple, such as `aarch64-apple-darwin`, matches this machine.
fn is_host_platform(platform: &str) -> bool {
    platform.starts_with(ARCH) && platform.contains(target_os_name())
}

/// This operating system's name in a target triple.
fn target_os_name() -> &'static str {
    match OS {
        "macos" => "darwin",
        other => other,
    }
}

fn can_run(program: &Path) -> bool {
    let mut version_command = command(&program.to_string_lossy(), ["--version"]);
    // Trunk does not start if `NO_COLOR` has a value that it does not know.
    stdout_of(version_command.env_remove("NO_COLOR")).is_some()
}

fn download(url: &str, file: &Path) -> bool {
    let mut curl = command("curl", ["--fail", "--silent", "--location"]);
    // Fail quickly if a firewall drops the connection.
    curl.args(["--connect-timeout", "5", "--output"]);
    succeeds_within(curl.arg(file).arg(url), DOWNLOAD_TIMEOUT)
}

/// The checksum in hexadecimal.
pub(super) fn sha256(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat()
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;
    use std::path::PathBuf;
    use std::thread;

    /// Creates an empty temporary folder for a test.
    fn create_scratch_folder(name: &str) -> PathBuf {
        let folder = std::env::temp_dir().join(format!("netsplit-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).expect("there is room for temporary files");
        folder
    }

    /// An archive that holds the program `greet` in one folder.
    fn build_archive(name: &str, script: &str) -> Vec<u8> {
        let folder = create_scratch_folder(name);
        let tool = folder.join("greet-1");
        let archive = folder.join("greet.tar.gz");
        fs::create_dir(&tool).expect("the folder is empty");
        fs::write(tool.join("greet"), script).expect("the folder is there");
        succeeds_within(command("chmod", ["+x"]).arg(tool.join("greet")), DOWNLOAD_TIMEOUT);
        let mut tar = command("tar", ["-czf"]);
        tar.arg(&archive).arg("-C").arg(&folder).arg("greet-1");
        assert!(succeeds_within(&mut tar, DOWNLOAD_TIMEOUT));
        let bytes = fs::read(archive).expect("tar has written it");
        fs::remove_dir_all(folder).expect("it is ours");
        bytes
    }

    /// Serves one file for one download. Returns the address of its folder.
    fn serve_once(file: Vec<u8>) -> &'static str {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let port = listener.local_addr().expect("it is bound").port();
        thread::spawn(move || {
            let (mut stream, _) = listener.accept()?;
            let request = BufReader::new(&stream).lines();
            // An empty line ends the request headers.
            let _ = request.map_while(Result::ok).find(String::is_empty);
            write!(
                stream,
                "HTTP/1.1 200 OK\r\nContent-Length: {}\r\nConnection: close\r\n\r\n",
                file.len()
            )?;
            stream.write_all(&file)
        });
        format!("http://127.0.0.1:{port}/greet-").leak()
    }

    fn release(address: &'static str, digest: String) -> Release {
        let platform: &str = format!("{ARCH}-{}", target_os_name()).leak();
        Release {
            url_prefix: address,
            strip_components: 1,
            archives: vec![(platform, &*digest.leak())].leak(),
        }
    }

    #[test]
    fn a_prebuilt_binary_is_installed() {
        let archive = build_archive("greets", "#!/bin/sh\necho greet 1\n");
        let digest = sha256(&archive);
        let folder = create_scratch_folder("installed");
        assert!(release(serve_once(archive), digest).install(&folder, "greet"));
        let names: Vec<_> = fs::read_dir(&folder)
            .expect("it is there")
            .flatten()
            .map(|file| file.file_name())
            .collect();
        assert_eq!(names, ["greet"]);
        fs::remove_dir_all(folder).expect("it is ours");
    }

    #[test]
    fn a_checksum_mismatch_is_rejected() {
        let folder = create_scratch_folder("other");
        let digest = sha256(b"another file");
        assert!(
            !release(serve_once(build_archive("is-silent", "#!/bin/sh\n")), digest)
                .install(&folder, "greet")
        );
        assert!(!folder.exists());
    }

    #[test]
    fn a_program_that_does_not_run_here_is_not_kept() {
        let archive = build_archive("fails", "#!/bin/sh\nexit 1\n");
        let digest = sha256(&archive);
        let folder = create_scratch_folder("broken");
        assert!(!release(serve_once(archive), digest).install(&folder, "greet"));
        assert!(!folder.exists());
    }

    #[test]
    fn without_a_network_nothing_is_installed() {
        let folder = create_scratch_folder("nothing");
        let closed_address = release("http://127.0.0.1:1/greet-", sha256(b""));
        assert!(!closed_address.install(&folder, "greet"));
        assert!(!folder.exists());
    }
}
