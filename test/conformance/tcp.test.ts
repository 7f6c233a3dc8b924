import tls from 'node:tls'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { LaneOptions } from '../../src/main/engine/transport/common/lane.ts'
import type { ErrorKind } from '../../src/shared/errors.ts'
import type { RequestSpec } from '../../src/shared/task/task.ts'
import { certificates } from '../support/certificates.ts'
import { closing, portOf } from '../support/closing.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { BlackHole } from './black-hole.ts'
import { LaneDriver, until } from './lane-driver.ts'
import type { Outcome } from './lane-driver.ts'
import type { Afterwards } from './peer-server.ts'
import { TcpPeer } from './tcp-peer.ts'

const CUT_SHORT = ['eof', 'protocol', 'reset']
const BRIEF = { timeoutMs: 150 }

interface ResponseCase {
  name: string
  response: string
  request: Partial<RequestSpec>
  /** 0: successful. TCP has no status. */
  expected: 0 | ErrorKind
  errorText?: string
  body?: string
  completeAt?: number
  afterwards?: Afterwards
  /** The outcome depends on how the response is split. */
  uncut?: true
}

const UNTIL: Partial<RequestSpec> = { expect: 'until "\\r\\n"' }
const ECHO: Partial<RequestSpec> = { expect: 'echo' }

function good(
  name: string,
  request: Partial<RequestSpec>,
  response: string,
  more: Partial<ResponseCase> = {},
): ResponseCase {
  return { name, request, response, expected: 0, body: response, ...more }
}

const RESPONSES: ResponseCase[] = [
  good('any bytes', {}, 'something', { completeAt: 1, uncut: true }),
  good('the sent bytes', ECHO, 'PING\r\n'),
  good('seven bytes', { expect: 'bytes 7' }, '+PONG\r\n'),
  good('one byte', { expect: 'bytes 1' }, 'x'),
  good('a line', UNTIL, '+PONG\r\n'),
  good('a delimiter alone', UNTIL, '\r\n'),
  good('a delimiter that begins twice', UNTIL, '+PO\r\r\n'),
  good('a delimiter that overlaps itself', { expect: 'until "aabaaa"' }, 'xaabaabaaa'),
  good('a delimiter of one byte', { expect: 'until "\\u0000"' }, 'abc\0'),
  good('a delimiter beyond ASCII', { expect: 'until "€"' }, Buffer.from('5 €').toString('latin1')),
  good('matching bytes', { expect: 'matches "^\\\\+PONG\\\\r\\\\n"' }, '+PONG\r\n'),
  good('bytes that match at their end', { expect: 'matches "\\\\d{3}$"' }, 'code 123'),
  good('a response and then a close', UNTIL, '+PONG\r\n', { afterwards: 'end' }),
  good('more than the expected line', UNTIL, '+PONG\r\n+MORE', { body: '+PONG\r\n', completeAt: 7 }),
  good('more than the expected bytes', { expect: 'bytes 4' }, '+PONG\r\n', { body: '+PON', completeAt: 4 }),
  {
    name: 'other bytes than the sent ones',
    request: ECHO,
    response: 'PONG\r\n',
    expected: 'protocol',
    errorText: 'response is not the expected one',
  },
  {
    name: 'the sent bytes with a different end',
    request: ECHO,
    response: 'PING\r\r',
    expected: 'protocol',
    errorText: 'response is not the expected one',
  },
  {
    name: '20 KB without a match',
    request: { expect: 'matches "^OK"' },
    response: 'x'.repeat(20_000),
    expected: 'protocol',
    errorText: 'no match in the first 16 KiB',
  },
  {
    name: 'a close instead',
    request: UNTIL,
    response: '',
    afterwards: 'end',
    expected: 'eof',
    errorText: 'without a response',
  },
  {
    name: 'a close within a line',
    request: UNTIL,
    response: '+PONG\r',
    afterwards: 'end',
    expected: 'eof',
    errorText: 'middle of the response',
  },
  {
    name: 'a close before all bytes',
    request: { expect: 'bytes 8' },
    response: '+PONG\r\n',
    afterwards: 'end',
    expected: 'eof',
    errorText: 'middle of the response',
  },
  {
    name: 'a close within the sent bytes',
    request: ECHO,
    response: 'PIN',
    afterwards: 'end',
    expected: 'eof',
    errorText: 'middle of the response',
  },
  { name: 'a reset instead', request: UNTIL, response: '', afterwards: 'reset', expected: 'reset' },
  { name: 'a reset within a line', request: UNTIL, response: '+PO', afterwards: 'reset', expected: 'reset' },
]

