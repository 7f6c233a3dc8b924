import { asksForServer, asksForValue } from '../../../shared/imports/reasons.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { accounted, noteUnread, tracked } from '../common/accounting.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import { flaggedValues } from '../common/given-values.ts'
import { noteOtherProtocol } from '../common/other-protocols.ts'
import { gapOfMethod, refusal, type Found, type ImportNotes, type ImportOptions } from '../common/notes.ts'
import { noteNoUrl } from '../postman/request-notes.ts'
import { parsePostman, type FoundInCollection } from '../postman/postman.ts'
import type { PlainValue } from '../postman/request.ts'
import { chosenEnvironment, declaredVariables, variablesIn, type Variables } from './environments.ts'
import { postmanRequest } from './request.ts'
import { RESPONSE_TAG, ResponseValues, TAG_FUNCTION } from './responses.ts'
import { tagReader, type TagPlace } from './tags.ts'
import { Templates } from './templates.ts'
import { readInsomnia, type InsomniaFile, type InsomniaItem } from './tree.ts'

/**
 * Converts an Insomnia export (version 4 and 5) to a Postman collection, which then becomes a task. Insomnia has the same
 * requests, variables and scripts, but other templates, and its requests can use the responses of others.
 */

/** See `noteUnread`. */
const NO_EFFECT = `$._* $.type $.schema_version $.spec id _id parentId name description meta metaSortKey created modified
  isPrivate color scope method=GET *PropertyOrder environmentType kvPairData multiline type=text disabled=false useISO88591=false
  setting*=true settings.*=true settings.cookies.*=true settingFollowRedirects=global`

interface Leaf {
  item: InsomniaItem
  folders: readonly InsomniaItem[]
}

/** Throws AppError `bad-input`. */
export async function parseInsomnia(exported: unknown, options: ImportOptions): Promise<Found> {
  const document = tracked(exported)
  const file = readInsomnia(document)
  const leaves = leavesIn(file.items, [])
  const sent = leaves.filter(({ item }) => item.kind === 'http' && text(item.fields['url'])?.trim())
  if (sent.length === 0) throw refusal(msg('insomnia.noRequests'), msg('insomnia.exportCollection'))
  const environment = await chosenEnvironment(file, options)
  const { variables, unused } = environment
  const setByScripts = new Set(sent.flatMap((leaf) => namesSetIn(scriptsAround(leaf))))
  const templates = new Templates(variables, setByScripts)
  const plainLines = new Map<string, PlainValue>()
  const { item, unknown } = collectionItems(sent, file, variables, templates, { ...options, plainLines })
  const found = parsePostman(
    { info: { name: file.name }, item },
    { ...options, environments: [] },
    {
      tool: 'insomnia',
      plainLines,
      given: flaggedValues(options.environments),
      declared: () => declaredVariables(environment, templates.declared),
      shared: JSON.stringify(item).includes(`${RESPONSE_TAG}(`) ? TAG_FUNCTION : undefined,
    },
  )
  for (const leaf of sent) noteFolderVariables(leaf, templates.declared, found.notes)
  const used = new Set(sent.flatMap(({ folders }) => folders))
  for (const folder of foldersIn(file.items)) if (!used.has(folder)) accounted(folder.fields)
  for (const leaf of leaves) if (!sent.includes(leaf)) noteLeaf(leaf, file, options, found.notes)
  for (const { leaf, written } of unknown) noteTag(leaf, written, found)
  const lacks = found.notes.skipped.some(({ sentence }) => asksForValue(sentence) || asksForServer(sentence))
  if (unused.length > 0 && lacks) found.notes.skip(unused.join(', '), 'environment-open')
  if (file.cookies.length > 0) found.notes.skip(file.cookies.join(', '), 'stored-cookies')
  noteUnread(document, NO_EFFECT, found.notes)
  return { ...found, namedEnvironments: file.others.map(({ name }) => name), environment: environment.name }
}

function leavesIn(items: readonly InsomniaItem[], folders: readonly InsomniaItem[]): Leaf[] {
  return items.flatMap((item) =>
    item.kind === 'folder' ? leavesIn(item.children, [...folders, item]) : [{ item, folders }],
  )
}

