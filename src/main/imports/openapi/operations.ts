import { withinLimit } from '../common/assemble.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes, ImportOptions } from '../common/notes.ts'
import { Selection } from '../common/selection.ts'
import type { OpenApiDocument } from './document.ts'

/** Lists the operations of a document, and keeps those that the user has selected. */

const METHODS = ['get', 'put', 'post', 'delete', 'options', 'head', 'patch', 'trace', 'query']

export interface Operation {
  method: string
  path: string
  name: string
  item: Foreign
  operation: Foreign
}

export function operationsOf({ root, follow }: OpenApiDocument): Operation[] {
  return Object.entries(follow(root['paths'])).flatMap(([path, written]) => {
    const item = follow(written)
    return METHODS.filter((method) => Object.hasOwn(item, method)).flatMap((method) => {
      const operation = follow(item[method])
      // An operation that is defined in another file is left out, because all of its details would be missing.
      const isElsewhere = member(item[method], '$ref') !== undefined && Object.keys(operation).length === 0
      return isElsewhere
        ? []
        : [{ method: method.toUpperCase(), path, name: `${method.toUpperCase()} ${path}`, item, operation }]
    })
  })
}

export function chosenOperations(
  operations: readonly Operation[],
  { select }: ImportOptions,
  notes: ImportNotes,
): Operation[] {
  const selection = new Selection(select)
  const selectable = operations.map(({ method, path, operation }) => ({
    method,
    path,
    url: path,
    name: text(operation['operationId']) ?? '',
  }))
  const kept = operations.filter(({ name, operation }, index) => {
    const reason = !selection.isEmpty
      ? selection.takes(selectable[index]!)
        ? null
        : 'not-selected'
      : operation['deprecated'] === true
        ? 'deprecated'
        : null
    if (reason !== null) notes.skip(name, reason)
    return reason === null
  })
  selection.requireMatches(selectable)
  return withinLimit(kept, ({ name }) => name, notes)
}

/** Its `client_id` names the caller, and no record. `namesLogin` is too wide here: it also takes `POST /authorizations`. */
export function asksForToken({ method, path }: Operation): boolean {
  return method === 'POST' && /^[^{]*\/(?:(?:access_)?token|log-?in|sign[-_]?in|authenticate)\/?$/i.test(path)
}

/** Parameters of the operation override those of the path. */
export function parametersIn(
  { item, operation }: Pick<Operation, 'item' | 'operation'>,
  { follow }: OpenApiDocument,
): Foreign[] {
  const all = [...list(item['parameters']), ...list(operation['parameters'])].map((one) => follow(one))
  return [...new Map(all.map((one) => [`${text(one['in'])} ${text(one['name'])}`, one])).values()]
}

/** The responses with a status of 2xx. */
export function successesOf(operation: Foreign, { follow }: OpenApiDocument): Foreign[] {
  return Object.entries(record(operation['responses'])).flatMap(([status, one]) =>
    /^2/.test(status) ? [follow(one)] : [],
  )
}
