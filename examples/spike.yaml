# Spike test: the rate jumps to three times the usual one for ten seconds. The result says how long the recovery took.
schema: stampede.task/1
name: spike
load:
  # A stage of 0s changes the rate at once.
  stages: ['0s:40', '15s:40', '0s:120', '10s:120', '0s:40', '20s:40']
request: { method: POST, url: http://127.0.0.1:7411/bottleneck/checkout }
thresholds: ['errors < 1%']
monitors:
  - { name: shop, url: http://127.0.0.1:7411/metrics }
