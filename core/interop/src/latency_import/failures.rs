//! Finds the failed requests in measurements, because the time to refuse or abandon a request is no service time.
//!
//! A reader of single requests leaves the failures out. Percentiles cannot be separated, so those that include many failures are refused.

use std::collections::BTreeSet;

use netsplit_base::params::join_names;
use netsplit_base::unit::Unit;
use netsplit_formats::input::{InputError, ambiguous};
use serde_json::{Map, Value as Json};

use super::fit::ExtractedLatencies;
use super::fortio;
use super::percentiles::Series;

/// The largest ratio of failures that percentiles may include. It shifts each percentile by at most one rank in a hundred.
const MAX_FAILURE_RATIO: f64 = 0.01;

/// The names, in [`letters`], of the fields that count a series' requests, count its failures, and give their percentage.
#[rustfmt::skip]
const COUNT_NAMES: [&[&str]; 3] = [
    &["requestcount", "totalrequestcount", "requests", "reqs", "samplecount", "samples", "count", "total"],
    &["failurecount", "totalfailurecount", "failures", "fails", "failed", "errorcount", "errors", "ko"],
    &["error%", "errors%", "failed%", "failure%", "ko%", "%ko", "errorrate", "errorrate%", "failurerate", "failurerate%"],
];

/// A name in lower case, without spaces and punctuation.
fn letters(name: &str) -> String {
    name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '%', "").to_ascii_lowercase()
}

/// The number that a text starts with.
fn leading_number(text: &str) -> Option<f64> {
    text.trim_start().split(|c: char| !c.is_ascii_digit() && c != '.').next()?.parse().ok()
}

/// A count in a table. Counts are whole, so any separator before three digits groups thousands.
fn parse_count(cell: &str) -> f64 {
    let groups: Vec<_> = cell.split([',', '.', '\'', ' ', '\u{a0}', '\u{202f}']).collect();
    let is_group = |group: &&str| group.len() == 3 && group.parse::<u16>().is_ok();
    let text =
        if groups[1..].iter().all(is_group) { groups.concat() } else { cell.replace(',', ".") };
    text.parse().ok().or_else(|| leading_number(&text)).unwrap_or_default()
}

/// A field of a request that tells whether it failed. A tool's own verdict outranks the status.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum OutcomeField {
    Success,
    /// The HTTP status that a load generator reports, which is 0 if there was no response.
    HttpStatus,
    /// A status of unknown origin. 0 may be an exit code or gRPC's OK, but curl writes 000 if there was no response.
    Status,
}

impl OutcomeField {
    pub(super) fn named(name: &str) -> Option<Self> {
        match letters(name).as_str() {
            "success" | "ok" | "expectedresponse" => Some(Self::Success),
            "status"
            | "statuscode"
            | "code"
            | "responsecode"
            | "httpstatus"
            | "httpcode"
            | "httpstatuscode"
            | "httpresponsestatuscode" => Some(Self::Status),
            _ => None,
        }
    }

    pub(super) fn is_failure(self, text: &str) -> bool {
        let text = text.trim().to_ascii_lowercase();
        match (self, text.parse::<f64>()) {
            (Self::Success, _) => ["false", "no", "0"].contains(&text.as_str()),
            (Self::HttpStatus, Ok(0.0)) => true,
            (_, Ok(status)) => status < 0.0 || text == "000" || (400.0..600.0).contains(&status),
            (_, Err(_)) => ["4xx", "5xx", "ko", "error", "fail", "failed", "failure", "timeout"]
                .contains(&text.as_str()),
        }
    }
}

/// True for the JSON record of a failed request. vegeta states an error, and k6 keeps the outcome among the tags.
pub(super) fn is_failed_record(record: &Json) -> bool {
    let objects = [record, &record["data"]["tags"]].into_iter().filter_map(Json::as_object);
    let fields =
        objects.flatten().filter_map(|(key, value)| Some((OutcomeField::named(key)?, value)));
    let outcome = fields.min_by_key(|(field, _)| *field);
    record["error"].as_str().is_some_and(|error| !error.is_empty())
        || outcome
            .is_some_and(|(field, value)| field.is_failure(value.to_string().trim_matches('"')))
}

/// The failed requests among those that a series measures.
#[derive(Clone, Default)]
pub(super) struct Failures {
    failed: f64,
    total: f64,
    statuses: BTreeSet<String>,
}

