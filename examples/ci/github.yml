name: load test
on: { push: { branches: [main] }, pull_request: {}, workflow_dispatch: {} }
permissions: { contents: read, pull-requests: write }
jobs:
  load-test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: node server.mjs &
      - uses: OWNER/stampede@main
        with:
          task: load.yaml
          comment: true
