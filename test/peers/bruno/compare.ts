// Runs a collection with `bru run` and with Stampede against the same site, and compares requests and verdicts.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { installPackages, runIn, STAMPEDE, writeFiles, type Case } from '../programs.ts'
import { record } from '../recording-server.ts'
import { brunoSite } from '../../support/bruno-site.ts'
import { describeWhole } from '../../support/whole-request.ts'
import type { BrunoCollection, BrunoOutcome } from '../../support/bruno-collections.ts'

export function bruCommand(): string[] {
  return [
    process.execPath,
    join(installPackages(join(import.meta.dirname, 'bru')), '@usebruno', 'cli', 'bin', 'bru.js'),
  ]
}

/** Bruno reports an exception after a request as a failed test. */
function theirVerdicts(folder: string): string[] {
  const iterations = JSON.parse(readFileSync(join(folder, 'bru.json'), 'utf8'))
  const kinds = ['preRequestTestResults', 'postResponseTestResults', 'assertionResults', 'testResults']
  const tests = iterations.flatMap(({ results }) => results.flatMap((one) => kinds.flatMap((kind) => one[kind] ?? [])))
  return tests
    .filter(({ isScriptError }) => !isScriptError)
    .map(({ status, description, lhsExpr, rhsExpr }) => `${status} ${description ?? `${lhsExpr}: ${rhsExpr}`}`)
}

function ourVerdicts(folder: string): string[] {
  const { checks = [] } = JSON.parse(readFileSync(join(folder, 'ours.json'), 'utf8'))
  return checks
    .filter(({ expression }) => !expression.endsWith('status < 400'))
    .flatMap(({ expression, passed, failed }) => {
      const test = expression.replace(/^.*?: /, '')
      return [...Array(passed).fill(`pass ${test}`), ...Array(failed).fill(`fail ${test}`)]
    })
}

/** Bruno writes what scripts set into the files of the collection, so each run gets them anew. */
async function visit(folder: string, { files }: BrunoCollection, run: () => ReturnType<typeof runIn>) {
  let site = ''
  const { requests, result } = await record((base) => {
    writeFiles(join(folder, 'c'), files((site = base)))
    return run()
  }, brunoSite())
  return { ...result, sent: requests.map((request) => describeWhole(request, 'bru', site)) }
}

export async function runWithBruno(folder: string, collection: BrunoCollection): Promise<BrunoOutcome> {
  const { files, environment, iterations = 1, fails = false } = collection
  const chosen = environment === undefined ? [] : ['--env', environment]
  const load = 'rows.csv' in files('') ? ['--csv-file-path', 'rows.csv'] : ['--iteration-count', String(iterations)]
  const command = [...bruCommand(), 'run', ...chosen, ...load, '--noproxy', '--reporter-json', '../bru.json']
  const { code, output, sent } = await visit(folder, collection, () => runIn(join(folder, 'c'), command))
  assert.equal(code, fails ? 1 : 0, output)
  return { sent, verdicts: theirVerdicts(folder).toSorted() }
}

/** @param stored what the first tier of tests takes for Bruno's outcome. */
export function sameAsBruno(collection: BrunoCollection, stored: BrunoOutcome): Case {
  const { files, environment, iterations = 1, fails = false } = collection
  return async (folder) => {
    const theirs = await runWithBruno(folder, collection)
    assert.deepEqual(stored, theirs)
    const rows = 'rows.csv' in files('') ? ['--csv', 'c/rows.csv'] : []
    const source = ['c', ...(environment === undefined ? [] : ['--env', environment]), ...rows]
    const load = ['--users', '1', '-n', String(iterations), '--threshold', 'failures < 1', '-o', 'ours.json']
    const saved = async () => {
      await runIn(folder, [...STAMPEDE.slice(0, 2), 'import', ...source, '-o', 'task.yaml'])
      return runIn(folder, [...STAMPEDE, 'task.yaml', ...load])
    }
    for (const run of [() => runIn(folder, [...STAMPEDE, ...source, ...load]), saved]) {
      const ours = await visit(folder, collection, run)
      assert.deepEqual(ours.sent, theirs.sent, ...(ours.sent.length === 0 ? [new Error(ours.output)] : []))
      assert.deepEqual(ourVerdicts(folder).toSorted(), theirs.verdicts)
      assert.equal(ours.code, fails ? 99 : 0, ours.output)
      assert.doesNotMatch(ours.output, /^warning:(?! --env|.*sent in quotes)/m)
    }
    return `${theirs.sent.length} requests, ${theirs.verdicts.length} tests, ${fails ? 'failed' : 'passed'}`
  }
}
