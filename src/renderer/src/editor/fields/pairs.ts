import { decodedIfValid } from '../../../../shared/if-valid.ts'
import { maskVariables } from '../../../../shared/task/masking.ts'

/** A name and a value in one row: a header, a form field, a variable or a parameter of the URL. */
export interface Pair {
  name: string
  value: string
}

/** Returns a row for each value. A name with several values gets several rows. */
export function pairsOf(values: Record<string, string | string[]> | undefined): Pair[] {
  return Object.entries(values ?? {}).flatMap(([name, all]) => [all].flat().map((value) => ({ name, value })))
}

/** Returns the parameters in the query of a URL. */
export function queryPairs(url: string): Pair[] {
  const { text, restore } = maskVariables(url)
  const query = /\?([^#]*)/.exec(text)?.[1] ?? ''
  if (query === '') return []
  return query.split('&').map((pair) => {
    const at = pair.indexOf('=')
    return at === -1
      ? { name: restore(decoded(pair)), value: '' }
      : { name: restore(decoded(pair.slice(0, at))), value: restore(decoded(pair.slice(at + 1))) }
  })
}

/** Replaces the query of a URL. Parameters that have not changed, and all other parts, stay as written. */
export function withQuery(url: string, pairs: readonly Pair[]): string {
  const { text, restore } = maskVariables(url)
  const [, base = '', query = '', fragment = ''] = /^([^?#]*)(?:\?([^#]*))?(#.*)?$/s.exec(text) ?? []
  const [before, written] = [queryPairs(url), query.split('&').map(restore)]
  const parameters = pairs
    .filter(({ name, value }) => name !== '' || value !== '')
    .map(
      ({ name, value }) =>
        written[before.findIndex((pair) => pair.name === name && pair.value === value)] ??
        `${encoded(name)}${value === '' ? '' : `=${encoded(value)}`}`,
    )
  return `${restore(base)}${parameters.length === 0 ? '' : `?${parameters.join('&')}`}${restore(fragment)}`
}

function decoded(text: string): string {
  return decodedIfValid(text.replaceAll('+', ' ')) ?? text
}

/** URL-encodes a text, except for variables. Braces stay too, so that an unfinished variable remains readable. */
function encoded(written: string): string {
  const { text, restore } = maskVariables(written)
  return restore(encodeURIComponent(text).replaceAll('%7B', '{').replaceAll('%7D', '}'))
}

/** Like `Object.fromEntries`, but a name that is used twice gets a number, so that the text of a task shows both. */
export function byName<T>(entries: readonly (readonly [string, T])[]): Record<string, T> {
  const all = new Map<string, T>()
  for (const [name, value] of entries) all.set(all.has(name) ? `${name} (${String(all.size + 1)})` : name, value)
  return Object.fromEntries(all)
}

/** The rows as an object under `key`, or nothing if all are empty. */
export function named(key: string, rows: readonly Pair[]): Record<string, Record<string, string>> {
  const filled = rows.filter(({ name, value }) => name.trim() !== '' || value !== '')
  return filled.length === 0 ? {} : { [key]: byName(filled.map(({ name, value }) => [name.trim(), value])) }
}
