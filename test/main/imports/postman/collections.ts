import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { importText } from '../../../../src/main/imports/import-text.ts'
import type { Imported, ImportInput } from '../../../../src/shared/contract/contract.ts'
import { withDataFiles } from '../../../../src/shared/imports/data-files.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCode, type CodeRun } from '../../../support/code-run.ts'

/** Builds collections, and executes their imports in the process of the test. */

export const pairs = (values: object): object[] => Object.entries(values).map(([key, value]) => ({ key, value }))

export const events = (scripts: { prerequest?: string; test?: string }): object[] =>
  Object.entries(scripts).map(([listen, exec]) => ({ listen, script: { exec: exec.split('\n') } }))

export function item(path: string, scripts = {}, request = {}): object {
  return { name: path, event: events(scripts), request: { url: `{{base}}${path}`, ...request } }
}

export function environment(values: object, scope = 'environment'): string {
  return JSON.stringify({ name: scope, _postman_variable_scope: scope, values: pairs(values) })
}

export interface Answer {
  status?: number
  headers?: Record<string, string>
  body?: string | Buffer
}

/** `sent` has a line for each request: its path, its headers Authorization, Cookie and `X-…`, and its body. Responses repeat its type as `sent-type`. */
export async function recordingServer(
  answer: (url: string) => Answer = () => ({ body: '{"id":7,"token":"t1","user":{"name":"Ada"}}' }),
): Promise<{ base: string; sent: string[] }> {
  const sent: string[] = []
  const server = createServer((request, response) => {
    const headers = Object.entries(request.headers).filter(([name]) => /^(?:x-|authorization|cookie)/.test(name))
    void text(request).then((content) => {
      sent.push([request.url, ...headers.map((pair) => pair.join(': ')).sort(), content].filter(Boolean).join(' | '))
      const { status = 200, headers: own, body } = answer(request.url!)
      response.writeHead(status, { 'sent-type': String(request.headers['content-type']), ...own }).end(body)
    })
  })
  return { base: `http://127.0.0.1:${await portOf(closing(server))}`, sent }
}

/** With a script that does nothing, so that the collection does not become plain steps. */
export function withScript(document: { event?: object[] }, isWanted = true): object {
  return isWanted ? { ...document, event: document.event ?? events({ prerequest: ';' }) } : document
}

export function importCollection(
  document: object,
  options: Partial<ImportInput> = {},
  executes = false,
): Promise<Imported> {
  return importText({ format: 'auto', text: JSON.stringify(withScript(document, executes)), ...options })
}

export function runImported(
  { spec }: Imported,
  iterations = 1,
  dataFiles: ImportInput['dataFiles'] = [],
): Promise<CodeRun> {
  const { load: _, request, steps = [{ request }], ...task } = withDataFiles(spec, dataFiles)
  return runCode({ ...task, steps }, { iterations })
}
