import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import { inRepository, type Bench } from './bench-context.ts'
import { buildsOf } from './builds.ts'
import { answers, tokens } from './groups/answers.ts'
import { code } from './groups/code.ts'
import { cpu } from './groups/cpu.ts'
import { fleet } from './groups/fleet.ts'
import { held } from './groups/held.ts'
import { idle } from './groups/idle.ts'
import { k6 } from './groups/k6.ts'
import { lag } from './groups/lag.ts'
import { lanes } from './groups/lanes.ts'
import { long } from './groups/long.ts'
import { memory } from './groups/memory.ts'
import { monitors } from './groups/monitors.ts'
import { overhead } from './groups/overhead.ts'
import { open } from './groups/open.ts'
import { pace } from './groups/pace.ts'
import { places } from './groups/places.ts'
import { record } from './groups/record.ts'
import { release } from './groups/release.ts'
import { scripts } from './groups/scripts.ts'
import { sizes } from './groups/sizes.ts'
import { small } from './groups/small.ts'
import { stall } from './groups/stall.ts'
import { start } from './groups/start.ts'
import { threads } from './groups/threads.ts'
import { users } from './groups/users.ts'
import { chooseCores, describeMachine, idleNoise } from './machine.ts'
import { formatNoise } from './noise.ts'
import { GROUPS_WITH_K6, HELP, parseOptions, shownCommand, type GroupName, type Options } from './options.ts'
import { markdownOf, PUBLISHED, type GroupResult } from './pages.ts'
import { haveNeeded, installK6 } from './peers/programs.ts'
import { rowLine } from './report.ts'
import { emptyRow, type Row } from './row.ts'
import { endAllAtExit } from './started.ts'
import { startNginx } from './targets/nginx.ts'

/** `npm run bench`: measures speed and memory, next to other load testing tools, and writes the tables. */
const MEASURE: Record<GroupName, (bench: Bench) => Promise<Row[]>> = {
  k6,
  users,
  small,
  places,
  threads,
  held,
  answers,
  tokens,
  cpu,
  open,
  pace,
  start,
  idle,
  record,
  lag,
  stall,
  memory,
  overhead,
  monitors,
  fleet,
  long,
  lanes,
  scripts,
  code,
  release,
  sizes,
}

const say = (line: string): void => void process.stdout.write(`${line}\n`)

async function main(argv: string[]): Promise<void> {
  const { help, publish, out } = parseOptions(argv)
  if (help) return say(HELP)
  if (process.platform !== 'linux') throw new Error('The benchmarks read /proc and pin to cores: they need Linux.')
  endAllAtExit()
  if (publish === null) return writePage(out ?? inRepository('.bench', 'benchmarks.md'), 'Benchmarks', argv, true)
  if (argv.some((word) => word !== publish && !word.startsWith('--publish')))
    throw new Error('--publish takes no other arguments: each page has its own.')
  const names = publish === 'all' ? Object.keys(PUBLISHED) : publish.split(',')
  const unknown = names.find((name) => !Object.hasOwn(PUBLISHED, name))
  if (unknown !== undefined)
    throw new Error(`There is no page "${unknown}". Known: ${Object.keys(PUBLISHED).join(', ')}.`)
  for (const name of names) {
    const { title, args } = PUBLISHED[name]!
    await writePage(
      inRepository('docs', 'internals', `${name}.md`),
      title,
      args.match(/\S+/g) ?? [],
      name === 'benchmarks',
    )
  }
}

async function writePage(path: string, title: string, argv: string[], hasMethod: boolean): Promise<void> {
  const options = parseOptions(argv)
  haveNeeded(options.peers)
  if (options.groups.some((group) => GROUPS_WITH_K6.includes(group))) installK6(say)
  const measured = (await measureAll(options)).filter(({ rows }) => rows.length > 0)
  const machine = describeMachine(chooseCores(), options)
  const page = markdownOf(measured, { title, command: shownCommand(argv), options, machine, hasMethod })
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, page)
  if (measured.some(({ rows }) => rows.some(({ spread }) => spread.n === 0))) process.exitCode = 1
  say(`\n${page}\nWritten to ${relative(process.cwd(), path)}`)
}

async function measureAll(options: Options): Promise<GroupResult[]> {
  mkdirSync(inRepository('.bench'), { recursive: true })
  const folder = mkdtempSync(inRepository('.bench', 'run-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const builds = await buildsOf(options, folder)
  const noise = await idleNoise()
  say(`At rest: ${formatNoise(noise)}${noise.loud ? '. This machine is busy: figures will be poor.' : ''}`)
  const cores = chooseCores()
  const nginx = await startNginx(cores.server, folder)
  const bench: Bench = { options, cores, nginx, builds, folder, say }
  const results: GroupResult[] = []
  try {
    for (const group of options.groups) results.push(await measureGroup(bench, group))
    return results
  } finally {
    await nginx.stop()
  }
}

/** A group that fails becomes a row with the reason, and the other groups still count. */
async function measureGroup(bench: Bench, group: GroupName): Promise<GroupResult> {
  const rows = await MEASURE[group](bench).catch((error: unknown) => [
    emptyRow(group, '', error instanceof Error ? error.message : String(error)),
  ])
  // A group with several tables takes long, and has shown its rows as they came.
  for (const row of rows) if (row.table === undefined) say(rowLine(row))
  return { group, rows }
}

try {
  await main(process.argv.slice(2))
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 2
}
