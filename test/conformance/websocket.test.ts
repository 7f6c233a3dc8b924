import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { closePayload } from '../../src/main/engine/transport/websocket/websocket-frames.ts'
import type { LaneOptions } from '../../src/main/engine/transport/common/lane.ts'
import type { ErrorKind } from '../../src/shared/errors.ts'
import type { RequestSpec } from '../../src/shared/task/task.ts'
import type { Afterwards } from './peer-server.ts'
import { LaneDriver, until } from './lane-driver.ts'
import type { Outcome } from './lane-driver.ts'
import { WELCOME, WebSocketPeer, message } from './websocket-peer.ts'
import type { ReadMessage, Welcome } from './websocket-peer.ts'

const [CONTINUATION, TEXT, BINARY, CLOSE, PING, PONG] = [0, 1, 2, 8, 9, 10]
const BRIEF = { timeoutMs: 150 }
/** Errors that a truncated response may cause. */
const CUT_SHORT = ['eof', 'protocol', 'reset']

interface ResponseCase {
  name: string
  script: (sent: Buffer) => Buffer
  expected: number | ErrorKind
  errorText?: string
  body?: string
  completeAt?: number
  afterwards?: Afterwards
  request?: Partial<RequestSpec>
}

function response(name: string, script: ResponseCase['script'], more: Partial<ResponseCase> = {}): ResponseCase {
  return { name, script, expected: 101, body: 'hello', ...more }
}

function bad(name: string, errorText: string, ...parts: Buffer[]): ResponseCase {
  return { name, script: () => Buffer.concat(parts), expected: 'protocol', errorText }
}

function closed(code: number, reason = ''): Buffer {
  return message(CLOSE, Buffer.concat([closePayload(code), Buffer.from(reason)]))
}

const ECHO = (sent: Buffer): Buffer => message(TEXT, sent)
const LONG = 'x'.repeat(300)

