name: distributed load test
on: { workflow_dispatch: {} }
env:
  STAMPEDE_REDIS_URL: ${{ secrets.STAMPEDE_REDIS_URL }}
  STAMPEDE_SECRET: ${{ secrets.STAMPEDE_SECRET }}
  STAMPEDE_NAMESPACE: ci-${{ github.run_id }}-${{ github.run_attempt }}
jobs:
  worker:
    strategy: { fail-fast: false, matrix: { n: [1, 2, 3, 4] } }
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: >-
          node_modules/.bin/stampede worker --name worker-${{ matrix.n }} --may-lead --allow-host staging.example.com
          --exit-after-run --exit-when-idle 15m
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: >-
          node_modules/.bin/stampede run load.yaml --target https://staging.example.com --remove-task
          --workers 4 --workers-timeout 15m --no-local-load
