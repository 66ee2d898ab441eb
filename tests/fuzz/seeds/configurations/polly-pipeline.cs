services.AddResiliencePipeline("cart", builder => builder
    // .AddTimeout(TimeSpan.FromSeconds(9))
    .AddRetry(new RetryStrategyOptions
    {
        ShouldHandle = new PredicateBuilder().Handle<HttpRequestException>(),
        MaxRetryAttempts = 2,
        Delay = TimeSpan.FromMilliseconds(20),
        BackoffType = DelayBackoffType.Exponential,
        UseJitter = true,
    })
    .AddCircuitBreaker(new() { FailureRatio = 0.4, BreakDuration = TimeSpan.FromSeconds(9) })
    .AddTimeout(TimeSpan.FromSeconds(2)));