const RESPONSES: ResponseCase[] = [
  response('the message back', ECHO, { request: { expect: 'echo' } }),
  response('any message', () => message(TEXT, 'other'), { body: 'other' }),
  response('bytes', () => message(BINARY, [0, 1, 2]), { body: '\0\x01\x02' }),
  response('an empty message', () => message(TEXT), { body: '' }),
  response(
    'a message in three fragments',
    () => Buffer.concat([message(TEXT, 'he', 0), message(CONTINUATION, 'll', 0), message(CONTINUATION, 'o')]),
    { request: { expect: 'echo' } },
  ),
  response(
    'empty fragments',
    () => Buffer.concat([message(TEXT, '', 0), message(CONTINUATION, 'hello', 0), message(CONTINUATION, '')]),
    { request: { expect: 'echo' } },
  ),
  response(
    'a ping and a pong between fragments',
    () => Buffer.concat([message(TEXT, 'hel', 0), message(PING, 'p'), message(PONG, 'q'), message(CONTINUATION, 'lo')]),
    { request: { expect: 'echo' } },
  ),
  response('a length of 16 bits', () => message(TEXT, LONG), { body: LONG }),
  response('a length of 64 bits', () => message(TEXT, 'y'.repeat(70_000)), { body: 'y'.repeat(65_536) }),
  response('a length in more bytes than necessary', () => Buffer.from([0x81, 126, 0, 5, ...Buffer.from('hello')])),
  response(
    'other messages before the expected one',
    () =>
      Buffer.concat([message(TEXT, 'not yet'), message(TEXT, 'hell'), message(TEXT, 'hello!'), message(TEXT, 'hello')]),
    { request: { expect: 'echo' } },
  ),
  response('the text as a binary message', (sent) => message(BINARY, sent), { request: { expect: 'echo' } }),
  response(
    'a message that contains the text',
    () => Buffer.concat([message(TEXT, 'nothing'), message(TEXT, '{"id":7}')]),
    { body: '{"id":7}', request: { expect: 'contains "id"' } },
  ),
  response(
    'a message that contains the text across fragments',
    () => Buffer.concat([message(TEXT, '{"i', 0), message(CONTINUATION, 'd":7}')]),
    { body: '{"id":7}', request: { expect: 'contains "id"' } },
  ),
  response('a message that matches', () => Buffer.concat([message(TEXT, 'ERR'), message(TEXT, 'OK 5')]), {
    body: 'OK 5',
    request: { expect: 'matches "^OK \\\\d+$"' },
  }),
  response('a pong', (sent) => Buffer.concat([message(PONG, 'other'), message(TEXT, 'noise'), message(PONG, sent)]), {
    request: { expect: 'pong' },
  }),
  response('a message and then a close', ECHO, { afterwards: 'end', completeAt: 7 }),

  bad('a masked frame', 'masked', Buffer.from([0x81, 0x85, 1, 2, 3, 4, 5, 6, 7, 8, 9])),
  bad('reserved bit 1', 'reserved bits', message(TEXT, 'hello', 0xc0)),
  bad('reserved bit 2', 'reserved bits', message(TEXT, 'hello', 0xa0)),
  bad('reserved bit 3', 'reserved bits', message(TEXT, 'hello', 0x90)),
  bad('an unknown kind of message', 'unknown kind', message(3, 'hello')),
  bad('an unknown kind of control frame', 'unknown kind', message(11, 'hello')),
  bad('a continuation of nothing', 'continuation without a message', message(CONTINUATION, 'hello')),
  bad('a message within a message', 'within a message', message(TEXT, 'he', 0), message(TEXT, 'llo')),
  bad('a ping in fragments', 'in fragments', message(PING, 'hello', 0)),
  bad('a ping longer than 125 bytes', 'longer than 125', message(PING, 'x'.repeat(126))),
  bad('a close frame longer than 125 bytes', 'longer than 125', message(CLOSE, 'x'.repeat(126))),
  bad(
    'a frame longer than 2^50 bytes',
    'longer than 2^50',
    Buffer.from([0x81, 127, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff]),
  ),
  bad('a close frame with half a code', 'invalid code', message(CLOSE, [3])),
  bad('a close frame with a code that may not be sent', 'invalid code', closed(1005)),
  bad('a close frame with a code below 1000', 'invalid code', closed(999)),
  bad('a close frame with an unassigned code', 'invalid code', closed(2000)),
  bad('a close frame with a reason that is not UTF-8', 'not text', message(CLOSE, [3, 232, 0xc3, 0x28])),
  {
    name: 'a close frame instead',
    script: () => closed(1011, 'sorry'),
    expected: 'eof',
    errorText: 'closed by the server (1011 internal error): sorry',
  },
  { name: 'a close frame without a code', script: () => message(CLOSE), expected: 'eof', errorText: '1005 no status' },
  { name: 'a close frame with a private code', script: () => closed(4321), expected: 'eof', errorText: '(4321)' },
  {
    name: 'a close frame within a message',
    script: () => Buffer.concat([message(TEXT, 'he', 0), closed(1001)]),
    expected: 'eof',
    errorText: 'going away',
  },
  {
    name: 'a close instead',
    script: () => Buffer.alloc(0),
    afterwards: 'end',
    expected: 'eof',
    errorText: 'without a close frame',
  },
  {
    name: 'a closed connection within a message',
    script: () => message(TEXT, 'he', 0),
    afterwards: 'end',
    expected: 'eof',
    errorText: 'middle of a message',
  },
  { name: 'a reset instead', script: () => Buffer.alloc(0), afterwards: 'reset', expected: 'reset' },
]

