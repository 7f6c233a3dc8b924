/** Tasks that together use every field of the schema, with values other than the defaults. */

const url = 'https://shop.test/'
const load = { rate: 5, duration: '10s' }
const hash = '0'.repeat(64)
const upload = { path: '/a.bin', bytes: 1e8, hash }
const call = { url: 'grpc://shop.test:1/a.B/C', message: '{}', proto: 'a.proto', descriptor: 'AAAA' }
const pem = (label: string): string => `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----\n`

const steps = [
  {
    name: 'login',
    once: 'user',
    auth: 'none',
    follow: false,
    request: { url, form: { user: '{{users.name}}', role: ['a', 'b'] } },
    extract: {
      token: '$.token',
      ids: 'css "a" @id all or "[]"',
      item: 'body "(a)" random',
      'item.id': 'group 1 decoded',
    },
  },
  { name: 'refresh', once: 'refresh', request: { url }, extract: { token: '$.token' } },
  {
    name: 'page',
    request: { method: 'PUT', url, headers: { accept: 'text/html' }, body: 'text' },
    auth: { type: 'bearer', token: '{{step.token}}' },
    checks: ['xpath "//h1" == "Shop"'],
    thinkTime: '1s-2s',
    rateLimit: ['api', 'wave'],
    onFailure: 'continue',
    cleanup: true,
    retry: { status: [429, 502], times: 2, backoff: '2s' },
    embedded: { match: '.*', exclude: '.*gif', parallel: 2, onFailure: 'ignore', cache: 'user', revalidate: true },
  },
  { name: 'large', request: { url, upload, stream: 'sse', expect: 'events 2' } },
  {
    name: 'parts',
    request: {
      url,
      multipart: [
        { name: 'a', value: '1' },
        { name: 'b', base64: 'AAAA', filename: 'b.png', contentType: 'image/png' },
        { name: 'c', filename: 'a.bin', upload },
        { name: 'd', file: '{{events.a}}.png' },
      ],
    },
  },
  ...[{ send: 'a' }, { sendHex: '0a' }, { sendBase64: 'AAAA' }].map((sent, i) => ({
    name: `beat ${i}`,
    request: {
      url: 'wss://shop.test/beat',
      heartbeat: { every: '5s', ...sent, expect: 'none', reply: { to: 'contains "b"', ...sent } },
    },
  })),
  {
    name: 'say',
    request: { url: 'wss://shop.test/', socketio: { namespace: '/chat', auth: { a: 1 }, emit: 'say', ack: true } },
  },
  { name: 'hear', request: { url: 'wss://shop.test/', socketio: { on: 'said' }, close: true } },
]

