import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { judgeLive } from '../../../../src/shared/results/verdict/summarize.ts'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder, recordTimes } from '../../../../src/main/engine/measure/recorder.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'
import { sample, spec } from '../../samples.ts'
import { stepSpecs } from '../../stepped-run.ts'
import { recentFailures } from '../../../../src/shared/results/counting/figures/recent-failures.ts'

type Fails = (visit: number, step: number, atMs: number) => boolean

const RATE = { rate: 15, duration: '60s' }
const USERS = { connections: 100, duration: '60s' }

/** Visits of three steps that are 12 s apart. Returns what each second would decide. */
function watch(load: LoadSpec, fails: Fails) {
  const thresholds = load.rate === undefined ? ['errors<5%'] : ['errors<5%', 'rate>=95%']
  const plan = compileLoad(load, 10_000, 24_000)
  const run = new RunAggregate({ ...spec(load, thresholds), steps: stepSpecs(3), abortOnFail: true }, plan)
  const recorder = new Recorder({ checks: new Checks([]), steps: [0, 0, 0], method: '', url: '', warmupMs: 0 })
  const tally = recorder.tallyFor(0)
  const visits = Array.from({ length: load.connections ?? 900 }, (_, n) => ({
    dueAt: load.rate === undefined ? 1 : ((n + 0.5) * 1000) / load.rate,
    step: 0,
  }))
  return Array.from({ length: 55 }, (_, second) => {
    visits.forEach((visit, n) => {
      const { dueAt, step } = visit
      const atMs = dueAt + step * 12_000
      if (step > 2 || Math.floor(atMs / 1000) !== second) return
      if (step === 0) recorder.planned(dueAt, dueAt)
      if (step === 0) recorder.sent(dueAt, dueAt, 0)
      const failed = Number(fails(n, step, atMs))
      recordTimes(tally, atMs, atMs, atMs + 15, 200)
      tally.statuses[200]!++
      tally.steps[step]!.requests++
      tally.steps[step]!.failed += failed
      visit.step = failed > 0 ? 3 : step + 1
      if (visit.step < 3) return
      tally.completed++
      tally.failed += failed
      recorder.outstanding--
      recorder.iterationEnded(dueAt, atMs + 15, false)
    })
    run.add('a', sample(second, {}, { ...recorder.drain(), inFlight: recorder.outstanding }))
    run.closeSecond(second)
    const { tone, sentence } = judgeLive(run, { nodes: [], events: [] }, 0)
    return {
      second,
      aborts: run.figures.failingThreshold,
      stops: (run.figures.recentErrorRate() ?? 0) > 0.5,
      tone,
      text: sentence.text,
    }
  })
}

describe.each([
  ['a rate', RATE],
  ['users', USERS],
])('long visits with %s', (_, load) => {
  it.each([0, 1, 2])('go on if 2 percent fail in step %i', (failing) => {
    const seconds = watch(load, (n, step) => step === failing && n % 50 === 24)
    expect(seconds.filter(({ aborts, stops, tone }) => aborts !== null || stops || tone !== 'ok')).toEqual([])
  })
})

it.each<[string, Fails]>([
  ['all steps', (_, __, atMs) => atMs > 30_000],
  ['the last step', (_, step, atMs) => step === 2 && atMs > 30_000],
])('an outage of %s stops long visits within three seconds', (_, fails) => {
  const { aborts, stops, text } = watch(RATE, fails)[32]!
  expect([aborts, stops]).toEqual(['errors<5%', true])
  expect(text).toMatch(/% of iterations and .+% of requests/)
})

it('one failure among the first visits stops nothing', () => {
  expect(watch(RATE, (n, step) => step === 0 && n % 50 === 9).filter(({ aborts }) => aborts !== null)).toEqual([])
})

it('counts an outage as 100 %, although a request is still in flight', () => {
  const points = [{ started: 100, completed: 99, failed: 99, inFlight: 1 }]
  const total = { counts: { started: 100 }, carriedOver: { started: 0 } }
  expect(recentFailures(points, [], total)).toMatchObject({ iterations: 99, failed: 99 })
})