const WELCOMES: { name: string; welcome: Welcome; errorText: string; expected?: ErrorKind }[] = [
  {
    name: 'refuses the upgrade',
    welcome: () => 'HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n',
    errorText: '403 Forbidden',
  },
  {
    name: 'responds with a page',
    welcome: () => 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi',
    errorText: '200 OK',
  },
  { name: 'redirects', welcome: () => 'HTTP/1.1 302 Found\r\nLocation: /\r\n\r\n', errorText: '302 Found' },
  {
    name: 'sends a wrong Sec-WebSocket-Accept',
    welcome: () => WELCOME('d3Jvbmc='),
    errorText: 'does not match the key',
  },
  {
    name: 'sends no Sec-WebSocket-Accept',
    welcome: () => 'HTTP/1.1 101 Yes\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n',
    errorText: 'does not match the key',
  },
  {
    name: 'does not upgrade',
    welcome: (accept) => `HTTP/1.1 101 Yes\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
    errorText: 'without an upgrade',
  },
  {
    name: 'upgrades to something else',
    welcome: (accept) => WELCOME(accept).replace('websocket', 'h2c'),
    errorText: 'without an upgrade',
  },
  {
    name: 'enables compression without a request',
    welcome: (accept) =>
      WELCOME(accept).replace('\r\n\r\n', '\r\nSec-WebSocket-Extensions: permessage-deflate\r\n\r\n'),
    errorText: 'extension',
  },
  {
    name: 'selects a subprotocol without a request',
    welcome: (accept) => WELCOME(accept).replace('\r\n\r\n', '\r\nSec-WebSocket-Protocol: chat\r\n\r\n'),
    errorText: 'subprotocol',
  },
  { name: 'uses another protocol', welcome: () => 'SSH-2.0-x\r\n', errorText: 'does not respond in HTTP' },
  {
    name: 'sends endless headers',
    welcome: () => `HTTP/1.1 101 Yes\r\nX: ${'x'.repeat(20_000)}`,
    errorText: 'larger than 16 KiB',
  },
]

const peer = new WebSocketPeer()
beforeAll(() => peer.listen())
afterAll(() => peer.close())
beforeEach(async () => {
  // The connections of the previous test still send their close frames.
  await until(() => peer.open === 0)
  peer.welcome = WELCOME
  peer.welcomeCut = 0
  peer.greeting = Buffer.alloc(0)
  peer.messages.length = 0
  peer.upgrades.length = 0
})

function drive(request: Partial<RequestSpec> = {}, options: Partial<LaneOptions> = {}): LaneDriver {
  return new LaneDriver(
    'websocket',
    { url: `ws://127.0.0.1:${peer.port}/chat?room=1`, request: { send: 'hello', ...request } },
    options,
  )
}

async function exchange(driver: LaneDriver): Promise<Outcome> {
  const outcome = await driver.send()
  await peer.settled()
  return outcome
}

async function expectRecovery(driver: LaneDriver, request: Partial<RequestSpec> = {}): Promise<void> {
  peer.welcome = WELCOME
  peer.behave(
    request.expect === 'pong'
      ? (sent) => message(PONG, sent)
      : request.expect === undefined || request.expect === 'echo'
        ? ECHO
        : RESPONSES.find((one) => one.request?.expect === request.expect)!.script,
  )
  let outcome = await exchange(driver)
  while (/timeout/.test(String(outcome.result))) outcome = await exchange(driver)
  expect(outcome.result, outcome.message).toBe(101)
  expect(driver.imbalance).toBe(0)
  expect(driver.lane.inFlight + driver.lane.queued).toBe(0)
}

/** Returns messages of one kind. */
function messagesOf(kind: number): ReadMessage[] {
  return peer.messages.filter(({ opcode }) => opcode === kind)
}

describe.each(RESPONSES)(
  'websocket lane given $name',
  ({ script, expected, errorText, body, completeAt, afterwards, request }) => {
    const { length } = script(Buffer.from('hello'))
    const cuts = Array.from({ length: Math.max(0, Math.min(length, 400) - 1) }, (_, i) => i + 1)

    it(`ends with ${expected}`, async () => {
      const driver = drive(request)
      peer.behave(script, afterwards ?? null)
      const outcome = await exchange(driver)
      expect(outcome.result, outcome.message).toBe(expected)
      expect(outcome.message).toContain(errorText ?? '')
      if (expected === 101) expect(outcome.body).toBe(body)
      if (expected === 101) expect(outcome.head).toMatch(/^HTTP\/1\.1 101 /)
      await expectRecovery(driver, request)
    })

    it('has the same outcome when it arrives in two parts, split at any byte', async () => {
      const driver = drive(request)
      for (const at of cuts) {
        peer.behave(script, afterwards ?? null, { mode: 'split', at })
        const outcome = await exchange(driver)
        expect(outcome.result, `cut at ${at}: ${outcome.message}`).toBe(expected)
      }
      await expectRecovery(driver, request)
    })

    it('fails without hanging when the connection closes after any byte', async () => {
      const driver = drive(request)
      for (const at of [0, ...cuts]) {
        peer.behave(script, null, { mode: 'truncate', at })
        const outcome = await exchange(driver)
        const allowed = at < (completeAt ?? length) ? CUT_SHORT : [...CUT_SHORT, expected]
        expect(allowed, `cut at ${at}: ${outcome.message}`).toContain(outcome.result)
      }
      await expectRecovery(driver, request)
    })
  },
)

