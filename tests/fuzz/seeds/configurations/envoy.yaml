static_resources:
  listeners:
  - filter_chains:
    - filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          route_config:
            virtual_hosts:
            - name: shop
              domains: ["*"]
              routes:
              - name: cart
                match: {prefix: /cart}
                route: &route
                  cluster: cart
                  timeout: 2s
                  retry_policy:
                    retry_on: 5xx,reset
                    num_retries: 2
                    per_try_timeout: 0.5s
                    retry_back_off: {base_interval: 0.02s, max_interval: 0.2s}
              - name: pay
                match: {prefix: /}
                route: {<<: *route, timeout: 9s}
  clusters:
  - name: cart
    lb_policy: LEAST_REQUEST
    circuit_breakers:
      thresholds:
      - {priority: DEFAULT, max_requests: 40}
    outlier_detection: {consecutive_5xx: 3, base_ejection_time: 10s}
