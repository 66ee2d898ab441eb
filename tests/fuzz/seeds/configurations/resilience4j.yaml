resilience4j:
  circuitbreaker:
    configs:
      default: {slidingWindowSize: 20, failureRateThreshold: 40}
      slow:
        baseConfig: default
        wait-duration-in-open-state: 9s
    instances:
      cart:
        baseConfig: slow
  retry:
    instances:
      cart: {maxAttempts: 3, waitDuration: 20ms, enableExponentialBackoff: true, exponentialBackoffMultiplier: 2}
---
spring.config.activate.on-profile: prod
resilience4j.timelimiter.instances.cart.timeoutDuration: PT2S