impl Failures {
    fn new(failed: f64, total: f64) -> Self {
        Self { failed, total, statuses: BTreeSet::new() }
    }

    pub(super) fn of_counts(failed: &str, total: &str) -> Self {
        let [failed, total] = [failed, total].map(|text| leading_number(text).unwrap_or_default());
        Self::new(failed, total)
    }

    /// Reads the counts or the percentage among the named cells of a row.
    pub(super) fn of_fields(fields: &[(&str, &str)]) -> Self {
        let [total, failed, percent] = COUNT_NAMES.map(|names| {
            fields.iter().find(|(name, _)| names.contains(&letters(name).as_str())).map(|it| it.1)
        });
        match (percent.or(failed.filter(|text| text.ends_with('%'))), failed.zip(total)) {
            (Some(percent), _) => Self::of_counts(&percent.replace(',', "."), "100"),
            (None, Some((failed, total))) => Self::new(parse_count(failed), parse_count(total)),
            (None, None) => Self::default(),
        }
    }

    pub(super) fn of_object(object: &Map<String, Json>) -> Self {
        let numbers = object.iter().filter(|(_, value)| value.is_number());
        let texts: Vec<_> = numbers.map(|(key, value)| (key, value.to_string())).collect();
        Self::of_fields(
            &texts.iter().map(|(key, text)| (key.as_str(), text.as_str())).collect::<Vec<_>>(),
        )
    }

    /// Counts the responses with an HTTP status. Other statuses are those of ghz, whose percentiles leave failures out.
    fn add_status(&mut self, status: &str, count: Option<f64>) {
        let status = status.trim();
        if let (Ok(_), Some(count)) = (status.parse::<i16>(), count) {
            self.total += count;
            if OutcomeField::HttpStatus.is_failure(status) && count > 0.0 {
                self.failed += count;
                self.statuses.insert(status.to_owned());
            }
        }
    }

    fn ratio(&self) -> f64 {
        if self.total > 0.0 { self.failed / self.total } else { 0.0 }
    }
}

/// The failures of each run in the trimmed lines of a text report. No two tools share a line's wording.
pub(super) fn in_text_report(lines: &[&str]) -> Vec<Failures> {
    let mut runs = Vec::new();
    for line in lines {
        runs.extend(start_of_run(line));
        let Some(run) = runs.last_mut() else {
            continue;
        };
        let bracketed = line.strip_prefix('[').filter(|_| line.ends_with("responses"));
        if let Some((status, count)) = bracketed.and_then(|rest| rest.split_once(']')) {
            run.add_status(status, leading_number(count));
        } else if let Some((status, count)) =
            line.strip_prefix("Code ").and_then(|it| it.split_once(':'))
        {
            run.add_status(status, leading_number(count));
        } else if let Some((_, count)) =
            line.strip_prefix("Non-2xx").and_then(|it| it.split_once(':'))
        {
            run.failed = leading_number(count).unwrap_or_default();
        }
    }
    runs
}

/// The counts so far, if the line is the first that a tool prints about the outcomes of a run.
fn start_of_run(line: &str) -> Option<Failures> {
    if line == "Status code distribution:" || fortio::is_marker(line) {
        Some(Failures::default())
    } else if let Some(total) = line.strip_prefix("Complete requests:") {
        Some(Failures::of_counts("0", total))
    } else if line.contains(" requests in ") && line.ends_with(" read") {
        // autocannon abbreviates this count, and has a line of its own.
        let total = line.split(' ').next()?.parse().ok()?;
        Some(Failures::new(0.0, total))
    } else if let Some((successes, rest)) = line.split_once(" 2xx responses, ") {
        let failed = leading_number(rest)?;
        Some(Failures::new(failed, failed + leading_number(successes)?))
    } else if let Some((_, pairs)) = line.split_once("[code:count]") {
        let mut run = Failures::default();
        for (status, count) in pairs.split_whitespace().filter_map(|pair| pair.split_once(':')) {
            run.add_status(status, leading_number(count));
        }
        Some(run)
    } else {
        let (_, rest) = line.split_once("http_req_failed.")?;
        Some(Failures::of_counts(rest.split_once(':')?.1, "100"))
    }
}

