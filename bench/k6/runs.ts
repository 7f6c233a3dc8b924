import { readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { basename, join } from 'node:path'
import type { Summary } from '../../src/shared/results/summary.ts'
import { inRepository, type Bench, type Build } from '../bench-context.ts'
import { measure, type Measured, type Probe } from '../measure.ts'
import { roundCount } from '../options.ts'
import { ourCommand } from '../our-cli.ts'
import type { BarePlan } from '../peers/bare-node.ts'
import type { ReportedRequests } from '../peers/contestants.ts'
import { findK6 } from '../peers/programs.ts'
import { steadyBetween, type Steady } from '../probes.ts'
import { interleave, type Rounds } from '../rounds.ts'
import { rowOf, type Row } from '../row.ts'
import { trusting } from '../targets/certificates.ts'
import type { Counted } from '../targets/counted.ts'
import { treePeak, withOrphans, type TreePeak } from './process-tree.ts'

export interface Command {
  name: string
  argv: string[]
  /** Failed checks and iterations count as failed requests. */
  parse: (stdout: string) => ReportedRequests
}

export interface TreeRun extends Omit<Measured<unknown>, 'probed'> {
  /** Requests that the server has counted. */
  served: number
  /** Requests that the tool has counted. */
  done: number
  failed: number
  peak: TreePeak
  steady: Steady
}

export interface Course {
  server: Counted
  /** The duration of the load. Without it, no steady state is measured. */
  seconds?: number
  /** When the steady state begins, in seconds after the first request. Default: after a part of the duration. */
  steadyFrom?: number
  /** The client may also use the core of the server. */
  onBothCores?: boolean
  memoryEveryMs?: number
  /** The load can saturate a tool. A run with failed requests then still gives a result. */
  mayOverload?: boolean
}

/** A run is killed if it takes this much longer than its load. */
const SPARE_SECONDS = 120
/** The exit code of a run whose overloaded worker has lost load, even with `--allow-saturated`. */
const NOT_TRUSTWORTHY = 98
/** The steady state begins after this part of the duration, and ends this long before the load does. */
const STEADY = { fromPart: 0.4, marginSeconds: 0.5 }

/** Returns the path of the new file. */
export function written({ folder }: Bench, name: string, content: string | object): string {
  const path = join(folder, name)
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content))
  return path
}

/** @param kind what the file is, for the name of the contestant */
export function inStampede(
  bench: Bench,
  build: Build,
  kind: string,
  file: string,
  flags: readonly string[] = [],
): Command {
  const argv = ourCommand(bench, file, ['--allow-saturated', ...flags], build)
  return { name: kind + build.suffix, argv, parse: parseOurs }
}

export function inK6({ folder, nginx }: Bench, script: string): Command {
  const program = findK6()
  if (program === null)
    throw new Error('k6 is not on PATH, the variable K6 does not name it, and micromamba did not install it')
  const summary = join(folder, `${basename(script)}.summary.json`)
  const flags = ['-q', '--no-usage-report', '--address', '', '--summary-export', summary]
  return {
    name: 'k6',
    argv: trusting(nginx.root, [program, 'run', ...flags, script]),
    parse: () => parseK6(readFileSync(summary, 'utf8')),
  }
}

export function inBareNode(bench: Bench, plan: Omit<BarePlan, 'root'>): Command {
  // Node would load its TypeScript parser in each run, which costs more time and memory than the program.
  const code = stripTypeScriptTypes(readFileSync(inRepository('bench', 'peers', 'bare-node.ts'), 'utf8'))
  const argv = [process.execPath, written(bench, 'bare.mjs', code), JSON.stringify({ ...plan, root: bench.nginx.root })]
  return { name: 'bare Node', argv, parse: (stdout) => JSON.parse(stdout) as ReportedRequests }
}

