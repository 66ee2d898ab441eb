//! Tests that Polly C# code and `appsettings.json` files import as the expected policies.

use serde_json::{Value, json};

use crate::config_export::Format;
use crate::config_import::{Import, import};

fn import_single(text: &str) -> (Value, Vec<String>) {
    let Import { policies, notes, .. } = import(text, Format::Polly).unwrap();
    assert_eq!(policies.len(), 1, "{policies:?}");
    (policies.into_values().next().unwrap(), notes)
}

fn assert_values(call: &Value, expected: &Value) {
    for (pointer, value) in expected.as_object().unwrap() {
        assert_eq!(call.pointer(pointer).unwrap_or(&Value::Null), value, "{pointer} of {call}");
    }
}

const CLIENT_SOURCE: &str = r#"
public class Startup {
    private const int Retries = 2 * 2;
    static IAsyncPolicy<HttpResponseMessage> Retry(int seconds) => HttpPolicyExtensions
        .HandleTransientHttpError()
        .OrResult(r => r.StatusCode == System.Net.HttpStatusCode.NotFound)
        .WaitAndRetryAsync(Retries, n => TimeSpan.FromSeconds(seconds * Math.Pow(3, n - 1)));
    public void Configure(IServiceCollection services) {
        Log($"{(ok ? "b.AddTimeout(" : '"')} // }}", @"\"); /* .AddRetry(new()) */
        services.AddHttpClient<IStock, Stock>(c => c.Timeout = new TimeSpan(0, 1, 30))
            .AddPolicyHandler(Retry(2))
            .AddTransientHttpErrorPolicy(p => p.Or<TimeoutRejectedException>().CircuitBreakerAsync(5, TimeSpan.FromSeconds(20)))
            .AddPolicyHandler(Policy.TimeoutAsync<HttpResponseMessage>(4));
    }
}"#;

#[test]
fn polly_7_policies_are_attached_to_their_http_client() {
    let (call, notes) = import_single(CLIENT_SOURCE);
    let expected = json!({
        "/deadline": "90s", "/timeout": "4s", "/breaker": { "failures": 5, "open": "20s" },
        "/retry/attempts": 5, "/retry/base": "2s", "/retry/factor": 3.0,
        "/retry/on/0": "error", "/retry/on/2": "refused", "/retry/on/6": "not found"
    });
    assert_values(&call, &expected);
    assert!(notes.is_empty(), "{notes:?}");
}

#[test]
fn predicates_are_evaluated_for_each_failure() {
    for (predicate, retry_on) in [
        ("new PredicateBuilder<HttpResponseMessage>().Handle<Exception>(e => e is not TimeoutRejectedException)", json!(["refused", "breaker open", "bulkhead full"])),
        ("a => ValueTask.FromResult((int?)a.Outcome.Result?.StatusCode is > 500 and not 503)", json!(["bad gateway", "gateway timeout"])),
        (
            "a => a.Outcome switch { { Exception: HttpRequestException } => PredicateResult.True(),
                { Result: { } r } when r.StatusCode == HttpStatusCode.Conflict => PredicateResult.True(), _ => PredicateResult.False() }",
            json!(["refused", "conflict"]),
        ),
        ("a => Checks.IsTransient(a)", Value::Null),
        ("new PredicateBuilder().Handle<SqlException>()", Value::Null),
    ] {
        let (call, notes) = import_single(&format!("new ResiliencePipelineBuilder<HttpResponseMessage>().AddRetry(new() {{ ShouldHandle = {predicate} }});"));
        assert_eq!(call["retry"]["on"], retry_on, "{predicate}");
        assert_eq!(notes.iter().any(|note| note.contains("ShouldHandle")), retry_on.is_null());
    }
}

#[test]
fn unknown_values_are_reported_and_left_out() {
    let (call, notes) = import_single(
        "var limit = 3; if (slow) limit = 9;
        builder.AddRetry(new() { MaxRetryAttempts = settings.Count, Delay = TimeSpan.FromSeconds(30) });
        builder.AddTimeout(TimeSpan.FromSeconds(limit));",
    );
    assert_values(
        &call,
        &json!({ "/retry/attempts": null, "/timeout": null, "/retry/cap": "30s" }),
    );
    assert!(notes[0].contains("MaxRetryAttempts") && notes[1].contains("Timeout"), "{notes:?}");
}

#[test]
fn delay_lists_become_a_backoff() {
    let import_delays = |delays: [u32; 3]| {
        let delays = delays.map(|delay| format!("TimeSpan.FromSeconds({delay})")).join(",");
        import_single(&format!("Policy.Handle<Exception>().WaitAndRetry(new[] {{ {delays} }});"))
    };
    let (call, notes) = import_delays([1, 4, 5]);
    assert_values(
        &call,
        &json!({ "/retry/attempts": 4, "/retry/factor": 4.0, "/retry/cap": "5s" }),
    );
    assert_eq!(notes, [] as [String; 0]);
    // The fitted delays 1, 2, 4 have the same sum as 1, 1, 5.
    let (call, notes) = import_delays([1, 1, 5]);
    assert_values(&call, &json!({ "/retry/base": "1s", "/retry/factor": 2.0 }));
    assert!(notes[0].contains("not exponential"));
}

#[test]
fn the_standard_handler_is_the_same_in_code_and_settings() {
    let from_code = import_single(
        "services.AddHttpClient(\"a\").AddStandardResilienceHandler(o => {
            o.Retry.MaxRetryAttempts = 5; o.AttemptTimeout.Timeout = TimeSpan.FromMilliseconds(1500); });",
    );
    let from_settings = import_single(
        r#"{ "Logging": { "Level": "Debug" },
            "Http": { "A": { "retry": { "MaxRetryAttempts": "5" }, "AttemptTimeout": { "Timeout": "00:00:01.5" } } } }"#,
    );
    assert_eq!(from_code, from_settings);
    let expected = json!({
        "/deadline": "30s", "/timeout": "1.5s", "/retry/attempts": 6, "/retry/base": "2s", "/retry/jitter": "polly",
        "/retry/retry_after": true, "/bulkhead/permits": 1000, "/breaker/rate/failures": "10%"
    });
    assert_values(&from_code.0, &expected);
    assert!(from_code.1.is_empty(), "{:?}", from_code.1);
}