const workload = {
  load: { connections: 2, duration: '10s', ramp: '2s', excludeRamp: true, cutOff: true, warmup: '1s' },
  steps,
  flow: [
    { transaction: 'visit', includePauses: true, do: ['page', { repeat: 2, nextRow: ['events'], do: ['large'] }] },
    { pauseUntil: '5s', every: '2s' },
    { rateLimit: 'api' },
    { append: 'step.token', value: '{"id":"{{uuid}}"}' },
    { put: 'orders', value: '{{step.token}}' },
    { code: 'console.log(1)', name: 'note', onFailure: 'continue' },
    { code: { file: 'sum.js', text: 'console.log(2)' } },
    { take: 'orders', as: 'order', wait: '3s' },
    'parts',
    'beat 0',
    'beat 1',
    'beat 2',
    'say',
    'hear',
  ],
  headers: { 'X-Team': ['a', 'b'] },
  cookies: 'user',
  pacing: '5s-8s',
  relogin: { status: [401, 302], after: '15m' },
  auth: { type: 'basic', username: 'ada', password: '{{env.PASSWORD}}' },
  checks: ['duration < 2s'],
  thresholds: [
    'visit: p99.5<2s',
    'large: stream.tokensPerSecond.p5>20',
    'stream.firstText.p95<500ms',
    'stream.tokens>100',
  ],
  abortOnFail: true,
  transport: {
    protocol: 'http1',
    timeout: '3s',
    connectionAge: '30s',
    connectionScope: 'iteration',
    tlsResumption: true,
    keyExchange: ['X25519', 'P-256'],
    insecure: true,
    follow: true,
    followAsGet: true,
    rewriteCookies: true,
    proxy: 'http://proxy.test:3128',
    noProxy: ['inner.test'],
    cert: pem('CERTIFICATE'),
    key: pem('PRIVATE KEY'),
    certificates: [
      { host: '*.shop.test', cert: pem('CERTIFICATE'), key: '{{env.PASSWORD}}' },
      { host: 'pay.test:8443', pfx: '{{env.PASSWORD}}', passphrase: '{{env.PASSWORD}}' },
    ],
    cacert: pem('CERTIFICATE'),
    sni: 'other.test',
  },
  tags: { team: 'shop' },
  vars: { size: '5' },
  draw: { id: '{{int 1 9}}', device: { value: '{{uuid}}', once: 'user' } },
}
const weighted = {
  load: { rate: '600/h', requests: 50, arrivals: 'poisson', maxInFlight: 9, userPool: 3, connections: 2 },
  stepOrder: 'weighted',
  steps: [
    { request: { url, bodyBase64: 'AAAA' }, weight: 3 },
    { request: { url }, disabled: true },
  ],
  auth: { type: 'api-key', name: 'key', in: 'query', value: 'k' },
}
const monitors = [
  'localhost:9100/metrics',
  {
    name: 'shop',
    url,
    type: 'prometheus',
    labels: { job: 'shop' },
    interval: '15s',
    series: [{ name: 'Mail queue', query: 'sum(jobs)', role: 'queue', unit: '/s' }],
    auth: { type: 'bearer', token: 't' },
    headers: { 'X-Scope-OrgID': 'shop' },
    insecure: true,
    cacert: pem('CERTIFICATE'),
    cert: pem('CERTIFICATE'),
    key: pem('PRIVATE KEY'),
  },
]
const shared = {
  monitors,
  tolerances: ['12.5% and 1.5s'],
  tracing: { sampled: 0.07, link: 'https://traces.test/{traceId}' },
  schema: 'stampede.task/1',
  name: 'Shop',
  env: { PASSWORD: 'p' },
  rateLimits: {
    api: { rate: '240/m', per: 'scenario', mode: 'lenient' },
    wave: { stages: ['0s:1.5', '5s:2'], disabled: true },
  },
  data: {
    users: { csv: 'users.csv', mode: 'user', reuse: true, delimiter: ';', secret: ['pin'], content: 'name;pin\na;1\n' },
    goods: {
      csv: '/goods.csv',
      encoding: 'utf-16le',
      columns: ['id'],
      header: true,
      trim: true,
      cast: true,
      rows: 9,
      bytes: 99,
      hash,
    },
    pairs: { csv: '/pairs.txt', columns: ['a'], loose: { delimiter: '::', quotes: false }, rows: 9, bytes: 99, hash },
    events: {
      jsonl: 'events.jsonl',
      mode: 'random',
      content: '{"a":1}\n',
      files: { '1.png': 'AAAA', '2.png': upload },
    },
  },
}
const script = { file: 'a.js', modules: { 'a.js': 'export function buy() {}' } }

const typed = { value: '1', type: 'number' }
const code = {
  asText: ['id'],
  shared: { file: 'shared.js', text: 'function sign() {}\n' },
  before: { file: 'before.js', text: 'sign()' },
  after: { file: 'after.js', text: 'pm.test("a", () => {})' },
  modules: { 'lib/a.js': 'exports.a = 1\n', 'b.js': { file: 'b.js', text: 'exports.b = 2' } },
  groups: { 'My books': { before: 'sign()\n\nsign()\n', after: { file: 'books.js', text: '' } }, empty: {} },
  variables: {
    collection: { ' a b': '{{vars.size}}', n: 1.5, big: 1e21, is: true, none: null, text: '1', typed },
    globals: { typed },
    environment: { typed },
    data: { id: { value: '1', type: 'auto' } },
  },
  servers: { 'https://a.test': 'https://b.test' },
}
const stepsWithCode = [
  { name: 'own', request: { url }, before: 'sign()', after: { file: 'id.js', text: 'pm.environment.set("id", 1)' } },
  {
    name: 'imported',
    request: { url: `${url}{{pm id}}/{{step.id}}` },
    groups: ['My books', 'empty'],
    postman: {
      name: 'Show',
      id: '1',
      base: { url, text: '{{base}}' },
      server: 'https://shop.test',
      body: 'json',
      added: ['Accept'],
      given: ['Accept'],
      folders: ['Books'],
    },
  },
]

const imported = {
  from: 'postman',
  empty: ['TOKEN'],
  defaults: { trace: '1' },
  fixed: ['threads'],
  leftOut: [{ what: 'Upload', why: 'data-file', values: { a: 1 }, gap: 'write', scenario: 'a', steps: ['b'] }],
}

