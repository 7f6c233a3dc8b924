import { isRecord } from '../records.ts'
import { filledUrl } from '../task/request/filled-url.ts'
import { runServerOf } from '../task/request/run-server.ts'
import { hostPart } from '../task/request/url-host.ts'
import { withoutFirstScenario } from '../task/schema/parts/scenario-schema.ts'
import { objectFields, mapBases, mapUrls, requestUrls, type Fields } from './task-urls.ts'
import { usedVariables } from './variables.ts'

/** Variables that name a server, as in `{{vars.base}}/orders`. They are replaced before the run. */

export function hasHostVariable(url: unknown): url is string {
  return typeof url === 'string' && hostPart(url).includes('{{')
}

export function hasHostVariables(task: Fields): boolean {
  let found = false
  mapUrls(task, (url) => {
    found ||= hasHostVariable(url)
    return url
  })
  return found
}

/** Whether the task uses `{{env.TARGET}}` as a server. */
export function namesTarget(task: Fields): boolean {
  const urls = [...requestUrls(task), ...requestUrls({ ...task, scenarios: undefined })]
  return urls.some((url) => /\{\{\s*(?:env|vars)\.TARGET\s*\}\}/.test(hostPart(url)))
}

/**
 * Replaces the variables in hosts by their values. Those without a value stay, and are reported when the task is checked.
 * @param given values that take precedence over those of the task.
 */
export function fillHosts(task: Fields, given: { env?: Fields; vars?: Fields } = {}): Fields {
  if (!hasHostVariables(task)) return task
  const { scenarios, ...shared } = withoutFirstScenario(task) as Fields
  const fill = (part: Fields): Fields => {
    const vars = { ...objectFields(task['vars']), ...objectFields(part['vars']), ...given.vars }
    const env = { ...objectFields(task['env']), ...given.env }
    return mapBases(
      mapUrls(part, (url) => filledUrl(url, { env, vars })),
      (url) => filledUrl(`${url}/`, { env, vars }).slice(0, -1),
    )
  }
  if (!isRecord(scenarios)) return fill(task)
  // Scenarios can share their requests, and still send them to different servers.
  const isDivided = Object.values(scenarios).some((one) => objectFields(one)['vars'] !== undefined)
  const filled = Object.entries(scenarios).map(([name, one]) => [
    name,
    isRecord(one) ? fill(isDivided ? withSharedRequests(shared, one) : one) : one,
  ])
  const rest = Object.entries(shared).filter(([name]) => !isDivided || !REQUESTS.includes(name))
  return { ...fill(Object.fromEntries(rest)), scenarios: Object.fromEntries(filled) as Fields }
}

/** Whether the server of a URL has one of these variables. A port alone does not place a host that the run finds. */
export function readsInHost(url: string, values: Fields): boolean {
  const host = hostPart(url).replace(/:\{\{[^{}]*\}\}$/, '')
  return usedVariables({ url: runServerOf(host) === null ? hostPart(url) : host }).some((name) =>
    Object.hasOwn(values, name),
  )
}

/** The URLs of a task whose hosts follow from these values alone. */
export function urlsSetBy(task: Fields, values: Fields): string[] {
  const urls: string[] = []
  mapUrls(task, (url) => {
    const filled = filledUrl(url, { env: values, vars: values })
    if (filled !== url && !hasHostVariable(filled)) urls.push(filled)
    return url
  })
  return urls
}

const REQUESTS = ['request', 'steps', 'stepOrder', 'flow']

/** Gives a scenario without requests those of its task. */
export function withSharedRequests(task: Fields, scenario: Fields): Fields {
  if ((scenario['request'] ?? scenario['steps']) !== undefined) return scenario
  const names = (scenario['stepOrder'] ?? scenario['flow']) === undefined ? REQUESTS : ['request', 'steps']
  return { ...Object.fromEntries(Object.entries(task).filter(([name]) => names.includes(name))), ...scenario }
}
