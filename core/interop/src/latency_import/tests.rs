//! Tests each latency format against independently derived results, and checks the errors for invalid input.

use std::fmt::Write as _;
use std::io::{self, BufReader, Read};

use super::*;

/// Parses options written as `column=a unit=1s series=b`.
fn parse_options(text: &str) -> LatencyOptions {
    let mut options = LatencyOptions::default();
    for (key, value) in text.split(' ').filter_map(|option| option.split_once('=')) {
        match key {
            "column" => options.column = Some(value.to_owned()),
            "unit" => options.unit = Some(value.parse().unwrap()),
            _ => options.series = Some(value.to_owned()),
        }
    }
    options
}

fn import_ok(text: &str, flags: &str) -> LatencyImport {
    read(text.as_bytes(), &parse_options(flags))
        .unwrap_or_else(|refusal| panic!("{text}: {refusal}"))
}

/// Imports the text and formats its points as `percent=latency`.
fn imported_points(text: &str, flags: &str) -> String {
    let points = import_ok(text, flags).measured.points.into_iter();
    let points =
        points.map(|(probability, span)| format!("{}={span}", (probability * 1e6).round() / 1e4));
    points.collect::<Vec<_>>().join(" ")
}

fn import_error(text: &str, flags: &str) -> InputError {
    read(text.as_bytes(), &parse_options(flags)).expect_err(text)
}

#[test]
fn tables_of_samples_are_read_in_any_dialect() {
    for text in [
        "20\n1500\n12.5\n",
        "20, 1500, 12.5",
        "20ms 1.5s 12500us",
        "20 ms\n1.5 s\n12.5 ms",
        "latency\r\n20\r\n\r\n1500\r\n12.5\r\n",
        "Dauer (ms)\n20,0\n1.500,0\n12,5\n",
        "id,latency_ms\n1,20\n2,\"1,500\"\n3,12.5\nTotal,1532.5\n",
        "Run of May, 2024\n\nid;Response Time [s];bytes\n1;0,02;7\n2;1,5;7\n3;0,0125;7\n",
        "path\tduration\n\tus\n/a\t20000\n/b\t1 500 000\n/a\t12500\n",
        "| path | rtt |\n|---|---|\n| /a | 20 |\n| /b | 1500 |\n| /c | 12.5 |\n",
        "# id  latency (ms)\n1     20\n2     1500\n3     12.5\n",
        "elapsed\n00:00:00.0200\n00:00:01.5000\n00:00:00.0125\n",
        "[20, 1500, 12.5]",
        r#"{"latencies_s": [0.02, 1.5, 0.0125]}"#,
        "{\"id\":1,\"tookMs\":20}\n{\"id\":2,\"tookMs\":1500}\n{\"id\":3,\"tookMs\":12.5}\n",
    ] {
        assert_eq!(imported_points(text, ""), "0=12.5ms 50=20ms 100=1.5s", "{text}");
    }
}

const JMETER: &str = "timeStamp,elapsed,label,responseCode,Latency
1700000000000,30,\"a, b\",200,3\n1700000000001,10,c,200,1\n1700000000002,20,c,200,2\n";

