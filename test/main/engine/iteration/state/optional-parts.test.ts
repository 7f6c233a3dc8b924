import { expect, test } from 'vitest'
import { runCode } from '../../../../support/code-run.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { startSite } from '../../../../support/site.ts'

test.each([{}, { postman: {} }])(
  'auth and headers for all steps are sent as soon as code has set them: %j',
  async (kind) => {
    const seen: unknown[] = []
    const url = await startSite(({ headers }) => ({
      json: seen.push([headers['authorization'], headers['x-tenant'], headers['x-all']]),
    }))
    const step = (after: string) => ({ request: { url }, after, ...kind })
    const { iterations } = await runCode({
      code: 'function keep(name) { pm.environment.set(name, name) }',
      auth: { type: 'bearer', token: '{{step.token}}' },
      headers: { 'X-Tenant': '{{step.tenant}}', 'X-All': 'all' },
      steps: [step("keep('tenant')"), step("keep('token')"), step("pm.environment.unset('tenant')"), step('')],
    })
    expect(iterations).toEqual([true])
    expect(seen).toEqual([
      [undefined, undefined, 'all'],
      [undefined, 'tenant', 'all'],
      ['Bearer token', 'tenant', 'all'],
      ['Bearer token', undefined, 'all'],
    ])
  },
)

test('a random value stays the same when code gives a header its value', async () => {
  const seen: string[][] = []
  const url = await startSite(({ headers, text }) => ({ json: seen.push([headers['x-copy']!, text]) }))
  await runCode({
    code: { before: "pm.variables.set('copy', pm.request.body.raw)" },
    headers: { 'X-Copy': '{{step.copy}}' },
    steps: [{ request: { url, body: '{{string 12}}' } }],
  })
  expect(seen).toEqual([[seen[0]![1], expect.stringMatching(/^\w{12}$/)]])
})

test("a step's own header is never left out", async () => {
  const url = await startSite(() => ({ json: 1 }))
  const { steps } = await runCode({
    steps: [{ request: { url, headers: { a: '{{step.a}}' } }, after: "pm.variables.set('a', 1)" }],
  })
  expect(steps).toMatchObject([{ failure: expect.stringContaining('not sent') }])
})

test.each([
  ['in the next iteration', {}, ['', '1', '2', '3']],
  ['in the next round', { flow: [{ repeat: 2, do: ['step 1'] }] }, ['', '1', '', '3', '', '5', '', '7']],
  ['in a weighted order', { stepOrder: 'weighted' }, ['', '1', '2', '3']],
])('a header and auth are sent as soon as a step has extracted their value: %s', async (_, more, expected) => {
  const seen: string[][] = []
  const url = await startSite(({ headers }) => ({
    headers: { etag: String(seen.push([headers['if-none-match'] ?? '', headers['authorization']?.slice(7) ?? ''])) },
  }))
  const example = manualExample('steps.md', 'if-none-match', url)
  const steps = [{ ...example['steps'][0], thinkTime: '0s' }]
  await runCode({ ...example, steps, auth: { type: 'bearer', token: '{{step.etag}}' }, ...more }, { iterations: 4 })
  expect(seen).toEqual(expected.map((etag) => [etag, etag]))
})

test('a login in each iteration does not send the token of the last one', async () => {
  const seen: unknown[] = []
  const url = await startSite(({ headers }) => ({ json: { token: seen.push(headers['x-token']) } }))
  const steps = [{ request: { url }, extract: { token: '$.token' } }, { request: { url } }]
  await runCode({ headers: { 'x-token': '{{step.token}}' }, steps }, { iterations: 2 })
  expect(seen).toEqual([undefined, '1', undefined, '3'])
})
