import { join } from 'node:path'
import { installPackages } from '../../test/peers/programs.ts'
import { CONNECTIONS, inRepository, type Bench } from '../bench-context.ts'
import { tablesOf } from '../cases.ts'
import { shop, signed, type CodeWork } from '../code/collections.ts'
import {
  checkedRun,
  commandRows,
  inBareNode,
  inK6,
  inStampede,
  race,
  written,
  type Command,
  type TreeRun,
} from '../k6/runs.ts'
import { COSTS, PERIODS } from '../k6/workload-rows.ts'
import { chosenCases, secondsOf } from '../options.ts'
import { formatFigure } from '../report.ts'
import type { Rounds } from '../rounds.ts'
import { rowOf, type Row } from '../row.ts'
import { median } from '../statistics.ts'

/** The first pause spreads the users. */
const PAUSE = 'setTimeout(() => {}, pm.info.iteration === 0 ? 6000 * Math.random() : 4000 + 4000 * Math.random())'

const CROWD = 2000

/** Postman collections with scripts, in Stampede and in newman, and the same work in k6. */
export function code(bench: Bench): Promise<Row[]> {
  const { url } = bench.nginx
  const seconds = secondsOf(bench.options, 10, 4)
  const beside = (work: CodeWork) => [work.title, () => besideK6(bench, work, seconds)] as const
  const cases = {
    signed: beside(signed(url, false)),
    'signed-log': beside(signed(url, true)),
    shop: beside(shop(url, false)),
    'shop-log': beside(shop(url, true)),
    newman: ['a signed request, compared with newman', () => besideNewman(bench, seconds)],
    pausing: ['2,000 users who pause', () => pausing(bench, 3 * seconds)],
  } as const
  return tablesOf(
    bench,
    chosenCases(bench.options, 'code').map((name) => cases[name]),
  )
}

/** Returns the path of the collection. */
export function signedCollection(bench: Bench): string {
  return written(bench, 'signed.postman.json', signed(bench.nginx.url, false).collection)
}

async function besideK6(bench: Bench, work: CodeWork, seconds: number): Promise<Row[]> {
  const { nginx: server, builds } = bench
  const file = written(bench, 'work.postman.json', work.collection)
  const inBuilds = (load: string[]): Command[] => builds.map((one) => inStampede(bench, one, 'collection', file, load))
  // Fills the code cache of each build.
  for (const command of inBuilds(['--users', '2', '-n', '2'])) await checkedRun(bench, command, { server })
  const script = written(bench, 'work.js', work.script({ vus: CONNECTIONS, duration: `${seconds}s` }))
  const load = { closes: false, users: CONNECTIONS, seconds, iterations: 1 }
  const bare = bench.options.bare && work.bare ? [inBareNode(bench, { ...work.bare, ...load })] : []
  const commands = [...inBuilds(loadOf(CONNECTIONS, seconds)), ...bare, inK6(bench, script)]
  const rounds = await race(bench, commands.map(withoutLog), { server, seconds })
  return [
    ...(['whole', 'steady'] as const).flatMap((period) =>
      commands.slice(0, -1).map((_, i) => ratioRow(commands, rounds, i, period)),
    ),
    ...commandRows(commands, rounds)('memory of all processes', 'MB', ({ peak }) => peak.mb),
  ]
}

/** newman has no duration. It ends with an error if a test fails. */
async function besideNewman(bench: Bench, seconds: number): Promise<Row[]> {
  const [file, iterations] = [signedCollection(bench), 200 * seconds]
  const program = join(installPackages(inRepository('test/peers/postman/newman')), 'newman', 'bin', 'newman.js')
  const argv = [process.execPath, program, 'run', file, '--silent', '-n', String(iterations)]
  const commands = [
    inStampede(bench, bench.builds[0], 'collection', file, loadOf(CONNECTIONS, seconds)),
    { name: 'newman', argv, parse: () => ({ done: iterations, failed: 0 }) },
  ]
  return [ratioRow(commands, await race(bench, commands, { server: bench.nginx, seconds }), 0, 'steady')]
}

async function pausing(bench: Bench, seconds: number): Promise<Row[]> {
  const file = written(bench, 'pausing.postman.json', signed(bench.nginx.url, false, PAUSE).collection)
  const command = inStampede(bench, bench.builds[0], 'collection', file, loadOf(CROWD, seconds))
  const rounds = await race(bench, [command], { server: bench.nginx })
  return [rowOf('memory of all processes', 'MB', rounds, ([run]) => run!.peak.mb)]
}

function loadOf(users: number, seconds: number): string[] {
  return ['--users', String(users), '--duration', `${seconds}s`]
}

/** A pipe would make the tool wait for this program, which would also take CPU time from it. */
function withoutLog(command: Command): Command {
  return { ...command, argv: ['sh', '-c', 'exec "$@" 2>/dev/null', 'sh', ...command.argv] }
}

/** Compares the command at an index with the last one. */
function ratioRow(
  commands: readonly Command[],
  rounds: Rounds<TreeRun>,
  index: number,
  period: keyof typeof COSTS,
): Row {
  const cost = (round: TreeRun[], at: number): number => COSTS[period](round.at(at)!)
  const note = [index, -1].map((at) => `${formatFigure(median(rounds.kept.map((round) => cost(round, at))))} µs`)
  const what = `${PERIODS[period]}: ${commands[index]!.name} / ${commands.at(-1)!.name}`
  return rowOf(what, '×', rounds, (round) => cost(round, index) / cost(round, -1), note.join(' / '))
}
