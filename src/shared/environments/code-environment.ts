import { ofEach, isRecord } from '../records.ts'
import { variableTextsIn, withCodeFields } from '../task/code-parts.ts'
import { hasStepCode, type InitialValue } from '../task/code.ts'
import type { TaskSpec } from '../task/task.ts'
import { mentionsOf, usedByCode } from '../task/code/code-mentions.ts'
import { runServerOf } from '../task/request/run-server.ts'
import { findsServers, followedValue } from '../task/steps/followed-links.ts'
import { valuesOf, type ResolvedEnvironment } from './environment.ts'
import { filledUrl } from '../task/request/filled-url.ts'
import { quotedServers } from './script-servers.ts'
import { listedUrl, movedUrl, serverPlace, urlOrigin, type Moves } from './servers.ts'
import { mapUrls, objectFields, type Fields } from './task-urls.ts'
import { mapParts, mapTaskAndScenarios, taskAndScenarios } from '../task/parts.ts'

/** Gives the code of steps the variables and servers of an environment. Its text is never changed. */

/**
 * Makes all values of the environment, and those of `--env`, variables of `pm.environment`. They replace those of the
 * task. Only secrets are added to `env`, because its values are masked in results.
 * @param flagged the names in `--env`.
 */
export function withCodeEnvironment(
  spec: TaskSpec,
  environment: ResolvedEnvironment | null,
  flagged: readonly string[],
): TaskSpec {
  if (!hasStepCode(spec) || (environment === null && flagged.length === 0)) return spec
  const values = environment === null ? {} : valuesOf(environment)
  const replaced = (own: Record<string, string>, isKept = (_: string) => false): Record<string, string> =>
    ofEach(own, (value, name) => (Object.hasOwn(values, name) && !isKept(name) ? values[name]! : value))
  const secrets = environment?.secretValues ?? {}
  const withVars = <Part extends Pick<TaskSpec, 'vars'>>(part: Part): Part =>
    part.vars ? { ...part, vars: replaced(part.vars, (name) => Object.hasOwn(secrets, name)) } : part
  const env = { ...replaced(spec.env ?? {}), ...secrets }
  const task: TaskSpec = { ...mapTaskAndScenarios(spec, withVars), ...(Object.keys(env).length > 0 && { env }) }
  // `env` is in that scope anyway, unless `code.variables` says otherwise.
  const declared = JSON.stringify(taskAndScenarios(spec).map(({ code }) => code?.variables))
  const ofEnv = Object.keys(env).filter(
    (name) => (flagged.includes(name) || Object.hasOwn(values, name)) && declared.includes(name),
  )
  return withEnvironmentTexts(task, {
    ...asTemplates(Object.entries(values).filter(([name]) => !Object.hasOwn(env, name))),
    ...Object.fromEntries(ofEnv.map((name) => [name, `{{env.${name}}}`])),
  })
}

/** Keeps values readable for code, although they are removed from `env`. Those that it declares itself stay. */
export function withRemovedEnv(spec: TaskSpec, removed: readonly [string, string][]): TaskSpec {
  if (removed.length === 0) return spec
  return withCodeFields(spec, ({ variables }) => ({
    variables: { ...variables, environment: { ...asTemplates(removed), ...variables?.environment } },
  }))
}

function asTemplates(values: readonly [string, string][]): Record<string, string> {
  return Object.fromEntries(values.map(([name, value]) => [name, value.replaceAll('{{', `{{'{{'}}`)]))
}

function withEnvironmentTexts(spec: TaskSpec, texts: Record<string, string>): TaskSpec {
  if (Object.keys(texts).length === 0) return spec
  return withCodeFields(spec, ({ variables }) => {
    const own = variables?.environment ?? {}
    const typed = (value: string, name: string): InitialValue => {
      const former = own[name]
      return isRecord(former) ? { ...former, value } : value
    }
    return { variables: { ...variables, environment: { ...own, ...ofEach(texts, typed) } } }
  })
}

/** Addresses that only name a schema or a namespace. */
const NAMESPACE = /^https?:\/\/(?:json-schema\.org|(?:www\.)?w3\.org|schemas?\.[\w.-]+|docs\.oasis-open\.org)$/i

