//! JSON lines over TCP on loopback. Each node listens on a free port, and publishes it in a file in a shared folder.

use serde::{Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::time::Duration;
use std::{fs, thread};

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The connection on which a request arrived. The protocol state machines use the connection as the request's identifier.
#[derive(Clone)]
pub(crate) struct Caller(Arc<TcpStream>);

impl Caller {
    /// Sends a reply, unless the caller has hung up.
    pub(crate) fn reply(&self, reply: &impl Serialize) {
        let _ = write(&self.0, reply);
    }
}

/// Outbound connections, by node.
#[derive(Default)]
pub(crate) struct Peers(BTreeMap<u32, TcpStream>);

impl Peers {
    /// Sends a message, or drops it if the peer is down. The protocols tolerate lost messages.
    pub(crate) fn send(&mut self, folder: &Path, to: u32, message: &impl Serialize) {
        if let Ok(stream) = self.0.remove(&to).map_or_else(|| connect(folder, to), Ok)
            && write(&stream, message).is_ok()
        {
            self.0.insert(to, stream);
        }
    }
}

pub(crate) fn port_file(folder: &Path, node: u32) -> PathBuf {
    folder.join(format!("{node}.port"))
}

/// Accepts connections in the background, and returns the queue of their messages.
pub(crate) fn listen<M>(folder: &Path, node_id: u32) -> io::Result<mpsc::Receiver<(M, Caller)>>
where
    M: DeserializeOwned + Send + 'static,
{
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let temp_path = port_file(folder, node_id).with_extension("tmp");
    fs::write(&temp_path, listener.local_addr()?.port().to_string())?;
    fs::rename(temp_path, port_file(folder, node_id))?;
    let (sender, inbox) = mpsc::channel();
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let sender = sender.clone();
            let caller = Caller(Arc::new(stream));
            thread::spawn(move || {
                let mut reader = BufReader::new(&*caller.0);
                while let Ok(message) = read(&mut reader) {
                    let _ = sender.send((message, caller.clone()));
                }
            });
        }
    });
    Ok(inbox)
}

/// Sends a request and waits for its reply.
pub(crate) fn call<R: DeserializeOwned>(
    folder: &Path,
    to: u32,
    request: &impl Serialize,
) -> io::Result<R> {
    let stream = connect(folder, to)?;
    write(&stream, request)?;
    read(&mut BufReader::new(stream))
}

/// Repeats an attempt until it returns a value. The time limit only turns a hang into an error, so it is generous.
#[expect(clippy::disallowed_types, reason = "a real driver needs a real clock")]
pub(crate) fn poll<T>(goal: &str, mut attempt: impl FnMut() -> Option<T>) -> io::Result<T> {
    let start = std::time::Instant::now();
    loop {
        if let Some(value) = attempt() {
            return Ok(value);
        }
        if start.elapsed() > Duration::from_secs(300) {
            return Err(io::Error::other(format!("timed out waiting for {goal}")));
        }
        thread::sleep(POLL_INTERVAL);
    }
}

fn connect(folder: &Path, to: u32) -> io::Result<TcpStream> {
    let port = fs::read_to_string(port_file(folder, to))?;
    let stream =
        TcpStream::connect((Ipv4Addr::LOCALHOST, port.parse().map_err(io::Error::other)?))?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(Duration::from_secs(30)))?;
    stream.set_write_timeout(Some(Duration::from_secs(1)))?;
    Ok(stream)
}

fn write(mut stream: &TcpStream, message: &impl Serialize) -> io::Result<()> {
    stream.write_all((serde_json::to_string(message)? + "\n").as_bytes())
}

fn read<M: DeserializeOwned>(reader: &mut impl BufRead) -> io::Result<M> {
    let mut line = String::new();
    reader.read_line(&mut line)?;
    Ok(serde_json::from_str(&line)?)
}
