import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { Bench } from '../bench-context.ts'
import { measure, type Measured } from '../measure.ts'
import { roundCount } from '../options.ts'
import { ourCommand } from '../our-cli.ts'
import type { ReportedRequests } from '../peers/contestants.ts'
import { findProgram } from '../peers/programs.ts'
import { interleave, type Rounds } from '../rounds.ts'
import { treePeak, withOrphans, type TreePeak } from './process-tree.ts'

export interface Command {
  name: string
  argv: string[]
  /** Failed checks and iterations count as failed requests. */
  parse: (stdout: string) => ReportedRequests
}

export interface TreeRun extends Measured<TreePeak> {
  /** Requests that the server has counted. */
  served: number
}

const LIMIT_SECONDS = 120

/** Returns the path of the new file. */
export function written({ folder }: Bench, name: string, content: string | object): string {
  const path = join(folder, name)
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content))
  return path
}

export function inStampede(bench: Bench, file: string, flags: readonly string[] = []): Command {
  return { name: 'stampede', argv: ourCommand(bench, file, ['-k', '--allow-saturated', ...flags]), parse: parseOurs }
}

export function inK6({ folder }: Bench, script: string): Command {
  const program = findProgram('k6', 'K6')
  if (program === null) throw new Error('k6 is not on PATH, and the variable K6 does not name it')
  const summary = join(folder, 'k6-summary.json')
  return {
    name: 'k6',
    argv: [program, 'run', '-q', '--no-usage-report', '--address', '', '--summary-export', summary, script],
    parse: () => parseK6(readFileSync(summary, 'utf8')),
  }
}

function parseOurs(stdout: string): ReportedRequests {
  const { requests, ledger, errors, checks } = JSON.parse(stdout) as Summary
  const failedChecks = checks.reduce((sum, { failed }) => sum + failed, 0)
  return { done: requests.sent, failed: Math.max(requests.failed, ledger.failed, errors.length, failedChecks) }
}

/** k6 does not count exceptions. They show as requests without a passed check. */
export function parseK6(summary: string): ReportedRequests {
  const { metrics } = JSON.parse(summary) as { metrics: Partial<Record<string, { count?: number; passes?: number }>> }
  const done = metrics['http_reqs']?.count ?? 0
  return { done, failed: Math.max(metrics['http_req_failed']?.passes ?? 0, done - (metrics['checks']?.passes ?? 0)) }
}

/** Throws unless all requests have succeeded and arrived. Up to 1 % may be in flight when a tool stops counting. */
export function checkRequests(name: string, { done, failed }: ReportedRequests, served: number): void {
  if (failed > 0) throw new Error(`${name}: ${failed} failed requests or checks`)
  if (served === 0 || !(Math.abs(done - served) <= served / 100))
    throw new Error(`${name} reports ${done} requests, the target counted ${served}`)
}

export async function runTree({ nginx, cores }: Bench, { name, argv, parse }: Command): Promise<TreeRun> {
  const before = await nginx.requests()
  const run = await measure({
    argv: withOrphans(argv),
    core: cores.client,
    servers: nginx.pids,
    limitSeconds: LIMIT_SECONDS,
    probe: treePeak,
  })
  if (run.code !== 0) throw new Error(`${name} ended with ${run.code}: ${run.stderr.slice(-300)}`)
  const served = (await nginx.requests()) - before
  checkRequests(name, parse(run.stdout), served)
  return { ...run, served }
}

/** Disturbed rounds are not repeated, so that the group takes a known time. */
export function race(bench: Bench, commands: readonly Command[]): Promise<Rounds<TreeRun>> {
  const rounds = roundCount(bench.options, 3)
  return interleave(
    commands.map((command) => () => runTree(bench, command)),
    { rounds, most: rounds, say: bench.say },
  )
}
