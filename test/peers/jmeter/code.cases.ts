// Saved plans with typical scripts and functions, as they are and as saved imports.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { record, type Recorded } from '../recording-server.ts'
import { bookshop, describeFully } from '../shop.ts'
import { warmJMeter } from './real-plans.ts'

const FILES = join(import.meta.dirname, 'files')
const read = (name: string): string => readFileSync(join(FILES, name), 'utf8')

interface Comparison {
  /** What must be equal. By default, all requests in their order. */
  view?: (requests: Recorded[]) => unknown
  files?: () => Record<string, string>
}

const inOrder = (requests: Recorded[]): string[] => requests.map((one) => describeFully(one))

/** These plans run for a time, and the slow groups get whichever row is next. */
const rowsOfSearch = (requests: Recorded[]): Set<string> =>
  new Set(inOrder(requests).map((line) => (line.includes('/search') ? line : line.replace(/m\d/, 'ROW'))))

const SPECIAL: Record<string, Comparison> = {
  'shared-rows': { view: rowsOfSearch },
  'one-group': { view: rowsOfSearch },
  'computed-pause': { view: (requests) => [inOrder(requests), requests.at(-1).at >= 7990] },
  'quoted-rows': {
    files: () => ({ 'quoted.csv': Array.from({ length: 100_000 }, (_, i) => `"book-${i}-of-many"\n`).join('') }),
  },
}

function sameAsJMeter(file: string, { view = inOrder, files }: Comparison = {}): Case {
  return async (folder) => {
    const jmeter = await warmJMeter(folder)
    writeFiles(folder, { 'members.csv': read('members.csv'), ...files?.() })
    const visit = <Result>(send: () => Promise<Result>) =>
      record((base) => {
        writeFiles(folder, { [file]: read(file).replaceAll('22080', new URL(base).port) })
        return send()
      }, bookshop())
    const run = (task: string) => runIn(folder, [...STAMPEDE, task, '--threshold', 'failures < 1'])
    const saved = async () => {
      await runIn(folder, [...STAMPEDE.slice(0, 2), 'import', file, '-o', 'task.yaml'])
      return run('task.yaml')
    }
    const theirs = await visit(() => jmeter.run(join(folder, file)))
    assert(theirs.requests.length > 0 && !theirs.result.some(({ isFailed }) => isFailed), `See ${jmeter.log}.`)
    for (const send of [() => run(file), saved]) {
      const { requests, result } = await visit(send)
      assert.equal(result.code, 0, result.output)
      assert.deepEqual(view(requests), view(theirs.requests))
      assert.deepEqual(
        result.output.split('\n').filter((line) => line.startsWith('warning:')),
        [],
      )
    }
    return `${theirs.requests.length} requests`
  }
}

export const cases: Cases = Object.fromEntries(
  readdirSync(FILES)
    .filter((file) => file.endsWith('.jmx'))
    .map((file) => file.replace('.jmx', ''))
    .map((name) => [name, sameAsJMeter(`${name}.jmx`, SPECIAL[name])]),
)
