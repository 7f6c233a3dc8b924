import type { AuthSpec } from '../../../shared/task/task.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import { postmanAuth } from './auth.ts'
import { RequestNotes } from './request-notes.ts'

/** The requests of a collection in order, each with what it inherits from its folders. */

export interface Leaf {
  item: Foreign
  /** Includes the names of its folders. */
  name: string
  folders: readonly string[]
  auth: AuthSpec | null
  /** What its authentication has lost. It counts only if the request is sent. */
  authNotes: RequestNotes
  /** Postman's settings for sending (`protocolProfileBehavior`), combined with those of its folders. */
  behavior: Foreign
  /** Those of the collection, of each folder, and last its own. */
  scripts: readonly Scripts[]
}

/** The scripts of a collection, a folder or a request. */
export interface Scripts {
  place: string
  before: readonly string[]
  after: readonly string[]
}

/** @param declare is called with the variables of the collection and of each folder. */
export function leavesOf(collection: Foreign, declare: (variables: unknown) => void): Leaf[] {
  const leaves: Leaf[] = []
  const visit = (
    node: Foreign,
    folders: string[],
    outer: Pick<Leaf, 'auth' | 'authNotes' | 'behavior' | 'scripts'>,
  ): void => {
    const name = [...folders, text(node['name']) ?? 'request'].join(' / ')
    const place = node === collection ? 'collection' : name
    const authNotes = new RequestNotes()
    const auth = postmanAuth(record(node['request'])['auth'] ?? node['auth'], place, authNotes)
    const around = {
      ...(auth === undefined ? { auth: outer.auth, authNotes: outer.authNotes } : { auth, authNotes }),
      behavior: { ...outer.behavior, ...behaviorOf(node) },
      scripts: [...outer.scripts, { place, before: scriptsOf(node, 'prerequest'), after: scriptsOf(node, 'test') }],
    }
    if (!Array.isArray(node['item'])) return void leaves.push({ item: node, name, folders, ...around })
    declare(node['variable'])
    for (const child of list(node['item']))
      visit(record(child), node === collection ? [] : [...folders, text(node['name']) ?? 'folder'], around)
  }
  visit(collection, [], { auth: null, authNotes: new RequestNotes(), behavior: {}, scripts: [] })
  return leaves
}

function scriptsOf(node: Foreign, wanted: 'prerequest' | 'test'): string[] {
  return list(node['event'])
    .map(record)
    .flatMap(({ listen, script, disabled }) => {
      const lines = [typeof script === 'string' ? script : record(script)['exec']].flat()
      // A line of an export from Windows ends with a carriage return.
      const written = lines
        .map((line) => text(line) ?? '')
        .join('\n')
        .replace(/\r\n?/g, '\n')
      return disabled === true || (text(listen) ?? 'test') !== wanted || written.trim() === '' ? [] : [written]
    })
}

const SYSTEM_HEADERS = ['accept', 'accept-encoding', 'cache-control', 'content-type']

function behaviorOf({ protocolProfileBehavior }: Foreign): Foreign {
  const { disableBodyPruning, followRedirects, strictSSL, disableCookies, disabledSystemHeaders } =
    record(protocolProfileBehavior)
  const without = SYSTEM_HEADERS.map((name) => [`no ${name}`, record(disabledSystemHeaders)[name]] as const)
  const read = { disableBodyPruning, followRedirects, strictSSL, disableCookies, ...Object.fromEntries(without) }
  return Object.fromEntries(Object.entries(read).filter(([, value]) => value !== undefined))
}