/** For a script with WebSockets, each message that got its reply counts as a request. */
export function parseOurs(stdout: string): ReportedRequests {
  const { requests, ledger, errors, checks, metrics } = JSON.parse(stdout) as Summary
  const replies = metrics?.find(({ name }) => name === 'ws_msgs_received')
  const failedChecks = checks.reduce((sum, { failed }) => sum + failed, 0)
  return {
    done: replies?.type === 'counter' ? replies.count : requests.sent,
    failed: Math.max(requests.failed, ledger.failed, errors.length, failedChecks),
    reason: errors[0]?.message,
  }
}

/** k6 does not count exceptions. They show as requests without a passed check. */
export function parseK6(summary: string): ReportedRequests {
  const { metrics } = JSON.parse(summary) as {
    metrics: Partial<Record<string, { count?: number; passes?: number; fails?: number }>>
  }
  const done = (metrics['ws_msgs_received'] ?? metrics['http_reqs'])?.count ?? 0
  const { passes = 0, fails = 0 } = metrics['checks'] ?? {}
  return { done, failed: Math.max(metrics['http_req_failed']?.passes ?? 0, done - passes, fails) }
}

/** Throws unless all requests have succeeded and arrived. Up to 1 % may be in flight when a tool stops counting. */
export function checkRequests(name: string, { done, failed, reason }: ReportedRequests, served: number): void {
  if (failed > 0)
    throw new Error(`${name}: ${failed} failed requests or checks${reason === undefined ? '' : ` (${reason})`}`)
  if (served === 0 || !(Math.abs(done - served) <= served / 100))
    throw new Error(`${name} reports ${done} requests, the target counted ${served}`)
}

/** Measures one run with all of its processes. Throws unless it passes {@link checkRequests}. */
export async function checkedRun({ cores }: Bench, { name, argv, parse }: Command, course: Course): Promise<TreeRun> {
  const { server, seconds = 0 } = course
  const before = await server.requests()
  const { probed, ...run } = await measure({
    argv: withOrphans(argv),
    core: course.onBothCores === true ? [cores.server, cores.client] : cores.client,
    servers: server.pids,
    limitSeconds: seconds + SPARE_SECONDS,
    probe: (...program) => Promise.all([treePeak(...program, course.memoryEveryMs), steadyOf(course)(...program)]),
  })
  const hasLostLoad = course.mayOverload === true && run.code === NOT_TRUSTWORTHY
  if (run.code !== 0 && !hasLostLoad) throw new Error(`${name} ended with ${run.code}: ${run.stderr.slice(-300)}`)
  const served = (await server.requests()) - before
  const reported = parse(run.stdout)
  if (course.mayOverload !== true || reported.failed === 0) checkRequests(name, reported, served)
  const [peak, steady] = probed
  return { ...run, served, done: reported.done, failed: reported.failed, peak, steady }
}

function steadyOf({ server, seconds, steadyFrom }: Course): Probe<Steady> {
  if (seconds === undefined) return async () => null
  return steadyBetween(steadyFrom ?? seconds * STEADY.fromPart, seconds - STEADY.marginSeconds, server.requests)
}

/** Disturbed rounds are not repeated, so that the group takes a known time. */
export function race(bench: Bench, commands: readonly Command[], course: Course): Promise<Rounds<TreeRun>> {
  const rounds = roundCount(bench.options, 3)
  return interleave(
    commands.map((command) => () => checkedRun(bench, command, course)),
    { rounds, most: rounds, say: bench.say },
  )
}

/** Returns a function that makes a row for each command. Commands without a value get none. */
export function commandRows<T>(
  commands: readonly Pick<Command, 'name'>[],
  rounds: Rounds<T>,
): (what: string, unit: string, of: (run: T, round: T[]) => number) => Row[] {
  return (what, unit, of) =>
    commands
      .map(({ name }, i) => rowOf(`${what}: ${name}`, unit, rounds, (all) => of(all[i]!, all)))
      .filter(({ spread }) => spread.n > 0)
}
