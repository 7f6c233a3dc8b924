import { isRecord, ofEach } from '../records.ts'
import type { MonitorSpec } from '../task/monitor.ts'
import { monitorUrl, type MonitorValues } from '../task/monitors/filled-monitors.ts'
import { mergedMonitors } from '../task/monitors/monitor-names.ts'
import { hostPart } from '../task/request/url-host.ts'
import { monitorList } from '../task/schema/parts/monitor-schema.ts'
import { mentions, type ScriptSpec } from '../task/script.ts'
import { valuesOf, type ResolvedEnvironment } from './environment.ts'
import { fillHosts } from './host-variables.ts'
import { scriptPlaces } from './script-servers.ts'
import { ADDRESS, isSamePlace, listedMoves, mainPlaces, movedUrl, serverPlace, type Place } from './servers.ts'
import { objectFields, mapUrls, requestUrls, type Fields } from './task-urls.ts'
import { usedVariables } from './variables.ts'

/**
 * The monitors of a task in an environment. If the load goes to another system, monitors that cannot follow it are left
 * out: a test of staging must not show the metrics of production. Null if there are none, or they are not valid.
 * @param task as it is written, before the environment is applied.
 */
export function monitorsIn(
  task: Fields,
  environment: ResolvedEnvironment,
): { monitors: MonitorSpec[]; leftOut: string[] } | null {
  if ((task['monitors'] ?? environment.monitors) === undefined) return null
  const own = monitorList.safeParse(task['monitors'] ?? []).data
  if (own === undefined) return null
  const place = placing(task, environment)
  const monitors = mergedMonitors(
    own.flatMap((one) => place(one) ?? []),
    environment.monitors ?? [],
  )
  const leftOut = own.map(({ name }) => name).filter((name) => !monitors.some((one) => one.name === name))
  return { monitors, leftOut }
}

/** Returns a function that gives a monitor its address in the environment, or null if it has none. */
function placing(task: Fields, environment: ResolvedEnvironment): (monitor: MonitorSpec) => MonitorSpec | null {
  const { target, servers = {}, secrets = [] } = environment
  const values = valuesOf(environment)
  const { own, main, byVariables } = isRecord(task['script'])
    ? ofScript(task['script'], values)
    : ofRequests(task, values)
  const listed = listedMoves(servers)
  const [from, ...others] = main.filter((one) => listed(one) === undefined)
  const toTarget = target !== undefined && from && others.length === 0 ? { from, to: new URL(target) } : undefined
  const wanted = [...own.flatMap((one) => listed(one)?.to.href ?? []), ...(target === undefined ? [] : [target])]
  const added = [...wanted.map(serverPlace), ...byVariables].filter((one) => !own.some((old) => isSamePlace(old, one)))
  const ofTask: MonitorValues = { vars: ofEach(objectFields(task['vars']), String) }
  return (monitor) => {
    const { labels, series } = monitor
    const used = usedVariables({ url: monitor.url, labels, series })
    // A secret in the query is a login, and does not choose the system.
    const chooses = (name: string): boolean =>
      secrets.includes(name) ? hostPart(monitor.url).includes(name) : Object.hasOwn(values, name)
    if (used.some(chooses)) return monitor
    const written = monitorUrl(monitor.url, ofTask)
    const url = movedUrl(written, (place) => listed(place) ?? toTarget)
    if (url !== written) return { ...monitor, url }
    // On a host that has both systems, only the port tells them apart.
    const isOnNewServer = added.some((one) =>
      own.some(({ host }) => host === one.host)
        ? isSamePlace(one, serverPlace(url))
        : one.host === serverPlace(url).host,
    )
    return added.length === 0 || isOnNewServer ? monitor : null
  }
}

interface Servers {
  /** Where the load goes without the environment. */
  own: Place[]
  /** Those that could be the main server. */
  main: Place[]
  /** Where the variables of the environment send it. */
  byVariables: Place[]
}

function ofRequests(task: Fields, values: Record<string, string>): Servers {
  const filled = (given: Fields): Fields => mapUrls(fillHosts(task, { env: given, vars: given }), withScheme)
  const own = filled({})
  return {
    own: requestUrls(own).map(serverPlace),
    main: mainPlaces(own),
    byVariables: requestUrls(filled(values)).map(serverPlace),
  }
}

function ofScript(written: Fields, values: Record<string, string>): Servers {
  const script = {
    modules: ofEach(objectFields(written['modules']), String),
    file: String(written['file']),
  } satisfies ScriptSpec
  const env = Object.entries(ofEach(objectFields(written['env']), String)).filter(
    ([name]) => !Object.hasOwn(values, name),
  )
  const own = scriptPlaces(script, Object.fromEntries(env))
  const addresses = Object.entries(values).filter(([name, value]) => ADDRESS.test(value) && mentions(script, name))
  return { own, main: own, byVariables: addresses.map(([, value]) => serverPlace(withScheme(value))) }
}

function withScheme(url: string): string {
  return monitorUrl(hostPart(url), {})
}
