// Runs a script with k6 and with Stampede.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { findK6, installK6 } from '../../../bench/peers/programs.ts'
import { say } from '../../../scripts/process.mjs'
import { runIn, Skipped, STAMPEDE } from '../programs.ts'
import { record } from '../recording-server.ts'
import { describeRequest } from '../same-load.ts'

let found: { program: string; version: string } | undefined

/** Finds k6 as the benchmarks do, or installs it. The first call prints its version. */
function k6(): { program: string; version: string } {
  if (found !== undefined) return found
  installK6(say)
  const program = findK6()
  if (program === null)
    throw new Error('These tests need k6 in PATH or in the variable K6, or micromamba to install it.')
  const version = /v(\d+\.\d+\.\d+)/.exec(execFileSync(program, ['version'], { encoding: 'utf8' }))![1]
  console.log(`Comparing with k6 ${version} (${program})`)
  // The cases run in folders of their own.
  return (found = { program: existsSync(program) ? resolve(program) : program, version })
}

/** The command that runs a script, without a report to its makers or a port of its own. */
export const k6Run = (): string[] => [k6().program, 'run', '--no-usage-report', '--address', '']

/** Skips a case if the k6 at hand, such as that of conda-forge, is older than the behaviour that the case shows. */
export function requireK6(since: string): void {
  if (k6().version.localeCompare(since, 'en', { numeric: true }) < 0)
    throw new Skipped(`k6 ${k6().version} is too old. Set K6 to the path of the latest release.`)
}

function checksIn({ checks = {}, groups = {} }): string[] {
  const own = Object.values(checks).map(({ path, passes, fails }) => `${path}: ${passes} passed, ${fails} failed`)
  return [...own, ...Object.values(groups).flatMap(checksIn)].sort()
}

function thresholdsIn(metrics: object): string[] {
  return Object.entries(metrics)
    .flatMap(([metric, { thresholds = {} }]) =>
      Object.entries(thresholds).map(([limit, hasFailed]) => `${metric} ${limit}: ${hasFailed ? 'failed' : 'passed'}`),
    )
    .sort()
}

async function runScript(command: string[], folder: string, script: string) {
  const file = join(folder, 'summary.json')
  rmSync(file, { force: true })
  const { requests, result } = await record((base) =>
    runIn(folder, [...command, '--quiet', '--summary-export', file, script], {
      BASE: base,
      BASE_URL: base,
      STAGE: 'test',
    }),
  )
  const { code, output } = result
  assert(existsSync(file) && requests.length > 0, `${command[0]} ended with ${code} and no result:\n${output}`)
  const { root_group: group, metrics } = JSON.parse(readFileSync(file, 'utf8'))
  return { requests, metrics, verdict: { code, checks: checksIn(group), thresholds: thresholdsIn(metrics) } }
}

/** Throws if the checks, the thresholds or the exit code differ. */
export async function runInBoth(folder: string, script: string, scriptOfK6: string = script) {
  const theirs = await runScript(k6Run(), folder, scriptOfK6)
  const ours = await runScript(STAMPEDE, folder, script)
  assert.deepEqual(ours.verdict, theirs.verdict)
  return { ours, theirs }
}

/** Also compares the requests, in any order. */
export async function assertSameResult(folder: string, script: string): Promise<string> {
  const { ours, theirs } = await runInBoth(folder, script)
  assert.deepEqual(ours.requests.map(describeRequest).sort(), theirs.requests.map(describeRequest).sort())
  return `${theirs.requests.length} requests, exit code ${theirs.verdict.code}`
}
