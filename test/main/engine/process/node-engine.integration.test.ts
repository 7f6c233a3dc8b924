import { fork } from 'node:child_process'
import { once } from 'node:events'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { createProcessEngine } from '../../../../src/main/engine/process/node-engine.ts'
import { restrictedProcess } from '../../../../src/main/system/restricted-process.ts'
import { steadyNow } from '../../../../src/shared/clock.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { startCountingTarget } from '../../../support/counting-target.ts'
import { entries, PATIENT } from '../../../support/entries.ts'
import { childProcesses, isRunning } from '../../../support/processes.ts'
import { until, TIMEOUT } from '../../../support/until.ts'
import { createEngine } from '../../../../src/main/engine/engine.ts'
import { ThreadSupply } from '../../../../src/main/engine/threads/thread-supply.ts'

const engine = createProcessEngine(entries, async () => [])
let target
beforeAll(async () => {
  target = await startCountingTarget()
})
afterAll(() => target.stop())
afterEach(() => vi.restoreAllMocks())

let plans = 0

/** Each plan has its own query string, so that its requests can be counted. */
function planOf(load, { threads = 1, headers = {} } = {}) {
  const spec = requireTaskSpec({
    load,
    request: { url: `${target.url}/?plan=${++plans}`, headers },
    transport: { timeout: PATIENT },
  })
  return { runId: 'run', spec, load: compileLoad(spec.load), share: [{ from: 0, to: 1 }], threads, seed: 1 }
}

const arrived = (plan) => target.count(new URL(plan.spec.request.url).search.slice(1))

async function samplesOf(run) {
  const samples = []
  for await (const sample of run.samples()) samples.push(sample)
  return samples
}

const sum = (samples, count) => samples.reduce((total, { tally }) => total + tally[count], 0)

const processesOf = (parent) => childProcesses(parent, 'engine-process')

describe('a run in a restricted process', () => {
  test.each([
    [{ rate: 400, duration: '2s' }, 1, 800],
    [{ rate: 400, duration: '2s' }, 2, 800],
    [{ connections: 7, requests: 1000 }, 1, 1000],
  ])('with %j on %i threads sends exactly the planned requests', async (load, threads, planned) => {
    const plan = planOf(load, { threads })
    const run = await engine.prepare(plan)
    run.begin(steadyNow())
    const samples = await samplesOf(run)
    expect(run).toMatchObject({ lane: { lane: 'http1' }, threads })
    expect([sum(samples, 'started'), sum(samples, 'completed'), sum(samples, 'failed')]).toEqual([planned, planned, 0])
    expect(await arrived(plan)).toBe(planned)
    await vi.waitFor(() => expect(processesOf(process.pid)).toEqual([]), TIMEOUT)
  })

  test('can be stopped', async () => {
    const plan = planOf({ rate: 100, duration: '600s' })
    const run = await engine.prepare(plan)
    run.begin(steadyNow())
    run.stop(1000, 60_000)
    expect(sum(await samplesOf(run), 'completed')).toBe(100)
    expect(await arrived(plan)).toBe(100)
  })

  test('interprets start and lease times by the clock of its node', async () => {
    const now = performance.now.bind(performance)
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 3_600_000)
    const sentWithLease = async (leaseMs) => {
      const plan = planOf({ rate: 100, duration: '1s' })
      const run = await engine.prepare(plan)
      const startAt = steadyNow() + 500
      run.extendLease(startAt + leaseMs)
      run.begin(startAt)
      await samplesOf(run)
      return arrived(plan)
    }
    expect(await sentWithLease(600_000)).toBe(100)
    expect(await sentWithLease(500)).toBeLessThanOrEqual(50)
  })

  test('refuses an invalid request like any other run', async () => {
    const plan = planOf({ rate: 1, duration: '1s' })
    plan.spec.request.headers = { 'x-a': 'b\r\nx-c: d' }
    await expect(engine.prepare(plan)).rejects.toMatchObject({ code: 'bad-input' })
  })

  test('cannot start without its program', async () => {
    const broken = createProcessEngine(
      { ...entries, process: new URL('./no-such.ts', import.meta.url) },
      async () => [],
    )
    await expect(broken.prepare(planOf({ rate: 1, duration: '1s' }))).rejects.toMatchObject({
      code: 'cannot-start',
      message: expect.stringMatching(/^The process that executes the script ended with exit code 1: .*no-such\.ts/),
    })
  })
})