/** Those in the text of code, and in the variables that it may read. */
function codeServers(spec: TaskSpec): string[] {
  if (!hasStepCode(spec)) return []
  const { vars = {}, env = {} } = spec
  const { names, readsAnyVariable } = mentionsOf(spec)
  const declared = variableTextsIn(spec)
  const ranked = [
    ...declared.filter(({ scope }) => scope === 'globals'),
    ...Object.entries(vars).map(([name, text]) => ({ name, text })),
    ...declared.filter(({ scope }) => scope === 'collection'),
    ...Object.entries(env).map(([name, text]) => ({ name, text })),
    ...declared.filter(({ scope }) => scope === 'environment'),
  ]
  // A higher scope hides the value of a lower one.
  const values = [...new Map(ranked.map(({ name, text }) => [name, filledUrl(text, { vars, env })]))]
  const urls = [
    ...serversIn(spec),
    ...values.flatMap(([name, value]) => (readsAnyVariable || names.has(name) ? value : [])),
  ]
  return originsOf(urls).filter((origin) => !NAMESPACE.test(origin))
}

function serversIn(spec: TaskSpec): string[] {
  return usedByCode(spec, 'texts').flatMap((text) => quotedServers(`'${text}`))
}

function originsOf(urls: readonly string[]): string[] {
  const origins = urls.filter((url) => /^https?:\/\/[^/?#]/i.test(url)).map(urlOrigin)
  return [...new Set(origins.filter((origin) => URL.canParse(origin)))]
}

/** The servers that the code of a task without scenarios names, after the environment has replaced them. */
export function reachedByCode(spec: TaskSpec): string[] {
  return originsOf(codeServers(spec).map((origin) => spec.code?.servers?.[origin] ?? origin))
}

/**
 * Lets the requests of code follow those of the steps.
 * @param before the task with its former servers.
 * @param listed the servers that the environment replaces by name.
 */
export function withCodeServers(spec: TaskSpec, before: TaskSpec, moves: Moves, listed: readonly string[]): TaskSpec {
  if (!hasStepCode(spec)) return spec
  const moved = knownOrigins(before, listed)
    .map((from) => [from, movedUrl(from, moves)] as const)
    .filter(([from, to]) => from !== to)
  if (moved.length === 0) return spec
  // An address that has been moved into a path of its own server must not be moved again.
  const arrived = moved.flatMap(([from, to]) => (to.startsWith(`${from}/`) ? [[to, to] as const] : []))
  return withCodeFields(spec, ({ servers = {} }) => ({
    servers: { ...Object.fromEntries([...arrived, ...moved]), ...ofEach(servers, (to) => movedUrl(to, moves)) },
  }))
}

/** The same for links and for servers from values. @param spec with its former servers. */
export function withStepServers(spec: TaskSpec, moves: Moves, listed: readonly string[]): Fields {
  if (!taskAndScenarios(spec).some(findsServers)) return { ...spec }
  const origins = knownOrigins(spec, listed)
  return mapParts(spec, (part) => {
    const url = String(objectFields(part['request'])['url'])
    if ('load' in part || (followedValue(url) ?? runServerOf(url)) === null) return part
    // If only the port is a value, the host moves with the URL, and the step then asks for the new one.
    const [former, host] = [serverPlace(url).host, serverPlace(movedUrl(url, moves)).host]
    const isRenamed = runServerOf(url) !== null && host !== former
    const moved = origins
      .filter((from) => !isRenamed || serverPlace(from).host === former)
      .map((from) => [isRenamed ? from.replace(`//${former}`, `//${host}`) : from, urlOrigin(movedUrl(from, moves))])
      .filter(([from, to]) => from !== to)
    return moved.length === 0 ? part : { ...part, servers: Object.fromEntries(moved) as Fields }
  })
}

/** Addresses that show only in the run are looked up, so every server that could move is listed, with both schemes. */
function knownOrigins(spec: TaskSpec, listed: readonly string[]): string[] {
  const urls = listed.map(listedUrl)
  mapUrls({ ...spec }, (url) => String(urls.push(url)))
  urls.push(...serversIn(spec))
  const workloads = taskAndScenarios(spec)
  urls.push(...workloads.flatMap(({ vars = {} }) => Object.values(vars)), ...Object.values(spec.env ?? {}))
  urls.push(...variableTextsIn(spec).map(({ text }) => text))
  const addresses = urls.flatMap((url) => {
    const { host, port } = serverPlace(url)
    return host === ''
      ? []
      : ['http', 'https'].map((scheme) => `${scheme}://${host.replace(/^.*@/, '')}${port && `:${port}`}`)
  })
  return originsOf(addresses)
}
