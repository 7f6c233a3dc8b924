import { createServer } from 'node:http'
import { describe, expect, test } from 'vitest'
import { requireValidCode } from '../../../../src/main/task-files/code-syntax.ts'
import { codePlaces, hasCode } from '../../../../src/shared/task/code.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { maskCode, unmaskedCode } from '../../../../src/shared/task/secrets/mask-code.ts'
import { carryValues } from '../../../../src/shared/task/upkeep/carried-values.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCode } from '../../../support/code-run.ts'
import { checkLabels } from '../../../../src/shared/task/steps/steps.ts'

/** The task has one step, `a`, which gets `{"id":"found"}`. */
async function run(flow: unknown[], { path = '', iterations = 1, step = {}, task = {} } = {}) {
  const seen: string[] = []
  const server = createServer(({ url }, response) => {
    seen.push(url.slice(1))
    response.end('{"id":"found"}')
  })
  const url = `http://127.0.0.1:${await portOf(closing(server))}/${path}`
  return {
    seen,
    ...(await runCode({ steps: [{ name: 'a', request: { url }, ...step }], flow, ...task }, { iterations })),
  }
}

const set = (name: string, value: string) => ({ code: `pm.variables.set('${name}', ${value})` })
const taskWith = (...flow: unknown[]) =>
  requireTaskSpec({
    load: { users: 1, iterations: 1 },
    steps: [{ name: 'a', request: { url: 'http://localhost/' } }],
    flow: [...flow, 'a'],
  })

describe('code in a flow', () => {
  test('gives values to conditions, pauses, loops and parallel steps', async () => {
    const loop = { forEach: 'step.ids', as: 'id', do: [set('id', "pm.variables.get('id') * 2"), { parallel: ['a'] }] }
    const { seen, iterations } = await run(
      [
        set('ids', 'await Promise.resolve([1, 2])'),
        set('ms', '1'),
        { pause: '{{step.ms}}ms' },
        { if: 'step.ms == 1', do: [loop] },
      ],
      { path: '{{step.id}}' },
    )
    expect([seen, iterations]).toEqual([['2', '4'], [true]])
  })

  test('shares a value with a counter, across iterations', async () => {
    const { seen } = await run([{ count: 'n' }, set('n', "pm.variables.get('n') * 10"), 'a'], {
      path: '{{step.n}}',
      iterations: 3,
    })
    expect(seen).toEqual(['10', '110', '1110'])
  })

  test('makes a variable last, also if it computes the name and a step extracts it again', async () => {
    const flow = [
      { code: "console.log(pm.variables.get('id'))" },
      'a',
      { code: "if (pm.info.iteration === 0) pm.environment.set('i' + 'd', 'own')" },
    ]
    const { log } = await run(flow, { iterations: 3, step: { extract: { id: '$.id' } } })
    expect(log).toEqual(['undefined', 'own', 'found'])
  })

  test.each([
    ['stop', 0, false],
    ['next-iteration', 0, false],
    ['fail-at-end', 1, false],
    ['stop-if-missing', 1, false],
    ['continue', 1, false],
  ])('follows onFailure: %s', async (onFailure, requests, passed) => {
    const { seen, iterations, flowCode, thrown } = await run([{ code: '\nthrow Error("no")', onFailure }, 'a'])
    expect([seen.length, iterations]).toEqual([requests, [passed]])
    expect([flowCode, thrown]).toEqual([[['code 1', 'code 1 (flow):2: Error: no']], [['flow[0].code', 2]]])
  })

  test('can end its iteration, and has the shared code but not that for every step', async () => {
    const code = { shared: 'const end = () => pm.execution.setNextRequest(null)', before: 'console.log(1)' }
    expect(await run([{ code: 'end()' }, 'a'], { task: { code } })).toMatchObject({
      seen: [],
      log: [],
      iterations: [true],
    })
  })

  test('lets the thread do other work in a loop of only code', async () => {
    const loop = { until: 'step.n == 5000', limit: 5000, do: [{ count: 'n' }, { code: '' }] }
    let turns = 0
    const turn = (): unknown => ++turns < 5000 && setImmediate(turn)
    turn()
    expect((await run([loop, { if: 'step.n == 0', do: ['a'] }])).iterations).toEqual([true])
    expect(turns).toBe(5000)
  })

  test('is code like any other for rights, syntax, secrets and pasting', () => {
    const spec = taskWith({ choose: [{ do: [{ code: "const password = 'correct-horse-1' // {{step.none}}" }] }] })
    expect(hasCode(spec)).toBe(true)
    expect(codePlaces(spec)).toMatchObject([{ path: 'flow[0].choose[0].do[0].code' }])
    expect(JSON.stringify(maskCode(spec))).not.toContain('horse')
    expect(unmaskedCode(maskCode(spec), spec)).toEqual(spec)
    expect(() => requireValidCode(taskWith({ code: 'if (' }))).toThrow()
    const from = { code: { shared: 'const f = String' }, vars: { shop: 'a' } }
    expect(carryValues({ flow: [{ code: "f(pm.variables.get('shop'))" }] }, from, {}).added).toEqual(from)
  })

  test.each([{ code: 5 }, { code: '', name: [] }, { code: '', onFailure: 'go' }, { parallel: [{ code: '' }] }])(
    'refuses %j',
    (block) => expect(() => taskWith(block)).toThrow(),
  )
})

test('a step with only comments needs no rights, and keeps the default check', () => {
  const has = (before: string) => hasCode({ steps: [{ name: 'a', before }] })
  expect(['// a\n\n  // b', '// a\n b()', '// a\u2028b()', '// a\rb()'].map(has)).toEqual([false, true, true, true])
  const steps = [{ name: 'a', request: { url: 'http://localhost/' }, after: '// a' }]
  expect(checkLabels(requireTaskSpec({ load: { users: 1, iterations: 1 }, steps }))).toEqual(['a: status < 400'])
})
