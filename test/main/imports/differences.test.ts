import { describe, expect, test } from 'vitest'
import { inShareOfTurns } from '../../../src/main/imports/jmeter/flow/choices.ts'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { NO_FLAGS } from '../../../src/main/task-files/sources/run-flags.ts'
import { bru, bruFiles, bruRequest } from '../../support/bruno-collections.ts'
import { importBruno } from '../../support/bruno-import.ts'
import { imported } from './imported.ts'
import { element, group, headers, http, importGroup, importPlan, plan, readerOf } from './jmeter/plan-text.ts'

/** What an import cannot do as its tool would is a gap only where it changes a write or the verdict. */

const kindsOf = ({ skipped }, reason) =>
  skipped.filter(({ sentence }) => sentence.key === `imports.skipped.${reason}`).map(({ gap }) => gap ?? 'warning')

describe('a JMeter plan', () => {
  const loop = (loops, ...children) => element('LoopController', 'L', { 'LoopController.loops': loops }, ...children)
  const handler = (action) => element('ResultAction', 'On error', { 'OnError.action': action })
  const lock = (request) => element('CriticalSectionController', 'Lock', {}, request)
  const share = (...children) =>
    element(
      'ThroughputController',
      'T',
      { 'ThroughputController.style': 1, 'ThroughputController.percentThroughput': '30' },
      ...children,
    )
  const other = http('other', 'GET /other')

  test.each([
    ['after-error', (request) => loop('3', request, handler(6)) + other],
    ['at-once', lock],
    ['fewer-rounds', (request) => loop('20000', request) + other],
    ['in-turn', (request) => share(share(request)) + other],
    ['once-per-iteration', (request) => share(loop('-1', other)) + request],
  ])('has %s as a gap only if a request writes', async (reason, around) => {
    const found = async (method) =>
      kindsOf(await importPlan(plan({}, group({ users: 3, loops: 5 }, around(http('a', `${method} /a`))))), reason)
    expect([await found('GET'), await found('DELETE')]).toEqual([['warning'], ['write']])
  })

  test('reports no lock of a single user', async () => {
    expect((await importGroup(lock(http('a', 'POST /a')))).skipped).toEqual([])
  })

  test('stops a user whose error breaks the loop of the thread group', async () => {
    const found = await importPlan(plan({}, group({ loops: 5 }, http('a', 'POST /a', {}, handler(6)), other)))
    expect([found.spec.steps[0].onFailure, kindsOf(found, 'after-error')]).toEqual(['stop-user', []])
  })

  test.each([
    ['/${id}', []],
    ['/${colour}', ['write']],
  ])('reports a short row only if a request needs its end: %s', async (path, kinds) => {
    const rows = element('CSVDataSet', 'Rows', { filename: 'a.csv', variableNames: 'id,colour', delimiter: ',' })
    const text = plan({}, group({ loops: 2 }, rows, http('a', `PUT ${path}`)))
    expect(kindsOf(await importPlan(text, {}, readerOf({ 'a.csv': '1,red\n2\n' })), 'short-row')).toEqual(kinds)
  })

  test.each([33.33, 7.01, 99.99])('executes a share of %s per cent in the turns of JMeter', (percent) => {
    const [{ from, by }, block] = inShareOfTurns({ count: 'n' }, percent, ['a'])
    const pattern = new RegExp(/"(.*)"/.exec(block.if)[1])
    let executions = 0
    const wrong = Array.from({ length: 12_000 }, (_, turn) => turn).filter((turn) => {
      const isDue = 10_000 * executions + 5000 < Math.round(percent * 100) * (turn + 1)
      executions += Number(isDue)
      return pattern.test(String(from + by * turn)) !== isDue
    })
    expect(wrong).toEqual([])
  })

  test.each(['', '${optional}'])('reports a header without a name: "%s"', async (name) => {
    const found = await importPlan(plan({ optional: '' }, group({}, http('a', 'POST /a', {}, headers({ [name]: '' })))))
    expect(kindsOf(found, 'nameless-header')).toEqual(['warning'])
  })

  test.each([
    [{}, 'text/html, image/gif, image/jpeg, */*; q=0.2'],
    [{ Accept: 'text/csv' }, 'text/csv'],
  ])('has the Accept of the implementation Java, unless it sets one: %j', async (own, sent) => {
    const { spec } = await importGroup(http('a', 'GET /a', { 'HTTPSampler.implementation': 'Java' }, headers(own)))
    expect(spec.request.headers).toEqual({ Accept: sent })
  })
})

