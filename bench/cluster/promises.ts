import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { inRepository } from '../bench-context.ts'
import { chooseCores, describeMachine } from '../machine.ts'
import { backlog } from './backlog.ts'
import { failOver } from './fail-over.ts'
import { largeFiles } from './files.ts'
import { masterSilent, workerCutOff, workerKilled, workerSilent } from './lost-nodes.ts'
import { ordersObeyed } from './orders.ts'
import { redisOutage } from './outage.ts'
import { isKept, promiseLine, type Promised } from './promise.ts'
import { FEW, MANY, scale } from './scale.ts'
import { storedWeek } from './stored-week.ts'

/**
 * `npm run bench:cluster [-- --rounds n] [--out file] [groups]`: measures the guarantees of the cluster with real
 * processes of the built product. Only the clock of Redis and the log of the target are used.
 */
const MEASURE: Record<string, (rounds: number) => Promise<Promised[]>> = {
  elected: (rounds) => failOver(rounds, 3, 10_000),
  raced: (rounds) => failOver(rounds, 0, 8000),
  killed: workerKilled,
  silent: workerSilent,
  'silent-master': masterSilent,
  cut: workerCutOff,
  outage: redisOutage,
  orders: ordersObeyed,
  files: largeFiles,
  scale,
  backlog,
  week: storedWeek,
}

const say = (line: string): void => void process.stdout.write(`${line}\n`)

async function main(argv: string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args: argv,
    allowPositionals: true,
    options: { rounds: { type: 'string' }, out: { type: 'string' } },
  })
  const unknown = positionals.find((name) => MEASURE[name] === undefined)
  if (unknown !== undefined)
    throw new Error(`There is no group "${unknown}". Known: ${Object.keys(MEASURE).join(', ')}.`)
  const rounds = Number(values.rounds ?? '10')
  if (!Number.isInteger(rounds) || rounds < 1) throw new Error('--rounds must be a whole number from 1.')
  const measured = new Map<string, Promised[]>()
  for (const [name, measure] of Object.entries(MEASURE)) {
    if (positionals.length > 0 && !positionals.includes(name)) continue
    say(`${name}:`)
    measured.set(name, await measure(rounds))
    for (const promised of measured.get(name)!)
      say(`  ${promiseLine(promised)}${isKept(promised) === false ? ` broken: the limit is ${promised.bound}` : ''}`)
  }
  const path =
    values.out ??
    inRepository(...(positionals.length === 0 ? ['docs', 'internals'] : ['.bench']), 'benchmarks-cluster.md')
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, markdownOf(measured, ['npm run bench:cluster --', ...argv].join(' ').replace(/ --$/, '')))
  say(`Written to ${relative(process.cwd(), path)}`)
  return [...measured.values()].flat().some((promised) => isKept(promised) === false) ? 1 : 0
}

function markdownOf(measured: ReadonlyMap<string, Promised[]>, command: string): string {
  const machine = describeMachine(chooseCores()).filter(([name]) => name !== 'wrk')
  const section = (text: string[], columns: string[], rows: Promised[] = []): string[] =>
    rows.length === 0
      ? []
      : [
          '',
          ...text,
          '',
          `| what | ${columns.join(' | ')} | n |`,
          `|---|${'---|'.repeat(columns.length)}---|`,
          ...rows.map(promiseLine),
        ]
  return [
    '# Failures and growth of a cluster',
    '',
    `Measured and written by \`${command}\`.`,
    '',
    ...machine.map(([name, value]) => `- ${name}: ${value.replace(/; server on core.*/, '')}`),
    ...section(
      OF_FAILURES,
      ['median', 'max'],
      [...measured].flatMap(([name, rows]) => (name === 'scale' ? [] : rows)),
    ),
    ...section(OF_SCALE, [`median with ${FEW}`, `median with ${MANY}`, `max with ${MANY}`], measured.get('scale')),
    '',
  ].join('\n')
}

const OF_FAILURES = [
  '## Failures, changes and files',
  '',
  'All processes, Redis and the target run on one machine, and all nodes use the default timings. Times come from the log',
  'of the target (nginx, in milliseconds) and from the clock of Redis, not from the product. The command fails if a value',
  'breaks one of the [guarantees](../reference/cluster.md).',
]

const OF_SCALE = [
  '## From 3 to 30 workers',
  '',
  'Real worker processes join a new cluster at the same time. `stampede run` sends them a data file of 20 MB, and each sends',
  '5 requests per second for 15 s, each with a row of its own. Then they end by themselves. The master sends no load and',
  'gets no file. The cluster has a secret, and its Redis neither TLS nor a file. All share one machine, where every worker verifies and indexes the file,',
  'so the phases before the run grow more than on separate machines. Their CPU time includes the heartbeats of that time.',
]

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 2
}
