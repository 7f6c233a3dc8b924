import { expect, test } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { judgeLive, resultsSoFar } from '../../../../src/shared/results/verdict/summarize.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, times, type Counts } from '../../samples.ts'
import { stepSpecs, stepTally } from '../../stepped-run.ts'

const good: Counts = { response: times(10, 5000) }
const bad: Counts = { ...good, errors: [{ kind: 'status', status: 503, message: '503', count: 8 }] }
const repeated = (n: number, counts: Counts): Counts[] => new Array<Counts>(n).fill(counts)

function runOf(threshold: string, seconds: Counts[], warmup = '0s'): RunAggregate {
  const load = { connections: 10, duration: '5m', warmup }
  const run = new RunAggregate({ ...spec(load, [threshold]), steps: stepSpecs(2) }, compileLoad(load))
  seconds.forEach((counts, second) => {
    const one = sample(second, counts)
    run.add('a', { ...one, tally: { ...one.tally, relogins: 1 } })
    run.closeSecond(second)
  })
  return run
}

test.each<[string, string, Counts[], string, string]>([
  ['no threshold is about errors', 'p99<1s', [bad], 'warn', 'live.errors.recent'],
  ['a long good start hides an outage', 'errors<5%', [...repeated(30, good), bad], 'warn', 'live.errors.recent'],
  ['many have failed earlier', 'p99<1s', [bad, ...repeated(5, good)], 'warn', 'live.errors'],
  [
    'steps fail without their iterations',
    'errors<1%',
    [{ ...good, steps: [stepTally(10, 5), stepTally(10, 5, 10)] }],
    'warn',
    'live.errors',
  ],
  ['a threshold accepts the earlier errors', 'errors<20%', [bad, ...repeated(5, good)], 'ok', 'live.passing.one'],
  ['a threshold fails', 'errors<1%', [bad], 'bad', 'live.failing'],
])('the live verdict if %s', (_, threshold, seconds, tone, key) => {
  expect(judgeLive(runOf(threshold, seconds), { nodes: [], events: [] }, 0)).toMatchObject({ tone, sentence: { key } })
})

test('an active run shows its new logins, and the rates of its steps without the warm-up', () => {
  const measured = { ...good, steps: [stepTally(10, 5), stepTally(30, 5)] }
  expect(resultsSoFar(runOf('p99<1s', [{}, {}, measured, measured], '2s'))).toMatchObject({
    relogins: 4,
    steps: [{ perSecond: 10 }, { perSecond: 30 }],
  })
})
