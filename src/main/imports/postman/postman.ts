import type { CollectionTool } from '../../../shared/task/collection-headers.ts'
import { isPostmanEnvironment } from '../../../shared/imports/postman-environment.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { accounted, noteUnread, tracked } from '../common/accounting.ts'
import { assemble, nameFrom, withinLimit } from '../common/assemble.ts'
import { escaped } from '../common/extractions.ts'
import { flaggedValues } from '../common/given-values.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import { refusal, type Found, type ImportNotes, type ImportOptions } from '../common/notes.ts'
import { Selection, type Selectable } from '../common/selection.ts'
import { credentialTexts } from './credential-texts.ts'
import { DeclaredVariables } from './declared.ts'
import { executedSteps } from './executed.ts'
import { declareData } from './iteration-data.ts'
import { leavesOf, type Leaf } from './leaves.ts'
import { PlainVariables } from './plain-variables.ts'
import { plainSteps } from './plain.ts'
import { noteNoUrl, RequestNotes } from './request-notes.ts'
import { postmanHead, urlOf, type AdapterCode, type Conversion, type Converted, type PlainLines } from './request.ts'
import { isEmptyUrl } from './url.ts'
import { IMPORT_LIMITS } from '../../../shared/input-limits.ts'
import { requireJsonWithin } from '../../../shared/json-text.ts'

/**
 * Converts a Postman collection (v2.0, v2.1) to requests in the order of the collection. Its scripts become the code
 * of the task. The import itself executes nothing.
 */

/** For a collection that stands for the file of another tool. */
export interface CollectionSource {
  tool?: CollectionTool
  /** The values of `--env NAME=VALUE`, if they are among `declared`. */
  given?: Record<string, string>
  /** Variables besides those of the collection. */
  declared?: () => DeclaredVariables
  /** Functions that its scripts need when they are executed. */
  shared?: string | undefined
  adapter?: AdapterCode | undefined
  plainLines?: PlainLines | undefined
}

export interface FoundInCollection extends Found {
  /** The names of the requests that are not in the task. */
  unsent: ReadonlySet<string>
}

/** See `noteUnread`. */
const NO_EFFECT = `$.info $.name $.version description id uid uuid _* createdAt updatedAt response request.name
  script.type script.name script.packages script.requests variable.*.type variable.*.name variable.*.system
  header.*.type header.*.name header.*.system header.*.warning query.*.type query.*.equals urlencoded.*.type
  path.*.type options.*.language enabled=true disabled=false auth.*.*.type saveHelperData showPassword
  oauth2.tokenName oauth2.tokenType oauth2.accessToken oauth2.authUrl oauth2.redirect_uri oauth2.useBrowser oauth2.state
  oauth2.challengeAlgorithm oauth2.refresh* addTokenTo=header oauth2.addTokenTo.value=header
  oauth2.headerPrefix.value=Bearer headerPrefix=Bearer
  disabledSystemHeaders.connection disabledSystemHeaders.*=false
  protocolProfileBehavior.*=false protocolVersion=auto`
/** Settings that apply to a whole task. Each is imported only if every request has the value given here. */
const OF_ALL = { strictSSL: false, disableCookies: true }

/** Whether a document is a collection of any version, plain or as wrapped by the API of Postman. */
export function isCollection(document: Foreign): boolean {
  const info = record(document['info'] ?? record(document['collection'])['info'])
  return (
    /getpostman\.com/.test(text(info['schema']) ?? '') ||
    info['_postman_id'] !== undefined ||
    Array.isArray(document['item']) ||
    isOldCollection(document)
  )
}

/** Whether it is the older format without `item`. */
function isOldCollection(document: unknown): boolean {
  const { requests, order, item } = record(document)
  return Array.isArray(requests) && Array.isArray(order) && item === undefined
}

/** Throws AppError `bad-input`. */
export function parsePostman(
  document: unknown,
  options: ImportOptions,
  source: CollectionSource = {},
): FoundInCollection {
  const plain = source.adapter === undefined ? parseAs(plainSteps, document, options, source) : null
  return plain ?? parseAs(executedSteps, document, options, source)!
}

function parseAs(
  convert: (leaves: readonly Leaf[], conversion: Conversion) => Converted | null,
  document: unknown,
  options: ImportOptions,
  source: CollectionSource,
): FoundInCollection | null {
  // The API of Postman wraps the collection in an object.
  const collection = tracked(record(record(document)['collection'] ?? document))
  if (isOldCollection(collection)) throw refusal(msg('postman.version1'), msg('postman.exportV2'))
  if (!Array.isArray(collection['item'])) throw refusal(msg('postman.invalid'), msg('postman.exportCollection'))
  const notes = new RequestNotes()
  const declared = declaredOutside(document, options, source)
  const data = declareData(options.dataFiles?.[0], declared, source.adapter === undefined)
  const leaves = leavesOf(collection, (variables) => declared.add('collection', variables))
  const { tool = 'postman', shared: sharedCode, adapter, plainLines = new Map() } = source
  const conversion: Conversion = { tool, options, declared, data, notes, shared: sharedCode, adapter, plainLines }
  const { read, kept } = selectRequests(leaves, conversion)
  const limited = withinLimit(kept, ({ leaf }) => leaf.name, notes).map(({ leaf }) => leaf)
  for (const one of [...limited.flatMap(credentialTexts), ...(adapter?.credentials ?? [])]) declared.addCredential(one)
  const converted = convert(limited, conversion)
  if (converted === null) return null
  const { requests, around, empty, defaults } = converted
  const follow = requests.some((step) => step.follow !== false)
  const goesOn = requests.length > 1 || around.code !== undefined
  const found = requests.map(({ follow: own, ...step }) => ({
    ...step,
    ...(follow && own === false && { follow: own }),
    ...(goesOn && { onFailure: 'fail-at-end' as const }),
  }))
  const shared = sharedSettings(limited, notes)
  if (shared.has('strictSSL')) notes.take('insecure')
  const settings = {
    ...nameFrom(text(record(collection['info'])['name'])),
    ...around,
    ...data,
    transport: {
      follow,
      insecure: shared.has('strictSSL'),
      ...(source.adapter?.timeout && { timeout: source.adapter.timeout }),
    },
    ...(shared.has('disableCookies') ? { cookies: false } : {}),
  }
  const spec = assemble(found, settings, notes)
  noteValues(spec.vars ?? {}, spec.env ?? {}, notes)
  for (const leaf of leaves) if (!limited.includes(leaf)) accounted(leaf.item)
  noteUnread(collection, NO_EFFECT, notes)
  const unsent = namesOf(leaves).difference(namesOf(limited))
  return { spec, notes, unsent, empty, defaults, requests: read.map(labelOf), chosen: kept.map(labelOf) }
}

