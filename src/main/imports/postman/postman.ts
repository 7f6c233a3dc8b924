import { isPostmanEnvironment } from '../../../shared/imports/postman-environment.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { accounted, noteUnread, tracked } from '../common/accounting.ts'
import { assemble, isSound, nameFrom, withinLimit, type FoundRequest } from '../common/assemble.ts'
import { FoundAuth, hasHeader } from '../common/auth.ts'
import type { DataSets } from '../common/data-sets.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { Selection, type Selectable } from '../common/selection.ts'
import { postmanAuth } from './auth.ts'
import { declareData } from './iteration-data.ts'
import { enabled, postmanBody, postmanUrl } from './request.ts'
import { CollectionScripts, eventsOf, type ScriptEvent } from './scripts.ts'
import { PostmanVariables } from './variables.ts'
import { withRawBodies } from '../common/raw-bodies.ts'

/**
 * Converts a Postman collection (v2.0, v2.1) to requests in the order of the collection. Scripts are never executed:
 * values that they take from a response, and their tests, become extractions and checks.
 */

/** Postman sends this header by default. */
const COMPRESSED = 'gzip, deflate, br'
/**
 * Postman sends no body with these methods unless `disableBodyPruning` is set, even if the editor still contains one.
 */
const BODILESS = new Set(['GET', 'HEAD', 'COPY', 'PURGE', 'UNLOCK'])
/** See `noteUnread`. */
const NO_EFFECT = `$.info $.name $.version description id uid uuid _* createdAt updatedAt response request.name
  script.type script.name script.packages script.requests variable.*.type variable.*.name variable.*.system
  header.*.type header.*.name header.*.system header.*.warning query.*.type query.*.equals urlencoded.*.type
  path.*.type options.*.language enabled=true disabled=false auth.*.*.type saveHelperData showPassword
  oauth2.tokenName oauth2.tokenType oauth2.accessToken oauth2.authUrl oauth2.redirect_uri oauth2.useBrowser oauth2.state
  oauth2.challengeAlgorithm oauth2.refresh* addTokenTo=header oauth2.addTokenTo.value=header
  oauth2.headerPrefix.value=Bearer headerPrefix=Bearer
  disabledSystemHeaders.accept disabledSystemHeaders.connection disabledSystemHeaders.*=false
  protocolProfileBehavior.*=false protocolVersion=auto`
/** Settings that apply to a whole task. Each is imported only if every request has the value given here. */
const OF_ALL = { strictSSL: false, disableCookies: true }

interface Leaf {
  item: Foreign
  /** Includes the names of its folders. */
  name: string
  folders: readonly string[]
  auth: AuthSpec | null
  /** Postman's settings for sending (`protocolProfileBehavior`), combined with those of its folders. */
  behavior: Foreign
  /** The scripts of its folders, followed by its own. */
  events: readonly ScriptEvent[]
}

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
export function parsePostman(document: unknown, options: ImportOptions): Found {
  // The API of Postman wraps the collection in an object.
  const collection = tracked(record(record(document)['collection'] ?? document))
  if (isOldCollection(collection)) throw refusal(msg('postman.version1'), msg('postman.exportV2'))
  if (!Array.isArray(collection['item'])) throw refusal(msg('postman.invalid'), msg('postman.exportCollection'))
  const notes = new ImportNotes()
  const variables = new PostmanVariables(notes)
  const { environments, globals } = readEnvironments(options.environments)
  for (const { values } of environments) variables.declare('environment', values)
  for (const { values } of globals) variables.declare('globals', values)
  const data = declareData(options.dataFiles?.[0], variables)
  const leaves = leavesOf(collection, variables, notes)
  const { read, kept } = selectRequests(leaves, variables, options, notes)
  const limited = withinLimit(kept, ({ leaf }) => leaf.name, notes).map(({ leaf }) => leaf)
  const steps = stepsOf(limited, variables, { ...options, ...data }, notes)
  const auths = new FoundAuth(
    steps.map(({ auth }) => auth),
    notes,
    (one) => variables.translated(one),
    (one) => variables.resolved(one),
  )
  const follow = steps.some((step) => step.followsRedirects)
  const found = steps.map(({ auth: _, followsRedirects, ...step }, index) => ({
    ...step,
    ...(follow && !followsRedirects ? { follow: false as const } : {}),
    ...auths.authorized(step.request, index),
    ...(steps.length === 1 ? {} : { onFailure: 'fail-at-end' as const }),
  }))
  const shared = sharedSettings(limited, notes)
  if (shared.has('strictSSL')) notes.take('insecure')
  const { vars, env } = variables
  const { requests, draw } = withUsedValues(found, variables.draw.entries())
  const spec = assemble(
    withRawBodies(requests, (variable) => variables.valuesOf(variable)),
    {
      ...nameFrom(text(record(collection['info'])['name'])),
      vars,
      env,
      draw,
      ...data,
      transport: { follow, insecure: shared.has('strictSSL') },
      ...(shared.has('disableCookies') ? { cookies: false } : {}),
      ...auths.ofTask,
    },
    notes,
  )
  noteValues(vars, env, notes)
  for (const leaf of leaves) if (!limited.includes(leaf)) accounted(leaf.item)
  noteUnread(collection, NO_EFFECT, notes)
  return { spec, notes, requests: read.map(labelOf), chosen: kept.map(labelOf) }
}

