import { isRecord } from '../records.ts'
import { mapParts } from '../task/parts.ts'

/** Finds and changes the URLs of a task, which need not be valid yet. */

export type Fields = Record<string, unknown>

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
