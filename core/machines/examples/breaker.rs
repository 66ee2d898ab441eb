//! Retries and a circuit breaker around HTTP calls to a server on loopback, which fails its first five requests.
//!
//! The breaker opens, survives an abandoned probe and two failed ones, and closes once the server has recovered.
//!
//! Run it with `cargo run -p netsplit-machines --example breaker`.

#![expect(clippy::disallowed_types, reason = "a real driver needs a real clock")]

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::resilience::{
    BreakerSettings, CallKind, CircuitBreaker, Failure, Method, Retry, State, TripCondition,
    first_illegal,
};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

type Result<T = (), E = Box<dyn std::error::Error>> = std::result::Result<T, E>;

const CALL_TIMEOUT: Duration = Duration::from_millis(800);
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
const OPEN_DURATION: Duration = Duration::from_millis(200);
const FAILING_REQUESTS: usize = 5;
const GET: CallKind = CallKind { method: Method::Get, keyed: false };

struct Client {
    server: SocketAddr,
    origin: std::time::Instant,
    breaker: CircuitBreaker,
    retry: Retry,
}

impl Client {
    fn now(&self) -> Instant {
        self.origin.elapsed().into()
    }

    /// Makes a call with retries. Each attempt needs a permit, so an open breaker also stops the retries.
    fn call(&mut self) -> Result {
        let rng = Rng::new(Seed(fastrand::u64(..)));
        let mut attempt = 0;
        let mut delay = Span::ZERO;
        loop {
            let permit = self.breaker.allow(self.now())?;
            let Err(failure) = get(self.server) else {
                self.breaker.success(self.now(), permit);
                return Ok(());
            };
            self.breaker.failure(self.now(), permit);
            attempt += 1;
            println!("  attempt {attempt}: {failure}");
            let jitter = |attempt: u32| {
                let key = DrawKey::ordinal(attempt.into());
                rng.draw(Entity::named("client"), Purpose::Jitter, key)
            };
            delay = self.retry.next(attempt, delay, failure, GET, jitter).ok_or(failure)?;
            thread::sleep(delay.into());
        }
    }
}

fn get(server: SocketAddr) -> Result<(), Failure> {
    let mut stream = TcpStream::connect_timeout(&server, CALL_TIMEOUT).or(Err(Failure::Refused))?;
    let response = stream
        .set_read_timeout(Some(CALL_TIMEOUT))
        .and_then(|()| stream.write_all(b"GET / HTTP/1.0\r\n\r\n"))
        .and_then(|()| io::read_to_string(stream));
    match response {
        Ok(response) if response.starts_with("HTTP/1.0 200") => Ok(()),
        Ok(_) => Err(Failure::Unavailable),
        Err(_) => Err(Failure::Timeout),
    }
}

fn start_server() -> io::Result<SocketAddr> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = listener.local_addr()?;
    thread::spawn(move || {
        for (request_index, mut stream) in listener.incoming().flatten().enumerate() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            lines.take_while(|line| !line.is_empty()).for_each(drop);
            let status =
                if request_index < FAILING_REQUESTS { "503 Service Unavailable" } else { "200 OK" };
            let _ = write!(stream, "HTTP/1.0 {status}\r\n\r\n");
        }
    });
    Ok(address)
}

fn main() -> Result {
    let settings = BreakerSettings {
        trip: TripCondition::consecutive(3),
        open_for: OPEN_DURATION.into(),
        ..BreakerSettings::default()
    };
    let breaker = CircuitBreaker::new(settings, Instant::ZERO);
    let mut client = Client {
        server: start_server()?,
        origin: std::time::Instant::now(),
        breaker: breaker.with_probe_timeout(PROBE_TIMEOUT.into()),
        retry: Retry::default(),
    };

    assert!(client.call().is_err());
    assert_eq!(client.breaker.window().failures, 3);
    println!("three failed attempts opened the breaker");

    thread::sleep(OPEN_DURATION);
    let now = client.now();
    let _abandoned_permit = client.breaker.allow(now)?;
    assert!(client.breaker.allow(now).is_err());
    println!("a probe was abandoned, as in a cancelled task");

    for _ in 0..1_000 {
        thread::sleep(OPEN_DURATION);
        match client.call() {
            Ok(()) if client.breaker.state(client.now()) == State::Closed => break,
            Ok(()) => println!("a probe succeeded too late"),
            Err(error) => println!("{error}"),
        }
    }
    assert_eq!(client.breaker.state(client.now()), State::Closed);
    println!("a successful probe closed the breaker");

    let transitions = client.breaker.take_transitions();
    assert_eq!(first_illegal(&transitions, settings.open_for), None);
    // On a slow machine, timeouts may open the breaker more often, so this is only a lower bound.
    let openings = transitions.iter().filter(|change| change.to == State::Open);
    assert!(openings.count() >= 4, "{transitions:?}");
    Ok(())
}

#[test]
fn end_to_end() -> Result {
    main()
}
