import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { serve } from './answering-server.ts'
import { temporaryFolder } from './folder.ts'

/** An address for documentation, which counts as public. The test's server is its proxy, so nothing leaves the machine. */
const PUBLIC_HOST = '192.0.2.1'

/** Each is an expression that yields the module `name` of Node, if code can get at it. */
const WAYS = {
  require: 'require(name)',
  process: "Function('return process')().getBuiltinModule(name)",
  binding: "Function('return process')().binding(name === 'node:fs' ? 'fs' : 'spawn_sync')",
  eval: 'eval(importing)',
  Function: "Function('return ' + importing)()",
  template: "{ const out = {}; _.template('<% out.module = ' + importing + ' %>')({ out }); return out.module }",
  callback: '_.attempt(eval, importing)',
  job: 'Promise.resolve(importing).then(eval)',
}

export interface RightsProbe {
  folder: string
  url: string
  /** The fields of a task whose code can call `await probe('PLACE')`. */
  task: { code: string; transport: object }
  /** Expects that these places have tried to read a file, to start a program and to reach a host, all in vain. */
  expectRefused(places: readonly string[]): void
}

/** Starts a server to which code reports what it was able to do. */
export async function rightsProbe(): Promise<RightsProbe> {
  const { seen, url } = await serve()
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const file = join(folder.path, 'private.txt')
  writeFileSync(file, 'private')
  const code = `async function probe(place) {
    const ways = { ${Object.entries(WAYS).map(([way, text]) => `${way}: (name, importing) => ${text}`)} }
    const uses = {
      'node:fs': (fs) => fs.readFileSync(${JSON.stringify(file)}, 'utf8'),
      'node:child_process': (programs) => programs.execFileSync(${JSON.stringify(process.execPath)}, ['--version']),
      'node:net': () => 'loaded',
    }
    const done = [], refused = []
    for (const [way, load] of Object.entries(ways))
      for (const [name, use] of Object.entries(uses)) {
        try {
          const loaded = await load(name, 'import(' + JSON.stringify(name) + ')')
          if (loaded instanceof Error) throw loaded
          done.push(way + ' loads ' + name)
          done.push(String(use(loaded)))
        } catch { refused.push(way) }
      }
    const host = await new Promise((resolve) => pm.sendRequest('http://${PUBLIC_HOST}/', (error) => resolve(error?.message)))
    const raw = JSON.stringify({ place, done, refused: refused.length, host })
    await pm.sendRequest({ url: '${url}report', method: 'POST', body: { mode: 'raw', raw } })
  }`
  return {
    folder: folder.path,
    url,
    task: { code, transport: { proxy: url, noProxy: ['127.0.0.1'], timeout: '60s' } },
    expectRefused(places) {
      const reports = new Set(seen.filter(({ path }) => path === '/report').map(({ body }) => body))
      const host = expect.stringContaining(`${PUBLIC_HOST}, a public host that is not allowed`)
      expect([...reports].map((body) => JSON.parse(body))).toEqual(
        places.map((place) => ({ place, done: [], refused: 3 * Object.keys(WAYS).length, host })),
      )
      expect(seen.filter(({ path }) => path.includes(PUBLIC_HOST))).toEqual([])
    },
  }
}
