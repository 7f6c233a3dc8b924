import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CONNECTIONS, type Bench } from '../bench-context.ts'
import { withOrphans } from '../k6/process-tree.ts'
import { measure, noProbe } from '../measure.ts'
import type { Noise } from '../noise.ts'
import { roundCount } from '../options.ts'
import { ourCommand } from '../our-cli.ts'
import { interleave } from '../rounds.ts'
import { rowOf, type Row } from '../row.ts'

/** Length of the two runs whose difference excludes the start-up, s. */
const [SHORT, LONG] = [4, 10]
/** Iterations per second of each scenario. */
const RATE = 2000
const USERS = 10_000

/**
 * Measures the extra cost of a k6 script compared with the same requests without one, the memory of many virtual users,
 * and the cost of several scenarios in one run.
 */
export async function scripts(bench: Bench): Promise<Row[]> {
  return [
    ...(await perRequest(bench)),
    ...(await users(bench)),
    ...(await scenarios(bench)),
    await manyScenarios(bench),
  ]
}

interface Cost {
  /** µs per request. */
  cpu: number
  noise: Noise
}

async function perRequest(bench: Bench): Promise<Row[]> {
  bench.say('scripts, http.get() and check():')
  const closed = ['-c', String(CONNECTIONS), '--threads', '1', '--allow-saturated']
  const url = `${bench.nginx.url}/`
  const script = scriptOf(bench, 'get.js', '')
  const contestants = [
    (seconds: number) => ourCommand(bench, script, [...closed, '-d', `${seconds}s`]),
    (seconds: number) => ourCommand(bench, url, [...closed, '-d', `${seconds}s`]),
  ]
  const rounds = await interleave(
    contestants.map((argv) => () => costOf(bench, argv)),
    { rounds: roundCount(bench.options, 5), say: bench.say },
  )
  const ratio = (round: Cost[]): number => (round[0]?.cpu ?? NaN) / (round[1]?.cpu ?? NaN)
  return [
    rowOf('script', 'µs/request', rounds, ([one]) => one?.cpu ?? NaN),
    rowOf('script / the same load without a script', '×', rounds, ratio),
  ]
}

async function costOf(bench: Bench, argvOf: (seconds: number) => string[]): Promise<Cost> {
  const { nginx } = bench
  const runs: { cpuSeconds: number; requests: number; noise: Noise }[] = []
  for (const seconds of [SHORT, LONG]) {
    const before = await nginx.requests()
    const { cpuSeconds, noise } = await run(bench, argvOf(seconds), seconds)
    runs.push({ cpuSeconds, noise, requests: (await nginx.requests()) - before })
  }
  const [short, long] = runs
  return {
    cpu: ((long!.cpuSeconds - short!.cpuSeconds) / (long!.requests - short!.requests)) * 1e6,
    noise: long!.noise,
  }
}

async function users(bench: Bench): Promise<Row[]> {
  bench.say(`scripts, ${USERS.toLocaleString('en')} virtual users:`)
  const script = scriptOf(bench, 'users.js', 'sleep(5)')
  const seconds = bench.options.quick ? 6 : 15
  const argv = ourCommand(bench, script, [
    '-c',
    String(USERS),
    '--threads',
    '1',
    '--allow-saturated',
    '-d',
    `${seconds}s`,
  ])
  const rounds = await interleave([() => run(bench, argv, seconds)], { rounds: 1, most: 1, say: bench.say })
  const what = `${USERS.toLocaleString('en')} virtual users in one thread: peak RSS of the engine`
  return [rowOf(what, 'MB', rounds, ([one]) => one?.peakMb ?? NaN)]
}

/** The CPU time of whole runs, with the start-up of both engines. */
async function scenarios(bench: Bench): Promise<Row[]> {
  bench.say(`scenarios, ${RATE.toLocaleString('en')}/s each:`)
  const seconds = bench.options.quick ? 4 : 8
  const url = `${bench.nginx.url}/`
  const load = { rate: RATE, duration: `${seconds}s` }
  const file = join(bench.folder, 'scenarios.json')
  writeFileSync(
    file,
    JSON.stringify({ scenarios: { one: { load, request: { url } }, other: { load, request: { url } } } }),
  )
  const alone = ourCommand(bench, url, ['-r', String(RATE), '-d', `${seconds}s`, '--allow-saturated'])
  const rounds = await interleave(
    [ourCommand(bench, file, ['--allow-saturated']), alone].map((argv) => () => run(bench, argv, seconds)),
    { rounds: roundCount(bench.options, 5), say: bench.say },
  )
  return [
    rowOf(
      'two scenarios in one run / two runs',
      '×',
      rounds,
      ([both, one]) => (both?.cpuSeconds ?? NaN) / (2 * (one?.cpuSeconds ?? NaN)),
    ),
  ]
}

/** The same 300 requests per second, in 100 scenarios and in one. */
async function manyScenarios(bench: Bench): Promise<Row> {
  bench.say('100 scenarios and one:')
  const seconds = bench.options.quick ? 4 : 15
  const steps = ['one', 'two', 'three'].map((name) => ({ name, request: { url: `${bench.nginx.url}/` } }))
  const commands = [100, 1].map((count) => {
    const scenario = { load: { rate: 100 / count, duration: `${seconds}s` }, steps }
    const all = Object.fromEntries(Array.from({ length: count }, (_, i) => [`s${i}`, scenario]))
    const file = join(bench.folder, `scenarios-${count}.json`)
    writeFileSync(file, JSON.stringify({ scenarios: all }))
    return ourCommand(bench, file, ['--allow-saturated'])
  })
  const rounds = await interleave(
    commands.map((argv) => () => run(bench, argv, seconds)),
    { rounds: roundCount(bench.options, 3), say: bench.say },
  )
  const what = '100 scenarios / one with the same load, CPU time'
  return rowOf(what, '×', rounds, ([many, one]) => (many?.cpuSeconds ?? NaN) / (one?.cpuSeconds ?? NaN))
}

function scriptOf(bench: Bench, name: string, last: string): string {
  const path = join(bench.folder, name)
  writeFileSync(
    path,
    `import http from 'k6/http'
import { check, sleep } from 'k6'
export default function () {
  check(http.get('${bench.nginx.url}/'), { ok: (r) => r.status === 200 })
  ${last}
}
`,
  )
  return path
}

async function run(bench: Bench, argv: readonly string[], seconds: number) {
  const result = await measure({
    argv: withOrphans(argv),
    core: bench.cores.client,
    servers: bench.nginx.pids,
    limitSeconds: seconds + 60,
    probe: noProbe,
  })
  if (result.code !== 0) throw new Error(`${argv.join(' ')} ended with ${result.code}: ${result.stderr.slice(-400)}`)
  return result
}
