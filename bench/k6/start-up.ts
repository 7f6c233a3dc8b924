import { readFileSync } from 'node:fs'
import { inRepository, type Bench } from '../bench-context.ts'
import { plainRow, rowOf, type Row } from '../row.ts'
import { inK6, inStampede, race, runTree, written } from './runs.ts'
import { get, scriptText } from './workloads.ts'

const SCENARIOS = 20

export async function smallScript(bench: Bench): Promise<Row[]> {
  const { code, task } = get(`${bench.nginx.url}/`)
  const script = written(bench, 'small.js', scriptText(code, { vus: 1, iterations: 100 }))
  const file = written(bench, 'small.json', { ...task, load: { connections: 1, requests: 100 } })
  const rounds = await race(bench, [inStampede(bench, script), inStampede(bench, file), inK6(bench, script)])
  const what = 'CPU of a run with 100 requests'
  return [
    ...['script', 'task', 'k6'].map((name, i) => rowOf(`${what}: ${name}`, 's', null, rounds, (r) => r[i]!.cpuSeconds)),
    rowOf(`${what}: script / task`, '×', 2, rounds, ([ours, plain]) => ours!.cpuSeconds / plain!.cpuSeconds),
  ]
}

/** The time from launch to exit of a script that imports all of lodash and sends one request. */
export async function largeBundle(bench: Bench): Promise<Row[]> {
  written(bench, 'lodash.js', readFileSync(inRepository('node_modules', 'lodash', 'lodash.js'), 'utf8'))
  const code = `check(http.get('${bench.nginx.url}/' + _.kebabCase('Some Path')), { ok: (r) => r.status === 200 })`
  const script = written(bench, 'bundle.js', scriptText(code, { iterations: 1 }, `import _ from './lodash.js'`))
  const first = await runTree(bench, inStampede(bench, script))
  const rounds = await race(bench, [inStampede(bench, script), inK6(bench, script)])
  const what = 'one request with a 550 kB bundle'
  return [
    plainRow(`${what}: script, first start`, 's', null, [first.wallSeconds]),
    ...['script', 'k6'].map((name, i) => rowOf(`${what}: ${name}`, 's', null, rounds, (r) => r[i]!.wallSeconds)),
    rowOf(`${what}: script / k6`, '×', 5, rounds, ([ours, k6]) => ours!.wallSeconds / k6!.wallSeconds),
  ]
}

export async function manyScenarios(bench: Bench): Promise<Row[]> {
  const { code, task } = get(`${bench.nginx.url}/`)
  const all = (scenario: object): object => ({
    scenarios: Object.fromEntries(Array.from({ length: SCENARIOS }, (_, i) => [`s${i}`, scenario])),
  })
  const load = { rate: 1, duration: '2s' }
  const options = all({ executor: 'constant-arrival-rate', ...load, preAllocatedVUs: 4 })
  const script = written(bench, 'scenarios.js', scriptText(code, options))
  const file = written(bench, 'scenarios.json', all({ ...task, load }))
  const rounds = await race(bench, [inStampede(bench, script), inStampede(bench, file), inK6(bench, script)])
  const what = `${SCENARIOS} scenarios`
  return [
    rowOf(`${what}, processes besides the command: script`, '', 1, rounds, ([ours]) => ours!.probed.processes - 1),
    ...['script', 'task', 'k6'].map((name, i) =>
      rowOf(`${what}, RSS of all processes: ${name}`, 'MB', i === 0 ? 300 : null, rounds, (r) => r[i]!.probed.mb),
    ),
  ]
}
