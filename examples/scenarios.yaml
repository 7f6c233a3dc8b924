# Two workloads at once: visitors who browse at a fixed rate, and ten users who buy.
schema: stampede.task/1
name: scenarios
scenarios:
  browse:
    load: { rate: 50/s, duration: 20s }
    request: { url: http://127.0.0.1:7411/shop/products }
  buy:
    load: { users: 10, ramp: 5s, duration: 20s }
    steps:
      - name: cart
        request: { url: http://127.0.0.1:7411/bottleneck/cart }
        thinkTime: 1s-3s
      - name: checkout
        request: { method: POST, url: http://127.0.0.1:7411/bottleneck/checkout }
    thresholds: ['checkout: p95 < 500ms']
thresholds: ['errors < 1%']
