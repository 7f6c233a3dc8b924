import { msg } from '../../../../shared/messages/en/imports.ts'
import { CALLED_REQUESTS, PROCESS_ENV, type CalledRequest } from '../../../../shared/task/bruno-plan.ts'
import { BRUNO_ADAPTER } from '../../../../shared/task/code-modules.ts'
import { secretVariableName } from '../../../../shared/task/secrets/system-variables.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { isJson } from '../../common/foreign.ts'
import { noteOtherProtocol } from '../../common/other-protocols.ts'
import { ImportNotes, refusal } from '../../common/notes.ts'
import { variableNamesIn, type Credential } from '../../postman/declared.ts'
import { noteNoUrl, type RequestNotes } from '../../postman/request-notes.ts'
import { NO_SUCH_FILE } from '../bounded-files.ts'
import type { CollectionFiles, CollectionReader, CollectionVariable, OpenedCollection } from '../reader.ts'
import { withCertificates } from './certificates.ts'
import { EnvironmentFolder, processVariables, workspaceEnvironments } from './environments.ts'
import type { Body, Config } from './model.ts'
import { convertedRequest } from './request.ts'
import { BrunoScripts } from './scripts.ts'
import { BrunoTree, configOf, formatOf, type PlacedRequest } from './tree.ts'

/**
 * Turns a Bruno collection into one of Postman. Each request gets what it inherits, and scripts that call the adapter
 * (`engine/code/bruno/bruno.ts`), which fills in Bruno's variables and executes its scripts.
 */

interface Converted extends CalledRequest {
  placed: PlacedRequest
}

interface Reading {
  config: Config
  scripts: BrunoScripts
  files: CollectionFiles
  notes: RequestNotes
}

const PROMPT = /\{\{\?[^{}]+\}\}/

export const brunoReader: CollectionReader = {
  environments(opened) {
    const { names } = ownEnvironments(opened)
    return names.length > 0 ? names : (workspaceEnvironments(opened.files)?.names ?? [])
  },

  defaultEnvironment: ({ files, part }) => configOf(files, formatOf(files, part)).defaultEnvironment,

  read(opened, { environment: chosen, given, machine, omitsKeys, notes }) {
    const { files, part } = opened
    const tree = new BrunoTree(files, formatOf(files, part), notes)
    const config = configOf(files, tree.format)
    const name = config.name || opened.name.replace(/\.(?:bru|yml)$/, '')
    const scripts = new BrunoScripts(files, notes)
    const convert = (placed: PlacedRequest): Converted[] => converted(placed, { config, scripts, files, notes })
    const all = tree.requestsOf(part)
    if (all.length === 0 && notes.skipped.length === 0) throw refusal(msg('bruno.noRequests'), msg('collection.kinds'))
    const sent = all.flatMap(convert)
    const called = calledRequests(tree, scripts, convert, notes)
    const modules = { ...scripts.modules, ...(called.size > 0 && { [CALLED_REQUESTS]: moduleOf(called) }) }
    const hasFailHandlers = Object.values(modules).some((text) => text.includes('onFail'))
    const variables = Object.entries(all[0]?.collection.variables ?? {}).map(([key, value]) => ({ key, value }))
    const collection = { info: { name }, variable: variables, item: sent.map((one) => itemOf(one, hasFailHandlers)) }
    const [own, globals] = [ownEnvironments(opened).variablesOf(chosen, notes), globalsOf(files, chosen, notes)]
    const text = JSON.stringify([collection, modules, own, globals, config.certificates])
    const ofProcess = processVariables(text, files, { given, machine })
    noteSettings(config, ofProcess, modules, notes)
    const declared = [
      ...[...given].map(([key, value]) => ({ key, value })),
      ...ofProcess,
      ...own,
      ...variables,
      ...globals,
    ]
    const definedNames = namesDefined([...sent, ...called.values()], scripts, [...own, ...globals, ...variables], text)
    return {
      collection,
      environment: [...ofProcess, ...own],
      globals,
      shared: `const bruno = require('${BRUNO_ADAPTER}').use(${JSON.stringify({ collection: name, environment: chosen })})`,
      completed: (spec) =>
        withCertificates(withModules(spec, scripts.packages.modules), config.certificates, {
          files,
          variables: declared,
          omitsKeys,
          notes,
        }),
      adapter: {
        modules,
        scripts: scripts.count,
        definedNames,
        definesAnyName: scripts.setsAnyName,
        filledTexts: sent.map(({ before: { oauth2, wsse } }) => JSON.stringify([oauth2, wsse])),
        credentials: sent.flatMap(credentialsOf),
        timeout: sharedTimeout(sent, notes),
      },
    }
  },
}

