import { withCodeServers, withStepServers } from './code-environment.ts'
import { valuesOf, type ResolvedEnvironment } from './environment.ts'
import { fillHosts, hasHostVariables, namesTarget, readsInHost, urlsSetBy } from './host-variables.ts'
import { movedModules, readsTarget, scriptPlaces } from './script-servers.ts'
import {
  isSamePlace,
  listedMoves,
  mainPlaces,
  movedTask,
  movedUrl,
  serverPlace,
  valueServers,
  type Moves,
  type Place,
} from './servers.ts'
import { requestUrls, type Fields } from './task-urls.ts'
import { scriptVariables } from './variables.ts'
import { AppError, inputError, problem } from '../errors.ts'
import { msg } from '../messages/en/project.ts'
import type { Text } from '../messages/message.ts'
import { isRecord, mapStrings } from '../records.ts'
import { protocolOf } from '../task/protocol.ts'
import { parseTaskSpec } from '../task/schema/task-schema.ts'
import { mentions, type ScriptSpec } from '../task/script.ts'
import type { TaskSpec } from '../task/task.ts'
import { mapParts } from '../task/parts.ts'

/** Gives a task the servers of its environment. All functions throw AppError `bad-input`. */

/** The environment of one run. That of `--target` has an empty name. */
export interface RunEnvironment extends ResolvedEnvironment {
  /** `target` comes from the flag, so it also replaces a server that a variable of the environment has set. */
  hasTargetFlag?: boolean
}

/** Replaces the variables in the hosts of a task that has their values. */
export function withHosts(spec: TaskSpec, environment: RunEnvironment | null): TaskSpec {
  return hasHostVariables({ ...spec }) ? valid(fillHosts({ ...spec }), environment) : spec
}

/**
 * Replaces the servers of a task. A script also gets the variables.
 * @param written the task with the variables in its hosts. Servers that the environment has set through them stay.
 */
export function withServers(spec: TaskSpec, environment: RunEnvironment, written: Fields): TaskSpec {
  if (spec.script !== undefined) return valid(movedScript(spec, spec.script, environment), environment)
  if ((environment.target ?? environment.servers) === undefined) return spec
  requireWrittenServer(spec, environment, written)
  const placed = overridesVariables(environment, written)
    ? []
    : urlsSetBy(written, valuesOf(environment)).map(serverPlace)
  const isOpen = (place: Place): boolean => !placed.some((one) => isSamePlace(one, place))
  const all = movesOf(environment, namesTarget(written) ? [] : mainPlaces({ ...spec }).filter(isOpen))
  const moves: Moves = (place) => (isOpen(place) ? all(place) : undefined)
  for (const url of requestUrls({ ...spec })) refusePath(url, moves, environment)
  const listed = Object.keys(environment.servers ?? {})
  const moved = valid(movedContent(movedTask(withStepServers(spec, moves, listed), moves), moves), environment)
  return withCodeServers(moved, spec, moves, listed)
}

function overridesVariables({ hasTargetFlag }: RunEnvironment, written: Fields): boolean {
  return hasTargetFlag === true && !namesTarget(written)
}

/** Otherwise all of the load would go to other servers than the user has asked for. */
function requireWrittenServer(spec: TaskSpec, environment: RunEnvironment, written: Fields): void {
  const servers = valueServers({ ...spec }).join(', ')
  if (servers === '' || environment.target === undefined || mainPlaces({ ...spec }).length > 0) return
  const isSet =
    !overridesVariables(environment, written) &&
    requestUrls(written).some((url) => readsInHost(url, valuesOf(environment)))
  if (isSet || Object.keys(environment.servers ?? {}).length > 0) return
  throw new AppError('bad-input', msg('environment.onlyValues', { source: environmentLabel(environment), servers }), {
    hint: msg('environment.listValues'),
  })
}

/** How messages call an environment. */
export function environmentLabel({ name }: Pick<RunEnvironment, 'name'>): Text {
  return name === '' ? '--target' : msg('environment.named', { name })
}

function valid(task: Fields, environment: RunEnvironment | null): TaskSpec {
  const parsed = parseTaskSpec(task)
  if (parsed.ok) return parsed.value
  const message =
    environment === null
      ? msg('environment.needed')
      : msg('environment.taskInvalid', { source: environmentLabel(environment) })
  throw new AppError('bad-input', message, { problems: parsed.problems })
}