#[test]
fn separate_builders_give_separate_pipelines() {
    let text = "var a = new ResiliencePipelineBuilder(); var b = new ResiliencePipelineBuilder();
        a.AddTimeout(TimeSpan.FromSeconds(1)); b.AddHedging(new()); a.AddConcurrencyLimiter(4);";
    let policies = import(text, Format::Polly).unwrap().policies;
    assert_eq!(policies["a"], json!({ "timeout": "1s", "bulkhead": { "permits": 4, "queue": 0 } }));
    assert_eq!(policies["b"], json!({ "hedge": { "after": "2s", "budget": "100%" } }));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn excessive_or_truncated_code_is_refused() {
    for (text, cause) in [
        ("(".repeat(100), "nesting limit"),
        ("a.AddRetry(\nnew() {".to_owned(), "line 2"),
        ("int F() => F() + F(); F();".to_owned(), "steps"),
        ("!".repeat(100_000), "no policies"),
        ("a => ".repeat(100_000), "no policies"),
        ("if (a) ".repeat(100_000), "no policies"),
        ("1 + ".repeat(100_000), "no policies"),
    ] {
        let no_policies_message = import(&text, Format::Polly).unwrap_err();
        assert!(no_policies_message.contains(cause), "{text:.20}: {no_policies_message}");
    }
    for end in 0..CLIENT_SOURCE.len() - 1 {
        assert!(import(&CLIENT_SOURCE[..end], Format::Polly).is_err());
    }
}

#[test]
fn nothing_is_dropped_or_replaced_silently() {
    let (call, notes) = import_single(
        "services.AddHttpClient(\"a\").AddStandardHedgingHandler().Configure(o => {
            o.Hedging.Delay = Timeout.InfiniteTimeSpan;
            o.Endpoint.Timeout.Timeout = limit ?? throw new Exception();
        });
        var b = from x in xs select x.AddRetry(new());",
    );
    assert_values(&call, &json!({ "/deadline": "30s", "/hedge": null, "/timeout": null }));
    for part in ["AddRetry on line 5", "Hedging.Delay", "Timeout.Timeout"] {
        assert!(notes.iter().any(|note| note.contains(part)), "{part}: {notes:?}");
    }
    let (call, notes) =
        import_single("var o = new RetryStrategyOptions { Delay = TimeSpan.FromHours(24) };");
    assert_values(&call, &json!({ "/retry/attempts": 4, "/retry/base": null }));
    assert!(notes[0].contains("retry.base"), "{notes:?}");
}