#[test]
fn results_of_load_generators_are_read_in_their_own_unit() {
    for text in [
        JMETER,
        r#"<testResults><sample t="30" lb="a"><httpSample t="1"/></sample><httpSample t="10" lt="5"/><httpSample t="20"/></testResults>"#,
        "1700000000000,30,a,200,OK,t,text,true\n1700000000001,10,a,200,OK,t,text,true\n1700000000002,20,a,200,OK,t,text,true",
        "starttime\tseconds\tctime\tdtime\tttime\twait\nMon\t1\t1\t29\t30\t5\nMon\t1\t1\t9\t10\t5\nMon\t1\t1\t19\t20\t5",
        "response-time,DNS+dialup,Response-delay\n0.0300,0,0.001\n0.0100,0,0.001\n0.0200,0,0.001",
        "metric_name,timestamp,metric_value\nvus,1,9\nhttp_req_duration,1,30\nhttp_req_duration,1,10\nhttp_req_duration,1,20",
        "1700000000000000000,200,30000000,0,2,\n1700000000000000001,200,10000000,0,2,\n1700000000000000002,200,20000000,0,2,",
        r#"{"code":200,"latency":30000000,"bytes_in":2}
           {"code":200,"latency":10000000,"bytes_in":2}
           {"code":200,"latency":20000000,"bytes_in":2}"#,
        r#"{"type":"Metric","metric":"http_req_duration","data":{}}
           {"type":"Point","metric":"vus","data":{"value":99}}
           {"type":"Point","metric":"http_req_duration","data":{"value":30}}
           {"type":"Point","metric":"http_req_duration","data":{"value":10}}
           {"type":"Point","metric":"http_req_duration","data":{"value":20}}"#,
    ] {
        assert_eq!(imported_points(text, ""), "0=10ms 50=20ms 100=30ms", "{text}");
    }
}

#[test]
fn summaries_yield_percentiles_minimum_and_maximum() {
    for text in [
        "min=2ms p50=20ms, P99: 180 ms max 1m5s",
        "min 2\np50 20\np99 180\nmax 65000",
        "quantiles(0%: 2ms, 50%: 20ms, 99%: 180ms, 100%: 65s)",
        "http_req_blocked...: min=1µs med=3µs p(99)=6µs\n✓ http_req_duration..: avg=9ms min=2ms med=20ms max=1m5s p(99)=180ms\n  { status:200 }...: min=1ms med=3ms",
        "Latencies  [min, mean, 50, 99, max]  2ms, 30ms, 20ms, 180ms, 1m5s",
        "Total: 2 25 3.1 20 65000\nPercentage of the requests served within a certain time (ms)\n 50% 20\n 99% 180\n 100% 65000 (longest request)",
        "Slowest:\t65.0000 secs\nFastest:\t0.0020 secs\nLatency distribution:\n 50%% in 0.0200 secs\n 99%% in 0.1800 secs\n 0%% in 0.0000 secs",
        "Slowest:\t6.5000 10 sec\nFastest:\t0.0002 10 sec\nResponse time distribution:\n 50.00% in 0.0020 10 sec\n 99.00% in 0.0180 10 sec",
        "Type Name # reqs # fails | Avg Min Max Med | req/s\n Aggregated 9 0(0.00%) | 25 2 65000 20 | 1.0\nType Name 50% 99% # reqs\nGET /a 1 2 4\n Aggregated 20 180 9",
        "Value Percentile TotalCount 1/(1-Percentile)\n\n2.0 0.0 1 1.0\n20.0 0.5 50 2.0\n180.0 0.99 99 100.0\n65000.0 1.0 100\n#[Mean = 30]",
        "Label,# Samples,Average,Median,99% Line,Min,Max,Error %\na,1,1,1,1,1,1,0%\nTOTAL,9,25,20,180,2,65000,0.00%",
        "Timestamp,User Count,Name,50%,99%,Total Request Count,Total Min Response Time,Total Max Response Time\n1,1,Aggregated,5,6,1,5,6\n2,1,Aggregated,20,180,9,2,65000",
        "Name,Request Count,Median Response Time,Min Response Time,50%,99%,100%\nAggregated,9,17,2,20,180,65000",
        "Percentage served,Time in ms\n0,2.000\n50,20.000\n99,180.000\n100,65000.000",
        "metric,seconds\nmin,0.002\nmean,0.03\np50,0.02\np99,0.18\nmax,65",
        r#"{"metrics":{"http_req_waiting":{"values":{"min":1,"med":2}},"http_req_duration":{"values":{"min":2,"med":20,"p(99)":180,"max":65000}}}}"#,
        r#"{"latencies":{"mean":1,"50th":20000000,"99th":180000000,"max":65000000000,"min":2000000}}"#,
        r#"{"summary":{"fastest":0.002,"slowest":65},"latencyPercentiles":{"p50":0.02,"p99":0.18},"rps":{"percentiles":{"p50":1,"p99":2}}}"#,
    ] {
        assert_eq!(imported_points(text, ""), "0=2ms 50=20ms 99=180ms 100=65s", "{text}");
    }
}

