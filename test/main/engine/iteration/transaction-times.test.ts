import { describe, expect, it } from 'vitest'
import { foldLines } from '../../../../src/shared/compare/step-folds.ts'
import { stepLines } from '../../../../src/shared/compare/step-table.ts'
import { comparisonText } from '../../../../src/shared/locales/comparison.ts'
import { wordsIn } from '../../../../src/shared/locales/words.ts'
import { stepRowsOfView } from '../../../../src/shared/results/views/step-rows.ts'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runUsers, step } from '../../../support/simulated-users.ts'

/** Each response takes 10 ms. */

const load = { users: 1, iterations: 2 }
const [a, b] = [step('a', { thinkTime: '1s' }), step('b', { thinkTime: '2s' })]
const timed = (...parts: unknown[]) => ({ transaction: 't', includePauses: true, do: parts })

async function resultOf(task: object, answer?: Parameters<typeof runUsers>[1]) {
  const { aggregate } = await runUsers({ load, steps: [a, b], ...task }, answer)
  const { responseTime, serviceTime, failed } = aggregate.figures.steps().find(({ name }) => name === 't')!
  return { ms: [responseTime.min, responseTime.max], serviceMs: serviceTime.max, failed }
}

describe('a transaction with its pauses', () => {
  it.each<[string, unknown[], number, number]>([
    ['the think time between its steps, but not the last', [timed('a', 'b')], 1020, 20],
    ['no pause before or after it', ['a', { pause: '4s' }, timed('b'), { pause: '4s' }], 10, 10],
    ['a pause at its start', ['a', timed({ pause: '4s' }, 'b')], 4010, 10],
    ['a pause at the start of the iteration', [timed({ pause: '4s' }, 'a'), 'b'], 4010, 10],
    ['a pause at its end, and the think time before that', ['a', timed('b', { pause: '4s' })], 6010, 10],
    ['the longest pause of parallel steps', [timed({ parallel: ['a', 'b'] }, 'a')], 2020, 20],
    ['the transactions in it', [timed({ transaction: 'in', do: ['a'] }, { repeat: 2, do: ['b'] })], 3030, 30],
    ['no pause of one around it', [{ ...timed('a', timed('b'), { pause: '4s' }), transaction: 'out' }], 10, 10],
  ])('has %s', async (_, flow, ms, serviceMs) => {
    expect(await resultOf({ flow })).toEqual({ ms: [ms, ms], serviceMs, failed: 0 })
  })

  it('ends with the step that stops the iteration', async () => {
    const answer = (seen) => ({ status: seen.step === 'b' ? 500 : 200 })
    const flow = [timed('a', 'b', { pause: '4s' }, 'a')]
    expect(await resultOf({ flow }, answer)).toEqual({ ms: [1020, 1020], serviceMs: 20, failed: 2 })
  })

  it('has no time if a request gets no response', async () => {
    expect(await resultOf({ flow: [timed('a', 'b')] }, () => null)).toMatchObject({ ms: [null, null], failed: 2 })
  })

  it('has a new login, but not the first', async () => {
    let refusals = 1
    const answer = (seen) => ({ status: seen.step === 'b' && refusals-- > 0 ? 401 : 200 })
    const steps = [step('login', { once: 'user', thinkTime: '5s' }), a, b]
    const task = { steps, relogin: { status: 401 }, flow: [timed('a', 'b')] }
    expect(await resultOf(task, answer)).toMatchObject({ ms: [1020, 6040], failed: 0 })
  })

  it('is never judged as faster than it was, beyond the range of histograms', async () => {
    const steps = [step('a', { thinkTime: '4m' })]
    const flow = [timed({ repeat: '4-5', do: ['a'] })]
    const simulation = await runUsers({ load: { users: 20, iterations: 20 }, steps, flow, thresholds: ['t: p90<13m'] })
    simulation.timers.advanceTo(2_000_000)
    expect(simulation.aggregate.figures.thresholds()).toMatchObject([{ ok: false, value: expect.closeTo(960_050, -3) }])
  })
})