test('an endless loop of Artillery is a gap if it writes', async () => {
  const flow = [{ loop: [{ post: { url: '/a' } }] }]
  const found = await imported({ config: { target: 'http://shop.test' }, scenarios: [{ flow }] })
  expect(kindsOf(found, 'once-per-iteration')).toEqual(['write'])
})

describe('a collection', () => {
  const postman = (...requests) =>
    imported({
      info: { name: 'Shop' },
      item: requests.map((request, i) => ({ name: `r${i}`, request: { url: 'http://shop.test/', ...request } })),
    })
  const pairs = (values) => Object.entries(values).map(([key, value]) => ({ key, value }))

  test.each([
    [{ Upgrade: 'h2c' }, 'warning'],
    [{ Upgrade: 'websocket', Connection: 'Upgrade' }, 'verdict'],
  ])('reports the headers %j as %s', async (header, kind) => {
    expect(kindsOf(await postman({ header: pairs(header) }), 'upgrade')).toEqual([kind])
  })

  test('sends no request as another OAuth 2.0 client', async () => {
    const as = (clientId, scope) => ({
      auth: {
        type: 'oauth2',
        oauth2: pairs({
          grant_type: 'client_credentials',
          accessTokenUrl: 'http://shop.test/t',
          clientId,
          clientSecret: 's',
          scope,
        }),
      },
    })
    expect(kindsOf(await postman(as('a', 'x'), as('b', 'x')), 'auth-for-all')).toEqual(['write'])
    expect(kindsOf(await postman(as('a', 'x'), as('a', 'y')), 'auth-for-all')).toEqual(['warning'])
  })

  test('of Bruno has a gap for a call that writes and a socket with tests, unless others are selected', async () => {
    const call = (method) =>
      bru({ meta: ['name: c', 'type: grpc'], grpc: ['url: a:1', `method: /shop.Orders/${method}`] })
    const files = bruFiles({
      a: bruRequest('get /a'),
      'b.bru': call('CreateOrder'),
      'c.bru': call('ListOrders'),
      'd.bru': bru({ meta: ['name: s', 'type: ws'], ws: 'url: ws://a', tests: 'test("a", () => {})' }),
    })('http://shop.test')
    const found = await importBruno(files)
    expect([kindsOf(found, 'not-http'), kindsOf(found, 'websocket')]).toEqual([['write', 'warning'], ['verdict']])
    expect((await importBruno(files, { select: ['/a'] })).skipped.filter(({ gap }) => gap)).toEqual([])
  })

  test('of Insomnia has a gap for a call that writes and a socket with tests', async () => {
    const resources = [
      { _type: 'request', _id: 'a', name: 'a', url: 'http://shop.test/' },
      { _type: 'grpc_request', _id: 'b', name: 'b', protoMethodName: '/shop.Orders/Cancel' },
      { _type: 'websocket_request', _id: 'c', name: 'c' },
      { _type: 'unit_test', name: 't', requestId: 'c', code: 'expect(1)' },
    ]
    const found = await imported({ _type: 'export', resources })
    expect([kindsOf(found, 'not-http'), kindsOf(found, 'websocket')]).toEqual([['write'], ['verdict']])
  })
})

test('an id that an OpenAPI description has as a number takes only a number', async () => {
  const schema = {
    required: ['orderId', 'shopId'],
    properties: { orderId: { type: 'integer' }, shopId: { type: 'string' } },
  }
  const post = {
    requestBody: { required: true, content: { 'application/json': { schema: { type: 'object', ...schema } } } },
  }
  const { spec } = await imported({
    openapi: '3.0.0',
    servers: [{ url: 'http://shop.test' }],
    paths: { '/pay': { post } },
  })
  const prepare = (id) =>
    prepareRun(
      { fields: spec, files: { folder: '.' } },
      { flags: { ...NO_FLAGS, var: [`orderId=${id}`, 'shopId=A-17'] } },
    )
  await expect(prepare('17')).resolves.toBeDefined()
  for (const id of ['A-17', '017', ''])
    await expect(prepare(id)).rejects.toMatchObject({ problems: [{ path: 'vars.orderId' }] })
})
