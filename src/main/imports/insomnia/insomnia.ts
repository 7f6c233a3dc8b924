import { msg } from '../../../shared/messages/en/imports.ts'
import { accounted, noteUnread, tracked } from '../common/accounting.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import { refusal, type Found, type ImportNotes, type ImportOptions } from '../common/notes.ts'
import { parsePostman } from '../postman/postman.ts'
import { chosenEnvironment, variablesIn, type Variables } from './environments.ts'
import { postmanRequest } from './request.ts'
import { ResponseValues } from './responses.ts'
import { tagReader } from './tags.ts'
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
  const { variables, unused } = await chosenEnvironment(file, options)
  const unknown = new Set<string>()
  const templates = new Templates((written) => unknown.add(written))
  const item = collectionItems(sent, file, variables, templates, options)
  const variable = [...variables, ...templates.declared].flatMap(([key, value]) =>
    /\{[{%]/.test(value) ? [] : [{ key, value }],
  )
  const found = parsePostman({ info: { name: file.name }, item, variable }, { ...options, environments: [] })
  const used = new Set(sent.flatMap(({ folders }) => folders))
  for (const folder of foldersIn(file.items)) if (!used.has(folder)) accounted(folder.fields)
  for (const leaf of leaves) if (!sent.includes(leaf)) noteLeaf(leaf, found.notes)
  for (const written of unknown) found.notes.skip(written, 'dynamic')
  if (unused.length > 0) found.notes.skip(unused.join(', '), 'environment', { name: unused[0]! })
  if (file.cookies.length > 0) found.notes.skip(file.cookies.join(', '), 'stored-cookies')
  noteUnread(document, NO_EFFECT, found.notes)
  return { ...found, namedEnvironments: file.others.map(({ name }) => name) }
}

function leavesIn(items: readonly InsomniaItem[], folders: readonly InsomniaItem[]): Leaf[] {
  return items.flatMap((item) =>
    item.kind === 'folder' ? leavesIn(item.children, [...folders, item]) : [{ item, folders }],
  )
}

function foldersIn(items: readonly InsomniaItem[]): InsomniaItem[] {
  return items.flatMap((item) => (item.kind === 'folder' ? [item, ...foldersIn(item.children)] : []))
}

/** Reports a request that cannot be sent. */
function noteLeaf({ item, folders }: Leaf, notes: ImportNotes): void {
  accounted(item.fields)
  const reason = item.kind === 'websocket' ? 'websocket' : item.kind === 'http' ? 'no-request' : 'not-http'
  notes.skip([...folders, item].map(({ name }) => name).join(' / '), reason)
}

function collectionItems(
  leaves: readonly Leaf[],
  { tests }: InsomniaFile,
  variables: Variables,
  templates: Templates,
  { readFile }: ImportOptions,
): object[] {
  const responses = new ResponseValues(leaves.map(({ item }) => item))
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
    })
    const around = folders.map(({ fields }): Foreign => fields)
    const request = postmanRequest(item.fields, around, (written) => templates.translated(written, scope, tag))
    return { item, folders, request, before }
  })
  // This needs a second pass, because the first one finds out which values are taken from each response.
  const items = read.map(({ item, folders, request, before }): CollectionItem => {
    const nodes = [...folders, item].map(({ fields }) => fields)
    const scripts = (name: string): string[] => nodes.map((node) => postmanScript(text(node[name])))
    const own = tests.filter((test) => test.request === item.id).map(postmanTest)
    return {
      item,
      folders,
      request,
      before: [...before, ...scripts('preRequestScript')],
      after: [...responses.scriptOf(item.id), ...scripts('afterResponseScript'), ...own],
    }
  })
  return inOrder(items).map(postmanItem)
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
  const leaf = { name: item.name, request, event, protocolProfileBehavior }
  return folders.reduceRight<object>((inner, folder) => ({ name: folder.name, item: [inner] }), leaf)
}

function eventOf(listen: string, scripts: readonly string[]): object[] {
  const exec = scripts.filter((one) => one.trim() !== '')
  return exec.length === 0 ? [] : [{ listen, script: { exec } }]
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

const SETS_VARIABLE = /\bset\(\s*(["'`])(.+?)\1/g

/**
 * Moves a request, such as a login, before the requests that use its response. The order in Insomnia is arbitrary,
 * because the user sends requests by hand.
 */
function inOrder(items: readonly CollectionItem[]): CollectionItem[] {
  const sources = new Map<string, CollectionItem>()
  for (const item of items)
    for (const [, , name] of item.after.join('\n').matchAll(SETS_VARIABLE))
      if (!sources.has(name!)) sources.set(name!, item)
  const ordered = new Set<CollectionItem>()
  const open = new Set<CollectionItem>()
  const add = (item: CollectionItem): void => {
    if (open.has(item)) return
    open.add(item)
    for (const [, name] of JSON.stringify(item.request).matchAll(/\{\{([^{}]+)\}\}/g)) {
      const source = sources.get(name!)
      if (source !== undefined) add(source)
    }
    ordered.add(item)
  }
  for (const item of items) add(item)
  return [...ordered]
}

/**
 * Converts an Insomnia script to a Postman script. The functions are the same; only the global object has another name.
 */
function postmanScript(written = ''): string {
  return written.replace(/\binsomnia\.baseEnvironment\b/g, 'pm.globals').replace(/\binsomnia\.(?=[a-z])/g, 'pm.')
}

const SENT = /(?:const|let|var)\s+(\w+)\s*=\s*await\s+insomnia\.send\(\s*\)\s*;?/

/** Converts an Insomnia unit test, which sends a request and checks the response, to a Postman test. */
function postmanTest({ name, code }: InsomniaFile['tests'][number]): string {
  const [, response] = SENT.exec(code) ?? []
  if (response === undefined) return postmanScript(code)
  const checks = code
    .replace(SENT, '')
    .replace(new RegExp(`JSON\\.parse\\(\\s*${response}\\.data\\s*\\)`, 'g'), 'pm.response.json()')
    .replace(new RegExp(`\\b${response}\\.status\\b`, 'g'), 'pm.response.code')
    .replace(new RegExp(`\\b${response}\\.data\\b`, 'g'), 'pm.response.text()')
    .replace(/(?<![.\w])expect\(/g, 'pm.expect(')
  return `pm.test(${JSON.stringify(name)}, function () {\n${postmanScript(checks).trim()}\n});`
}