export const EVERY_FIELD: Record<string, object> = {
  code: { load, vars: { size: '5' }, imported, code, steps: stepsWithCode },
  'code of scenarios': {
    vars: { size: '5' },
    code,
    scenarios: {
      inherits: { load, steps: stepsWithCode },
      own: { load, steps: [{ request: { url }, postman: {} }], code: { shared: 'let a', before: '', groups: {} } },
    },
  },
  steps: { ...shared, ...workload },
  'calls, held connections and metrics': {
    load: { connections: 2, duration: '10s' },
    steps: [
      { request: { url }, retry: true, extract: { db: 'timing db', n: '$.n' }, metrics: { db: 'time', n: 'counter' } },
      { request: { url, stream: 'sse', hold: 'background', maxSilence: '5s' }, retry: { status: 503 } },
      { request: { url: 'wss://shop.test/', hold: '2s-4s' } },
      { request: { ...call, message: '{"n":{{step.n}}}', expect: 'events 2', hold: 'end' } },
    ],
    thresholds: ['db: p95<50ms', 'n: count>1', 'stream.open>=2', 'stream.lost<1'],
  },
  'held request': { load: { connections: 2, duration: '10s' }, request: { ...call, hold: 'end', maxSilence: '5s' } },
  weighted,
  'file of a row': { ...shared, load, request: { url, bodyFile: '{{events.a}}.png' } },
  scenarios: {
    ...shared,
    scenarios: {
      workload,
      weighted,
      late: { load: { ...load, after: ['workload', 'weighted'], startAfter: '5s' }, request: { url }, disabled: true },
    },
  },
  'inherited fields': {
    ...shared,
    ...workload,
    load: undefined,
    thresholds: ['a: p95<1s'],
    scenarios: { a: { load: workload.load }, b: { load: workload.load, auth: 'none', pacing: '1s' } },
  },
  'monitored series': {
    load,
    request: { url },
    monitors,
    thresholds: [
      'monitor.host.cpu.p99.5<80%',
      'localhost:9100: monitor.pool.waiting.max{subject:db:5432}<5',
      'shop: monitor."Mail queue".last<=10',
      'monitor.process.memory.mean<1GiB',
    ],
  },
  aws: {
    load: { rate: 5, duration: '5s' },
    request: { url },
    auth: { type: 'aws', accessKeyId: 'a', secretAccessKey: 'b', sessionToken: 'c', region: 'd', service: 's3' },
  },
  digest: {
    load: { rate: 5, duration: '5s' },
    request: { url },
    auth: { type: 'digest', username: 'a', password: 'b' },
  },
  ntlm: {
    load: { rate: 5, duration: '5s' },
    request: { url },
    auth: { type: 'ntlm', username: 'a', password: 'b', domain: 'c', workstation: 'd' },
  },
  oauth2: {
    load: { stages: [{ duration: '5s', target: 9 }] },
    request: { url },
    auth: {
      type: 'oauth2',
      tokenUrl: url,
      clientId: 'a',
      clientSecret: 'b',
      scope: 'c',
      audience: 'd',
      credentialsIn: 'body',
    },
    transport: {
      keepAlive: false,
      pfx: 'MIIB',
      passphrase: 'p',
      resolve: ['shop.test:443:127.0.0.1'],
      connectTo: ['a.test:443:b.test:443'],
    },
  },
  text: { load: { stages: [{ duration: '5s', users: 9 }] }, request: { url: 'tcp://shop.test:1', send: 'PING\r\n' } },
  hex: { load: { users: 2, iterationsPerUser: 3 }, request: { url: 'tcp://shop.test:1', sendHex: '0d0a' } },
  base64: { load, request: { url: 'ws://shop.test/', sendBase64: 'AAAA' } },
  'certificates of users': {
    data: { u: { csv: 'u.csv', content: 'a,b\n1,2\n' } },
    scenarios: {
      pem: {
        load,
        steps: [{ request: { url } }],
        transport: { userCertificate: { cert: '{{u.a}}', key: '{{u.b}}.key' } },
      },
      pfx: {
        load,
        steps: [{ request: { url } }],
        transport: { userCertificate: { pfx: '{{u.a}}', passphrase: '{{u.b}}' } },
      },
    },
  },
  grpc: { load, request: { ...call, message: '[{},{}]', messagePause: '1s' } },
  script: {
    script,
    monitors,
    tracing: true,
    scenarios: { a: { load, script: { exec: 'buy', env: { A: '1' } } }, b: { load } },
  },
}
