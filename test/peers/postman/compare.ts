// Runs a collection with newman and with Stampede against the same site, and compares requests and verdicts.
import assert from 'node:assert/strict'
import { runIn, STAMPEDE, writeFiles, type Case } from '../programs.ts'
import { record, type Recorded } from '../recording-server.ts'
import { bookshop } from '../shop.ts'
import { importText } from '../../../src/main/imports/import-text.ts'
import { describedForNewman, withExecutedScripts } from '../../support/postman-collections.ts'
import { runNewman } from './newman.ts'

export interface Comparison {
  iterations?: number
  fails?: boolean
  isInOrder?: boolean
  /** Files by name: `environment.json`, `globals.json`, `rows.csv` or `rows.json`. */
  files?: Record<string, string>
  /** Also compare the task that `stampede import` saves. */
  isSaved?: boolean
  /** What the only warning says. */
  warns?: RegExp
  /** What the first tier of tests takes for newman's requests. */
  stored?: string[]
  /** Gets the requests of Stampede. */
  check?: (requests: Recorded[]) => void
}

/** @param collection its text for the address of the site. */
export function sameAsNewman(collection: (base: string) => string, comparison: Comparison = {}): Case {
  const { iterations = 1, fails = false, isInOrder = true, files = {}, isSaved = false } = comparison
  const { warns, stored, check } = comparison
  const flags = (environment: string, globals: string, rows: string): string[] =>
    Object.keys(files).flatMap((name) => [
      name.startsWith('rows') ? rows : name.startsWith('globals') ? globals : environment,
      name,
    ])
  return async (folder) => {
    const visit = async (run: () => ReturnType<typeof runIn>, change = (text: string) => text) => {
      let site = ''
      const { requests, result } = await record((base) => {
        writeFiles(folder, { 'c.json': change(collection((site = base))), ...files })
        return run()
      }, bookshop())
      return { ...result, requests, sent: requests.map((request) => describedForNewman(request, site)) }
    }
    const load = ['--users', '1', '-n', String(iterations), '--threshold', 'failures < 1']
    const file = ['c.json', ...flags('--env', '--env', '--csv')]
    const saved = async () => {
      await runIn(folder, [...STAMPEDE.slice(0, 2), 'import', ...file, '-o', 'task.yaml'])
      return runIn(folder, [...STAMPEDE, 'task.yaml', ...load])
    }
    const theirs = await visit(() =>
      runNewman(folder, ['c.json', '-n', String(iterations), ...flags('-e', '-g', '-d')]),
    )
    assert.equal(theirs.code, fails ? 1 : 0, theirs.output)
    if (stored !== undefined) assert.deepEqual(stored, theirs.sent)
    const direct = () => runIn(folder, [...STAMPEDE, ...file, ...load])
    const { spec } = await importText({ format: 'postman', text: collection('http://shop.test') })
    const executed = spec.code === undefined ? [() => visit(direct, withExecutedScripts)] : []
    for (const run of [() => visit(direct), ...executed, ...(isSaved ? [() => visit(saved)] : [])]) {
      const ours = await run()
      const lines = (sent: string[]): string[] => (isInOrder ? sent : sent.toSorted()).flatMap((one) => one.split('\n'))
      assert.deepEqual(
        lines(ours.sent),
        lines(theirs.sent),
        ...(ours.sent.length === 0 ? [new Error(ours.output)] : []),
      )
      assert.equal(ours.code, fails ? 99 : 0, ours.output)
      const warnings = ours.output.match(/^warning:(?!.*this script fails each time).*/gm) ?? []
      assert.deepEqual(
        warnings.map((one) => warns?.test(one) || one),
        warns === undefined ? [] : [true],
      )
      check?.(ours.requests)
    }
    return `${theirs.sent.length} requests, ${fails ? 'failed' : 'passed'}`
  }
}
