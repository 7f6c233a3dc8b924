// Runs a script with k6 and with Stampede.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { root, say, which } from '../../../scripts/process.mjs'
import { runIn, STAMPEDE } from '../programs.ts'
import { record } from '../recording-server.ts'
import { describeRequest } from '../same-load.ts'

const cache = join(root, 'node_modules', '.cache', 'k6')

/** The k6 in PATH, or else the one of conda-forge. */
export function installK6(): string {
  const own = join(cache, 'program', 'bin', 'k6')
  const found = which('k6') ?? (existsSync(own) ? own : null)
  if (found !== null) return found
  if (which('micromamba') === null) throw new Error('These tests need k6, or micromamba to install it.')
  say('Installing k6 …')
  execFileSync('micromamba', ['create', '-y', '-q', '-p', join(cache, 'program'), '-c', 'conda-forge', 'k6'])
  return own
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
export async function runInBoth(folder: string, script: string) {
  const theirs = await runScript([installK6(), 'run', '--no-usage-report', '--address', ''], folder, script)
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