#[test]
fn wrk_gives_its_maximum_and_wrk2_its_corrected_latencies() {
    let wrk = "Thread Stats Avg Stdev Max +/- Stdev\n Latency 1ms 2ms 1.50m 75.00%\n";
    let with_distribution = format!("{wrk}Latency Distribution\n 50% 250.00us\n 99% 1.20s\n");
    assert_eq!(imported_points(&with_distribution, ""), "50=250us 99=1.2s 100=90s");
    assert!(import_error(wrk, "").problem.contains("--latency"));
    let wrk2 =
        "Latency Distribution (HdrHistogram - Recorded Latency)\n50.000% 8.00ms\n100.000% 9.00ms
        Value Percentile TotalCount\n3.000 0.000000 1\n8.003 0.500000 5
        Latency Distribution (HdrHistogram - Uncorrected Latency)\n50.000% 1.00ms\n100.000% 2.00ms";
    assert_eq!(imported_points(wrk2, ""), "0=3ms 50=8ms 100=9ms");
    assert_eq!(imported_points(wrk2, "series=uncorrected"), "50=1ms 100=2ms");
}

const SCRAPE: &str = r#"# TYPE rpc_milliseconds histogram
go_gc_duration_seconds{quantile="0.5"} 0.001
body_bytes_bucket{le="+Inf"} 5
rpc_milliseconds_bucket{role="a}\"",le="5"} 0 1700000000000
rpc_milliseconds_bucket{role="a}\"",le="10"} 10 # {trace_id="x"} 7
rpc_milliseconds_bucket{role="a}\"",le="20"} 10
rpc_milliseconds_bucket{role="a}\"",le="40"} 10
rpc_milliseconds_bucket{role="a}\"",le="+Inf"} 10
rpc_milliseconds_bucket{le="5",role="b"} 0
rpc_milliseconds_bucket{le="10",role="b"} 0
rpc_milliseconds_bucket{le="20",role="b"} 0
rpc_milliseconds_bucket{le="40",role="b"} 30
rpc_milliseconds_bucket{le="+Inf",role="b"} 30
"#;

#[test]
fn histogram_series_are_added_up_and_empty_buckets_stay_empty() {
    assert_eq!(imported_points(SCRAPE, ""), "0=5ms 25=10ms 25.0001=20ms 100=40ms");
    assert_eq!(imported_points(SCRAPE, "series=role=b"), "0=20ms 100=40ms");
    assert_eq!(imported_points(&SCRAPE.repeat(2), ""), imported_points(SCRAPE, ""));
    let without_inf_bucket =
        SCRAPE.replace("rpc_milliseconds_bucket{le=\"+Inf\",role=\"b\"} 30\n", "");
    assert!(import_error(&without_inf_bucket, "").problem.contains("+Inf"));
}

