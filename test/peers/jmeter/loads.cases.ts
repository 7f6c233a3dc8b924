// Several users send as many requests as in JMeter: each within a tenth or 2, unless a warning names an element.
// LOADS=21-100 chooses other generated plans.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { element, group, http } from '../../main/imports/jmeter/plan-text.ts'
import * as make from '../../main/imports/jmeter/thread-elements.ts'
import { endWithTests } from '../../support/end-with-tests.ts'
import { startRedis } from '../../support/redis.ts'
import { installRedis, runIn, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { record, type Recorded } from '../recording-server.ts'
import { jmeterHome } from './jmeter.ts'
import { generateLoadPlan, SECONDS, type LoadPlan } from './load-generator.ts'
import { planFor } from './real-plans.ts'

/** The first request of a JVM is slow. This one is sent before the thread groups start, and is not counted. */
function warmUp(...after: string[]): string {
  const threadGroup = group({ name: 'Warm-up' }, http('warm', 'GET /warm'), ...after)
  return threadGroup.replaceAll(/(?<=<\/?|")ThreadGroup(?=[ >"G])/g, 'SetupThreadGroup')
}
/** Moves the start of JMeter's test behind the warm-up. A Precise Throughput Timer would catch up on that time. */
const NEW_START = element('BeanShellSampler', 'New start', {
  'BeanShellSampler.query': `start = org.apache.jmeter.threads.JMeterContextService.class.getDeclaredField("testStart");
    start.setAccessible(true);
    start.get(null).set(System.currentTimeMillis());`,
})
/** Requests are also compared in periods of this length, with twice the tolerance. */
const PERIOD_MS = 4000
const AT_ONCE = 4

type Plan = LoadPlan & { properties?: string }

/** Timers keep their state in the JVM, so each plan has one of its own. */
function jmeterCommand(): string[] {
  return [join(jmeterHome(), 'bin', 'jmeter'), '-n', '-t', 'plan.jmx', '-q', 'user.properties']
}

async function sentBy(command: string[], folder: string, { elements, delayMs, properties = '' }: Plan) {
  const { requests, result } = await record(
    (base) => {
      writeFiles(folder, { 'plan.jmx': planFor(base, elements), 'user.properties': properties })
      return runIn(folder, command, { JVM_ARGS: '-XX:TieredStopAtLevel=1', GC_ALGO: '-XX:+UseSerialGC' })
    },
    ({ url }) => ({ status: url.startsWith('/fail') ? 500 : 200, body: '{"kind":"plain"}', delayMs }),
  )
  const counted = requests.filter(({ url }) => url !== '/warm')
  assert.ok(counted.length > 0, result.output)
  return { requests: counted, output: result.output }
}

function differences(
  ours: Recorded[],
  theirs: Recorded[],
  keyOf: (one: Recorded, first: Recorded) => string,
  times: number,
): string[] {
  const [own, wanted] = [ours, theirs].map((all) => Map.groupBy(all, (one) => keyOf(one, all[0])))
  return [...new Set([...wanted.keys(), ...own.keys()])].flatMap((key) => {
    const [n, expected] = [own, wanted].map((groups) => groups.get(key)?.length ?? 0)
    return Math.abs(n - expected) <= times * Math.max(2, expected / 10) ? [] : `${key}: ${n} instead of ${expected}`
  })
}

/** Throws if the loads differ without a warning. */
async function compare(folder: string, plan: Plan, flags: string[] = [], byPeriod = false): Promise<'same' | 'warned'> {
  mkdirSync(folder, { recursive: true })
  const theirs = await sentBy(jmeterCommand(), folder, { ...plan, elements: warmUp(NEW_START) + plan.elements })
  const ours = await sentBy([...STAMPEDE, 'plan.jmx', ...flags], folder, {
    ...plan,
    elements: warmUp() + plan.elements,
  })
  const periodOf = ({ at }: Recorded, first: Recorded): string =>
    `period ${Math.floor((at - first.at + 100) / PERIOD_MS)}`
  const found = [
    ...differences(ours.requests, theirs.requests, ({ url }) => url, 1),
    ...(byPeriod ? differences(ours.requests, theirs.requests, periodOf, 2) : []),
  ]
  if (found.length === 0) return 'same'
  assert.ok(/^warning:.*Rate \d/m.test(ours.output), found.join(', '))
  return 'warned'
}

