# Smoke test: one user makes five visits. Run it before any larger test, to see that task and service work.
schema: stampede.task/1
name: smoke
load: { users: 1, iterations: 5 }
steps:
  - name: products
    request: { url: http://127.0.0.1:7411/shop/products }
    checks: ['status == 200', '$.products length > 0']
  - name: checkout
    request: { method: POST, url: http://127.0.0.1:7411/bottleneck/checkout }
    checks: ['$.order is number']
thresholds: ['errors <= 0%']
