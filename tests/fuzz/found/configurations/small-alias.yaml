resilience4j.retry:
  instances:
    cart: &retry {maxAttempts: 3}
    pay: *retry