const peer = new TcpPeer()
beforeAll(() => peer.listen())
afterAll(() => peer.close())
beforeEach(() => {
  peer.greeting = Buffer.alloc(0)
  peer.received = []
})

function drive(request: Partial<RequestSpec> = {}, options: Partial<LaneOptions> = {}): LaneDriver {
  return new LaneDriver(
    'tcp',
    { url: `tcp://127.0.0.1:${peer.port}`, request: { send: 'PING\r\n', ...request } },
    options,
  )
}

async function exchange(driver: LaneDriver): Promise<Outcome> {
  const outcome = await driver.send()
  await peer.settled()
  return outcome
}

/** Responses that match each expectation of the cases above. */
const TAKEN: Record<string, string> = {
  'bytes 8': '12345678',
  'until "aabaaa"': 'aabaaa',
  'until "\\u0000"': '\0',
  'until "€"': Buffer.from('€').toString('latin1'),
  'matches "\\\\d{3}$"': '123',
  'matches "^OK"': 'OK',
  'bytes 1': '1',
  'bytes 4': '1234',
  'bytes 7': '1234567',
}

async function expectRecovery(driver: LaneDriver, { expect: expectation }: Partial<RequestSpec> = {}): Promise<void> {
  const response = TAKEN[expectation ?? ''] ?? (expectation === 'echo' ? 'PING\r\n' : '+PONG\r\n')
  peer.behave(() => Buffer.from(response, 'latin1'))
  let outcome = await exchange(driver)
  while (/timeout/.test(String(outcome.result))) outcome = await exchange(driver)
  expect(outcome).toMatchObject({ result: 0, body: response })
  expect(driver.imbalance).toBe(0)
  expect(driver.lane.inFlight + driver.lane.queued).toBe(0)
}

describe.each(RESPONSES)(
  'tcp lane given $name',
  ({ response, request, expected, errorText, body, completeAt, afterwards, uncut }) => {
    const bytes = Buffer.from(response, 'latin1')
    const script = (): Buffer => bytes
    const cuts = Array.from({ length: Math.max(0, Math.min(bytes.length, 200) - 1) }, (_, i) => i + 1)

    it(`ends with ${expected}`, async () => {
      const driver = drive(request)
      peer.behave(script, afterwards ?? null)
      const outcome = await exchange(driver)
      expect(outcome.result, outcome.message).toBe(expected)
      expect(outcome.message).toContain(errorText ?? '')
      if (expected === 0) expect(outcome.body).toBe(body)
      await expectRecovery(driver, request)
    })

    it.skipIf(uncut)('has the same outcome when it arrives in two parts, split at any byte', async () => {
      const driver = drive(request)
      for (const at of cuts) {
        peer.behave(script, afterwards ?? null, { mode: 'split', at })
        const outcome = await exchange(driver)
        expect(outcome.result, `cut at ${at}: ${outcome.message}`).toBe(expected)
        if (expected === 0) expect(outcome.body).toBe(body)
      }
      await expectRecovery(driver, request)
    })

    it('fails without hanging when the connection closes after any byte', async () => {
      const driver = drive(request)
      for (const at of [0, ...cuts]) {
        peer.behave(script, null, { mode: 'truncate', at })
        const outcome = await exchange(driver)
        const allowed = at < (completeAt ?? bytes.length) ? CUT_SHORT : [...CUT_SHORT, expected]
        expect(allowed, `cut at ${at}: ${outcome.message}`).toContain(outcome.result)
      }
      await expectRecovery(driver, request)
    })
  },
)

