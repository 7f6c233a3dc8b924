import { describe, expect, it } from 'vitest'
import { diagnose } from '../../../src/shared/diagnosis/diagnose.ts'
import { MAX_FOUND } from '../../../src/shared/results/counting/series/found-series.ts'
import { write } from '../../../src/shared/messages/message.ts'
import { findings as chinese } from '../../../src/shared/messages/zh-CN/findings.ts'
import { simulated, type Simulation } from './simulated.ts'
import { rulesOf } from './timelines.ts'

const gauge = (name: string, value: number): string => `# TYPE ${name} gauge\n${name} ${value}\n`
const queue: Simulation['metrics'] = ({ queued, working }) =>
  gauge('gate_in_flight', queued + working) + gauge('gate_waiters', queued)
const STALLS = [6, 21, 36, 51].map((at): [number, number] => [at, at + 3])

/** Four slots of 200 ms handle 20 req/s. */
const LOADS = {
  ramp: { load: (at) => 2 + 0.6 * at },
  users: { load: (at) => 1 + 1.5 * at, pauseMs: 2000 },
  spike: { load: (at) => (at > 15 && at < 25 ? 32 : 8) },
  shortSpike: { load: (at) => (at > 15 && at < 18 ? 70 : 8) },
  constant: { load: () => 26 },
  constantUsers: { load: () => 80, pauseMs: 1500 },
  stalls: { load: () => 12, stalls: STALLS },
  stallsOfUsers: { load: () => 30, pauseMs: 2000, stalls: STALLS },
  hang: { load: () => 20, pauseMs: 1000, stalls: [[40, 90]] },
  otherTraffic: { load: (at) => 1 + at / 4, otherRate: 12 },
} satisfies Record<string, Simulation>

/** Among 200 series that drift at random. */
const textOf = (load: Simulation, more: Partial<Simulation> = {}): string =>
  diagnose(simulated({ slots: 4, metrics: queue, noise: 200, ...load, ...more })).findings[0]?.text ?? ''

describe('the place where requests wait, on a service that is not in the table', () => {
  it.each<[keyof typeof LOADS, RegExp]>([
    ['ramp', /^Response times rise from (19|20)\S* req\/s .* handled (19|20)\S* req\/s\./],
    ['users', /^Response times rise from 4\d virtual users .* handled (19|20)\S* req\/s\./],
    ['spike', /handled (19|20)\S* req\/s\. It recovered (9|10) s after the load had fallen\./],
    ['shortSpike', /^From 00:15 to 00:3\d, .* a peak of 70 req\/s then\. It recovered 1\d s after/],
    ['constant', /^The target is at its limit throughout: it handled (19|20)\S* req\/s,/],
    ['constantUsers', /^The target is at its limit throughout: it handled (19|20)\S* req\/s of "order"/],
    ['stalls', /^In 4 stalls, one every 15 s, responses took up to ≈ 3\.\d+ s instead of ≈ \d+ ms\./],
    ['stallsOfUsers', /^In 4 stalls, one every 15 s, responses of "order" took up to ≈ 3/],
    ['hang', /^From 00:40 to 01:00, the target did not answer\./],
    ['otherTraffic', /^Response times rise from [789]\S* req\/s/],
  ])('is found in the load %s', (name, symptom) => {
    const text = textOf(LOADS[name])
    expect(text).toMatch(symptom)
    expect(text).toContain('Requests wait in "shop": gate_waiters held about')
  })

  it.each<[string, Simulation['metrics'], string]>([
    ['requests in progress', ({ queued, working }) => gauge('gate_in_flight', queued + working), 'gate_in_flight rose'],
    ['a time without a unit', ({ waitedMs }) => `gate_acquire_duration_sum ${waitedMs}`, '_sum) / 1000 held about'],
    ['a name that says nothing', ({ queued }) => gauge('gate_level', queued), 'or behind "shop": gate_level rose'],
  ])('is found from %s', (_, metrics, sentence) => {
    for (const load of [LOADS.users, LOADS.stalls]) expect(textOf(load, { metrics })).toContain(sentence)
  })

  it('is found if the first reading is late, and falls into a stall', () => {
    expect(textOf(LOADS.stalls, { firstRead: 8 })).toContain('gate_waiters held about')
  })

  it('is found behind a backlog that grows from the start', () => {
    const metrics: Simulation['metrics'] = ({ queued, working }) => gauge('gate_in_flight', queued + working)
    expect(textOf(LOADS.constant, { metrics })).toContain('gate_in_flight rose')
  })

  it.each(Object.entries(LOADS))('is none of the series that only drift, in the load %s', (_, load) => {
    expect(textOf(load, { metrics: () => '' })).not.toContain('Requests wait')
  })

  it('takes few stored series, however many there are', () => {
    const { series } = simulated({ ...LOADS.stalls, slots: 4, metrics: queue, noise: 2000 })
    expect(series.length).toBeLessThanOrEqual(MAX_FOUND)
    expect(series.map(({ name }) => name)).toContain('gate_waiters')
  })

  it('is also named in Chinese', () => {
    const [finding] = diagnose(simulated({ ...LOADS.stalls, slots: 4, metrics: queue })).findings
    expect(write(chinese, finding!.sentence)).toMatch(
      /^在每 15 秒一次、共 4 次的停顿中，.*请求在“shop”中等待：gate_waiters/,
    )
  })
})

describe('a service without a limit', () => {
  const TIMES: Record<string, Simulation['serviceMs']> = {
    exponential: (random) => -100 * Math.log(1 - random()),
    'fast or slow': (random) => (random() < 0.5 ? 5 : 600),
    'rarely very slow': (random) => (random() < 0.03 ? 2500 : 20),
  }
  const { ramp, users, spike, constant, constantUsers } = LOADS

  it.each(Object.entries(TIMES))('gives no finding if its times are %s', (_, serviceMs) => {
    const loads = [ramp, users, spike, constant, constantUsers, { load: () => 2 }, { load: () => 20, pauseMs: 8000 }]
    const runs = loads.map((load, seed) => simulated({ ...load, serviceMs, metrics: queue, noise: 50, seed: seed + 1 }))
    expect(runs.flatMap(rulesOf)).toEqual([])
  })
})