describe('the scenarios of a script', () => {
  function scenarioOf(runId, load, init = '') {
    const plan = planOf(load)
    const code = `import http from 'k6/http'\n${init}\nexport default () => { http.get(__ENV.URL) }`
    const script = { file: 'a.js', modules: { 'a.js': code }, env: { URL: plan.spec.request.url } }
    return { plan: { ...plan, runId, spec: requireTaskSpec({ load, script }) }, arrived: () => arrived(plan) }
  }

  test('share one process, keep their own counts, and go on when one of them is killed', async () => {
    const counts = Array.from({ length: 20 }, (_, i) => i + 1)
    const scenarios = counts.map((n) =>
      scenarioOf(`run.${n}`, n % 3 === 0 ? { connections: 2, requests: n } : { rate: n, duration: '1s' }),
    )
    const endless = scenarioOf('run.21', { rate: 10, duration: '600s' })
    const [killed, ...runs] = await Promise.all([endless, ...scenarios].map(({ plan }) => engine.prepare(plan)))
    expect(processesOf(process.pid)).toHaveLength(1)
    for (const run of [killed, ...runs]) run.begin(steadyNow())
    await killed.kill()
    const samples = await Promise.all(runs.map(samplesOf))
    expect(samples.map((each) => sum(each, 'completed'))).toEqual(counts)
    expect(samples.map((each) => each.at(-1).lanes)).toEqual(counts.map(() => ['http1']))
    for (const [i, scenario] of scenarios.entries()) expect(await scenario.arrived()).toBe(counts[i])
    await vi.waitFor(() => expect(processesOf(process.pid)).toEqual([]), TIMEOUT)
  })

  test('end if the init code of a user never does', async () => {
    const { plan } = scenarioOf('run.1', { connections: 2, requests: 2 }, 'while (__VU === 2);')
    const impatient = createProcessEngine(entries, async () => [], 1000)
    await expect(impatient.prepare(plan)).rejects.toThrow('The script was stopped after 1s.')
    await vi.waitFor(() => expect(processesOf(process.pid)).toEqual([]), TIMEOUT)
  })
})

test('the scenarios of a task without a script share threads too, which end with them', async () => {
  const supply = new ThreadSupply(entries)
  const provide = vi.spyOn(supply, 'provide')
  const inThreads = createEngine(entries, supply)
  const counts = [5, 6, 7, 8, 9, 10, 11, 12]
  const scenarios = counts.map((n) => ({ ...planOf({ rate: n, duration: '1s' }), runId: `run.${n}` }))
  const runs = await Promise.all(scenarios.map((plan) => inThreads.prepare(plan)))
  const exits = provide.mock.results.map(({ value }) => once(value.worker, 'exit'))
  expect(exits.length).toBeLessThanOrEqual(4)
  for (const run of runs) run.begin(steadyNow())
  expect((await Promise.all(runs.map(samplesOf))).map((each) => sum(each, 'completed'))).toEqual(counts)
  await Promise.all(exits)
})

describe('too much memory', () => {
  /** Prepares a plan with these limits, and resolves with the report that ends the preparation or the run. */
  function reportOf(plan, limits, types = ['failed']) {
    const restricted = restrictedProcess({ entry: entries.process, threads: true })
    onTestFinished(() => {
      restricted.kill()
      return restricted.ended
    })
    const given = { thread: entries.thread.href, ticker: entries.ticker.href, allowedHosts: [], clockLead: 0, cores: 2 }
    restricted.send({ type: 'plan', plan, given: { ...given, ...limits } })
    return new Promise((resolve) => restricted.onMessage((report) => types.includes(report.type) && resolve(report)))
  }

  test('is reported for the whole process', async () => {
    const { error } = await reportOf(planOf({ rate: 1, duration: '60s' }), { heapsMb: 512, memoryMb: 10 })
    expect(error.message).toBe('The script needs more than 10 MB of memory.')
  })

  test('is reported for a thread at its own limit, with advice', async () => {
    const code = `const rows = Array.from({ length: 20_000 }, () => new Array(1000).fill(0.5))
      export default () => rows`
    const plan = planOf({ connections: 1, requests: 1 })
    plan.spec = requireTaskSpec({ load: plan.spec.load, script: { file: 'a.js', modules: { 'a.js': code } } })
    expect((await reportOf(plan, { heapsMb: 64, memoryMb: 4096 }, ['failed', 'ready'])).error).toMatchObject({
      code: 'cannot-start',
      message: 'The script needs more than 64 MB of memory in one thread.',
      hint: expect.stringContaining('SharedArray'),
    })
  })
})

describe('SIGKILL', () => {
  test('of the process ends the run with an error', async () => {
    const run = await engine.prepare(planOf({ rate: 100, duration: '600s' }))
    run.begin(steadyNow())
    const samples = run.samples()[Symbol.asyncIterator]()
    expect((await samples.next()).value).toMatchObject({ second: 0 })
    processesOf(process.pid).forEach((pid) => process.kill(pid, 'SIGKILL'))
    await expect(
      (async () => {
        while (!(await samples.next()).done);
      })(),
    ).rejects.toMatchObject({
      code: 'internal',
      message: 'The process that executes the script was ended by the signal SIGKILL.',
    })
  })

  test('of its node ends the process', async () => {
    const node = fork(new URL('../../../support/process-engine-owner.ts', import.meta.url), { execArgv: [] })
    node.send(planOf({ rate: 100, duration: '600s' }))
    await once(node, 'message')
    const [pid] = processesOf(node.pid)
    expect(isRunning(pid)).toBe(true)
    node.kill('SIGKILL')
    await until('the process has ended', async () => !isRunning(pid))
  })
})