describe('tcp lane', () => {
  it.each<[string, Partial<RequestSpec>, () => Buffer, Afterwards, ErrorKind]>([
    ['never responds', UNTIL, () => Buffer.alloc(0), null, 'timeout'],
    ['stops sending within a line', UNTIL, () => Buffer.from('+PO'), null, 'timeout'],
    ['sends an endless line', UNTIL, () => Buffer.from('x'.repeat(4096)), 'again', 'timeout'],
    [
      'sends endless bytes without a match',
      { expect: 'matches "^OK"' },
      () => Buffer.from('x'.repeat(100)),
      'again',
      'protocol',
    ],
    ['sends endless bytes other than the sent ones', ECHO, () => Buffer.from('x'), 'again', 'protocol'],
  ])('reports the error of a server that %s, and recovers', async (_, request, script, afterwards, expected) => {
    const driver = drive(request, expected === 'timeout' ? BRIEF : {})
    peer.behave(script, afterwards)
    expect(await driver.send()).toMatchObject({ result: expected })
    await expectRecovery(driver, request)
  })

  it.each<[Partial<RequestSpec>, Buffer]>([
    [{ send: 'hällo\r\n' }, Buffer.from('hällo\r\n')],
    [{ sendHex: '00ff0d0a' }, Buffer.from([0, 255, 13, 10])],
    [{ sendBase64: 'AAEC' }, Buffer.from([0, 1, 2])],
  ])('sends the exact bytes of %j', async (request, bytes) => {
    const driver = new LaneDriver('tcp', {
      url: `tcp://127.0.0.1:${peer.port}`,
      request: { ...request, expect: 'echo' },
    })
    peer.behave((sent) => sent)
    expect(await exchange(driver)).toMatchObject({ result: 0, bytesReceived: bytes.length })
    expect(Buffer.concat(peer.received)).toEqual(bytes)
  })

  it('reuses one connection, and ignores greetings', async () => {
    peer.greeting = Buffer.from('220 welcome\r\n')
    peer.behave(() => Buffer.from('+PONG\r\n'))
    const driver = drive(UNTIL)
    await driver.lane.warm(1)
    await peer.settled()
    for (let n = 0; n < 10; n++) expect(await exchange(driver)).toMatchObject({ result: 0, body: '+PONG\r\n' })
    expect(driver.connected).toHaveLength(1)
  })

  it('does not use unrequested bytes as the next response', async () => {
    const driver = drive(UNTIL)
    peer.behave(() => Buffer.from('+PONG\r\n'))
    await exchange(driver)
    peer.sendToAll(Buffer.from('late\r\n'))
    await until(() => driver.lane.connections === 0)
    await expectRecovery(driver, UNTIL)
  })

  it('with expect none, does not wait and ignores responses', async () => {
    const driver = drive({ expect: 'none' })
    peer.behave(() => Buffer.from('+PONG\r\n'))
    for (let n = 0; n < 10; n++) expect(await exchange(driver)).toMatchObject({ result: 0, body: '' })
    expect(Buffer.concat(peer.received).toString()).toBe('PING\r\n'.repeat(10))
    expect(driver.connected).toHaveLength(1)
  })

  it('without data to send, opens and closes a connection per iteration', async () => {
    const driver = new LaneDriver('tcp', { url: `tcp://127.0.0.1:${peer.port}` })
    await driver.lane.warm(5)
    for (let n = 0; n < 5; n++) expect(await exchange(driver)).toMatchObject({ result: 0 })
    expect(driver.connected).toHaveLength(5)
    await until(() => peer.open === 0)
  })

  it('without data to send, reads the greeting of the server', async () => {
    peer.greeting = Buffer.from('220 welcome\r\n')
    const driver = new LaneDriver('tcp', { url: `tcp://127.0.0.1:${peer.port}`, request: UNTIL })
    for (let n = 0; n < 3; n++) expect(await exchange(driver)).toMatchObject({ result: 0, body: '220 welcome\r\n' })
    expect(driver.connected).toHaveLength(3)
  })

  it('supports TLS', async () => {
    const made = certificates()
    const server = tls.createServer(made.good, (socket) => socket.on('error', () => {}).pipe(socket))
    const port = await portOf(closing(server))
    const driver = new LaneDriver('tcp', {
      url: `tls://127.0.0.1:${port}`,
      request: { send: 'secret', expect: 'echo' },
      transport: { cacert: made.ca },
    })
    for (let n = 0; n < 3; n++) expect(await driver.send()).toMatchObject({ result: 0, body: 'secret' })
    expect(driver.connected).toMatchObject([{ tlsMs: expect.any(Number) }])
    expect(
      await new LaneDriver('tcp', { url: `tls://127.0.0.1:${port}`, request: { send: 'x' } }).send(),
    ).toMatchObject({ result: 'tls' })
    driver.close()
  })

  it('reports a target that refuses connections, and one that does not respond', async () => {
    const silent = await holdRefusingPort()
    expect(
      await new LaneDriver('tcp', { url: `tcp://127.0.0.1:${silent.port}`, request: { send: 'x' } }).send(),
    ).toMatchObject({ result: 'refused' })
    await silent.release()
    const hole = await BlackHole.create()
    expect(
      await new LaneDriver('tcp', { url: `tcp://127.0.0.1:${hole.port}`, request: { send: 'x' } }, BRIEF).send(),
    ).toMatchObject({ result: 'connect-timeout' })
    await hole.close()
  })
})
