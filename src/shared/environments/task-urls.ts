import { isRecord, ofEach } from '../records.ts'

/** Finds and changes the URLs of a task, which need not be valid yet. */

export type Fields = Record<string, unknown>

/**
 * Applies a change to a task, to each of its scenarios and to each step. Each of these can have a `request`.
 * `place` holds the names of the scenario and the step.
 */
export function mapParts(task: object, change: (part: Fields, place: string[]) => Fields, at: string[] = []): Fields {
  const part = change({ ...task }, at)
  const { steps, scenarios } = part
  const mapped = (one: unknown, name: unknown): unknown =>
    isRecord(one) ? mapParts(one, change, [...at, String(name)]) : one
  return {
    ...part,
    ...(Array.isArray(steps) && { steps: steps.map((step, i) => mapped(step, objectFields(step)['name'] ?? i + 1)) }),
    ...(isRecord(scenarios) && { scenarios: ofEach(scenarios, mapped) }),
  }
}

/** Returns the URLs of a task's requests. Steps for which `counts` returns false are left out. */
export function requestUrls(task: Fields, counts: (step: Fields) => boolean = () => true): string[] {
  const { request, steps, scenarios } = task
  if (isRecord(scenarios))
    return Object.values(scenarios).flatMap((one) => (isRecord(one) ? requestUrls(one, counts) : []))
  const requests = Array.isArray(steps)
    ? steps.map((step) => (isRecord(step) && counts(step) ? step['request'] : null))
    : [request]
  return requests.flatMap((one) => (isRecord(one) && typeof one['url'] === 'string' ? one['url'] : []))
}

/** Applies a change to the URLs of a task's requests, and to its OAuth 2.0 token URL. */
export function mapUrls(task: Fields, change: (url: string) => string): Fields {
  const changed = (part: Fields, name: string, field: string): Fields => {
    const holder = part[name]
    return isRecord(holder) && typeof holder[field] === 'string'
      ? { [name]: { ...holder, [field]: change(holder[field]) } }
      : {}
  }
  return mapParts(task, (part) => ({
    ...part,
    ...changed(part, 'request', 'url'),
    ...changed(part, 'auth', 'tokenUrl'),
  }))
}

/** Applies a change to the base and the server of each step from Postman, which must go wherever its URL goes. */
export function mapBases(task: Fields, change: (url: string) => string): Fields {
  return mapParts(task, (part) => {
    const { postman } = part
    if (!isRecord(postman)) return part
    const { base, server } = postman
    return {
      ...part,
      postman: {
        ...postman,
        ...(isRecord(base) && typeof base['url'] === 'string' && { base: { ...base, url: change(base['url']) } }),
        ...(typeof server === 'string' && { server: change(server) }),
      },
    }
  })
}

export function objectFields(value: unknown): Fields {
  return isRecord(value) ? value : {}
}
