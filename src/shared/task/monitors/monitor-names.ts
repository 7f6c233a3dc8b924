import { hostPart } from '../request/url-host.ts'

export const MONITOR_NAME = /^[\p{L}\p{N}_.:-]{1,100}$/u
export const SERIES_NAME = /^(?! )[^\p{C}"'\\{}<>=]{1,100}(?<! )$/u

/** Host and port. A variable gives its name, because its value may be secret and differs between environments. */
export function defaultMonitorName(url: string): string {
  const host = hostPart(url).replace(/^.*:\/\/|(?<=\{\{)[^.{}]*\./g, '')
  return host.replace(/[^\p{L}\p{N}_.:-]/gu, '').slice(0, 90) || 'monitor'
}

/** Gives each monitor without a name its default name, with a number if that is taken. */
export function withNames<T extends { name?: string | undefined; url: string }>(
  monitors: readonly T[],
): (T & { name: string })[] {
  const taken = new Set(monitors.map(({ name }) => name))
  return monitors.map(({ name, ...fields }) => {
    const base = defaultMonitorName(fields.url)
    let free = base
    for (let number = 2; taken.has(free); number++) free = `${base}-${number}`
    taken.add(name ?? free)
    return { name: name ?? free, ...fields } as T & { name: string }
  })
}

/** Adds monitors to others. They replace those with the same name. */
export function mergedMonitors<T extends { name: string }>(own: readonly T[], added: readonly T[]): T[] {
  return [...own.filter(({ name }) => !added.some((one) => one.name === name)), ...added]
}