/** Applies `--select`. `read` has all requests, and `kept` the selected ones. */
function selectRequests(
  leaves: readonly Leaf[],
  variables: PostmanVariables,
  options: ImportOptions,
  notes: ImportNotes,
): Record<'read' | 'kept', { leaf: Leaf; selectable: Selectable }[]> {
  const selection = new Selection(options.select)
  // Select the requests with a copy of the variables, because only scripts of selected requests may change them.
  const ignoredNotes = new ImportNotes()
  const first = variables.copy(ignoredNotes)
  const read = leaves.map((leaf) => ({ leaf, selectable: headOf(leaf, first, options, ignoredNotes).selectable }))
  const kept = read.filter(({ selectable, leaf }) => {
    const isKept = selection.takes(selectable)
    if (!isKept) notes.skip(leaf.name, 'not-selected')
    return isKept
  })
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

interface Step extends Omit<FoundRequest, 'auth'> {
  /** Authentication whose values do not change during an iteration. */
  auth: AuthSpec | null
  /** Postman follows redirects unless that is switched off. */
  followsRedirects: boolean
}

/** Converts the requests in order. For each, reads its pre-request scripts, the request, and then its test scripts. */
function stepsOf(
  leaves: readonly Leaf[],
  variables: PostmanVariables,
  { data, ...options }: ImportOptions & { data?: DataSets },
  notes: ImportNotes,
): Step[] {
  const scripts = new CollectionScripts(
    leaves.flatMap(({ events }) => events),
    variables,
    notes,
  )
  const steps = leaves.flatMap((leaf): Step[] => {
    const { headers } = scripts.run(leaf.events, 'prerequest')
    const { method, url, login } = headOf(leaf, variables, options, notes)
    const plain = withHeaders(requestOf(leaf, method, url, variables, options, notes), headers)
    const hasOwnAuth = leaf.auth !== null || hasHeader(plain, 'Authorization')
    if (login !== null && hasOwnAuth) notes.skip(`${leaf.name}: user:password@`, 'overridden')
    const { auth, authorized } = scripts.authorization(hasOwnAuth ? leaf.auth : login)
    const request = authorized(plain)
    const { vars, env } = variables
    const draw = variables.draw.entries()
    // Skip the test scripts of a request that is left out, because there is no response to take values from.
    if (!isSound({ name: leaf.name, request }, { vars, env, draw, ...(data && { data }) }, notes)) return []
    const { checks, extract } = scripts.run(leaf.events, 'test')
    return [
      {
        name: leaf.name,
        request,
        auth,
        followsRedirects: leaf.behavior['followRedirects'] !== false && protocolOf(url) === 'http',
        ...(Object.keys(extract).length === 0 ? {} : { extract }),
        ...(checks.length === 0 ? {} : { checks }),
      },
    ]
  })
  scripts.note()
  variables.noteCarriedOver()
  return steps
}

/** Adds headers, which replace those with the same name. */
function withHeaders(request: RequestSpec, added: Readonly<Record<string, string>>): RequestSpec {
  const names = new Set(Object.keys(added).map((name) => name.toLowerCase()))
  const others = Object.entries(request.headers).filter(([name]) => !names.has(name.toLowerCase()))
  return { ...request, headers: { ...Object.fromEntries(others), ...added } }
}

function labelOf({ selectable: { method, path } }: { selectable: { method: string; path: string } }): string {
  return `${method} ${path}`
}

function noteValues(vars: object, env: object, notes: ImportNotes): void {
  const n = Object.keys(vars).length + Object.keys(env).length
  if (n > 0) notes.take(n === 1 ? 'variable' : 'variables', { n })
}

/** The requests in order, with the settings of their folders. */
function leavesOf(collection: Foreign, variables: PostmanVariables, notes: ImportNotes): Leaf[] {
  const leaves: Leaf[] = []
  const visit = (node: Foreign, folders: string[], outer: Pick<Leaf, 'auth' | 'behavior' | 'events'>): void => {
    const name = [...folders, text(node['name']) ?? 'request'].join(' / ')
    const at = folders.length === 0 && node === collection ? 'collection' : name
    if (list(node['response']).length > 0) notes.skip('response', 'saved-answers')
    const auth = postmanAuth(record(node['request'])['auth'] ?? node['auth'], at, notes)
    const around = {
      auth: auth === undefined ? outer.auth : auth,
      behavior: { ...outer.behavior, ...behaviorOf(node) },
      events: [...outer.events, ...eventsOf(node, at)],
    }
    if (!Array.isArray(node['item'])) return void leaves.push({ item: node, name, folders, ...around })
    variables.declare('collection', node['variable'])
    for (const child of list(node['item']))
      visit(record(child), node === collection ? [] : [...folders, text(node['name']) ?? 'folder'], around)
  }
  visit(collection, [], { auth: null, behavior: {}, events: [] })
  return leaves
}

function behaviorOf({ protocolProfileBehavior }: Foreign): Foreign {
  const { disableBodyPruning, followRedirects, strictSSL, disableCookies, disabledSystemHeaders } =
    record(protocolProfileBehavior)
  const { 'accept-encoding': noEncoding, 'content-type': noType } = record(disabledSystemHeaders)
  const read = { disableBodyPruning, followRedirects, strictSSL, disableCookies, noEncoding, noType }
  return Object.fromEntries(Object.entries(read).filter(([, value]) => value !== undefined))
}

function headOf(
  { item, name, folders }: Leaf,
  variables: PostmanVariables,
  { server }: ImportOptions,
  notes: ImportNotes,
) {
  const request = item['request']
  const method = (text(record(request)['method']) ?? 'GET').trim().toUpperCase() || 'GET'
  const { url, path, login } = postmanUrl(
    typeof request === 'string' ? request : record(request)['url'],
    name,
    variables,
    server,
    notes,
  )
  return {
    method,
    url,
    login,
    selectable: { method, url: url.replace(/\?.*$/s, ''), path, name: text(item['name']) ?? '', folders },
  }
}

function requestOf(
  { item, name, behavior }: Leaf,
  method: string,
  url: string,
  variables: PostmanVariables,
  { readFile }: ImportOptions,
  notes: ImportNotes,
) {
  const request = record(item['request'])
  const headers = new ImportHeaders(notes)
  const written = request['header']
  if (typeof written === 'string')
    for (const line of written.split(/\r?\n/).filter((one) => one.trim() !== ''))
      headers.addLine(variables.translated(line))
  else
    for (const { key, value } of enabled(written, notes, name))
      if (text(key)?.trim())
        headers.offerIfSound(variables.resolved(text(key)!.trim()), variables.translated(text(value) ?? ''))
  const isPruned = BODILESS.has(method) && behavior['disableBodyPruning'] !== true
  const hasType = headers.has('Content-Type')
  if (isPruned) accounted(request['body'])
  const body = isPruned ? {} : postmanBody(request['body'], { headers, variables, notes, name, readFile })
  if (behavior['noType'] === true && !hasType) headers.drop('Content-Type')
  if (behavior['noEncoding'] !== true) headers.addDefault('Accept-Encoding', COMPRESSED)
  return { method, url, headers: headers.toRecord(), ...body }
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

/** A variable by itself, or after a space as an argument of `raw` or `base64`. */
const USED_VALUE = /(?:\{\{|( ))(step|draw)\.([\w-]+)(?= |\}\})/g

/**
 * Leaves out extracted values that no later request or check uses, so that a step does not fail without them. A drawn value that
 * is used only once is inlined there.
 */
function withUsedValues(
  found: readonly FoundRequest[],
  drawn: Readonly<Record<string, string>>,
): { requests: FoundRequest[]; draw: Record<string, string> } {
  const needed = new Set<string>()
  const uses = new Map<string, number>()
  const count = (written: string, isNamed = false): void => {
    for (const [, space, kind, name] of written.matchAll(USED_VALUE))
      if (kind === 'step') needed.add(name!)
      // Uses as an argument or in another drawn value need a name. They count twice, so that the value is not inlined.
      else uses.set(name!, (uses.get(name!) ?? 0) + (isNamed || space !== undefined ? 2 : 1))
  }
  const kept = [...found]
    .reverse()
    .map(({ extract = {}, ...one }) => {
      const used = Object.entries(extract).filter(([name]) => needed.has(name))
      for (const [name, expression] of used) if (!expression.endsWith(' or keep')) needed.delete(name)
      count(JSON.stringify(used), true)
      count(JSON.stringify(one.request))
      count(JSON.stringify(one.checks ?? []), true)
      return used.length === 0 ? one : { ...one, extract: Object.fromEntries(used) }
    })
    .reverse()
  for (const [name, template] of Object.entries(drawn).reverse()) if (uses.has(name)) count(template, true)
  const inPlace = new Map(Object.entries(drawn).filter(([name]) => uses.get(name) === 1))
  const draw = Object.entries(drawn).filter(([name]) => (uses.get(name) ?? 0) > 1)
  return { requests: kept.map((one) => withDrawn(one, inPlace)), draw: Object.fromEntries(draw) }
}

function withDrawn(found: FoundRequest, templates: ReadonlyMap<string, string>): FoundRequest {
  const written = JSON.stringify(found.request).replace(/\{\{draw\.([\w-]+)\}\}/g, (whole, name: string) => {
    const template = templates.get(name)
    return template === undefined ? whole : JSON.stringify(template).slice(1, -1)
  })
  return { ...found, request: JSON.parse(written) as FoundRequest['request'] }
}
