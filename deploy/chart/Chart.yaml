apiVersion: v2
name: stampede
description: A Stampede cluster for load tests, with its Redis, workers and an optional console
home: https://example.invalid/stampede
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.25.0-0'
