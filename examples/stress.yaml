# Stress test: raise the rate beyond what the checkout can handle, about 100 per second.
# This run is meant to fail. The result says up to which rate the thresholds held, and the monitor shows why.
schema: stampede.task/1
name: stress
load: { stages: ['45s:140'] }
request: { method: POST, url: http://127.0.0.1:7411/bottleneck/checkout }
thresholds: ['p95 < 500ms', 'errors < 1%']
monitors:
  - { name: shop, url: http://127.0.0.1:7411/metrics }
