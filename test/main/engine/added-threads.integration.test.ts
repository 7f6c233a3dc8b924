import { describe, expect, it, onTestFinished } from 'vitest'
import { createThreadEngine } from '../../../src/main/engine/run/thread-engine.ts'
import type { EngineRun } from '../../../src/main/engine/run/plan.ts'
import { SharedStore } from '../../../src/main/engine/shared-values/shared-store.ts'
import { ThreadSupply } from '../../../src/main/engine/threads/thread-supply.ts'
import { threadRights } from '../../../src/main/system/rights.ts'
import { steadyNow } from '../../../src/shared/clock.ts'
import { owns } from '../../../src/shared/cluster/split.ts'
import type { Sample } from '../../../src/shared/results/sample.ts'
import { compileLoad, plannedTotal, withRate } from '../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { serve } from '../../support/answering-server.ts'
import { entries, PATIENT } from '../../support/entries.ts'

/** Real threads, which report that they are busy, on a machine that reports idle cores. */

const CORES = 3
const upTo = (last: number): number[] => Array.from({ length: last }, (_, i) => i + 1)
const ascending = (numbers: number[]): number[] => numbers.toSorted((a, b) => a - b)

const numbered = (mode: string) => ({ csv: 'a.csv', content: ['id', ...upTo(20_000)].join('\n'), mode })

function busyThreads() {
  const supply = new ThreadSupply(entries, { execArgv: threadRights(entries.thread) })
  return {
    provide(withTicker, need) {
      const provided = supply.provide(withTicker, need)
      provided.worker.on('message', ({ second }) => second && (second.vitals.cpuPercent = 95))
      return provided
    },
  }
}

interface Course {
  threads?: number
  /** Called once, when all threads work. The run goes on for a second after the instant that it returns. */
  change?: (run: EngineRun, nowMs: number, load) => number
  /** Without it, the run stops when it has all its threads. */
  seconds?: number
}

async function runGrowing(task: object, { threads = 0, change = (_, nowMs) => nowMs, seconds }: Course = {}) {
  const spec = requireTaskSpec({ transport: { timeout: PATIENT }, ...task })
  const load = compileLoad(spec.load)
  const machine = { cores: CORES, hostCores: () => 64, othersCpu: () => 0 }
  const engine = createThreadEngine(
    busyThreads(),
    async () => [],
    () => machine,
  )
  const run = await engine.prepare({ runId: 'run', spec, load, share: [{ from: 0, to: 1 }], threads, seed: 1 })
  onTestFinished(() => run.kill())
  const startAt = steadyNow() + 50
  run.begin(startAt)
  const samples: Sample[] = []
  let stopMs
  for await (const sample of run.samples()) {
    samples.push(sample)
    if (stopMs !== undefined || (sample.vitals.threads < CORES && samples.length !== seconds)) continue
    stopMs = Math.ceil(change(run, steadyNow() - startAt, load) / 1000 + 1) * 1000
    run.stop(stopMs, 60_000)
  }
  const sum = (name: string): number => samples.reduce((all, { tally }) => all + tally[name], 0)
  expect(samples.map(({ second }) => second)).toEqual(samples.map((_, i) => i))
  expect(samples.flatMap(({ tally }) => tally.errors)).toEqual([])
  return { sum, stopMs, threads: Math.max(...samples.map(({ vitals }) => vitals.threads)) }
}

const valuesOf = (seen, name: string): string[] =>
  seen.flatMap(({ path }) => new URLSearchParams(path.split('?')[1]).get(name) ?? [])
const numbersOf = (seen, name: string): number[] => ascending(valuesOf(seen, name).map(Number))

