import { msg } from '../../../../shared/messages/en/imports.ts'
import { accounted, noteUnread } from '../../common/accounting.ts'
import { noteOtherProtocol } from '../../common/other-protocols.ts'
import { noteNoUrl } from '../../postman/request-notes.ts'
import { list, record, text, type Foreign } from '../../common/foreign.ts'
import { refusal, type ImportNotes } from '../../common/notes.ts'
import type { CollectionReader } from '../reader.ts'
import { entriesIn } from './documents.ts'
import { authOfVersion2, behaviorIn, graphqlRequest, httpRequest } from './request.ts'
import { RESOURCES } from './signs.ts'
import { readTree, type TreeNode } from './tree.ts'
import { variablesAt, workspaceOf } from './workspace.ts'

/**
 * Converts Postman's collection format 3 to version 2.1. Where its documentation is silent, this does what the Postman CLI
 * 1.62 does.
 */

/** See `noteUnread`. */
const NO_EFFECT = `$.*.$kind $.*.name $.*.order $.*.summary $.*.examples $.*.schema id description auth.name auth.*.name
  scripts.*.language scripts.*.packages scripts.*.requests enabled=true disabled=false type=text type=default
  credentials.*.type variables.*.type`

type Protocol = 'http' | 'graphql'

/** The `type` of the script before a request. */
const BEFORE: Record<Protocol, string> = { http: 'beforeRequest', graphql: 'beforeQuery' }
const OF_FOLDER =
  /^(?:http:beforeRequest|graphql:beforeQuery|(?:http|graphql):afterResponse|(?!http:|graphql:)[\w.]+:\w+)$/

/** What a request gets from the folders around it. */
interface Around {
  auths: readonly Foreign[]
  /** Folders with both protocols. Their scripts differ by protocol, so each request gets them as its own. */
  mixed: readonly TreeNode[]
  notes: ImportNotes
}

export const POSTMAN_READER: CollectionReader = {
  environments: (opened) => [...workspaceOf(opened).environments.keys()],
  read(opened, { environment, notes }) {
    const { files, name } = opened
    const names = opened.part.split('/')
    const part = names.includes(RESOURCES) ? names.slice(0, names.indexOf(RESOURCES)).join('/') : opened.part
    const { top, environments, globals } = workspaceOf(opened)
    const root = readTree(files, name.replace(/\.request\.ya?ml$/i, ''), part, notes)
    // Only the folders within a collection have a place in an order.
    if (top === undefined && root.fields['order'] !== undefined) notes.skip(name, 'no-collection')
    const variable = variablesOf(root)
    const { name: _, ...folder } = folderOf(root, { auths: [], mixed: [], notes })
    if (protocolsIn(root).size === 0) throw withoutRequests(notes)
    return {
      collection: { info: { name: root.name }, ...folder, variable },
      environment: environment === undefined ? [] : variablesAt(files, environments.get(environment)!),
      globals: globals.flatMap((path) => variablesAt(files, path)),
      uploadsFrom: top ?? '',
    }
  },
}

/** Of two with one name, Postman takes the last. */
function variablesOf({ fields: { variables } }: TreeNode): object[] {
  const isSecret = list(variables).map((one) => record(one)['secret'] === true)
  return entriesIn(variables)
    .map((entry, i) => (isSecret[i] === true ? { ...entry, type: 'secret' } : entry))
    .toReversed()
}

function withoutRequests({ skipped }: ImportNotes): Error {
  const unread = skipped.find(({ sentence }) => sentence.key.endsWith('.unreadable'))
  if (unread === undefined) return refusal(msg('collection.noRequests'), msg('imports.skipped.not-http'))
  const values = { path: unread.what, reason: String(unread.sentence.params['why']) }
  return refusal(msg('collection.unreadable', values), msg('collection.mendFile'))
}

function protocolOf({ fields }: TreeNode): Protocol | undefined {
  const protocol = (['http', 'graphql'] as const).find((one) => fields['$kind'] === `${one}-request`)
  return text(fields['url'])?.trim() ? protocol : undefined
}

function protocolsIn(node: TreeNode): Set<Protocol> {
  return new Set(node.children?.flatMap((child) => [...protocolsIn(child)]) ?? [protocolOf(node) ?? []].flat())
}