async function compareSeeds(folder: string, seeds: number[], flags: string[] = []): Promise<string> {
  jmeterHome()
  const [left, outcomes, failures] = [[...seeds], [] as string[], [] as string[]]
  const work = async (): Promise<void> => {
    for (let seed = left.shift(); seed !== undefined; seed = left.shift())
      await compare(join(folder, String(seed)), generateLoadPlan(seed), flags).then(
        (outcome) => outcomes.push(outcome),
        (error: Error) => failures.push(`plan ${seed}: ${error.message}`),
      )
  }
  await Promise.all(Array.from({ length: flags.length > 0 ? 2 : AT_ONCE }, work))
  const count = (kind: string): number => outcomes.filter((one) => one === kind).length
  const summary = `${count('same')} plans send as much, ${count('warned')} differ with a warning`
  assert.ok(failures.length === 0, [`${summary}, ${failures.length} without`, ...failures].join('\n  '))
  return summary
}

const perMinute = (throughput: number, calcMode: number): string =>
  element('ConstantThroughputTimer', 'Pace', { throughput: String(throughput), calcMode })
const endless = (size: object, ...parts: string[]): string => group({ loops: -1, seconds: SECONDS, ...size }, ...parts)
const [a, b, NEVER] = [make.get('/a'), make.get('/b'), '${__jexl3(1 == 2)}']
const waves = {
  ultimatethreadgroupdata: [
    ['2', '0', '0', '4', '0'],
    ['2', '12', '0', '4', '0'],
  ],
  'ThreadGroup.main_controller': { 'LoopController.loops': '-1' },
}

const PLANS: Record<string, Omit<Plan, 'delayMs'>> = {
  'a timer in a branch that is not taken': {
    elements: endless({}, make.timer(400), a, make.when(NEVER, make.get('/b', perMinute(6, 0)))),
  },
  'a timer over a branch that is not taken': { elements: endless({}, perMinute(120, 0), a, make.when(NEVER, b, b)) },
  'a timer counts samplers without a request': {
    elements: endless({ users: 2 }, perMinute(240, 3), a, element('DebugSampler', 'Debug')),
  },
  'a group gets the rate of one that has ended': {
    elements: perMinute(240, 3) + endless({ users: 2 }, a) + endless({ name: 'Short', seconds: 4 }, b),
  },
  'two waves of users': {
    elements: element('kg.apc.jmeter.threads.UltimateThreadGroup', 'Waves', waves, perMinute(240, 2), a),
  },
  'timer.factor': { elements: endless({ users: 2 }, make.timer(1900, 200), a), properties: 'timer.factor=0.25' },
}

export const cases: Cases = {
  generated(folder) {
    const [first, last = first] = (process.env['LOADS'] ?? '1-20').split('-').map(Number)
    return compareSeeds(
      folder,
      Array.from({ length: last - first + 1 }, (_, i) => first + i),
    )
  },

  async 'generated, on two workers'(folder) {
    jmeterHome()
    installRedis()
    const redis = await startRedis()
    const workers = ['a', 'b'].map((name) => {
      const flags = ['--redis', redis.url, '--name', name, '--may-lead', '--allow-scripts', '--data-dir', name]
      return endWithTests(
        spawn(STAMPEDE[0], [STAMPEDE[1], 'worker', ...flags], { cwd: folder, stdio: 'ignore' }),
        'SIGTERM',
      )
    })
    try {
      return await compareSeeds(folder, [1, 2, 3, 4, 5], ['--redis', redis.url, '--workers', '2', '--no-local-load'])
    } finally {
      for (const worker of workers) worker.kill()
      await redis.stop()
    }
  },
}

for (const [name, plan] of Object.entries(PLANS))
  cases[name] = async (folder) => {
    await Promise.all(
      [10, 300].map((delayMs) => compare(join(folder, String(delayMs)), { ...plan, delayMs }, [], true)),
    )
    return 'as many requests in each period, with a fast and a slow server'
  }