/// The failures that the JSON summary of k6, autocannon, vegeta, oha, Fortio or Artillery states.
pub(super) fn in_json_report(document: &Json) -> Option<Failures> {
    let k6 = &document["metrics"]["http_req_failed"];
    if let Some(ratio) = k6["value"].as_f64().or(k6["values"]["rate"].as_f64()) {
        return Some(Failures::new(ratio, 1.0));
    }
    if let Some((failed, successes)) = document["non2xx"].as_f64().zip(document["2xx"].as_f64()) {
        return Some(Failures::new(failed, failed + successes));
    }
    let maps = ["status_codes", "statusCodeDistribution", "RetCodes"].map(|key| &document[key]);
    let mut maps = maps.into_iter().chain([&document["aggregate"]["counters"]]);
    let mut failures = Failures::default();
    for (status, count) in maps.find_map(Json::as_object)? {
        failures.add_status(status.trim_start_matches("http.codes."), count.as_f64());
    }
    Some(failures)
}

/// True for a series that holds only the requests with one outcome.
fn has_one_outcome(series: &Series) -> bool {
    let name = series.name.to_ascii_lowercase();
    ["expected_response", "status:", "successful", "error", "2xx"]
        .iter()
        .any(|it| name.contains(it))
}

/// Gives each series the failures of its run, or those of the worst run if the runs and the series do not pair up.
pub(super) fn assign(runs: &[Failures], all_series: &mut [Series]) {
    let worst = runs.iter().max_by(|left, right| left.ratio().total_cmp(&right.ratio()));
    let is_paired = runs.len() == all_series.len();
    for (index, series) in all_series.iter_mut().enumerate() {
        let run = if is_paired { runs.get(index) } else { worst };
        if let Some(run) = run.filter(|_| !has_one_outcome(series)) {
            series.failures = run.clone();
        }
    }
}

/// Refuses a series with too many failures, and mentions a few in the summary.
pub(super) fn check(
    series: &Series,
    all_series: &[Series],
    extracted: &mut ExtractedLatencies,
) -> Result<(), InputError> {
    let Failures { statuses, .. } = &series.failures;
    let ratio = series.failures.ratio();
    let percent = Unit::Share.print(ratio);
    if ratio <= MAX_FAILURE_RATIO {
        if ratio > 0.0 {
            extracted.count_summary += &[", which include ", &percent, " failed requests"].concat();
        }
        return Ok(());
    }
    let statuses = match join_names(statuses.iter().map(String::as_str)) {
        names if names.is_empty() => names,
        names => format!(" (status {names})"),
    };
    let problem = format!(
        "expected the latencies of successful requests, found percentiles in which {percent} of the requests failed{statuses}; repeat the test at a load that the service can handle, or import one row per request"
    );
    let is_alternative = |other: &&Series| {
        let name = other.name.to_ascii_lowercase();
        ["expected_response:true", "status:2", "percentilessuccessful", "2xx"]
            .iter()
            .any(|it| name.contains(it))
    };
    let names: Vec<_> =
        all_series.iter().filter(is_alternative).map(|it| it.name.clone()).collect();
    Err(if names.is_empty() { problem.into() } else { ambiguous(problem, "series", names) })
}

#[cfg(test)]
mod tests {
    use crate::latency_import::{LatencyImport, LatencyOptions, read};

    fn import(text: &str, series: Option<&str>) -> Result<LatencyImport, String> {
        let options =
            LatencyOptions { series: series.map(str::to_owned), ..LatencyOptions::default() };
        read(text.as_bytes(), &options).map_err(|error| error.to_string())
    }

    const K6: &str = "http_req_duration..: min=1ms med=4ms p(90)=60ms\n{ expected_response:true }...: min=9ms med=50ms p(90)=70ms\nhttp_req_failed....: BAD% 1 out of 2";