function folderOf(node: TreeNode, outer: Around): { name: string } & Record<'item' | 'event' | 'auth', unknown> {
  const { fields, place, children = [] } = node
  const { notes } = outer
  const auths = [fields['auth'] ?? []].flat().map(record)
  const [protocol = 'http', other] = protocolsIn(node)
  const isMixed = other !== undefined || outer.mixed.length > 0
  const around = { auths: [...auths, ...outer.auths], mixed: isMixed ? [...outer.mixed, node] : [], notes }
  const item = children.flatMap((child) => (child.children ? [folderOf(child, around)] : itemOf(child, around)))
  const folder = {
    name: node.name,
    item,
    event: isMixed ? [] : eventsOf(node, protocol, notes),
    // Of several, a request chooses one by its id. Otherwise the last applies.
    auth: auths.length === 0 ? undefined : authIn(auths.at(-1)!, place, outer),
  }
  for (const { type, credentials } of auths) accounted(type, credentials)
  for (const { type, code } of list(fields['scripts']).map(record))
    if (!OF_FOLDER.test(text(type) ?? '') && text(code)?.trim()) notes.skip(`${place}: ${text(type)}`, 'not-in-postman')
  if (place !== 'collection' && entriesIn(fields['variables']).length > 0)
    notes.skip(`${place}: variables`, 'not-in-postman')
  noteUnread(node.document, NO_EFFECT, notes)
  return folder
}

function itemOf(node: TreeNode, around: Around): object[] {
  const { fields, name, place } = node
  const { notes } = around
  const protocol = protocolOf(node)
  if (protocol === undefined || fields['disabled'] === true) {
    const kind = text(fields['$kind']) ?? ''
    if (protocol !== undefined) notes.skip(place, 'disabled')
    else if (kind === '') notes.skip(place, 'unreadable', { why: 'it has no $kind' })
    else if (/^(?:http|graphql)-request$/.test(kind))
      noteNoUrl(
        place,
        list(fields['scripts']).some((one) => text(record(one)['code'])?.trim()),
        notes,
      )
    else {
      const hasTests = list(fields['scripts']).some((one) =>
        /\bpm\.(?:test|expect)\b/.test(text(record(one)['code']) ?? ''),
      )
      noteOtherProtocol(
        place,
        { isWebSocket: kind === 'websocket-request', hasTests, call: text(fields['methodPath']) },
        notes,
      )
    }
    return []
  }
  const request = protocol === 'http' ? httpRequest(fields, place, notes) : graphqlRequest(fields)
  const item = {
    name,
    id: text(fields['id']),
    request: { ...request, auth: authIn(record([fields['auth']].flat().at(-1)), place, around) },
    event: [...around.mixed, node].flatMap((one) => eventsOf(one, protocol, notes)),
    protocolProfileBehavior: behaviorIn(fields),
  }
  for (const { type, code } of list(fields['scripts']).map(record))
    if (type !== BEFORE[protocol] && type !== 'afterResponse' && text(code)?.trim())
      notes.skip(`${place}: ${text(type)}`, 'not-in-postman')
  noteUnread(node.document, NO_EFFECT, notes)
  return [item]
}

/** Undefined if it is that of the nearest folder. */
function authIn(auth: Foreign, place: string, { auths, notes }: Around): object | undefined {
  if ((auth['type'] ?? 'inherit') !== 'inherit') return authOfVersion2(auth)
  const id = entriesIn(auth['credentials']).find(({ key }) => key === 'id')?.value
  if (id === undefined) return undefined
  const chosen = auths.find((one) => text(one['id']) === id)
  if (chosen === undefined) notes.skip(`${place}: auth`, 'auth-gone')
  return authOfVersion2(chosen ?? { type: 'noauth' })
}

/** Postman executes only the first script of each type. */
function eventsOf({ fields, place, children }: TreeNode, protocol: Protocol, notes: ImportNotes): object[] {
  const sides = { prerequest: BEFORE[protocol], test: 'afterResponse' }
  return Object.entries(sides).flatMap(([listen, side]) => {
    const type = children === undefined ? side : `${protocol}:${side}`
    const [exec, ...others] = list(fields['scripts'])
      .map(record)
      .flatMap((script) => (script['type'] === type ? [text(script['code']) ?? ''] : []))
    if (others.some((one) => one.trim() !== '')) notes.skip(`${place}: ${type} 2`, 'not-in-postman')
    const [ofGraphql] = /\bpm\.response\.(?:data|errors)\b/.exec(protocol === 'graphql' ? (exec ?? '') : '') ?? []
    if (ofGraphql !== undefined) notes.skip(`${place}: ${ofGraphql}`, 'missing-api')
    return exec === undefined ? [] : [{ listen, script: { exec } }]
  })
}