/** Listed servers take precedence over the target. @param candidates the servers that could be the main one. */
function movesOf({ name, target, servers = {} }: RunEnvironment, candidates: readonly Place[]): Moves {
  const ofList = listedMoves(servers)
  const [main, ...others] = candidates.length === 1 ? candidates : candidates.filter((one) => ofList(one) === undefined)
  if (target === undefined || main === undefined) return ofList
  const to = new URL(target)
  if (others.length === 0) return (place) => ofList(place) ?? { from: main, to }
  const hosts = [main, ...others].map(({ host }) => host).join(', ')
  throw new AppError('bad-input', msg('environment.mainUnclear', { source: environmentLabel({ name }), hosts }), {
    hint: msg('environment.listServers'),
  })
}

/** The path of a gRPC call is its method, and TCP has none. */
function refusePath(url: string, moves: Moves, { hasTargetFlag }: RunEnvironment): void {
  const move = moves(serverPlace(url))
  if (move === undefined || !isSamePlace(move.from, serverPlace(url)) || !['grpc', 'tcp'].includes(protocolOf(url)))
    return
  const path = move.to.pathname
  if (path.length > 1)
    throw inputError([problem(hasTargetFlag ? '--target' : 'target', msg('environment.noPath', { url, path }))])
}

const ADDRESS = /https?:\/\/[\w.-]+(?::\d+)?/gi
const ENCODED_ADDRESS = /https?%3A%2F%2F[\w.-]+(?:%3A\d+)?/gi
const OF_REDIRECT = /^\s*header\s+location\s/i

/**
 * Recorded requests often repeat their server in a query or body, such as the page to return to after a login. A check
 * of a redirect names it too.
 */
function movedContent(task: Fields, moves: Moves): Fields {
  const encoded = (written: string): string => {
    const address = decodeURIComponent(written)
    const moved = movedUrl(address, moves)
    return moved === address ? written : encodeURIComponent(moved)
  }
  const inText = (text: string): string =>
    text.replace(ADDRESS, (address) => movedUrl(address, moves)).replace(ENCODED_ADDRESS, encoded)
  const inCheck = (check: string): string => (OF_REDIRECT.test(check) ? inText(check) : check)
  return mapParts(task, (given) => {
    const part = 'checks' in given ? { ...given, checks: mapStrings(given['checks'], inCheck) } : given
    const { request } = part
    if (!isRecord(request)) return part
    const content = Object.entries(request).filter(([name]) => ['body', 'form', 'multipart'].includes(name))
    const url = String(request['url']).replace(/\?.*/, inText)
    return { ...part, request: { ...request, ...mapStrings(Object.fromEntries(content), inText), url } }
  })
}

function movedScript(spec: TaskSpec, script: ScriptSpec, environment: RunEnvironment): Fields {
  const values = valuesOf(environment)
  const own = Object.fromEntries(Object.entries(script.env ?? {}).filter(([name]) => !Object.hasOwn(values, name)))
  const needsMove = environment.target !== undefined && !readsTarget(script)
  const addresses = Object.entries(values).filter(
    ([name, value]) => name !== 'TARGET' && value.includes('://') && mentions(script, name),
  )
  const overridden = needsMove && environment.hasTargetFlag === true ? Object.fromEntries(addresses) : {}
  const ofOverridden = scriptPlaces({ ...script, modules: {} }, overridden)
  const places = ofOverridden.length > 0 || !needsMove ? ofOverridden : scriptPlaces(script, own)
  if (needsMove && places.length === 0 && addresses.length === 0)
    throw new AppError('bad-input', msg('environment.noServer', { source: environmentLabel(environment) }), {
      hint: msg('environment.useTarget'),
    })
  const moves = movesOf(environment, places)
  const moved = <T>(texts: T): T => mapStrings(texts, (value) => movedUrl(value, moves))
  const given = { ...scriptVariables(environment), ...moved(overridden) }
  const withScenarios = mapParts(spec, (part) => {
    const { script: ofPart } = part
    if (!isRecord(ofPart) || !isRecord(ofPart['env'])) return part
    const env = mapStrings(ofPart['env'], (value, name) => (Object.hasOwn(given, name) ? given[name]! : moved(value)))
    return { ...part, script: { ...ofPart, env } }
  })
  const [modules, options] = [movedModules(script, moves), moved(script.options)]
  return { ...withScenarios, script: { ...script, modules, options, env: { ...moved(own), ...given } } }
}