describe('a job that takes 2 s', () => {
  const steps = [
    step('browse', { thinkTime: '1s-3s' }),
    step('submit'),
    step('poll', { extract: { state: '$.state' }, thinkTime: '250ms' }),
  ]
  const thresholds = ['export: p95 < 1s', 'group_duration{group:::export}: p(95)<1000', 'p95 < 50ms']
  const job = { transaction: 'export', do: ['submit', { until: 'step.state == 0', do: ['poll'] }] }

  async function run(block: object) {
    const submitted = new Map<number, number>()
    const { aggregate } = await runUsers(
      { load, steps, flow: ['browse', block], thresholds },
      ({ step: name, n, at }) => {
        if (name === 'submit') submitted.set(n, at)
        return { body: JSON.stringify({ state: at - submitted.get(n)! >= 2000 ? 0 : 2 }) }
      },
    )
    const rows = stepRowsOfView({ steps: aggregate.figures.steps(), totals: {} })
    const labels = foldLines(stepLines(rows, wordsIn('en', comparisonText))).map(({ label }) => label)
    return { labels, judged: aggregate.figures.thresholds() }
  }

  it('has that time as its group_duration, as in a script', async () => {
    const { labels, judged } = await run(job)
    expect(labels).toEqual(['browse', 'export'])
    expect(judged).toMatchObject([
      { value: 100, ok: true },
      { expression: '"group_duration{group:::export}": p95<1s', value: 2100, ok: false },
      { ok: true },
    ])
  })

  it('has that time in its row with includePauses', async () => {
    const { labels, judged } = await run({ ...job, includePauses: true })
    expect(labels).toEqual(['browse', 'export (with pauses)'])
    expect(judged.map(({ value }) => value)).toEqual([2100, 2100, 10])
  })
})

it('a pause does not make a transaction miss a limit of the whole run', async () => {
  const { aggregate } = await runUsers({ load, steps: [a, b], flow: [timed('a', 'b')], thresholds: ['p95<500ms'] })
  expect(aggregate.figures.thresholds().map(({ ok, missedBy }) => [ok, missedBy])).toEqual([[true, undefined]])
})

describe('a threshold on group_duration', () => {
  const pay = (...parts: string[]) => ({ transaction: 'pay', do: parts })
  const flow = [pay('a', 'b'), { transaction: 'shop', do: [pay('b', 'a'), { transaction: 'cart', do: ['b'] }] }]
  const task = (...thresholds: unknown[]) => ({ load, steps: [a, b], flow, thresholds })

  it('chooses transactions by their path', async () => {
    const paths = ['::pay', '::shop::pay', '::shop', '::cart']
    const { aggregate } = await runUsers(task(...paths.map((path) => `group_duration{group:${path}}: max<1`)))
    expect(aggregate.figures.thresholds().map(({ value }) => value)).toEqual([1020, 2020, 3030, 10])
  })

  it.each([
    [{ 'group_duration{group:::pay}': 'avg<900' }, '"group_duration{group:::pay}": mean<900ms'],
    ['group_duration { group: pay }: avg<900', '"group_duration{group:::pay}": mean<900ms'],
    ['group_duration{group:::a}: avg<900', 'a: mean<900ms'],
  ])('written as %j is %s, also when it is parsed again', (written, expression) => {
    expect(requireTaskSpec(requireTaskSpec(task(written))).thresholds).toEqual([expression])
  })

  it('works in a scenario, and goes with a disabled transaction', () => {
    const own = task('group_duration{group:::pay}: avg<900')
    const spec = requireTaskSpec({
      scenarios: { one: own, two: { ...own, flow: ['a', 'b', { ...pay('a'), disabled: true }] } },
    })
    expect(Object.values(enabledSpec(spec).scenarios!).map(({ thresholds }) => thresholds)).toEqual([
      ['"group_duration{group:::pay}": mean<900ms'],
      [],
    ])
  })

  it.each(['group_duration{group:::none}: avg<900', '"group_duration{group:::pay}": errors<1%'])(
    '%s is refused',
    (text) => {
      expect(parseTaskSpec(task(text)).ok).toBe(false)
    },
  )
})
