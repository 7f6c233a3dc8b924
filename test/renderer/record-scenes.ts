import type { RecordingResult, RecordingView, ReviewItem } from '../../src/shared/contract/recording.ts'
import type { Scene } from './scenes.ts'
import type { Script } from './scripted-bridge.ts'

const REQUESTS: readonly [method: string, path: string, status: number][] = [
  ['GET', '/', 200],
  ['GET', '/login?return=%2Faccount', 200],
  ['POST', '/login', 302],
  ['GET', '/account', 200],
  ['GET', '/api/session', 200],
  ['GET', '/search?q=trail+shoes', 200],
  ['GET', '/api/products?category=shoes&sort=price&page=1', 200],
  ['GET', '/products/trail-runner-4', 200],
  ['GET', '/api/products/8412/stock', 404],
  ['POST', '/api/carts', 201],
  ['POST', '/api/carts/ct_8f21c04e/items', 201],
  ['GET', '/checkout', 200],
  ['PUT', '/api/carts/ct_8f21c04e/address', 200],
  ['POST', '/checkout', 302],
  ['GET', '/orders/100482', 200],
]

const item = (id: string, part: Partial<ReviewItem> & Pick<ReviewItem, 'name' | 'value' | 'origin'>): ReviewItem => ({
  id,
  places: [],
  as: part.origin === 'fixed' || part.origin === 'lost' ? 'fixed' : 'found',
  choices: part.origin === 'fixed' || part.origin === 'lost' ? ['fixed', 'data'] : ['found', 'fixed', 'data'],
  ...part,
})

const REVIEW: readonly ReviewItem[] = [
  item('1', {
    name: 'csrf_token',
    value: 'kX2v9QmT0bWc7LrP4sYd',
    origin: 'extracted',
    from: { step: 2, expression: 'input csrf_token' },
    places: [{ step: 3, place: 'POST /login: csrf_token' }],
  }),
  item('2', {
    name: 'email',
    value: 'ada@shop.example',
    origin: 'user',
    places: [{ step: 3, place: 'POST /login: email' }],
    choices: ['found'],
  }),
  item('3', {
    name: 'password',
    value: '•••',
    origin: 'password',
    places: [{ step: 3, place: 'POST /login: password' }],
    choices: ['found'],
  }),
  item('4', { name: 'q', value: 'trail shoes', origin: 'typed', places: [{ step: 6, place: 'GET /search: q' }] }),
  item('5', {
    name: 'x-csrf-token',
    value: 'eyJhbGciOiJIUzI1NiJ9.c2Vzc2lvbg',
    origin: 'extracted',
    from: { step: 5, expression: '$.session.csrfToken' },
    places: [10, 11, 13].map((step) => ({ step, place: 'POST /api/carts: x-csrf-token' })),
  }),
  item('6', {
    name: '',
    value: 'ct_8f21c04e',
    origin: 'extracted',
    from: { step: 10, expression: '$.id' },
    places: [
      { step: 11, place: 'POST /api/carts/*/items' },
      { step: 13, place: 'PUT /api/carts/*/address' },
    ],
  }),
  item('7', {
    name: 'placedAt',
    value: '1766541964203',
    origin: 'time',
    places: [{ step: 14, place: 'POST /checkout: placedAt' }],
  }),
  item('10', {
    name: 'requestId',
    value: '0c8e4a52-7d0b-4f6e-9a53-1f2f6f0b7c11',
    origin: 'random',
    places: [{ step: 14, place: 'POST /checkout: requestId' }],
  }),
  item('8', {
    name: 'fingerprint',
    value: '5c1f0a92d7',
    origin: 'lost',
    places: [{ step: 14, place: 'POST /checkout: fingerprint' }],
  }),
  item('9', {
    name: '',
    value: '100482',
    origin: 'extracted',
    from: { step: 14, expression: 'header location /orders/([^/?&#]*)' },
    places: [{ step: 15, place: 'GET /orders/*' }],
  }),
  ...['category', 'sort', 'page', 'sku', 'quantity', 'country'].map((name, i) =>
    item(`f${i}`, {
      name,
      value: ['shoes', 'price', '1', 'A-1029', '2', 'NL'][i]!,
      origin: 'fixed',
      places: [
        { step: i < 3 ? 7 : 11, place: i < 3 ? `GET /api/products: ${name}` : `POST /api/carts/*/items: ${name}` },
      ],
    }),
  ),
]

const RESULT: RecordingResult = {
  steps: REQUESTS.length,
  leftOut: 1,
  leftOutRequests: [
    { request: 'POST /api/stock/*/reserve', reason: 'lost', value: { name: 'reservation', recorded: 'rs_51c0e9a7' } },
  ],
  review: [...REVIEW],
  different: ['POST /checkout: 409 / 302', 'GET /orders/*: 404 / 200'],
  outline: [
    { name: 'GET /', transaction: 'Shop', checks: [] },
    {
      name: 'POST /checkout',
      transaction: 'Buy now',
      checks: [
        { id: '1-0', kind: 'noError', check: '$.errors not exists', isOn: false },
        { id: '1-1', kind: 'success', check: '$.success == true', isOn: true, failedInReplay: true },
      ],
    },
  ],
  users: ['ada@shop.example', 'bob@shop.example'],
}

export function recordingView(part: Partial<RecordingView> = {}, requests = REQUESTS.length): RecordingView {
  return {
    url: 'https://staging.shop.example/',
    state: 'recorded',
    requests: REQUESTS.slice(0, requests).map(([method, path, status]) => ({
      method,
      url: `https://staging.shop.example${path}`,
      status,
    })),
    isFull: false,
    user: 'ada@shop.example',
    sent: 0,
    ...part,
  }
}

const LOGIN_FAILED = {
  message: 'The login as bob did not work a second time. Nothing else was sent.',
  hint: 'Check the name and the password, or use another user.',
}

/** The recording of a site in every state. */
export function recordScenes(withTasks: () => Script): Record<string, () => Scene> {
  const scene =
    (recording: RecordingView | null, part: Partial<Script> = {}, act?: Scene['act']) =>
    (): Scene => ({
      path: '/record',
      script: { ...withTasks(), recording, ...part },
      ...(act === undefined ? {} : { act }),
    })
  return {
    record: scene(null),
    'record-no-window': scene(null, { canRecord: false }),
    'record-waiting': scene(recordingView({ state: 'recording', user: null }, 0)),
    'record-visit': scene(recordingView({ state: 'recording' }, 9)),
    'record-find': scene(recordingView()),
    'record-other-user': scene(recordingView(), {}, (page) =>
      page.querySelector<HTMLElement>('[data-testid="record-as-other"] [role="switch"]')?.click(),
    ),
    'record-refused': scene(recordingView({ problem: LOGIN_FAILED })),
    'record-sending': scene(recordingView({ state: 'correlating', sent: 6 })),
    'record-review': scene(recordingView({ state: 'ready', sent: 15, result: RESULT })),
    'record-failed': scene(
      recordingView(
        {
          state: 'failed',
          problem: {
            message: 'The recording contains no request that a load test can send.',
            hint: 'Open the site and use it while recording.',
          },
        },
        0,
      ),
    ),
  }
}