function namesOf(leaves: readonly Leaf[]): Set<string> {
  return new Set(leaves.map(({ name }) => name))
}

/** The variables of environments and globals. */
function declaredOutside(document: unknown, options: ImportOptions, source: CollectionSource): DeclaredVariables {
  const { tool = 'postman', adapter, given = flaggedValues(options.environments) } = source
  const declared = source.declared?.() ?? new DeclaredVariables()
  const { environments, globals } = readEnvironments(options.environments)
  for (const { values } of environments) declared.add('environment', values)
  declared.environmentName ??= environments.map(({ name }) => text(name)).find((name) => name !== '--env')
  for (const { values } of globals) declared.add('globals', values)
  declared.sendsPlaceholders = tool === 'postman' || tool === 'bruno'
  if (Object.keys(given).length === 0) return declared
  const values = Object.values(declared.scopes).flatMap((scope) => [...scope.values()].map((one) => one.text))
  const written = JSON.stringify([document, adapter, values])
  for (const name of Object.keys(given))
    if (!new RegExp(`(?<![\\w.-])${escaped(name)}(?![\\w-])`).test(written)) declared.unnamed.add(name)
  return declared
}

/** Applies `--select`. `read` has all requests, and `kept` the selected ones. */
function selectRequests(
  leaves: readonly Leaf[],
  conversion: Conversion,
): Record<'read' | 'kept', { leaf: Leaf; selectable: Selectable }[]> {
  const { options, declared, notes } = conversion
  const selection = new Selection(options.select)
  const ignored = new RequestNotes()
  const texts = new PlainVariables(declared, ignored)
  const read = leaves.flatMap((leaf) => {
    const name = text(leaf.item['name']) ?? ''
    if (isEmptyUrl(urlOf(leaf))) {
      const { before, after } = leaf.scripts.at(-1)!
      const isSelected = selection.takes({ method: '', url: '', path: '', name, folders: leaf.folders })
      if (isSelected) noteNoUrl(leaf.name, before.length + after.length > 0, notes)
      else notes.skip(leaf.name, 'not-selected')
      return []
    }
    const { method, url, path, unshown, origin } = postmanHead(leaf, texts, { ...conversion, notes: ignored })
    return {
      leaf,
      origin,
      selectable: { method, url: url.replace(/\?.*$/s, ''), path, unshown, name, folders: leaf.folders },
    }
  })
  const kept = read.filter(({ selectable, leaf }) => {
    const isKept = selection.takes(selectable)
    if (!isKept) notes.skip(leaf.name, 'not-selected')
    return isKept
  })
  declared.hasServer =
    declared.environmentName !== undefined && options.server === undefined && kept.some(({ origin }) => origin !== null)
  selection.requireMatches(read.map(({ selectable }) => selectable))
  return { read, kept }
}

/** The settings of {@link OF_ALL} that all requests have. Those that only some have are reported. */
function sharedSettings(leaves: readonly Leaf[], notes: ImportNotes): Set<string> {
  const shared = new Set<string>()
  for (const [key, value] of Object.entries(OF_ALL)) {
    const having = leaves.filter(({ behavior }) => behavior[key] === value)
    if (having.length === leaves.length) shared.add(key)
    else for (const { name } of having) notes.skip(`${name}: ${key}`, 'only-some')
  }
  return shared
}

function labelOf({ selectable: { method, path } }: { selectable: { method: string; path: string } }): string {
  return `${method} ${path}`
}

function noteValues(vars: object, env: object, notes: ImportNotes): void {
  const n = Object.keys(vars).length + Object.keys(env).length
  if (n > 0) notes.take(n === 1 ? 'variable' : 'variables', { n })
}

interface Environments {
  environments: Foreign[]
  /** Variables of the collection take precedence over these. */
  globals: Foreign[]
}

/**
 * Reads files with environments and globals of Postman, which hold variables for a collection. Throws AppError
 * `bad-input` for any other file.
 */
function readEnvironments(files: readonly string[] = []): Environments {
  const read = files.map(environmentOf)
  const isGlobal = (one: Foreign): boolean => one['_postman_variable_scope'] === 'globals'
  return { environments: read.filter((one) => !isGlobal(one)), globals: read.filter(isGlobal) }
}

function environmentOf(content: string): Foreign {
  requireJsonWithin(content, IMPORT_LIMITS, 'environments')
  let document: Foreign = {}
  try {
    document = record(JSON.parse(content))
  } catch {
    // The file is refused below.
  }
  if (!isPostmanEnvironment(document))
    throw refusal(msg('postman.environmentInvalid'), msg('postman.exportEnvironment'), 'environments')
  return document
}
