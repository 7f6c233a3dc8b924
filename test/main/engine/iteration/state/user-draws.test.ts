import { expect, test } from 'vitest'
import { runCode } from '../../../../support/code-run.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { startSite } from '../../../../support/site.ts'

/** Refuses the requests with these numbers, from 1. `valuesOf` gives a parameter of all requests to some paths. */
async function site(...refused: number[]) {
  const seen: { path: string; query: URLSearchParams }[] = []
  const url = await startSite(({ path, query, headers }) => {
    query.set('device', headers['x-device-id'] ?? '')
    return { status: refused.includes(seen.push({ path: path.slice(1), query })) ? 401 : 200, json: {} }
  })
  const step = (name: string, query = '', more = {}) => ({ name, request: { url: `${url}/${name}?${query}` }, ...more })
  const valuesOf = (name: string, ...paths: string[]) =>
    seen.filter(({ path }) => paths.length === 0 || paths.includes(path)).map(({ query }) => query.get(name))
  return { url, step, valuesOf, paths: () => seen.map(({ path }) => path).join(' ') }
}

/** `a a b` for three values of which the first two are equal. */
function pattern(values: unknown[]): string {
  return values.map((value) => 'abcdefghij'[[...new Set(values)].indexOf(value)]).join(' ')
}

const relogin = { status: 401 }
const ONCE = { once: 'user' }

test('each user has its own value from its login to its logout, also after a new login', async () => {
  const { url, step, valuesOf } = await site(7)
  const example = manualExample('variables.md', 'x-device-id', url)
  const steps = [...(example['steps'] as object[]), step('logout', '', { once: 'leave' })]
  const { aggregate } = await runFlow({
    ...example,
    headers: undefined,
    auth: { type: 'api-key', name: 'x-device-id', value: '{{draw.device}}' },
    load: { rate: 100, iterations: 9, users: 3 },
    relogin,
    steps,
  })
  expect(aggregate.ledger().failed).toBe(0)
  const devices = new Set(valuesOf('device', 'logout'))
  expect(devices.size).toBe(3)
  expect(new Set(valuesOf('device'))).toEqual(devices)
})

test('code and other drawn values get the value of the user', async () => {
  const { step, valuesOf } = await site()
  const { log } = await runCode(
    {
      draw: { id: { value: '{{string 8}}-{{now}}', ...ONCE }, order: '{{draw.id}}/{{seq}}' },
      steps: [step('a', 'order={{draw.order}}', { before: "console.log(pm.variables.get('draw.id'))" })],
    },
    { iterations: 2 },
  )
  expect(valuesOf('order')).toEqual([`${log[0]}/1`, `${log[0]}/2`])
  expect(log[1]).toBe(log[0])
})

test('at a rate without users, each iteration draws the value', async () => {
  const { step, valuesOf } = await site()
  const task = { draw: { id: { value: '{{uuid}}', ...ONCE } }, steps: [step('a', 'id={{draw.id}}')] }
  await runCode({ ...task, load: { rate: 1, iterations: 2 } }, { iterations: 2 })
  expect(pattern(valuesOf('id'))).toBe('a b')
})

test('a new login and the repeated step get new nonces, and what the iteration relies on stays', async () => {
  const { step, valuesOf, paths } = await site(4)
  const names = ['verifier', 'email', 'order', 'nonce', 'choice', 'source']
  const query = (...used: string[]) => [...used.map((name) => `${name}={{draw.${name}}}`), 'own={{string 9}}'].join('&')
  await runCode({
    relogin,
    draw: { ...Object.fromEntries(names.map((name) => [name, '{{uuid}}'])), made: '{{draw.source}}' },
    steps: [
      step('form', query('verifier', 'email'), ONCE),
      step('login', query('verifier'), ONCE),
      step('create', query('order', 'made')),
      step('pay', query('order', 'email', 'nonce', 'choice', 'source')),
      step('receipt', query('nonce')),
    ],
    flow: ['create', { if: 'draw.choice exists', do: ['pay'] }, 'receipt'],
  })
  expect(paths()).toBe('form login create pay form login pay receipt')
  expect(pattern(valuesOf('own'))).toBe('a b c d e f g h')
  expect(pattern(valuesOf('verifier', 'form', 'login'))).toBe('a a b b')
  expect(pattern(valuesOf('nonce', 'pay', 'receipt'))).toBe('a b b')
  expect(pattern(valuesOf('email', 'form', 'pay'))).toBe('a a a a')
  expect(pattern(valuesOf('order', 'create', 'pay'))).toBe('a a a')
  for (const name of ['choice', 'source']) expect(pattern(valuesOf(name, 'pay'))).toBe('a a')
})

test('without a flow too, a repeated step signs a new nonce and a new time', async () => {
  const { step, valuesOf } = await site(2)
  await runCode({
    relogin,
    draw: { at: '{{now}}' },
    steps: [
      step('login', 'nonce={{string 16}}', { ...ONCE, thinkTime: '20ms' }),
      step('pay', 'nonce={{string 16}}&sign={{md5 (string 16)}}&at={{draw.at}}'),
    ],
  })
  expect(pattern(valuesOf('nonce'))).toBe('a b c d')
  expect(pattern(valuesOf('at', 'pay'))).toBe('a b')
})

test('a value stays if an earlier round has sent it', async () => {
  const { step, valuesOf } = await site(3)
  await runCode({
    relogin,
    draw: { order: '{{uuid}}' },
    steps: [step('login', '', ONCE), step('poll', 'order={{draw.order}}')],
    flow: [{ repeat: 2, do: ['poll'] }],
  })
  expect(pattern(valuesOf('order', 'poll'))).toBe('a a a')
})

test('a step that code repeats gets new random values', async () => {
  const { step, valuesOf } = await site()
  const after = "if (++rounds < 3) pm.execution.setNextRequest('a')"
  await runCode({ code: 'var rounds = 0', steps: [step('a', 'nonce={{string 16}}', { after })] })
  expect(pattern(valuesOf('nonce'))).toBe('a b c')
})

test('a drawn secret that the target sends back is masked', async () => {
  let verifier = ''
  const url = await startSite(({ form }) => ({
    status: 400,
    html: `${(verifier = form.get('code_verifier')!)} is wrong`,
  }))
  const { samples } = await runFlow({
    load: { users: 1, iterations: 1 },
    draw: { v: '{{string 43}}' },
    steps: [{ request: { url, form: { code_verifier: '{{draw.v}}' } } }],
  })
  expect(JSON.stringify(samples)).toContain('is wrong')
  expect(JSON.stringify(samples)).not.toContain(verifier)
})