    /// Reports in which `BAD` of 100 requests fail, and `GOOD` succeed.
    const REPORTS: [&str; 13] = [
        K6,
        "Latency distribution:\n50% in 0.004 secs\n90% in 0.6 secs\nStatus code distribution:\n[200]\tGOOD responses\n[429]\tBAD responses",
        "Thread Stats Avg Stdev\nLatency Distribution\n50% 4ms\n90% 60ms\n100 requests in 9s, 1MB read\nNon-2xx or 3xx responses: BAD",
        "Complete requests: 100\nNon-2xx responses: BAD\nPercentage of the requests served within a certain time (ms)\n50% 4\n90% 60",
        "Latencies [mean, 50, 95] 9ms, 4ms, 60ms\nStatus Codes [code:count] 0:BAD 200:GOOD",
        "| Stat | 2.5% | 50% |\n| Latency | 1 ms | 4 ms |\nGOOD 2xx responses, BAD non 2xx responses\n100 requests in 9s, 1 MB read",
        "Aggregated Function Time : count 100 avg 0.01 min 0.001 max 0.1 sum 1\n# target 50% 0.004\nCode 200 : GOOD (1 %)\nCode 503 : BAD (1 %)",
        "Type Name # reqs # fails | Avg Min Max Med | req/s\nAggregated 100 BAD(1.00%) | 25 2 90 4 | 1.0\nType Name 50% 99% # reqs\nAggregated 4 60 100",
        "Name,Request Count,Failure Count,50%,99%\nAggregated,100,BAD,4,60",
        "Label,# Samples,Median,90% Line,Error %\nTOTAL,100,4,60,BAD.00%",
        r#"{"latencies": {"50th": 4000000, "95th": 60000000}, "status_codes": {"200": GOOD, "500": BAD}}"#,
        r#"{"latencyPercentiles": {"p50": 0.004, "p90": 0.06}, "statusCodeDistribution": {"200": GOOD, "429": BAD}}"#,
        r#"{"latency": {"p50": 4, "p90": 60}, "2xx": GOOD, "non2xx": BAD}"#,
    ];

    #[test]
    fn percentiles_that_include_many_failures_are_refused() {
        for report in REPORTS {
            let with = |bad: u32| {
                report.replace("BAD", &bad.to_string()).replace("GOOD", &(100 - bad).to_string())
            };
            let problem = import(&with(80), None).expect_err(report);
            assert!(
                problem.contains("% of the requests failed") && problem.contains("80"),
                "{problem}"
            );
            assert!(import(&with(1), None).expect(report).summary.contains("failed requests"));
            assert!(!import(&with(0), None).expect(report).summary.contains("failed"));
        }
    }

    #[test]
    fn a_count_may_have_separators_or_an_exponent() {
        for cell in ["12000", "12,000", "12.000", "12 000", "1.2E+04", "12000.0"] {
            assert_eq!(super::parse_count(cell), 12_000.0, "{cell}");
        }
    }

    #[test]
    fn the_series_of_the_successful_requests_is_offered() {
        let report = K6.replace("BAD", "80");
        let series = "{ expected_response:true }";
        assert!(import(&report, None).unwrap_err().contains(series));
        assert!(import(&report, Some(series)).is_ok());
    }

    #[test]
    fn single_failed_requests_are_left_out() {
        for text in [
            "latency,status\n1,429\n50,200\n70,200",
            "timeStamp,elapsed,responseCode,success\n1,1,200,false\n2,50,404,true\n3,70,200,true",
            "{\"latency\":1,\"code\":503}\n{\"latency\":50,\"code\":200}\n{\"latency\":70,\"code\":200}",
            r#"<testResults><sample t="1" s="false"/><sample t="50" s="true"/><sample t="70"/></testResults>"#,
        ] {
            let reading = import(text, None).expect(text);
            assert_eq!(reading.measured.points[0].1.as_millis(), 50.0, "{text}");
            assert!(reading.summary.contains("1 failed request left out"), "{}", reading.summary);
        }
        let only_failures = "latency,status\n1,429\n2,429";
        assert!(import(only_failures, None).unwrap_err().contains("2 failed requests"));
        assert!(import(only_failures, Some("status=429")).is_ok());
    }

    #[test]
    fn prometheus_series_of_failures_are_left_out() {
        let series = |code: u32, fast: u32| {
            let bucket = |(bound, count)| {
                format!("time_seconds_bucket{{code=\"{code}\",le=\"{bound}\"}} {count}\n")
            };
            [("0.01", fast), ("0.1", 10), ("+Inf", 10)].map(bucket).concat()
        };
        let reading = import(&(series(200, 0) + &series(429, 10)), None).unwrap();
        assert_eq!(reading.measured.points, import(&series(200, 0), None).unwrap().measured.points);
        assert!(reading.summary.contains("failed requests"));
    }
}
