import { createHash, createHmac } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { StepLifecycle } from '../../../../src/main/app/lifecycle/step-lifecycle.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { serve } from '../../../support/answering-server.ts'
import { PATIENT } from '../../../support/entries.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { manualExample } from '../../../support/manual-example.ts'

const specOf = (task: object) =>
  requireTaskSpec({ load: { connections: 1, requests: 1 }, transport: { timeout: PATIENT }, ...task })

/** Runs 12 iterations that overlap, and returns how many have failed. */
async function failuresOf(task: object): Promise<number> {
  const { samples } = await runFlow({ ...task, load: { connections: 4, requests: 12 } })
  return samples.reduce((sum, { tally }) => sum + tally.failed, 0)
}

it('runs the example of variables in a filter, a condition and a check', async () => {
  const items = '{"items":[{"id":1,"name":"tea","price":30},{"id":2,"name":"milk","price":9.50}]}'
  const { seen, url } = await serve(({ path }) => (path === '/items' ? items : '{"item":2}'))
  expect(await failuresOf(manualExample('variables.md', 'vars.budget', url))).toBe(0)
  expect(new Set(seen.map(({ body }) => body))).toEqual(new Set(['', 'item=2']))
})

it('runs the example of a signed request', async () => {
  const { seen, url } = await serve()
  await tryOnce(specOf({ ...manualExample('variables.md', 'x-signature', url), env: { SECRET: 'key' } }))
  const { path, headers, body } = seen[0]!
  const lines = [
    'POST',
    path,
    headers['x-timestamp'],
    headers['x-nonce'],
    createHash('sha256').update(body).digest('hex'),
  ]
  expect(headers['x-signature']).toBe(createHmac('sha256', 'key').update(lines.join('\n')).digest('base64'))
})

it.each(['a single request', 'a step'])('checks %s with the values of its own iteration', async (kind) => {
  const { url } = await serve(({ path }) => sleep(5, path))
  const step = {
    request: { url: `${url}{{seq}}/{{draw.id}}` },
    checks: [
      'body == "/{{seq}}/{{draw.id}}"',
      'body not contains "/{{vars.odd}}/"',
      `body not contains "{{'{{'}}title}}"`,
    ],
  }
  const task = {
    vars: { odd: '3' },
    draw: { id: '{{now}}-{{md5 uuid}}' },
    ...(kind === 'a step' ? { steps: [step] } : step),
  }
  expect(await failuresOf(task)).toBe(1)
  expect((await tryOnce(specOf(task))).checks[0]).toMatchObject({ expression: step.checks[0], ok: true })
})

it.each([
  ['step.token == "{{vars.item}}"', 2],
  ['step.token != "{{vars.item}}"', 1],
  ['vars.item == {{step.token}}', 2],
  ['vars.empty exists', 1],
  ['step.token contains "{{step.none}}"', 1],
])('follows the condition %s', async (condition, requests) => {
  const { seen, url } = await serve()
  const steps = [{ name: 'a', request: { url }, extract: { token: '$.token', none: '$.none or keep' } }]
  await tryOnce(specOf({ vars: { item: 'a', empty: '' }, steps, flow: ['a', { if: condition, do: ['a'] }] }))
  expect(seen).toHaveLength(requests)
})

it.each([undefined, 'user', 'setup'])('sends extracted values with their type and digits (once: %s)', async (once) => {
  const values = '["4711",9007199254740993,10.50,"true"]'
  const { seen, url } = await serve(values)
  const body = '[{{json step.a}},{{json step.b}},{{json step.c}},{{json step.d}}]'
  const spec = specOf({
    steps: [
      { name: 'get', once, request: { url }, extract: { a: '$[0]', b: '$[1]', c: '$[2]', list: '$[3] all' } },
      { name: 'put', request: { method: 'POST', url, body } },
      { name: 'end', request: { url } },
    ],
    flow: [...(once === undefined ? ['get'] : []), { forEach: 'step.list', as: 'd', do: ['put'] }, 'end'],
  })
  await failuresOf(
    await new StepLifecycle(
      () => Promise.resolve([]),
      () => {},
    ).setUp(spec, 'run'),
  )
  expect(seen.map((one) => one.body).filter(Boolean)).toEqual(Array(12).fill(values))
})

it.each(['input __VIEWSTATE', `body 'value="([^"]*)'`, 'css "input" @value'])(
  'extracts a view state with %s, or names the limit',
  async (token) => {
    const { seen, url } = await serve(
      ({ path }) => `<input name="__VIEWSTATE" value="${'x'.repeat(Number(path.slice(1)))}">`,
    )
    const visit = (size: number) =>
      tryOnce(
        specOf({
          steps: [
            { request: { url: url + size }, extract: { token } },
            { request: { url, form: { s: '{{step.token}}' } } },
          ],
        }),
      )
    await visit(80_000)
    expect(seen[1]!.body).toHaveLength(80_002)
    expect((await visit(1_100_000)).error?.message).toContain('only the first MiB')
  },
)

it('replaces variables in the URL of an OAuth 2.0 token', async () => {
  const { seen, url } = await serve('{"access_token":"a","token_type":"bearer"}')
  const auth = { type: 'oauth2', tokenUrl: `${url}{{vars.realm}}/token`, clientId: 'a', clientSecret: 'b' }
  await tryOnce(specOf({ vars: { realm: 'shop' }, request: { url }, auth }))
  expect(seen[0]!.path).toBe('/shop/token')
})
