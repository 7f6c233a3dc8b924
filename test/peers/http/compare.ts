// Runs an .http file with httpyac and with Stampede against the same site, and compares requests and verdicts.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { installPackages, runIn, STAMPEDE, writeFiles, type Case } from '../programs.ts'
import { record, type Recorded } from '../recording-server.ts'
import { shop } from '../shop.ts'
import { describeWhole } from '../../support/whole-request.ts'

export interface Comparison {
  /** The name of an environment. */
  environment?: string
  fails?: boolean
  /** Whether the import has no code. */
  isPlain: boolean
  /** It is read as a list of targets, whose load is a rate. */
  isList?: boolean
}

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g

/** Equal random values get equal numbers. Forms and GraphQL are compared as a server reads them. */
function described(requests: readonly Recorded[], base: string): string[] {
  const ids = new Map<string, number>()
  return requests.map((request) => {
    const type = request.headers['content-type'] ?? ''
    const url = request.url.replace(/\?.*/, (query) => query.replaceAll('+', '%20'))
    let { body } = request
    if (type.includes('urlencoded')) body = String(new URLSearchParams(body))
    if (body.startsWith('{"query":')) body = JSON.stringify(Object.entries(JSON.parse(body)).sort())
    return describeWhole(
      { ...request, url, body: type.startsWith('multipart') ? body.trimEnd() : body },
      'httpyac',
      base,
    )
      .replace(UUID, (id) => `UUID${ids.get(id) ?? ids.set(id, ids.size).get(id)}`)
      .replace(
        /\b\d{10}(\d{3})?\b/g,
        (time, ms) => `${ms ? 'MS' : 'S'}${Math.round((time / (ms ? 1000 : 1) - Date.now() / 1000) / 600) + 0}`,
      )
  })
}

export function httpyacCommand(): string[] {
  return [process.execPath, join(installPackages(join(import.meta.dirname, 'httpyac')), 'httpyac', 'bin', 'httpyac.js')]
}

/** httpyac has its own way to write the request variables of REST Client. */
export function forHttpyac(text: string): string {
  return text
    .replace(/\.response\.body\.(?:\$\.)?(?=[^{}\n]*\}\})/g, '.')
    .replace(/\.response\.headers\.([\w-]+)\}\}/g, "Response.headers['$1']}}")
}

/** @param files `main.http` and its neighbours. `BASE` stands for the address of the site. */
export function sameAsHttpyac(
  files: Record<string, string>,
  { environment, fails = false, isPlain, isList = false }: Comparison,
): Case {
  return async (folder) => {
    const visit = async (run: () => ReturnType<typeof runIn>, change = (text: string) => text) => {
      let site = ''
      const { requests, result } = await record((base) => {
        site = base
        writeFiles(
          folder,
          Object.fromEntries(
            Object.entries(files).map(([name, text]) => [name, change(text).replaceAll('BASE', base)]),
          ),
        )
        return run()
      }, shop())
      return { ...result, sent: described(requests, site) }
    }
    const file = ['main.http', ...(environment === undefined ? [] : ['--env', environment])]
    const load = [...(isList ? [] : ['--users', '1']), '-n', '1', '--threshold', 'failures < 1']
    const theirs = await visit(
      () => runIn(folder, [...httpyacCommand(), 'send', '--all', '-o', 'short', ...file]),
      forHttpyac,
    )
    assert.equal(theirs.code !== 0, fails, theirs.output)
    const saved = async () => {
      const { output } = await runIn(folder, [...STAMPEDE.slice(0, 2), 'import', ...file, '-o', 'task.yaml'])
      assert.equal(!/scripts? to execute/.test(output), isPlain, output)
      return runIn(folder, [...STAMPEDE, 'task.yaml', ...load])
    }
    for (const run of [() => runIn(folder, [...STAMPEDE, ...file, ...load]), saved]) {
      const ours = await visit(run)
      assert.deepEqual(ours.sent, theirs.sent, ...(ours.sent.length === 0 ? [new Error(ours.output)] : []))
      assert.equal(ours.code, fails ? 99 : 0, ours.output)
      assert.doesNotMatch(ours.output, /^warning:/m)
    }
    return `${theirs.sent.length} requests, ${fails ? 'failed' : 'passed'}`
  }
}
