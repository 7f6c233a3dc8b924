# Both tiers of tests on Linux, with one job per part, and a part of the first tier on Windows and macOS.
name: ci
on: { push: { branches: [main] }, pull_request: {}, workflow_call: {} }
permissions: { contents: read }
jobs:
  # Also with the oldest version that package.json allows, and the newest.
  first-tier:
    strategy: { fail-fast: false, matrix: { node: ['26.0.0', '26', latest] } }
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: '${{ matrix.node }}', cache: npm }
      - run: npm test
  # The parts are the projects of vitest.config.ts. The desktop tests use the pinned Electron.
  second-tier:
    strategy:
      fail-fast: false
      matrix:
        part: [integration, cli, e2e, cluster, package, electron]
        node: ['26']
        include:
          - { part: integration, node: '26.0.0' }
          - { part: integration, node: latest }
          - { part: cli, node: '26.0.0' }
          - { part: cli, node: latest }
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      # With all commits, because tests start older releases beside this one.
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version: '${{ matrix.node }}', cache: npm }
      - run: npm ci && npx install-electron
      # The runner has Chromium and nginx.
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq redis-server wrk nghttp2-server prometheus prometheus-node-exporter prometheus-redis-exporter xvfb openbox xdotool x11-utils libgtk-3-bin
      # Chromium's sandbox needs user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run test:system -- --project ${{ matrix.part }}
  # The action of this repository, as others use it.
  action:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - run: node examples/ci/server.mjs &
      - uses: ./
        with: { task: examples/ci/load.yaml }
  other-systems:
    strategy: { fail-fast: false, matrix: { os: [windows-2025, macos-15] } }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npm run typecheck
      - run: npm run build
      # The part of the first tier that needs no Unix tool.
      - run: npx vitest run --project unit test/shared test/main/engine test/main/imports test/main/node
      - run: npx vitest run --project integration engine/iteration/ engine/grpc-servers engine/script/scripts
      - run: node out/main/cli.js demo --duration 5s --allow-saturated
