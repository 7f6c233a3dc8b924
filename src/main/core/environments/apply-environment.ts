import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/environments.ts'
import { isRecord } from '../../../shared/records.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { valuesOf, type ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { monitorsIn } from '../../../shared/environments/environment-monitors.ts'
import { fillHosts, hasHostVariables, namesTarget, urlsSetBy } from '../../../shared/environments/host-variables.ts'
import { movedModules, readsTarget, scriptPlaces } from '../../../shared/environments/script-servers.ts'
import {
  isSamePlace,
  listedMoves,
  mainPlaces,
  movedTask,
  movedUrl,
  placeOf,
  type Moves,
  type Place,
} from '../../../shared/environments/servers.ts'
import { mapParts, mapStrings, type Fields } from '../../../shared/environments/task-urls.ts'
import {
  requireValue,
  scriptVariables,
  undefinedVariables,
  withVariables,
} from '../../../shared/environments/variables.ts'

/**
 * Returns a saved task as it is executed, or the same object if there is nothing to replace. Throws AppError `bad-input`
 * if a value is missing, or if it is not clear which server to replace.
 */
export function applyEnvironment(spec: TaskSpec, environment: ResolvedEnvironment | null): TaskSpec {
  const written = { ...spec }
  if (environment !== null && Object.keys(environment).some((field) => field !== 'name')) {
    const monitors = monitorsIn(written, environment)?.monitors
    const filled = valid(
      fillHosts(withVariables({ ...written, ...(monitors && { monitors }) }, environment)),
      environment,
    )
    return withServers(filled, environment, written)
  }
  if (hasHostVariables(written)) return valid(fillHosts(written), environment)
  if (undefinedVariables(written).length > 0) valid(written, environment)
  return spec
}

/**
 * Replaces the servers of a valid task. A script also gets the variables.
 * @param written the task with the variables in its hosts. Servers that the environment has set through them stay.
 */
export function withServers(spec: TaskSpec, environment: ResolvedEnvironment, written: Fields): TaskSpec {
  if (spec.script !== undefined) return valid(movedScript(spec, spec.script, environment), environment)
  const placed = urlsSetBy(written, valuesOf(environment)).map(placeOf)
  const isOpen = (place: Place): boolean => !placed.some((one) => isSamePlace(one, place))
  const all = movesOf(environment, namesTarget(written) ? [] : mainPlaces({ ...spec }).filter(isOpen))
  const moves: Moves = (place) => (isOpen(place) ? all(place) : undefined)
  return valid(movedContent(movedTask({ ...spec }, moves), moves), environment)
}

function valid(task: Fields, environment: ResolvedEnvironment | null): TaskSpec {
  const parsed = parseTaskSpec(task)
  if (parsed.ok) return parsed.value
  const message =
    environment === null ? msg('environment.needed') : msg('environment.taskInvalid', { name: environment.name })
  throw new AppError('bad-input', message, { problems: parsed.problems })
}

/** Listed servers take precedence over the target. @param candidates the servers that could be the main one. */
function movesOf({ name, target, servers = {} }: ResolvedEnvironment, candidates: readonly Place[]): Moves {
  const ofList = listedMoves(servers)
  const [main, ...others] = candidates.length === 1 ? candidates : candidates.filter((one) => ofList(one) === undefined)
  if (target === undefined || main === undefined) return ofList
  const to = new URL(target)
  if (others.length === 0) return (place) => ofList(place) ?? { from: main, to }
  const hosts = [main, ...others].map(({ host }) => host).join(', ')
  throw new AppError('bad-input', msg('environment.mainUnclear', { name, hosts }), {
    hint: msg('environment.listServers'),
  })
}

const ADDRESS = /https?:\/\/[\w.-]+(?::\d+)?/gi
const ENCODED_ADDRESS = /https?%3A%2F%2F[\w.-]+(?:%3A\d+)?/gi

/** Recorded requests often repeat their server in a query or body, such as the page to return to after a login. */
function movedContent(task: Fields, moves: Moves): Fields {
  const encoded = (written: string): string => {
    const address = decodeURIComponent(written)
    const moved = movedUrl(address, moves)
    return moved === address ? written : encodeURIComponent(moved)
  }
  const inText = (text: string): string =>
    text.replace(ADDRESS, (address) => movedUrl(address, moves)).replace(ENCODED_ADDRESS, encoded)
  return mapParts(task, (part) => {
    const { request } = part
    if (!isRecord(request)) return part
    const content = Object.entries(request).filter(([name]) => ['body', 'form', 'multipart'].includes(name))
    const url = String(request['url']).replace(/\?.*/, inText)
    return { ...part, request: { ...request, ...mapStrings(Object.fromEntries(content), inText), url } }
  })
}

function movedScript(spec: TaskSpec, script: ScriptSpec, environment: ResolvedEnvironment): Fields {
  for (const name of environment.secrets ?? []) if (mentions(script, name)) requireValue(environment, name)
  const values = valuesOf(environment)
  const own = Object.fromEntries(Object.entries(script.env ?? {}).filter(([name]) => !Object.hasOwn(values, name)))
  const needsMove = environment.target !== undefined && !readsTarget(script)
  const places = needsMove ? scriptPlaces(script, own) : []
  const readsAddress = Object.entries(values).some(([name, value]) => value.includes('://') && mentions(script, name))
  if (needsMove && places.length === 0 && !readsAddress)
    throw new AppError('bad-input', msg('environment.noServer', { name: environment.name }), {
      hint: msg('environment.useTarget'),
    })
  const moves = movesOf(environment, places)
  const moved = <T>(env: T): T =>
    mapStrings(env, (value, name) => (Object.hasOwn(values, name) ? values[name]! : movedUrl(value, moves)))
  const withScenarios = mapParts(spec, (part) => {
    const { script: ofPart } = part
    return isRecord(ofPart) && isRecord(ofPart['env'])
      ? { ...part, script: { ...ofPart, env: moved(ofPart['env']) } }
      : part
  })
  const env = { ...moved(own), ...scriptVariables(environment) }
  return { ...withScenarios, script: { ...script, modules: movedModules(script, moves), env } }
}
