import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import ts from 'typescript'
import { afterAll, beforeAll, expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')

let folder: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'stampede-types-'))
  const library = join(folder, 'node_modules', 'stampede')
  mkdirSync(library, { recursive: true })
  cpSync(join(root, 'package.json'), join(library, 'package.json'))
  cpSync(join(root, 'out', 'types'), join(library, 'out', 'types'), { recursive: true })
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Type-checks the sources in a project that has only this library installed. Returns the errors of each source. */
function typeErrorsIn(...sources: string[]): string[][] {
  const files = sources.map((source, index) => {
    const file = join(folder, `theirs-${index}.mts`)
    writeFileSync(file, source)
    return file
  })
  const program = ts.createProgram(files, {
    strict: true,
    noEmit: true,
    skipLibCheck: false,
    skipDefaultLibCheck: true,
    types: [],
    lib: ['lib.es2024.d.ts', 'lib.dom.d.ts'],
    target: ts.ScriptTarget.ES2024,
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
  })
  const errors = ts.getPreEmitDiagnostics(program)
  const ofLibrary = errors.filter(({ file }) => file === undefined || !files.includes(file.fileName))
  return files.map((name) =>
    [...errors.filter(({ file }) => file?.fileName === name), ...ofLibrary].map(({ messageText }) =>
      ts.flattenDiagnosticMessageText(messageText, '\n'),
    ),
  )
}

const USE = `
import { JobMasterDriver, JobWorkDriver, openBackend, registerMasterDriver, registerStrategy, registerWorkDriver, run, startNode, startSentinel, type MasterDriver, type Strategy, type Summary, type TaskSpec } from 'stampede'
const lazy: Strategy = (nodes) => nodes.map(({ cpuPercent }) => 100 - cpuPercent)
registerStrategy('lazy', lazy)
registerWorkDriver('squares', (deps) => new JobWorkDriver(deps, { kind: 'squares', doPiece: async (_job, piece) => piece ** 2 }))
registerMasterDriver('squares', (deps): MasterDriver => new JobMasterDriver(deps, { kind: 'squares', conclude: (_job, outcomes) => outcomes.length }))
const backend = await openBackend({ redis: { address: 'redis://127.0.0.1', namespace: 'mine', secret: 's' } })
const node = startNode({ backend, drivers: { master: 'squares', work: 'squares', strategy: 'lazy' }, identity: { name: 'one' } })
startSentinel({ backend, configured: 3 })
await node.close()
const url = 'http://127.0.0.1:8080/'
const result: Summary = await run({ url, rate: 200, duration: '10s', headers: { 'x-id': 5 }, thresholds: ['p99<200ms'] })
const stored = (spec: TaskSpec): Promise<Summary> => run(spec, { onSecond: ({ p99 }) => console.log(p99, result.verdict) })
const load = run({ steps: [{ name: 'list', request: { url } }], load: { stages: ['10s:50', { duration: 5, target: '1k' }] } })
load.stop()
await run({ url, stages: [{ duration: '1m', users: 50 }, '30s:0users'] })
export {}
`

test('the types of the library work in another project and reject wrong arguments', () => {
  const wrong = USE.replace('configured: 3', "configured: 'three'").replace('rate: 200', 'rat: 200')
  expect(typeErrorsIn(USE, wrong)).toEqual([
    [],
    [
      expect.stringContaining("'string' is not assignable to type 'number'"),
      expect.stringContaining("'rat' does not exist"),
    ],
  ])
})