#[test]
fn client_defaults_enclose_each_client() {
    let text = r#"s.AddHttpClient("db").AddResilienceHandler("t", b => b.AddTimeout(TimeSpan.FromSeconds(3)));
        s.ConfigureHttpClientDefaults(http => http.AddStandardResilienceHandler());
        s.AddHttpClient("quick", c => c.Timeout = TimeSpan.FromSeconds(20));
        s.AddHttpClient("own").RemoveAllResilienceHandlers().AddResilienceHandler("t", b => b.AddTimeout(TimeSpan.FromSeconds(3)));"#;
    let policies = import(text, Format::Polly).unwrap().policies;
    for (name, deadline, timeout) in
        [("defaults", "30s", "10s"), ("db", "30s", "3s"), ("quick", "20s", "10s")]
    {
        let expected = json!({ "/deadline": deadline, "/timeout": timeout, "/retry/attempts": 4 });
        assert_values(&policies[name], &expected);
    }
    assert_eq!(policies["own"], json!({ "timeout": "3s" }));
}

#[test]
fn conditional_strategies_are_reported_and_left_out() {
    for body in [
        "if (dev) b.AddTimeout(slow); else b.AddTimeout(fast); b.AddConcurrencyLimiter(4);",
        "b.AddConcurrencyLimiter(4); if (dev) { b.AddTimeout(slow); return; } b.AddTimeout(fast);",
        "if (dev) throw new Exception(); b.AddConcurrencyLimiter(4); if (dev) { b.AddTimeout(slow); }",
    ] {
        let (call, notes) = import_single(&format!(
            "var slow = TimeSpan.FromSeconds(9); var fast = TimeSpan.FromSeconds(1); s.AddResiliencePipeline(\"g\", b => {{ {body} }});"
        ));
        assert_eq!(call, json!({ "bulkhead": { "permits": 4, "queue": 0 } }), "{body}");
        assert!(notes[0].contains("depends on a condition"), "{notes:?}");
    }
}

#[test]
fn a_refusal_lists_its_causes() {
    let text =
        "b.AddHedging(new() { MaxHedgedAttempts = 2, Delay = TimeSpan.FromMilliseconds(-1) });";
    let no_policies_message = import(text, Format::Polly).unwrap_err();
    for cause in ["MaxHedgedAttempts", "Delay: not imported; a negative"] {
        assert!(no_policies_message.contains(cause), "{no_policies_message}");
    }
}

#[test]
fn the_order_of_strategies_decides_what_a_bulkhead_and_a_breaker_count() {
    let (retry, gates) =
        (".AddRetry(new())", ".AddConcurrencyLimiter(8, 0).AddCircuitBreaker(new())");
    for (strategies, counts) in
        [(format!("{gates}{retry}"), json!("calls")), (format!("{retry}{gates}"), Value::Null)]
    {
        let (call, _) = import_single(&format!("new ResiliencePipelineBuilder(){strategies};"));
        let expected = json!({ "/bulkhead/permits": 8, "/bulkhead/counts": counts, "/breaker/counts": counts });
        assert_values(&call, &expected);
    }
}

#[test]
fn builders_with_the_same_parameter_name_are_named_after_their_methods() {
    let source = "static class Pipelines {
        public static void Orders(ResiliencePipelineBuilder builder) { builder.AddTimeout(TimeSpan.FromSeconds(1)); }
        public static void Stock(ResiliencePipelineBuilder builder) { builder.AddTimeout(TimeSpan.FromSeconds(2)); }
    }";
    let policies = import(source, Format::Polly).unwrap().policies;
    assert_eq!(policies["Orders"]["timeout"], "1s");
    assert_eq!(policies["Stock"]["timeout"], "2s");
}
