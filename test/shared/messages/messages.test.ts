import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { AppError, inputError, problem, errorReason } from '../../../src/shared/errors.ts'
import { english } from '../../../src/shared/messages/en/all.ts'
import { messagesOf, messageOfField, texts } from '../../../src/shared/messages/message.ts'
import { textsFor, translate, translateField } from '../../../src/shared/locales/translate.ts'
import { chinese } from '../../../src/shared/messages/zh-CN/all.ts'
import '../../../src/shared/locales/load-chinese.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const entries = Object.entries(english).map(([key, text]): [key: string, english: string, chinese: string] => [
  key,
  text,
  (chinese as Record<string, string>)[key] ?? '',
])
const values = (text: string): string[] => [...new Set(text.match(/(?<!\{)\{\w+\}/g) ?? [])].sort()

describe('the texts', () => {
  test('have the same placeholders in both languages', () => {
    expect(entries.filter(([, en, zh]) => values(en).join() !== values(zh).join())).toEqual([])
  })

  test('end with a full-width stop in Chinese where the English sentence ends', () => {
    expect(entries.filter(([, en, zh]) => /[a-z}][.?]$/.test(en) && !/[。？]$/.test(zh))).toEqual([])
  })

  test('use full-width punctuation in Chinese', () => {
    expect(entries.filter(([, , zh]) => /\p{Script=Han}[,;!?]|\p{Script=Han}\.$/u.test(zh))).toEqual([])
  })

  test('have keys that are used in only one file, because translations look a key up in all of them', () => {
    const folder = new URL('../../../src/shared/messages/en/', import.meta.url)
    const keys = readdirSync(folder).flatMap(
      (name) => readFileSync(new URL(name, folder), 'utf8').match(/(?<=^ {2}')[^' ]+(?=':(?! \{))/gm) ?? [],
    )
    expect(keys.sort()).toEqual(Object.keys(english).sort())
  })

  test('are only for messages that exist', () => {
    expect(Object.keys(chinese).filter((key) => !Object.hasOwn(english, key))).toEqual([])
  })
})

describe('a message', () => {
  const msg = messagesOf({
    'duration.invalid': '{value} is not a valid duration.',
    'field.notText': '{name} must be text, not {value}.',
    'value.list': 'a list',
    'test.new': 'Only here: {value}.',
  })

  test('is written in both languages', () => {
    const message = msg('duration.invalid', { value: '"soon"' })
    expect(message.text).toBe('"soon" is not a valid duration.')
    expect(translate('en', message)).toBe('"soon" is not a valid duration.')
    expect(translate('zh-CN', message)).toBe('"soon" 不是时长。')
  })

  test('has values that are messages themselves', () => {
    const message = msg('field.notText', { name: 'body', value: msg('value.list') })
    expect(message.text).toBe('body must be text, not a list.')
    expect(translate('zh-CN', message)).toBe('body 应为文本，而不是列表。')
  })

  test('never reads a value as a placeholder', () => {
    const message = msg('field.notText', { name: '{value}', value: '$& {name} {constructor}' })
    expect(message.text).toBe('{value} must be text, not $& {name} {constructor}.')
  })

  test('is shown in English, or by its key, when a newer version sent it', () => {
    const message = msg('test.new', { value: 1 })
    expect(translate('zh-CN', message, message.text)).toBe('Only here: 1.')
    expect(translate('en', { key: 'constructor', params: {} })).toBe('constructor')
  })

  test('is stored as key and parameters, with its English text in a separate field', () => {
    const stored = JSON.parse(JSON.stringify(texts({ reason: msg('duration.invalid', { value: 5 }), hint: undefined })))
    expect(stored).toEqual({
      reason: '5 is not a valid duration.',
      messages: { reason: { key: 'duration.invalid', params: { value: 5 } } },
    })
    expect(translateField('zh-CN', stored, 'reason')).toBe('5 不是时长。')
    expect(messageOfField(stored, 'reason')).toMatchObject({ text: '5 is not a valid duration.', params: { value: 5 } })
  })

  test('that an older version stored as text stays English', () => {
    expect(translateField('zh-CN', { reason: 'The node is drained.' }, 'reason')).toBe('The node is drained.')
  })

  test('has its translations collected by textsFor, including those of nested messages', () => {
    const message = msg('field.notText', { name: 'body', value: msg('value.list') })
    expect(textsFor([message])['zh-CN']).toEqual({
      'field.notText': chinese['field.notText'],
      'value.list': chinese['value.list'],
    })
  })
})

test('an error keeps its messages when it is sent to another process', () => {
  const msg = messagesOf({ 'load.endless': 'The load never ends.', 'hint.remove': 'Remove it.' })
  const error = inputError([problem('load', msg('load.endless'), msg('hint.remove'))])
  const received = AppError.from(JSON.parse(JSON.stringify(error)))
  expect(received).toMatchObject({ code: 'bad-input', message: 'The load never ends.', hint: 'Remove it.' })
  expect(translateField('zh-CN', received, 'message')).toBe(chinese['load.endless'])
  expect(translateField('zh-CN', received.problems![0]!, 'hint')).toBe(chinese['hint.remove'])
  expect(errorReason(received)).toMatchObject({ key: 'load.endless' })
  expect(errorReason(new Error('disk full'))).toBe('disk full')
})

/** Common words that reveal English text. Quoted text and examples are ignored: they are the same in every language. */
const ENGLISH = /\b(is|not|the|an|has|have|of|it|be|cannot|must|are|than|more|which|and)\b/i
const ours = (text: string): string =>
  text.replace(/"(?:[^"\\]|\\.)*"|“[^”]*”|\{[^}]*\}+/g, ' ').replace(/(例如|请写|可用|是否指)[^。]*/g, ' ')

const load = { rate: 500, duration: '30s' }
const request = { url: 'https://api.example.com/orders' }

test.each([
  ['nothing', undefined],
  ['a text', 'text'],
  ['no load', { request }],
  ['no request', { load }],
  ['unknown keys', { load: { ...load, duratoin: 1 }, request, nmae: 'x' }],
  [
    'every wrong field of the load',
    {
      request,
      load: {
        rate: 'fast',
        duration: 'soon',
        connections: 0,
        requests: 1.5,
        maxInFlight: -1,
        warmup: 'x',
        stages: ['?'],
      },
    },
  ],
  [
    'a load that excludes itself',
    { request, load: { rate: 5, requests: 10, duration: '1s', stages: ['30s:500'], ramp: '5s' } },
  ],
  ['a load without an end', { request, load: { rate: 5 } }],
  [
    'a closed loop with a ramp',
    { request, load: { connections: 5, duration: '1s', ramp: '1s' }, thresholds: ['rate>=95%'] },
  ],
  [
    'every wrong field of the request',
    {
      load,
      request: {
        method: 'G ET',
        url: 'htp://x',
        headers: { 'a b': 'c', 'content-length': '5', x: [] },
        body: {},
        bodyBase64: '!',
      },
    },
  ],
  [
    'wrong URLs',
    {
      load,
      steps: [
        '',
        'ftp://x',
        'https://',
        'https://u:p@x/',
        'https://x y/',
        'https://x:99999/',
        'https:/x',
        'http://0x7f.1/',
        'http://{{env.H}}/',
      ].map((url, i) => ({ name: `s${i}`, request: { url } })),
    },
  ],
  [
    'wrong checks',
    {
      load,
      request,
      checks: [
        '',
        'statsu == 1',
        'status == abc',
        'body ~',
        'body matches "(?=x)"',
        '$.a[?(@.b ~ 1)] exists',
        '$.a[',
        'size > x',
        'duration < y',
        'header',
        'grpc-status == OK',
        5,
      ],
    },
  ],
  ['wrong thresholds', { load, request, thresholds: ['p99', 'p99<fast', 'errors<200%', 'foo<1', 'http_reqs<1', 5] }],
  [
    'wrong variables',
    {
      load,
      request: {
        url: 'https://x/{{nope}}?a={{int 5 1}}&b={{int}}&c={{seq 1}}&d={{}}&e={{vars.x}}&f={{env.X}}&g={{step.t}}&h={{users.id}}&i={{now x}}&j={{',
      },
      vars: { 'a b': 'x', c: [] },
    },
  ],
  [
    'wrong data',
    {
      load,
      request,
      data: {
        'a b': {},
        u: { csv: 'a', jsonl: 'b' },
        v: { csv: 5, delimiter: '--' },
        w: { csv: 'x.csv', content: 'a,a\n1' },
      },
    },
  ],
  [
    'wrong transport',
    {
      load,
      request,
      transport: {
        protocol: 'h2',
        timeout: '0',
        keepAlive: 'yes',
        proxy: 'socks5://x',
        cert: 'x',
        sni: 'a b',
        resolve: ['x'],
        connectTo: ['y'],
      },
    },
  ],
  [
    'wrong auth',
    { load, request: { ...request, headers: { authorization: 'x' } }, auth: { type: 'bearer', token: '' } },
  ],
  ['foreign auth', { load, request, auth: { type: 'kerberos' } }],
  ['auth without its fields', { load, request, auth: { type: 'oauth2', scopes: 'x', tokenUrl: 'x' } }],
  ['wrong forms', { load, request: { ...request, form: [], multipart: [], body: 'x' } }],
  [
    'wrong parts',
    { load, request: { ...request, multipart: [{}, { name: 'a' }, { name: 'b', value: 'x', base64: '!' }, 5] } },
  ],
  [
    'HTTP in a WebSocket',
    {
      load,
      request: { url: 'ws://x/', method: 'POST', body: 'x', send: 'y', expect: 'events 3' },
      transport: { follow: true, proxy: 'http://p:1', protocol: 'http2' },
    },
  ],
  ['HTTP in TCP', { load, request: { url: 'tcp://x', headers: { a: 'b' } }, checks: ['status == 200'] }],
  ['wrong gRPC', { load, request: { url: 'grpc://x:1/y', message: 5, body: 'x', headers: { te: 'x' } } }],
  [
    'wrong streams',
    {
      load,
      request: { ...request, stream: 'sse', expect: 'echo', method: 'HEAD' },
      transport: { follow: true, proxy: 'http://p:1' },
    },
  ],
  ['an expectation without a stream', { load, request: { ...request, expect: 'any' } }],
  [
    'wrong steps',
    {
      load,
      stepOrder: 'sequence',
      steps: [
        { name: 'a', request, weight: 0, thinkTime: '5s-1s', extract: { 't t': 5 } },
        { name: 'a', request: { url: 'tcp://x:1' }, extract: { t: 'nope' }, weight: 3 },
      ],
    },
  ],
  ['an order without steps', { load, request, stepOrder: 'weighted', cookies: false }],
  ['wrong names and tags', { load, request, name: '', tags: { a: '' } }],
  [
    'warnings',
    {
      load,
      request: {
        method: 'PSOT',
        url: 'https://x/#top',
        headers: { 'content-type': 'application/json' },
        body: '{"a":1,}',
      },
    },
  ],
])('leaves no English in the Chinese problems of a task with %s', (_, input) => {
  const parsed = parseTaskSpec(input)
  const found = [...(parsed.ok ? [] : parsed.problems), ...parsed.warnings]
  const shown = found.flatMap((one) => [translateField('zh-CN', one, 'message'), translateField('zh-CN', one, 'hint')])
  if (!parsed.ok) {
    try {
      requireTaskSpec(input)
    } catch (error) {
      shown.push(translateField('zh-CN', error as AppError, 'message'))
    }
  }
  expect(found.length).toBeGreaterThan(0)
  expect(shown.filter((text) => ENGLISH.test(ours(text)))).toEqual([])
})
