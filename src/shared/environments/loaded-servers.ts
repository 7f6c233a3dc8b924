import { reachedByCode } from './code-environment.ts'
import { valuesOf } from './environment.ts'
import { fillHosts, readsInHost } from './host-variables.ts'
import { scriptUrls } from './script-servers.ts'
import { ADDRESS, hostAndPort, urlOrigin, valueServers } from './servers.ts'
import { mapUrls, requestUrls } from './task-urls.ts'
import { usedVariables } from './variables.ts'
import { changingResult, inputError, problem, type Problem } from '../errors.ts'
import { msg } from '../messages/en/start.ts'
import { runServerOf } from '../task/request/run-server.ts'
import { endpointOf } from '../task/request/url-host.ts'
import { routeTo } from '../task/running/route.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { hasCode } from '../task/code.ts'
import { mentionsOf } from '../task/code/code-mentions.ts'
import { mentions } from '../task/script.ts'
import type { TaskSpec } from '../task/task.ts'
import type { PreparedTask } from '../task/running/prepared-task.ts'
import { environmentLabel, type RunEnvironment } from './apply-environment.ts'
import { MAX_SERVERS } from './reached-servers.ts'

/** A task at each step of its way into an environment. */
export interface Placing {
  /** With the values of the environment, and still with the variables in its hosts. */
  written: TaskSpec
  /** With its hosts filled in. */
  filled: TaskSpec
  /** As it is executed. */
  spec: TaskSpec
  /** The variables whose values its import has inserted. */
  imported: readonly string[]
}

/**
 * Finds the servers that get requests, and warns if the environment does not decide on all of them. Throws AppError
 * `bad-input` if none of the load would go to its servers.
 */
export function loadedServers(
  placing: Placing,
  environment: RunEnvironment | null,
): Pick<PreparedTask, 'servers' | 'codeServers' | 'environmentHosts' | 'warnings'> {
  const { spec } = placing
  const workloads = workloadsIn(spec).map((one) => one.spec)
  const servers = [...new Set(workloads.flatMap(routedServers))].slice(0, MAX_SERVERS)
  const ofSteps = urlsOf(spec).map(urlOrigin)
  const ofCode = [...new Set(workloads.flatMap(reachedByCode))].filter((origin) => !ofSteps.includes(origin))
  const found = { servers, ...(ofCode.length > 0 && { codeServers: ofCode.slice(0, MAX_SERVERS) }) }
  if (environment === null) return { ...found, warnings: [] }
  const hosts = hostsOf(environment, placing)
  const source = environmentLabel(environment)
  if (!hasEffect(environment, placing, hosts, ofCode)) {
    const unchanged = msg('start.noChange', { source })
    // An environment without an address says nothing about where the load goes.
    if (hosts.length === 0) return { ...found, warnings: [problem('', unchanged)] }
    throw inputError([problem('', unchanged, msg('start.nameServer'))])
  }
  const isScript = spec.script !== undefined
  const staying = isScript ? [] : [...otherServers(spec, environment, hosts), ...ofValues(spec, environment, hosts)]
  if (!hasCode(spec) && valueServers({ ...spec }).length === 0) return { ...found, warnings: staying }
  // Only the run shows where a script, code or a value leads, and its result then has the serious warning.
  const others = [...new Set(isScript ? ofSteps : ofCode)].filter((url) => !hosts.includes(hostAndPort(url)))
  const named = problem('', msg('start.serversNamed', { servers: others.slice(0, MAX_SERVERS).join(', '), source }))
  const isExpected = environment.target === undefined && (isScript || hosts.length === 0)
  const fixed = isScript ? [] : ofSteps.filter((url) => runServerOf(url) === null)
  const known = [...new Set([...hosts, ...fixed.map(hostAndPort)])]
  return {
    ...found,
    ...(hosts.length > 0 && { environmentHosts: known }),
    warnings: [...staying, ...(isExpected || others.length === 0 ? [] : [named])],
  }
}

/** If `connectTo` or `resolve` sends the connections elsewhere, that address follows the server's name. */
function routedServers(spec: TaskSpec): string[] {
  return [...new Set(urlsOf(spec).map(urlOrigin))].map((origin) => {
    const url = URL.parse(origin)
    if (url === null) return origin
    const { host, port } = endpointOf(url)
    const route = routeTo(spec.transport, host, port)
    const to = `${route.addresses?.join(' ') ?? route.host}:${route.port}`
    return to === `${host}:${port}` ? origin : `${origin} (${to})`
  })
}

