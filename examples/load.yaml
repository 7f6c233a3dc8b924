# Load test: rise to 50 virtual users who pause like people, hold them, and let them leave.
schema: stampede.task/1
name: load
load: { stages: ['15s:50users', '30s:50users', '5s:0users'] }
steps:
  - name: products
    request: { url: http://127.0.0.1:7411/shop/products }
    thinkTime: 1s-3s
  - name: checkout
    request: { method: POST, url: http://127.0.0.1:7411/bottleneck/checkout }
    thinkTime: 1s-3s
thresholds: ['p95 < 500ms', 'errors < 1%']