#[test]
fn an_ambiguity_error_suggests_an_option_that_resolves_it() {
    let summaries = "t_seconds{a=\"1\",quantile=\"0.5\"} 1\nt_seconds{a=\"1\",quantile=\"1\"} 2\nt_seconds{a=\"2\",quantile=\"0.5\"} 3\nt_seconds{a=\"2\",quantile=\"1\"} 4";
    for (text, option, value, expected) in [
        ("read_latency,write_latency\n1,3\n2,4", "column", "write_latency", "0=3ms 50=3ms 100=4ms"),
        ("1,31\n2,18", "column", "2", "0=18ms 50=18ms 100=31ms"),
        ("4000000\n5000000", "unit", "1ns", "0=4ms 50=4ms 100=5ms"),
        ("read p50=1ms p99=2ms\nwrite p50=3ms p99=4ms", "series", "write", "50=3ms 99=4ms"),
        ("name,p50,p999\nread,1,2\nwrite,3,4", "series", "write", "50=3ms 99.9=4ms"),
        (summaries, "series", "t_seconds{a=\"2\"}", "50=3s 100=4s"),
    ] {
        let choice = import_error(text, "").choice.expect(text);
        assert_eq!(choice.option, option, "{text}");
        assert!(choice.values.iter().any(|suggestion| suggestion == value), "{choice:?}");
        assert_eq!(imported_points(text, &format!("{option}={value}")), expected);
    }
}

#[test]
fn options_are_honoured_refused_or_reported() {
    assert_eq!(imported_points(JMETER, "column=Latency"), "0=1ms 50=2ms 100=3ms");
    assert_eq!(imported_points(JMETER, "series=c"), "0=10ms 50=10ms 100=20ms");
    assert_eq!(imported_points(JMETER, "unit=1us"), "0=10us 50=20us 100=30us");
    assert_eq!(import_error(JMETER, "series=d").choice.unwrap().values, ["a, b", "c"]);
    assert!(
        import_error("p50=1ms p99=2ms", "column=a").problem.contains("--column does not apply")
    );
    let notes = import_ok("1ms\n2ms", "unit=1s").measured.notes;
    assert!(notes[0].contains("--unit is ignored"), "{notes:?}");
    let one_second = Span::from_millis(1000);
    let maximum =
        |text| EmpiricalDistribution::read(text, one_second).unwrap().points[2].1.to_string();
    assert_eq!([maximum("1\n2"), maximum("latency_ms\n1\n2")], ["2s", "2ms"]);
}

#[test]
fn the_summary_says_what_was_read_and_skipped() {
    assert_eq!(
        import_ok("id,rtt_us\n1,5\n\n2,-1\n3,7\n4,8,9\n5,6\n", "").summary,
        "Read a CSV table: column \"rtt_us\", unit 1us, 3 rows used, 2 skipped (first on line 4: \"-1\")."
    );
}