function foldersIn(items: readonly InsomniaItem[]): InsomniaItem[] {
  return items.flatMap((item) => (item.kind === 'folder' ? [item, ...foldersIn(item.children)] : []))
}

function scriptsAround({ item, folders }: Leaf): string {
  const scripts = [...folders, item].flatMap(({ fields }) => [
    fields['preRequestScript'],
    fields['afterResponseScript'],
  ])
  return scripts.map((one) => text(one) ?? '').join('\n')
}

/** Scripts see a variable of a folder only if requests use it, and nothing else has its name. */
function noteFolderVariables(leaf: Leaf, declared: Variables, notes: ImportNotes): void {
  const read = [...scriptsAround(leaf).matchAll(/\bvariables\.get\(\s*(["'`])(.+?)\1/g)].map(([, , name]) => name)
  for (const { name: folder, fields } of leaf.folders)
    for (const [name, value] of variablesIn(fields['environment'] ?? {}))
      if (read.includes(name) && declared.get(name) !== value) notes.skip(`${folder}: _.${name}`, 'missing-api')
}

function noteTag({ item, folders }: Leaf, what: string, { notes, unsent }: FoundInCollection): void {
  const step = [...folders, item].map(({ name }) => name).join(' / ')
  const gap = gapOfMethod(text(item.fields['method']) ?? 'GET')
  if (!unsent.has(step)) notes.skip({ what, step, gap }, 'dynamic')
}

/** Reports a request that cannot be sent. */
function noteLeaf(
  { item, folders }: Leaf,
  { tests }: InsomniaFile,
  { select }: ImportOptions,
  notes: ImportNotes,
): void {
  accounted(item.fields)
  const what = [...folders, item].map(({ name }) => name).join(' / ')
  if (select?.length) return notes.skip(what, 'not-selected')
  if (item.kind === 'http') return noteNoUrl(what, scriptsAround({ item, folders: [] }).trim() !== '', notes)
  const { afterResponseScript, protoMethodName } = item.fields
  const hasTests = Boolean(text(afterResponseScript)?.trim()) || tests.some(({ request }) => request === item.id)
  noteOtherProtocol(what, { isWebSocket: item.kind === 'websocket', hasTests, call: text(protoMethodName) }, notes)
}

function collectionItems(
  leaves: readonly Leaf[],
  { tests }: InsomniaFile,
  variables: Variables,
  templates: Templates,
  { readFile, plainLines }: Pick<TagPlace, 'readFile' | 'plainLines'>,
): { item: object[]; unknown: { leaf: Leaf; written: string }[] } {
  const responses = new ResponseValues(
    leaves.map(({ item }) => item),
    plainLines,
  )
  const read = leaves.map(({ item, folders }) => {
    // Variables of a folder replace those of the environment.
    const scope = new Map([...variables, ...folders.flatMap(({ fields }) => variablesIn(fields['environment'] ?? {}))])
    const before = new Set<string>()
    const tag = tagReader({
      request: item.name,
      folder: folders.at(-1)?.name ?? '',
      responses,
      before,
      ask: (name, value) => templates.declare(name, value),
      readFile,
      plainLines,
    })
    const around = folders.map(({ fields }): Foreign => fields)
    const request = postmanRequest(item.fields, around, (written) => templates.translated(written, scope, tag))
    // Those of disabled headers and parameters are not sent.
    const sent = JSON.stringify(request, (_, value: unknown) => (record(value)['disabled'] === true ? null : value))
    const tags = templates.unknown.splice(0).filter((one) => sent.includes(JSON.stringify(one).slice(1, -1)))
    return { item, folders, request, before, tags }
  })
  // This needs a second pass, because the first one finds out which values are taken from each response.
  const items = read.map(({ item, folders, request, before }): CollectionItem => {
    const own = tests.filter((test) => test.request === item.id).map(postmanTest)
    return {
      item,
      folders,
      request,
      // Insomnia fills in the templates after the script.
      before: [text(item.fields['preRequestScript']) ?? '', [...before].join('\n')],
      after: [responses.scriptOf(item.id).join('\n'), own.join('\n'), text(item.fields['afterResponseScript']) ?? ''],
    }
  })
  const unknown = read.flatMap((leaf) => leaf.tags.map((written) => ({ leaf, written })))
  return { item: inOrder(items).map(postmanItem), unknown }
}

/** Wraps each request in its own copy of its folders, because requests may have been reordered. */
function postmanItem({ item, folders, request, before, after }: CollectionItem): object {
  const event = [...eventOf('prerequest', before), ...eventOf('test', after)]
  // The setting has one name in version 4 and another in version 5.
  const redirects = item.fields['settingFollowRedirects'] ?? record(item.fields['settings'])['followRedirects']
  const sendsCookies = item.fields['settingSendCookies'] ?? record(record(item.fields['settings'])['cookies'])['send']
  // Insomnia sends the body of any method.
  const protocolProfileBehavior = {
    disableBodyPruning: true,
    followRedirects: redirects !== 'off',
    disableCookies: sendsCookies === false,
  }
  const leaf = { name: item.name, id: item.id || undefined, request, event, protocolProfileBehavior }
  return folders.reduceRight<object>((inner, { name, fields }) => {
    const [first, last] = [text(fields['preRequestScript']) ?? '', text(fields['afterResponseScript']) ?? '']
    return { name, item: [inner], event: [...eventOf('prerequest', [first]), ...eventOf('test', [last])] }
  }, leaf)
}

function eventOf(listen: string, scripts: readonly string[]): object[] {
  return scripts.map((exec) => ({ listen, script: { exec } }))
}

/** A request as an item of a Postman collection. */
interface CollectionItem {
  item: InsomniaItem
  folders: readonly InsomniaItem[]
  request: object
  /** Scripts before the request, and after its response. */
  before: readonly string[]
  after: readonly string[]
}

function namesSetIn(scripts: string): string[] {
  return [...scripts.matchAll(/\bset\(\s*(["'`])(.+?)\1/g)].map(([, , name]) => name!)
}

/**
 * Moves a request, such as a login, before the requests that use its response. The order in Insomnia is arbitrary,
 * because the user sends requests by hand.
 */
function inOrder(items: readonly CollectionItem[]): CollectionItem[] {
  const sources = new Map<string, CollectionItem>()
  for (const item of items)
    for (const name of namesSetIn(item.after.join('\n'))) if (!sources.has(name)) sources.set(name, item)
  const ordered = new Set<CollectionItem>()
  const open = new Set<CollectionItem>()
  const add = (item: CollectionItem): void => {
    if (open.has(item)) return
    open.add(item)
    for (const [, name] of JSON.stringify([item.request, item.before.at(-1)]).matchAll(/\{\{([^{}]+)\}\}/g)) {
      const source = sources.get(name!) ?? sources.get(name!.split('.')[0]!)
      if (source !== undefined) add(source)
    }
    ordered.add(item)
  }
  for (const item of items) add(item)
  return [...ordered]
}

const SENT = /(?:const|let|var)\s+(\w+)\s*=\s*await\s+insomnia\.send\(\s*\)\s*;?/

/** Converts an Insomnia unit test, which sends a request and checks the response, to a Postman test. */
function postmanTest({ name, code }: InsomniaFile['tests'][number]): string {
  const [, response = 'response'] = SENT.exec(code) ?? []
  const checks = code
    .replace(SENT, '')
    .replace(new RegExp(`JSON\\.parse\\(\\s*${response}\\.data\\s*\\)`, 'g'), 'pm.response.json()')
    .replace(new RegExp(`\\b${response}\\.status\\b`, 'g'), 'pm.response.code')
    .replace(new RegExp(`\\b${response}\\.data\\b`, 'g'), 'pm.response.text()')
    .replace(/(?<![.\w])expect\(/g, 'pm.expect(')
  const kind = /\bawait\b/.test(checks) ? 'async function' : 'function'
  return `pm.test(${JSON.stringify(name)}, ${kind} () {\n${checks.trim()}\n});`
}