/** Packages are added last, so that the names in their code are not taken for variables of the collection. */
function withModules(spec: TaskSpec, modules: Record<string, string>): TaskSpec {
  if (Object.keys(modules).length === 0) return spec
  return { ...spec, code: { ...spec.code, modules: { ...spec.code?.modules, ...modules } } }
}

function ownEnvironments({ files, part }: OpenedCollection): EnvironmentFolder {
  return new EnvironmentFolder(files, 'environments', formatOf(files, part))
}

/** The global environment with the name of the chosen one, or else the only one. */
function globalsOf(files: CollectionFiles, chosen: string | undefined, notes: ImportNotes): CollectionVariable[] {
  const folder = workspaceEnvironments(files)
  const { names = [] } = folder ?? {}
  return folder?.variablesOf(names.length === 1 ? names[0] : chosen, notes) ?? []
}

/** Empty for a request that is left out, which is noted. */
function converted(placed: PlacedRequest, { config, scripts, files, notes }: Reading): Converted[] {
  const { request, collection, folders } = placed
  const { path, kind, url, method, body } = request
  const step = { name: [...folders, placed].map(({ name }) => name).join(' / '), method }
  if (kind !== 'http' || url.trim() === '') {
    const hasTests = request.assertions.length > 0 || request.scripts.tests !== undefined
    if (kind === 'http') noteNoUrl(path, Object.keys(request.scripts).length > 0, notes)
    else
      noteOtherProtocol(
        path,
        { isWebSocket: kind === 'websocket', hasTests, call: kind === 'other' ? method : undefined },
        notes,
      )
    return []
  }
  const [prompt] = PROMPT.exec(JSON.stringify(convertedRequest(placed, config, new ImportNotes()))) ?? []
  if (prompt !== undefined) {
    notes.skip(`${path}: ${prompt}`, 'prompt')
    return []
  }
  for (const level of [collection, ...folders]) scripts.add(level)
  return notes.about(step, () => {
    const missingFile = missingUpload(body, files)
    if (missingFile !== undefined) notes.skip(`${step.name}: ${missingFile}`, 'no-upload')
    const sent = missingFile === undefined ? request : { ...request, body: { mode: 'none' as const } }
    const result = convertedRequest({ ...placed, request: sent }, config, notes)
    if (isSentInQuotes(result)) notes.skip(step.name, 'json-in-quotes')
    scripts.add(request)
    const { assert = [], vars = {} } = result.after
    for (const expression of [...assert.map(([left]) => left), ...Object.values(vars)])
      scripts.examineExpression(expression, path)
    return [{ ...result, placed, before: { ...result.before, ...(missingFile !== undefined && { missingFile }) } }]
  })
}

/** The first file of a form that does not exist. Bruno does not send such a request. */
function missingUpload(body: Body, files: CollectionFiles): string | undefined {
  const paths = body.mode === 'multipart' ? body.parts.flatMap(({ value }) => (Array.isArray(value) ? value : [])) : []
  return paths
    .map((path) => path.trim())
    .find((path) => {
      try {
        files.named(path)
        return false
      } catch (error) {
        return path !== '' && (error as Error).message === NO_SUCH_FILE
      }
    })
}

/** Bruno makes a JSON text of a body that is no JSON. Variables and scripts may still make it valid. */
function isSentInQuotes({ request }: CalledRequest): boolean {
  const { header, body: { raw = '' } = {} } = request as {
    header: { key: string; value: string }[]
    body?: { raw?: string }
  }
  const hasType = header.some(({ key, value }) => /^content-type$/i.test(key) && value.includes('application/json'))
  const isValidWith = (value: string): boolean => isJson(raw.replace(/\{\{[^{}]*\}\}/g, value))
  return hasType && raw !== '' && !['0', '"a":0', ''].some(isValidWith)
}