function urlsOf(spec: TaskSpec): string[] {
  return spec.script === undefined ? requestUrls({ ...spec }) : scriptUrls(spec.script)
}

/** The hosts and ports that an environment names, or that it has put into the task. */
function hostsOf(environment: RunEnvironment, { written, filled, spec }: Placing): string[] {
  const values = valuesOf(environment)
  const addresses = Object.entries(values).flatMap(([name, value]) =>
    (environment.secrets?.includes(name) ? /^(?:http|ws)s?:\/\// : ADDRESS).test(value) ? value : [],
  )
  const byVariables = requestUrls(fillHosts(mapUrls({ ...written }, (url) => (readsInHost(url, values) ? url : ''))))
  const before = new Set(urlsOf(filled).map(hostAndPort))
  const named = [...addresses, ...Object.values(environment.servers ?? {}), ...byVariables.filter(Boolean)].map(
    hostAndPort,
  )
  const moved = urlsOf(spec)
    .map(hostAndPort)
    .filter((host) => !before.has(host))
  return [...new Set([...named, ...moved])]
}

/** An environment that names the server which the task has anyway describes the run correctly, so that counts. */
function hasEffect(
  environment: RunEnvironment,
  { written, spec, imported }: Placing,
  hosts: readonly string[],
  ofCode: readonly string[],
): boolean {
  const { script } = written
  const { names, readsAnyVariable } = mentionsOf(written)
  const used = [...usedVariables(written), ...imported]
  // A script can also compute the names of its variables.
  const isRead = (name: string): boolean =>
    used.includes(name) ||
    names.has(name) ||
    readsAnyVariable ||
    (script !== undefined && (mentions(script, name) || mentions(script, /__ENV\s*\[[^'"]/)))
  return (
    Object.keys(valuesOf(environment)).some(isRead) ||
    [...urlsOf(spec), ...ofCode].some((url) => hosts.includes(hostAndPort(url))) ||
    (valueServers({ ...spec }).length > 0 && Object.keys(environment.servers ?? {}).length > 0) ||
    (environment.monitors ?? []).length > 0
  )
}

/** Logins often stay on their own server, and an environment may only have variables. Both are worth no more than a note. */
function otherServers(spec: TaskSpec, environment: RunEnvironment, hosts: readonly string[]): Problem[] {
  const isOther = (url: string): boolean => runServerOf(url) === null && !hosts.includes(hostAndPort(url))
  const urls: string[] = []
  mapUrls({ ...spec }, (url) => {
    if (isOther(url)) urls.push(url)
    return url
  })
  if (urls.length === 0) return []
  const servers = [...new Set(urls.map(urlOrigin))].slice(0, MAX_SERVERS).join(', ')
  const found = problem('', msg('start.serversStay', { servers, source: environmentLabel(environment) }))
  // The result cannot tell whether a value has led the iterations to the server of a login.
  const isLoaded =
    requestUrls({ ...spec }, ({ once }) => once === undefined).some(isOther) || valueServers({ ...spec }).length > 0
  return [isLoaded && hosts.length > 0 ? changingResult(found) : found]
}

/** Says what an environment does to the servers that come from values. */
function ofValues(spec: TaskSpec, environment: RunEnvironment, hosts: readonly string[]): Problem[] {
  const steps = workloadsIn(spec).flatMap((one) => one.spec.steps ?? [])
  const pairs = steps.flatMap(({ request, servers = {} }) =>
    runServerOf(request.url) === null ? [] : Object.entries(servers),
  )
  const changed = pairs.map((pair) => pair.map(hostAndPort)).filter(([from, to]) => from !== to)
  const moves = [...new Set(changed.map((pair) => pair.join(' → ')))]
  const all = valueServers({ ...spec })
  const source = environmentLabel(environment)
  if (moves.length > 0) {
    const values = { servers: all.join(', '), source, moves: moves.slice(0, MAX_SERVERS).join(', ') }
    return [problem('', msg('start.valuesMove', values))]
  }
  const servers = all.filter((server) => !hosts.includes(hostAndPort(server))).join(', ')
  return servers === '' || hosts.length === 0 ? [] : [problem('', msg('start.valuesStay', { servers, source }))]
}
