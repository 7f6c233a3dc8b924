# The suite on the three systems. On Linux it also runs the desktop suite on the pinned Electron.
name: ci
on: { push: { branches: [main] }, pull_request: {}, workflow_call: {} }
permissions: { contents: read }
jobs:
  suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # With all commits, because a test starts version 0.1.0 beside this version.
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci && npx install-electron
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq redis-server nginx-light chromium-browser wrk jq nghttp2-server prometheus prometheus-node-exporter prometheus-redis-exporter xvfb openbox xdotool x11-utils libgtk-3-bin
      # Chromium's sandbox needs user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run check
  # The oldest version that package.json allows, and the newest.
  other-nodes:
    strategy: { fail-fast: false, matrix: { node: ['22.19.0', latest] } }
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v5
        with: { node-version: '${{ matrix.node }}', cache: npm }
      - run: npm ci
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq redis-server nginx-light chromium-browser wrk jq nghttp2-server prometheus prometheus-node-exporter prometheus-redis-exporter xvfb openbox xdotool x11-utils libgtk-3-bin
      - run: npm test -- test/cli test/released test/main/system test/main/backend
  # The action of this repository, as others use it.
  action:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - run: node examples/ci/server.mjs &
      - uses: ./
        with: { task: examples/ci/load.yaml }
  other-systems:
    strategy: { fail-fast: false, matrix: { os: [windows-2025, macos-15] } }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci
      - run: npm run typecheck
      - run: npm run build
      # What needs no Debian package: the pure core, the engine, the stores.
      - run: npx vitest run --project unit test/shared test/main/engine test/main/imports test/main/node
      - run: node out/main/cli.js demo --duration 5s --allow-saturated
