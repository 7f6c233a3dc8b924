import { inRepository, type Bench, type Build } from '../bench-context.ts'
import { parseWrk, wrk } from '../peers/contestants.ts'
import { checkedRun, inBareNode, inK6, inStampede, written, type Command } from './runs.ts'
import { scriptText, type Workload } from './workloads.ts'

/** A tool with its input. */
export interface Entrant extends Command {
  kind: 'script' | 'script on one thread' | 'task' | 'k6' | 'wrk' | 'bare Node'
  /** Only for Stampede. */
  build?: Build
}

/** Without `seconds`, each user makes one iteration. */
interface Load {
  users: number
  seconds?: number | undefined
}

/** Writes the script and the task of a workload, and returns the path of the script and their runs in each build. */
export function ourEntrants(
  bench: Bench,
  workload: Workload,
  { users, seconds }: Load,
): { script: string; entrants: Entrant[] } {
  const { name, iteration, options, pauses, flags = [] } = workload
  const isTimed = seconds !== undefined
  const duration = `${seconds}s`
  const code = isTimed && pauses ? [pauses.before, iteration.code, pauses.after].join('\n  ') : iteration.code
  const scriptLoad = isTimed ? { vus: users, duration } : { vus: users, iterations: users }
  const taskLoad = isTimed ? { connections: users, duration } : { connections: users, requests: users }
  const script = written(bench, `${name}.js`, scriptText(code, { ...scriptLoad, ...options }, iteration.imports))
  const task = written(bench, `${name}.json`, { ...iteration.task, load: taskLoad })
  const entrants: Entrant[] = []
  for (const build of bench.builds) {
    const started = workload.onLaptop ? onEightCores(build) : build
    const add = (kind: Entrant['kind'], file: string, ...more: string[]): void =>
      void entrants.push({ ...inStampede(bench, started, kind, file, [...flags, ...more]), kind, build })
    add('script', script)
    if (workload.onLaptop) add('script on one thread', script, '--threads', '1')
    if (!workload.scriptOnly) add('task', task)
  }
  const { forms } = bench.options
  return { script, entrants: entrants.filter(({ kind }) => forms.includes(kind === 'task' ? 'task' : 'script')) }
}

/** The contestants of a workload: the script and the task in each build, k6, and for one URL also wrk. */
export function entrantsOf(bench: Bench, workload: Workload, { users, seconds }: Load): Entrant[] {
  const { name, iteration, flags = [] } = workload
  const { script, entrants } = ourEntrants(bench, workload, { users, seconds })
  entrants.push({ ...inK6(bench, script), kind: 'k6' })
  if (bench.options.bare && iteration.bare !== undefined) {
    const closes = flags.includes('--no-keepalive')
    const plan = { ...iteration.bare, closes, users, seconds: seconds ?? 0, iterations: 1 }
    entrants.push({ ...inBareNode(bench, plan), kind: 'bare Node' })
  }
  if (name === 'tiny' && seconds !== undefined) {
    const argv = wrk(bench).argv({ url: `${bench.nginx.url}/`, seconds, post: false })
    entrants.push({ kind: 'wrk', name: 'wrk', argv, parse: parseWrk })
  }
  return entrants
}

export function onEightCores(build: Build): Build {
  return { ...build, command: build.command.toSpliced(-1, 0, `--require=${inRepository('bench/k6/eight-cores.cjs')}`) }
}

/**
 * Lets each contestant make two iterations, and throws unless the server counts exactly their requests: a tool that
 * does less work per iteration cannot be compared. It also fills the code cache of each build.
 */
export async function rehearse(bench: Bench, workload: Workload): Promise<void> {
  const users = 2
  const wanted = users * workload.iteration.requests
  for (const entrant of entrantsOf(bench, workload, { users })) {
    const { served } = await checkedRun(bench, entrant, { server: workload.server })
    if (served !== wanted)
      throw new Error(`${entrant.name} sent ${served} requests in ${users} iterations, not ${wanted}`)
  }
}