#[test]
fn unknown_and_malformed_files_are_refused() {
    for (text, cause) in [
        ("", "at least two percentiles"),
        ("listening on port 8420\nworkers: 16, queue: 500\nserved 48 requests", "expected"),
        ("p50=20ms", "at least two percentiles"),
        ("p50=20ms p99=10ms", "must not decrease"),
        ("10ms p50, 20ms p90, 30ms p99", "after p99"),
        ("bytes\n100\n200", "no column header identifies"),
        ("latency\n950\n1.200\n3.400", "thousands separator"),
        ("latency,count\n10,5\n20,900", "histogram"),
        ("latency\n\"1,200\"\n\"3,400\"", "thousands separator"),
        ("latency,note\n1,a\n2,b\n3,\"c\n4,d", "closing quote"),
        ("{\"metrics\": {", "invalid JSON"),
        ("x_bucket{le=\"oops\"} 5", "at least two percentiles"),
    ] {
        let problem = import_error(text, "").problem;
        assert!(problem.contains(cause), "{text}: {problem}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn endless_input_is_refused_at_the_size_limit() {
    for (start, filler) in
        [("", b'1'), ("latency\n1\n2\n", b'1'), ("latency\n1\n2\n\"", b'\n'), ("[1,\n", b'\n')]
    {
        let input = BufReader::new(start.as_bytes().chain(io::repeat(filler)));
        let problem = read(input, &parse_options("")).unwrap_err().problem;
        assert!(problem.contains("at most 2000000 bytes"), "{start}: {problem}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn streamed_samples_keep_four_digits() {
    let mut text = "latency_us,padding\n".to_owned();
    for micros in (0..=120_000).rev() {
        writeln!(text, "{micros},0123456789abcdef").unwrap();
    }
    assert!(text.len() > stream::MAX_BYTES);
    let expected = "0=0s 10=12ms 25=30ms 50=60ms 75=90ms 90=108ms 95=114ms 99=118.8ms 99.5=119.4ms 99.9=119.9ms 99.99=120ms 100=120ms";
    assert_eq!(imported_points(&text, ""), expected);
}

#[test]
fn downsampling_keeps_standard_percentiles_and_latency_jumps() {
    let mut text = "percentile,latency\n".to_owned();
    for percent in 0..=100 {
        writeln!(text, "{percent},{}", if percent < 37 { percent } else { percent + 500 }).unwrap();
    }
    let points = imported_points(&text, "");
    for point in [" 36=36ms", " 37=537ms", " 50=550ms", " 99=599ms"] {
        assert!(points.contains(point), "{points}");
    }
}

#[test]
fn header_units_are_translated_or_refused() {
    let table = |title: &str| format!("id;{title}\n1;1,25\n2;2,5\n3;4\n");
    let points_in_seconds = "0=1.25s 50=2.5s 100=4s";
    for title in ["Durée (secondes)", "Duración (segundos)", "Durata [secondi]", "Время (с)"]
    {
        assert_eq!(imported_points(&table(title), ""), points_in_seconds, "{title}");
    }
    for title in ["Durée (millisecondes)", "Duração (milissegundos)", "Latency (total)"] {
        assert_eq!(imported_points(&table(title), ""), "0=1.25ms 50=2.5ms 100=4ms", "{title}");
    }
    let unknown_unit_table = table("Duration (ticks)");
    assert_eq!(imported_points(&unknown_unit_table, "unit=1s"), points_in_seconds);
    let percentiles = "p50 (ticks),p99 (ticks)\n1,2\n";
    for (text, flags) in [(unknown_unit_table.as_str(), ""), (percentiles, "column=ticks")] {
        assert_eq!(import_error(text, flags).choice.unwrap().option, "unit", "{text}");
    }
}

#[test]
fn fortio_reports_use_the_all_requests_histogram_in_seconds() {
    let text = "{\"level\":\"info\"}\nSleep times : count 7 avg 0.5 +/- 0.03 min 0.4 max 0.6 sum 3.5\n\
        Aggregated Function Time : count 10 avg 0.02 +/- 0.02 min 5e-05 max 0.06 sum 0.2\n# range, mid point, percentile, count\n\
        >= 5e-05 <= 0.007 , 0.0035 , 20.00, 2\n> 0.01 <= 0.06 , 0.035 , 100.00, 8\n# target 50% 0.014\n# target 99.9% 0.0600001\n\
        Error cases : count 1 avg 0.01 +/- 0 min 0.01 max 0.01 sum 0.01\n# target 50% 0.01\n";
    let json = r#"{"DurationHistogram": {"Min": 5e-5, "Max": 0.06, "Data": [{"End": 0.007, "Percent": 20}, {"End": 0.06, "Percent": 100}],
        "Percentiles": [{"Percentile": 50, "Value": 0.014}, {"Percentile": 99.9, "Value": 0.06}]}, "Sizes": {"Min": 75, "Max": 75}}"#;
    for report in [text, json] {
        assert_eq!(imported_points(report, ""), "0=50us 20=7ms 50=14ms 99.9=60ms 100=60ms");
    }
}

#[test]
fn ghz_reports_give_percentiles_and_not_samples() {
    let text = "Summary:\n  Slowest:\t1.50 s\n  Fastest:\t2.00 ms\n\nLatency distribution:\n  50 % in 7.00 ms \n  99 % in 30.00 ms \n  0 % in 0 ns \n";
    let rows = r#"[{"percentage": 50, "latency": 7e6}, {"percentage": 99, "latency": 3e7}, {"percentage": 0, "latency": 0}]"#;
    let json = format!(
        r#"{{"fastest": 2e6, "slowest": 15e8, "latencyDistribution": {rows}, "details": []}}"#
    );
    for report in [text, &json] {
        assert_eq!(imported_points(report, ""), "0=2ms 50=7ms 99=30ms 100=1.5s");
        assert!(import_ok(report, "").summary.contains("ghz"));
    }
    assert!(import_error(rows, "unit=1ns").problem.contains("one per percentile"));
}

#[test]
fn the_note_gives_the_assumed_minimum() {
    assert!(import_ok("p50=30ms p99=90ms", "").measured.notes[0].contains("assumed to be 15ms"));
}

#[test]
fn titles_and_cells_may_contain_spaces() {
    for text in [
        "Name   Avg Latency   p50 Latency   p99 Latency   KB/sec\nGets   900 us        700 us        6 ms          70.9",
        "name    p50     p99\nGET /a  700 us  6 ms",
        "p50 latency   p99 latency\n700 us        6 ms",
        "Name  p50 Latency  p99 Latency  KB/sec  Ops/sec  Hits\nGets  0.7  6  70.9  80  90",
        "┌──────┬────────┬──────┐\n│ Name │ p50    │ p99  │\n├──────┼────────┼──────┤\n│ Gets │ 700 us │ 6 ms │\n└──────┴────────┴──────┘",
    ] {
        assert_eq!(imported_points(text, ""), "50=700us 99=6ms", "{text}");
    }
    let samples =
        "request id   latency   body size\n1            5 us      300\n2            7 us      400";
    assert_eq!(imported_points(samples, ""), "0=5us 50=5us 100=7us");
}

#[test]
fn cells_that_do_not_line_up_are_never_read_silently() {
    for (text, cause) in [
        ("Name Avg time p50 p99 KB Ops\nGets 1 2 3 4 5", "expected 7 cells"),
        ("name avg p50 p99 KB\na 1 2 3 4\nb 2 3 4", "line 3: expected 5 cells"),
        ("name,avg,ms,p50,p99,KB\na,1,2,3,4", "expected 6 cells"),
        ("percentile count latency bytes\n50 1 2\n99 3 4", "expected 4 cells"),
        ("request id latency bytes\n1 20 300\n2 30 400", "3 cells instead of 4"),
        ("name,p50,p99\na,1,2\nname,p90,p99\ntotal,3,4", "second header"),
        (
            "Name,Request Count,50%,99%,Max Response Time\nAggregated,9,20,180,30",
            "must not decrease",
        ),
    ] {
        let problem = import_error(text, "").problem;
        assert!(problem.contains(cause), "{text}: {problem}");
    }
    let notes = import_ok("id,latency,error\n1,20\n2,30,timeout", "").measured.notes;
    assert!(notes.concat().contains("Line 2 has fewer cells"), "{notes:?}");
}

#[test]
fn a_field_or_column_may_state_the_unit() {
    for text in [
        r#"{"p50": 0.02, "p99": 0.3, "rate_units": "calls/second", "duration_units": "seconds"}"#,
        r#"{"timeUnit": "MICROSECONDS", "latency": {"p50": 20000, "p99": 300000}}"#,
        "t,p50,p99,rate_unit,duration_unit\n1,0.02,0.3,calls/second,seconds",
        "percentile,value,unit\n50,20,ms\n99,0.3,s",
    ] {
        assert_eq!(imported_points(text, ""), "50=20ms 99=300ms", "{text}");
    }
    for text in [
        r#"[{"latency": 0.02, "unit": "s"}, {"latency": 300, "unit": "ms"}]"#,
        r#"{"unit": "s", "latencies": [0.02, 0.3]}"#,
    ] {
        assert_eq!(imported_points(text, ""), "0=20ms 50=20ms 100=300ms", "{text}");
    }
}

#[test]
fn memtier_gives_its_totals_and_not_its_throughput() {
    let text = "4 Threads\nALL STATS\n=====\nType  Ops/sec  Hits/sec  Avg. Latency  p50 Latency p99.999 Latency  KB/sec\n-----\n\
        Gets 1819.00 0.00 0.81000 0.70300 6.11100 70.91\nWaits 0.00 --- --- --- --- ---\nTotals 2001.11 0.00 0.82 0.71100 6.20000 84.94\n\
        Request Latency Distribution\nType <= msec Percent\nGET 0.031 0.00\nGET 0.703 50.00\nGET 6.111 99.00\nGET 9.0 100.00";
    assert_eq!(imported_points(text, ""), "50=711us 99.999=6.2ms");
    assert_eq!(imported_points(text, "series=Gets"), "50=703us 99.999=6.111ms");
}

#[test]
fn redis_benchmark_gives_a_series_for_each_command() {
    let list = "Latency by percentile distribution:\n0.000% <= 0.111 milliseconds (cumulative count 2)\n\
        50.000% <= 0.327 milliseconds (cumulative count 9)\n100.000% <= 4.000 milliseconds (cumulative count 17)\n\
        100.000% <= 5.815 milliseconds (cumulative count 18)\n\nCumulative distribution of latencies:\n0.000% <= 0.103 milliseconds\n";
    let summary = "Summary:\n  latency summary (msec):\n  avg  min  p50  p99  max\n  0.360  0.104  0.327  0.919  5.815\n";
    let text = format!("====== SET ======\n{list}{summary}====== GET ======\n{summary}");
    assert_eq!(import_error(&text, "").choice.unwrap().values, ["SET", "GET"]);
    assert_eq!(imported_points(&text, "series=SET"), "0=111us 50=327us 99=919us 100=5.815ms");
    assert_eq!(imported_points(&text, "series=GET"), "0=104us 50=327us 99=919us 100=5.815ms");
}

#[test]
fn autocannon_gives_its_latency_row() {
    let text = "10 connections\n│ Stat │ 2.5% │ 50% │ 99% │ Avg │ Max │\n├──┼──┤\n│ Latency │ 3 ms │ 14 ms │ 55 ms │ 16.2 ms │ 71 ms │\n\
        │ Stat │ 1% │ 2.5% │ 50% │ Avg │ Min │\n│ Req/Sec │ 5 │ 5 │ 2,999 │ 2,857.63 │ 5 │";
    assert_eq!(imported_points(text, ""), "2.5=3ms 50=14ms 99=55ms 100=71ms");
}

#[test]
fn every_unit_applies_to_its_value() {
    for text in [
        "route,latency,unit\na,,s\na,1.5,s\na,65,S\na,2,min\n",
        "{\"latency\":null}\n{\"latency\":1.5,\"unit\":\"s\"}\n{\"latency\":65,\"unit\":\"s\"}\n{\"latency\":2,\"unit\":\"min\"}\n",
        "unit,latency\ns,1.5\ns,65\nmin,2\n",
        "latency,unit\n,s\n1.5,s\n65,s\n2,min\n",
        "id,latency\n,min\n1,0.025\n2,65s\n3,2\n",
        "min=1s 500ms p50=1m 5s max=2m",
        "min 1.5 s\np50 1 min 5 s\nmax 2 min",
        "1.5s\n1m 5s\n2m\n",
    ] {
        assert_eq!(imported_points(text, ""), "0=1.5s 50=65s 100=120s", "{text}");
    }
}

#[test]
fn no_cell_or_unit_is_dropped_silently() {
    for (text, message) in [
        ("latency,unit\n1,s\n2,ticks\n", "found \"ticks\""),
        ("latency,unit\n1,s\n2,\n3,s\n", "line 3: expected a unit"),
        (r#"{"unit":"ticks","p50":1,"p99":3}"#, "ticks"),
        ("p50=1s p99=2s max=>2m", "after max"),
        ("P50,P90,P99\n20ms,80ms,>1s\n", "for P99, found \">1s\""),
        (r#"{"p50":20,"p90":80,"p99":"timeout"}"#, "for p99"),
    ] {
        let problem = import_error(text, "").to_string();
        assert!(problem.contains(message), "{problem}");
    }
    let notes = import_ok("P50,P90,P99\n20ms,80ms,N/A\n", "").measured.notes;
    assert!(notes.concat().contains("P99 has no value"));
}

#[test]
fn a_mismatched_mean_gets_a_note_with_an_adjusted_distribution() {
    // The two segments have means of 2 ms and 52 ms.
    for text in [
        "avg=10ms min=1ms med=3ms max=101ms",
        "Latency mean: 10 ms\nLatency min: 1 ms\nLatency median: 3 ms\nLatency max: 101 ms",
        "min,Average,p50,max\n1,10,3,101\n",
        r#"{"min":1,"mean":10,"p50":3,"max":101}"#,
        "Latencies [min, mean, 50, max] 1ms, 10ms, 3ms, 101ms",
    ] {
        let note = import_ok(text, "").measured.notes.pop().expect(text);
        assert!(note.contains("gives 27.0 ms"), "{note}");
        let adjusted: Distribution = note.split_once(", use ").unwrap().1.parse().unwrap();
        assert!((adjusted.mean().unwrap() - 0.01).abs() < 1e-4);
        assert_eq!(adjusted.quantile(0.5), Span::from_millis(3));
    }
    assert_eq!(
        import_ok("avg=26ms min=1ms med=3ms max=101ms", "").measured.notes,
        [] as [String; 0]
    );
}

#[test]
fn percentile_rows_are_recognised_by_their_values() {
    for text in [
        "%ile,Latency (ms)\n50,20\n90,45\n99.9,2000\n",
        "Perzentil;Antwortzeit (ms)\n50;20\n90;45\n99,9;2000\nMittelwert;31\n",
        "分位\t延迟\n0.5\t20\n0.9\t45\n0.999\t2000\n",
        "Rang,Durée (ms)\n99.9%,2000\n90%,45\n50%,20\n",
        "Latency rank,ms\n50,20\n90,45\n99.9,2000\n",
        "latency_ms,rank\n20,50\n45,90\n2000,99.9\n",
        "50 20\n90 45\n99.9 2000\n",
    ] {
        assert_eq!(imported_points(text, ""), "50=20ms 90=45ms 99.9=2s", "{text}");
    }
}

#[test]
fn rows_that_may_be_percentiles_are_refused() {
    for text in [
        "Rang,latency\n10,10\n50,20\n80,45\n",
        "Quartil,latency\n25,10\n50,20\n75,45\n",
        "Rang;latency\n50e;10\n90e;20\n99e;45\n",
        r#"[{"q":0.5,"latency":10},{"q":0.9,"latency":20},{"q":0.99,"latency":45}]"#,
    ] {
        assert!(import_error(text, "").problem.contains("holds percentiles"), "{text}");
        assert_eq!(imported_points(text, "column=latency"), "0=10ms 50=20ms 100=45ms", "{text}");
    }
}

#[test]
fn other_columns_of_round_numbers_are_no_percentiles() {
    let numbered_rows = (1..=100).map(|row| format!("{row},{row}0\n"));
    for text in [
        &["Nr,latency\n".to_owned()].into_iter().chain(numbered_rows).collect::<String>(),
        "cpu,latency\n50,10\n90,20\n99,45\n",
        "Nr,Latenz\n1,50\n2,90\n3,99\n",
        "t,latency\n25,45\n50,10\n75,20\n",
    ] {
        assert!(!import_ok(text, "").summary.contains("percentiles"), "{text}");
    }
}