/** Those that scripts name in `bru.runRequest`, or all if one computes the name. Their own scripts may name more. */
function calledRequests(
  tree: BrunoTree,
  scripts: BrunoScripts,
  convert: (placed: PlacedRequest) => Converted[],
  notes: ImportNotes,
): Map<string, Converted> {
  const found = new Map<string, Converted>()
  const add = (placed: PlacedRequest): void => {
    const { path, body } = placed.request
    const hasFiles =
      body.mode === 'file' || (body.mode === 'multipart' && body.parts.some(({ value }) => Array.isArray(value)))
    if (hasFiles) notes.skip(`bru.runRequest: ${path}`, 'missing-api')
    else for (const one of convert(placed)) found.set(path.replace(/\.\w+$/, ''), one)
  }
  for (const written of scripts.called) {
    const placed = tree.requestAt(written.replace(/^\.?\/|\.(?:bru|yml)$/g, '') + tree.format.ending)
    if (placed === null) notes.skip(`bru.runRequest: ${written}`, 'unreadable', { why: 'there is no such request' })
    else add(placed)
  }
  if (scripts.callsAnyRequest) for (const placed of tree.requestsOf('')) add(placed)
  return found
}

function moduleOf(called: ReadonlyMap<string, Converted>): string {
  const entries = [...called].map(([path, { placed: _, ...request }]) => [path, request] as const)
  return `module.exports = ${JSON.stringify(Object.fromEntries(entries), null, 2)}`
}

/** Each request gets folders of its own, which only give it its name. */
function itemOf({ placed, name, request, follows, before, after }: Converted, hasFailHandlers: boolean): object {
  const event = (listen: string, side: string, plan: object): object => {
    const fields = Object.entries(plan).map(([key, value]) => `  ${key}: ${JSON.stringify(value)},\n`)
    return { listen, script: { exec: `bruno.${side}(${fields.length === 0 ? '' : `{\n${fields.join('')}}`})` } }
  }
  const hasAfter = hasFailHandlers || Object.keys(after).length > 0
  const item = {
    name,
    id: placed.request.path,
    request,
    event: [event('prerequest', 'before', before), ...(hasAfter ? [event('test', 'after', after)] : [])],
    protocolProfileBehavior: { disableBodyPruning: true, followRedirects: follows },
  }
  return placed.folders.reduceRight<object>((inner, folder) => ({ name: folder.name, item: [inner] }), item)
}

/** The variables that only the adapter knows. @param text has all that the requests use. */
function namesDefined(
  requests: readonly Converted[],
  { setNames }: BrunoScripts,
  declared: readonly CollectionVariable[],
  text: string,
): string[] {
  const ofPlans = requests.flatMap(({ before, after }) =>
    Object.keys({ ...before.folderVars, ...before.requestVars, ...after.vars }),
  )
  const names = [...setNames, ...ofPlans]
  const roots = new Set([
    ...names,
    '$oauth2',
    ...declared.flatMap(({ key, value }) => (typeof value === 'object' ? key : [])),
  ])
  return [...names, ...variableNamesIn(text).filter((one) => /[.[]/.test(one) && roots.has(one.split(/[.[]/)[0]!))]
}

function credentialsOf({ before: { oauth2, wsse } }: Converted): Credential[] {
  const { password, client_secret: secret } = oauth2?.form ?? {}
  return [wsse?.password, oauth2?.basic?.password, password, secret].flatMap((written) =>
    written === undefined ? [] : { written, isPassword: true },
  )
}

function sharedTimeout(requests: readonly Converted[], notes: ImportNotes): string | undefined {
  const [first = 0, ...others] = new Set(requests.map(({ placed }) => placed.request.settings.timeoutMs))
  if (others.length === 0) return first > 0 ? `${Math.ceil(first)}ms` : undefined
  for (const { placed } of requests)
    if (placed.request.settings.timeoutMs > 0) notes.skip(`${placed.request.path}: timeout`, 'only-some')
  return undefined
}

function noteSettings(
  config: Config,
  ofProcess: readonly CollectionVariable[],
  modules: object,
  notes: ImportNotes,
): void {
  if (config.hasProxy) notes.skip('proxy', 'unread-setting')
  const code = Object.values(modules).join('\n')
  // The import of the collection names those that its requests use.
  for (const { key, value } of ofProcess) {
    const name = key.slice(PROCESS_ENV.length)
    if (value === '' && code.includes(name))
      notes.skip(`{{${key}}}`, 'empty-secret', { name: secretVariableName(name) })
  }
}