describe('a run whose threads are busy', () => {
  const load = { rate: 100, duration: '200s' }

  it('gets more, and sends each arrival and each unique row once', async () => {
    const { url, seen } = await serve()
    const data = { rows: numbered('unique') }
    const run = await runGrowing({ load, data, request: { url: `${url}?seq={{seq}}&row={{rows.id}}` } })
    expect(run.threads).toBe(CORES)
    expect(numbersOf(seen, 'seq')).toEqual(upTo(run.stopMs / 10))
    expect(numbersOf(seen, 'row')).toEqual(upTo(run.stopMs / 10))
    expect([run.sum('planned'), run.sum('completed')]).toEqual([seen.length, seen.length])
  })

  it('keeps a requested number', async () => {
    const { url } = await serve()
    expect((await runGrowing({ load, request: { url } }, { threads: 1, seconds: 3 })).threads).toBe(1)
  })

  it('follows a later change of the rate on all of them', async () => {
    const { url, seen } = await serve()
    let changed
    const change = (run, nowMs, { profile }) => {
      run.setProfile((changed = withRate(profile, nowMs + 2000, 300)))
      return nowMs + 2000
    }
    const run = await runGrowing({ load, request: { url: `${url}?seq={{seq}}` } }, { change })
    expect(seen.length).toBeGreaterThan(run.stopMs / 10 + 190)
    expect(numbersOf(seen, 'seq')).toEqual(upTo(run.sum('planned')))
    expect(run.sum('planned')).toBeLessThan(plannedTotal(changed))
  })

  it('gives a part of the arrivals to another node afterwards', async () => {
    const { url, seen } = await serve()
    const half = [{ from: 0, to: 0.5 }]
    let fromMs
    const change = (run, nowMs) => {
      run.setShare(half, (fromMs = Math.ceil(nowMs / 1000 + 2) * 1000))
      return fromMs
    }
    const run = await runGrowing({ load, request: { url: `${url}?seq={{seq}}` } }, { change })
    const [earlier, later] = [true, false].map((is) => numbersOf(seen, 'seq').filter((n) => n <= fromMs / 10 === is))
    expect(earlier).toEqual(upTo(fromMs / 10))
    expect(later).toEqual(upTo(run.stopMs / 10).filter((n) => n > fromMs / 10 && owns(half, n)))
  })

  it('lets each user of a ramp log in once, and keep its row, session and variables, and share values', async () => {
    const { url, seen } = await serve(({ path }) => [
      200,
      '{}',
      path.includes('login') ? { 'Set-Cookie': `of=${path.split('=')[1]}` } : {},
    ])
    SharedStore.ofProcess()
    const steps = [
      { once: 'user', request: { url: `${url}?login={{users.id}}` }, after: "pm.environment.set('visits', 0)" },
      {
        before: `pm.environment.set('visits', pm.environment.get('visits') + 1)
          pm.variables.set('ticket', pm.shared.update('tickets', (n = 0) => n + 1))`,
        request: { url: `${url}?user={{users.id}}&visit={{visits}}&seq={{seq}}&ticket={{ticket}}` },
        thinkTime: '300ms',
      },
    ]
    const run = await runGrowing({
      load: { users: 6000, ramp: '10m', duration: '10m' },
      data: { users: numbered('user') },
      steps,
    })
    expect(run.threads).toBe(CORES)
    const logins = valuesOf(seen, 'login')
    expect(new Set(logins).size).toBe(logins.length)
    expect(Math.abs(logins.length - run.stopMs / 100)).toBeLessThanOrEqual(1)
    const visits = seen.filter(({ path }) => path.includes('visit'))
    for (const [user, own] of Map.groupBy(visits, (one) => valuesOf([one], 'user')[0])) {
      expect(valuesOf(own, 'visit').map(Number)).toEqual(upTo(own.length))
      expect(new Set(own.map(({ headers }) => headers.cookie))).toEqual(new Set([`of=${user}`]))
    }
    expect(numbersOf(seen, 'seq')).toEqual(upTo(visits.length))
    expect(numbersOf(seen, 'ticket')).toEqual(upTo(visits.length))
    expect(run.sum('requests')).toBe(seen.length)
  })

  it('numbers the iterations of a script once, and those of each user in order', async () => {
    const { url, seen } = await serve()
    const code = `import http from 'k6/http'; import exec from 'k6/execution'
      const name = Math.random()
      export default () => { http.get('${url}?n=' + (exec.scenario.iterationInTest + 1) + '&user=' + name + '&own=' + (__ITER + 1)) }`
    const run = await runGrowing({ load, script: { file: 'a.js', modules: { 'a.js': code } } })
    expect(run.threads).toBe(CORES)
    expect(numbersOf(seen, 'n')).toEqual(upTo(run.stopMs / 10))
    for (const own of Map.groupBy(seen, (one) => valuesOf([one], 'user')[0]).values())
      expect(numbersOf(own, 'own')).toEqual(upTo(own.length))
  })
})
