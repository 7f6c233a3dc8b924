// The expected requests are those that newman 6.2 sends.
import { describe, expect, it } from 'vitest'
import { skippedOf } from '../imported.ts'
import { importCollection, item, pairs, recordingServer, runImported } from './collections.ts'

async function sentBy(...items: object[]): Promise<{ sent: string[]; log: string[] }> {
  const { base, sent } = await recordingServer()
  const run = await runImported(await importCollection({ variable: pairs({ base }), item: items }, {}, true))
  expect(run.steps.flatMap(({ failure }) => failure ?? [])).toEqual([])
  return { sent, log: run.log }
}

describe('values pass to later scripts and to requests as JSON', () => {
  it.each([
    ['environment', 'new Date(0)', '1970-01-01T00:00:00.000Z'],
    ['environment', "require('moment').utc(0)", '1970-01-01T00:00:00.000Z'],
    ['collectionVariables', 'undefined', 'null'],
    ['globals', 'NaN', 'null'],
    ['variables', 'undefined', ''],
  ])('pm.%s with %s', async (scope, value, text) => {
    const { sent } = await sentBy(item('/?v={{v}}', { prerequest: `pm.${scope}.set('v', ${value})` }))
    expect(sent).toEqual([`/?v=${text}`])
  })

  it('before they are converted to the type of their variable', async () => {
    const { base, sent } = await recordingServer()
    const variable = pairs({ base, a: '', b: '' }).map((one) => ({ ...one, type: 'string' }))
    const prerequest = "pm.collectionVariables.set('a', undefined); pm.collectionVariables.set('b', new Date(0))"
    await runImported(await importCollection({ variable, item: [item('/{{a}}/{{b}}', { prerequest })] }, {}, true))
    expect(sent).toEqual(['/null/1970-01-01T00:00:00.000Z'])
  })

  it('so a change within an object lasts only if the script sets it', async () => {
    const prerequest = "const list = [1]; pm.environment.set('list', list); list.push(2)"
    const test = "pm.variables.get('list').push(3); console.log(String(pm.environment.get('list')))"
    const { sent, log } = await sentBy(item('/a', { prerequest, test }), item('/{{list}}'))
    expect([log, sent]).toEqual([['1,2,3'], ['/a', '/1,2']])
  })
})

describe('bodies', () => {
  const form = (urlencoded: object[]) => ({ mode: 'urlencoded', urlencoded })
  const json = (raw: string) => ({ mode: 'raw', raw, options: { raw: { language: 'json' } } })
  const graphql = (query: string, variables: string) => ({ mode: 'graphql', graphql: { query, variables } })
  const set = (value: string) => `pm.variables.set('v', ${JSON.stringify(value)})`
  const FORM = 'application/x-www-form-urlencoded'
  const JSON_TYPE = 'application/json'
  const test = "console.log(pm.response.headers.get('sent-type'))"

  it.each([
    [form(pairs({ a: '{{v}}' })), set("!'()* +"), 'a=%21%27%28%29%2A%20%2B', FORM],
    [form(pairs({ '{{v}}': '{{v}} +' })), set('a&b'), 'a%26b=a%26b%20%2B', FORM],
    [form([]), '', '', 'undefined'],
    [form([]), "pm.request.body.urlencoded.add({ key: 'a', value: '1' })", 'a=1', FORM],
    [json(''), 'pm.request.body.raw.trim()', '', 'undefined'],
    [json(''), "pm.request.body.raw = '[1]'", '[1]', JSON_TYPE],
    [json('{{v}}'), set('[/* one */"//"]'), '["//"]', JSON_TYPE],
    [graphql('{ {{v}} }', ''), set('a(b: "c")'), '{"query":"{ a(b: \\"c\\") }"}', JSON_TYPE],
    [
      graphql('a', '{"n":{{v}}}'),
      `${set('1')}; pm.request.body.graphql.query += 'b'`,
      '{"query":"ab","variables":{"n":1}}',
      JSON_TYPE,
    ],
  ])('%j after the script %j', async (body, prerequest, content, type) => {
    const { sent, log } = await sentBy(item('/', { prerequest, test }, { method: 'POST', body }))
    expect([sent, log]).toEqual([[content === '' ? '/' : `/ | ${content}`], [type]])
  })

  it('a script gives no body to GET, and a type that is switched off stays off', async () => {
    const { sent, log } = await sentBy(item('/get', { prerequest: "pm.request.body.raw = 'a'" }, { body: json('') }), {
      ...item('/post', { test }, { method: 'POST', body: json('1') }),
      protocolProfileBehavior: { disabledSystemHeaders: { 'content-type': true } },
    })
    expect([sent, log]).toEqual([['/get', '/post | 1'], ['undefined']])
  })
})

it.each([false, true])('white space at the end of a URL is sent (executed: %s)', async (isExecuted) => {
  const { base, sent } = await recordingServer()
  const document = { variable: pairs({ base }), item: ['/a\n', '/b?c=d ', ' '].map((path) => item(path)) }
  await runImported(await importCollection(document, {}, isExecuted))
  expect(sent).toEqual(['/a%0A', '/b?c=d%20', '/'])
})

it('a request of a script has the token of its OAuth 2.0 settings', async () => {
  const send = (values: object) =>
    `pm.sendRequest({ url: pm.variables.get('base'), auth: ${JSON.stringify({ type: 'oauth2', oauth2: pairs(values) })} })`
  const { sent } = await sentBy(
    item('/a', { prerequest: send({ accessToken: 't' }), test: send({ accessToken: 't', addTokenTo: 'queryParams' }) }),
  )
  expect(sent).toEqual(['/ | authorization: Bearer t', '/a', '/?access_token=t'])
})

it('warns of what would differ', async () => {
  const prerequest = [
    "pm.environment.set('header', pm.info.requestName)",
    'new Date().addDays(1); Date.create(); _.capitalize("a")',
    'Date.prototype.addHours = () => {}; new Date().addHours(1)',
  ].join('\n')
  const variable = pairs({ base: 'http://shop.test', header: 'X-Old' })
  const imported = await importCollection(
    { variable, item: [item('/a', { prerequest }, { header: pairs({ '{{header}}': '1' }) })] },
    {},
    true,
  )
  expect(skippedOf(imported)).toEqual({
    '.addDays() (/a: prerequest, line 2)': 'missing-api',
    'Date.create() (/a: prerequest, line 2)': 'missing-api',
    '{{header}}': 'refused',
  })
})