describe('websocket lane', () => {
  it('accepts folded header lines in the response to the upgrade', async () => {
    peer.welcome = (accept) => WELCOME(accept).replace('Upgrade: websocket', 'Upgrade:\r\n\twebsocket')
    const driver = drive()
    peer.behave(ECHO)
    expect((await driver.send()).result).toBe(101)
  })

  it.each(WELCOMES)(
    'reports the error of a server that $name, and recovers',
    async ({ welcome, errorText, expected }) => {
      const driver = drive()
      peer.welcome = welcome
      const outcome = await exchange(driver)
      expect(outcome).toMatchObject({
        result: expected ?? 'protocol',
        message: expect.stringContaining(errorText),
        sentAt: 0,
      })
      await expectRecovery(driver)
    },
  )

  it('accepts the response to the upgrade in two parts, split at any byte', async () => {
    peer.behave(ECHO)
    for (let at = 1; at < WELCOME('x'.repeat(28)).length; at++) {
      peer.welcomeCut = at
      const driver = drive()
      const outcome = await exchange(driver)
      expect(outcome.result, `cut at ${at}: ${outcome.message}`).toBe(101)
      driver.close()
    }
  })

  it('reports a timeout when the server does not complete the upgrade', async () => {
    const driver = drive({}, BRIEF)
    peer.welcome = () => 'HTTP/1.1 '
    expect(await driver.send()).toMatchObject({ result: 'connect-timeout' })
    await expectRecovery(driver)
  })

  it.each<[string, Afterwards, () => Buffer, ErrorKind]>([
    ['never responds', null, () => Buffer.alloc(0), 'timeout'],
    ['stops sending within a message', null, () => message(TEXT, 'hel', 0), 'timeout'],
    ['sends endless pings', 'again', () => message(PING, 'p'), 'timeout'],
    ['sends endless fragments', 'again', () => message(CONTINUATION, 'x'.repeat(1000), 0), 'protocol'],
  ])('reports the error of a server that %s', async (_, afterwards, script, expected) => {
    const driver = drive({}, BRIEF)
    peer.behave(script, afterwards)
    expect(await driver.send()).toMatchObject({ result: expected })
    await expectRecovery(driver)
  })

  it('sends an upgrade request according to RFC 6455, with the headers of the task', async () => {
    const driver = drive({
      headers: { Origin: 'https://a.example', 'Sec-WebSocket-Protocol': 'chat, superchat', Cookie: 'a=1' },
    })
    peer.welcome = (accept) => WELCOME(accept).replace('\r\n\r\n', '\r\nSec-WebSocket-Protocol: superchat\r\n\r\n')
    peer.behave(ECHO)
    expect(await exchange(driver)).toMatchObject({ result: 101 })
    expect(peer.upgrades[0]).toMatch(
      new RegExp(`^GET /chat\\?room=1 HTTP/1.1\r\nHost: 127.0.0.1:${peer.port}\r\nOrigin: https://a.example\r\n`),
    )
    for (const line of ['Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Version: 13', 'Cookie: a=1'])
      expect(peer.upgrades[0]).toContain(`\r\n${line}\r\n`)
    expect(Buffer.from(/Sec-WebSocket-Key: (\S+)/.exec(peer.upgrades[0]!)![1]!, 'base64')).toHaveLength(16)
  })

  it.each<[string, Partial<RequestSpec>, number, Buffer]>([
    ['text', { send: 'hällo' }, TEXT, Buffer.from('hällo')],
    ['bytes of hexadecimal', { sendHex: '00ff10' }, BINARY, Buffer.from([0, 255, 16])],
    ['bytes of base64', { sendBase64: 'AAEC' }, BINARY, Buffer.from([0, 1, 2])],
    ['300 bytes', { send: 'y'.repeat(300) }, TEXT, Buffer.from('y'.repeat(300))],
    ['70,000 bytes', { send: 'z'.repeat(70_000) }, TEXT, Buffer.from('z'.repeat(70_000))],
    ['nothing', { send: '' }, TEXT, Buffer.alloc(0)],
  ])('sends %s', async (_, request, opcode, payload) => {
    const driver = new LaneDriver('websocket', {
      url: `ws://127.0.0.1:${peer.port}/`,
      request: { ...request, expect: 'echo' },
    })
    peer.behave((sent) => message(opcode, sent))
    expect(await exchange(driver)).toMatchObject({ result: 101 })
    expect(messagesOf(opcode)).toEqual([{ opcode, payload, length: expect.any(Number) }])
  })

  it('replies to pings while no request is in flight', async () => {
    const driver = drive()
    peer.behave(ECHO)
    await exchange(driver)
    peer.sendToAll(message(PING, 'are you there?'))
    await until(() => peer.messages.some(({ opcode }) => opcode === PONG))
    expect(peer.messages.find(({ opcode }) => opcode === PONG)!.payload.toString()).toBe('are you there?')
  })

  it('does not use a message that arrived earlier as a response', async () => {
    const driver = drive()
    peer.behave((sent) => Buffer.concat([message(TEXT, sent), message(TEXT, 'news')]))
    for (let n = 0; n < 5; n++) expect(await exchange(driver)).toMatchObject({ result: 101, body: 'hello' })
    expect(driver.connected).toHaveLength(1)
  })

  it('removes an idle connection that the server has closed', async () => {
    const driver = drive()
    peer.behave(ECHO)
    await exchange(driver)
    peer.sendToAll(closed(1001))
    await until(() => driver.lane.connections === 0)
    await until(() => peer.messages.at(-1)?.opcode === CLOSE)
    expect(peer.messages.at(-1)!.payload).toEqual(closePayload(1001))
    await expectRecovery(driver)
  })

  it('with expect none, does not wait for a response', async () => {
    const driver = drive({ expect: 'none' })
    for (let n = 0; n < 10; n++) expect(await exchange(driver)).toMatchObject({ result: 101, body: '' })
    await until(() => messagesOf(TEXT).length === 10)
    expect(driver.connected).toHaveLength(1)
  })

  it('without data to send, opens a connection per iteration and sends a close frame', async () => {
    const driver = new LaneDriver('websocket', { url: `ws://127.0.0.1:${peer.port}/` })
    await driver.lane.warm(5)
    for (let n = 0; n < 5; n++) expect(await exchange(driver)).toMatchObject({ result: 101 })
    expect(driver.connected).toHaveLength(5)
    await until(() => messagesOf(CLOSE).length === 5)
    expect(messagesOf(CLOSE).every(({ payload }) => payload.equals(closePayload(1000)))).toBe(true)
    expect(messagesOf(TEXT)).toEqual([])
  })

  it('sends a close frame when the lane is closed or cancelled', async () => {
    const [idle, busy] = [drive(), drive()]
    peer.behave(ECHO)
    await exchange(idle)
    peer.behave(() => Buffer.alloc(0))
    void busy.send()
    await until(() => messagesOf(TEXT).length === 2)
    idle.close()
    busy.lane.cancel(performance.now())
    await until(() => messagesOf(CLOSE).length === 2)
    expect(messagesOf(CLOSE).map(({ payload }) => payload)).toEqual([closePayload(1000), closePayload(1000)])
  })

  it('without data to send, waits for the expected message of the server', async () => {
    peer.greeting = message(TEXT, 'welcome')
    const driver = new LaneDriver('websocket', {
      url: `ws://127.0.0.1:${peer.port}/`,
      request: { expect: 'contains "wel"' },
    })
    for (let n = 0; n < 3; n++) expect(await exchange(driver)).toMatchObject({ result: 101, body: 'welcome' })
    expect(driver.imbalance).toBe(0)
  })

  it('without keep-alive, closes the connection after every response', async () => {
    const driver = new LaneDriver('websocket', {
      url: `ws://127.0.0.1:${peer.port}/`,
      request: { send: 'hello', expect: 'echo' },
      transport: { keepAlive: false },
    })
    peer.behave(ECHO)
    for (let n = 0; n < 3; n++) expect(await exchange(driver)).toMatchObject({ result: 101 })
    expect(driver.connected).toHaveLength(3)
    await until(() => messagesOf(CLOSE).length === 3)
  })

  it('cancel() reports sent requests as cancelled and waiting ones as dropped', async () => {
    const driver = drive({}, { maxConnections: 1 })
    peer.behave(() => Buffer.alloc(0))
    const outcomes = [driver.send(), driver.send()]
    await until(() => messagesOf(TEXT).length === 1)
    driver.lane.cancel(performance.now())
    expect((await Promise.all(outcomes)).map(({ result }) => result)).toEqual(['cancelled', 'dropped'])
    await expectRecovery(driver)
  })
})
