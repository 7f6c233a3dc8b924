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
import { mapParts, mapUrls, objectFields } from './task-urls.ts'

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
  const task: TaskSpec = {
    ...withVars(spec),
    ...(Object.keys(env).length > 0 && { env }),
    ...(spec.scenarios && { scenarios: ofEach(spec.scenarios, withVars) }),
  }
  // `env` is in that scope anyway, unless `code.variables` says otherwise.
  const declared = JSON.stringify([spec, ...Object.values(spec.scenarios ?? {})].map(({ code }) => code?.variables))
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
 * Lets links, servers from values and the requests of code follow those of the steps. Their addresses show only in the run, so every server that moves is
 * listed, with both schemes.
 * @param before the task with its former servers.
 * @param listed the servers that the environment replaces by name.
 */
export function withCodeServers(spec: TaskSpec, before: TaskSpec, moves: Moves, listed: readonly string[]): TaskSpec {
  const hasLinks = [spec, ...Object.values(spec.scenarios ?? {})].some(findsServers)
  if (!hasStepCode(spec) && !hasLinks) return spec
  const urls = listed.map(listedUrl)
  mapUrls({ ...before }, (url) => String(urls.push(url)))
  urls.push(...serversIn(before))
  const workloads = [before, ...Object.values(before.scenarios ?? {})]
  urls.push(...workloads.flatMap(({ vars = {} }) => Object.values(vars)), ...Object.values(before.env ?? {}))
  urls.push(...variableTextsIn(before).map(({ text }) => text))
  const addresses = urls.flatMap((url) => {
    const { host, port } = serverPlace(url)
    return host === ''
      ? []
      : ['http', 'https'].map((scheme) => `${scheme}://${host.replace(/^.*@/, '')}${port && `:${port}`}`)
  })
  const moved = originsOf(addresses)
    .map((from) => [from, movedUrl(from, moves)] as const)
    .filter(([from, to]) => from !== to)
  if (moved.length === 0) return spec
  // An address that has been moved into a path of its own server must not be moved again.
  const arrived = moved.flatMap(([from, to]) => (to.startsWith(`${from}/`) ? [[to, to] as const] : []))
  const linked = hasLinks ? withLinkServers(spec, moved) : spec
  if (!hasStepCode(spec)) return linked
  return withCodeFields(linked, ({ servers = {} }) => ({
    servers: { ...Object.fromEntries([...arrived, ...moved]), ...ofEach(servers, (to) => movedUrl(to, moves)) },
  }))
}

function withLinkServers(spec: TaskSpec, moved: readonly (readonly [from: string, to: string])[]): TaskSpec {
  const servers = Object.fromEntries(moved.map(([from, to]) => [from, urlOrigin(to)]))
  return mapParts(spec, (part) => {
    const isStep = !('load' in part)
    const url = String(objectFields(part['request'])['url'])
    return isStep && (followedValue(url) ?? runServerOf(url)) !== null ? { ...part, servers } : part
  }) as unknown as TaskSpec
}
