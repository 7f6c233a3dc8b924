import { accounted } from '../common/accounting.ts'
import { jsonExtraction, onlyGroup } from '../common/extractions.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import { cssSelector, isValidExtraction, xpathSelector } from '../common/selectors.ts'
import { splitName } from './expressions.ts'

/** Values that a request takes from its response (`capture`). */
export interface Captured {
  /** The variable as the script uses it: `user.id` for a captured `user`. */
  name: string
  /** The extraction in the syntax of task steps; null if Stampede has no equivalent. */
  expression: string | null
  isText: boolean
  /** The value is JSON text. */
  isJson?: true
  /** The scenario ends if there is no such value. */
  isStrict: boolean
}

/**
 * @param used the names that the script uses. Others are only extracted if the scenario ends without them.
 * @param isStrict the script's default for `strict`.
 */
export function capturedBy(request: Foreign, used: ReadonlySet<string>, isStrict: boolean): Captured[] {
  return capturesIn(request).flatMap((capture) => {
    const as = text(capture['as']) ?? ''
    const isNeeded = (capture['strict'] ?? isStrict) !== false
    const names = [...used]
      .filter((name) => name === as || (name.startsWith(as) && splitName(name).base === as))
      .map((name) => (name.includes(EACH) ? `${name.split(EACH)[0]}${EACH}` : name))
    if (names.length === 0 && !isNeeded) accounted(capture)
    // With this suffix, null counts as a value.
    const suffix = names.length === 0 && capture['json'] !== undefined ? ' as json' : ''
    return [...new Set(names.length === 0 && isNeeded && as !== '' ? [as] : names)].map((name) => {
      const expression = expressionOf(capture, name.slice(as.length))?.concat(suffix) ?? null
      return {
        name: name.includes(EACH) ? asList(name) : name,
        expression: expression !== null && isValidExtraction(expression) ? expression : null,
        isText: capture['json'] === undefined,
        isStrict: isNeeded,
      }
    })
  })
}

/** All values of a request, for a processor. Those from JSON are extracted as JSON, so that they keep their type. */
export function capturedWhole(request: Foreign, isStrict: boolean): Captured[] {
  return capturesIn(request).map((capture) => {
    const isText = capture['json'] === undefined
    const expression = expressionOf(capture, '')?.concat(isText ? '' : ' as json') ?? ''
    const name = text(capture['as']) ?? ''
    const isSound = name !== '' && !expression.includes('{{') && isValidExtraction(expression)
    return {
      name,
      expression: isSound ? expression : null,
      isText,
      isStrict: (capture['strict'] ?? isStrict) !== false,
    }
  })
}

/** Whether a scenario ends if a value cannot be captured. */
export function isStrictIn(config: Foreign): boolean {
  const defaults = [record(record(config['http'])['defaults']), record(config['defaults'])]
  return !defaults.some((one) => one['strictCapture'] === false)
}

/** Marks the current element of a loop in a name: `items[*].id`. */
export const EACH = '[*]'
/** A JSON path that can match several values. */
export const SEVERAL = /\[\*\]|\.\.|\.\*|\[\?|\[[\d -]*[:,]/

/** The name for the list of all values that a loop goes through. */
export function asList(name: string): string {
  return `${name} list`
}

/** The name for the current element of a loop. */
export function asElement(list: string): string {
  return `${list} item`
}

/** The name for the JSON form of a captured value. It has a space, so no name in a script can be the same. */
export function asJson(name: string): string {
  return `${name} json`
}

/**
 * Also extracts values as JSON, so that they keep their type in a JSON body: the string "123" stays a string.
 * @param typed the names of the values that need this.
 */
export function withJsonValues(captured: readonly Captured[], typed: ReadonlySet<string>): Captured[] {
  return captured.flatMap((one) =>
    one.isText || !typed.has(one.name)
      ? [one]
      : [one, { ...one, name: asJson(one.name), expression: `${one.expression} as json`, isJson: true }],
  )
}

export function capturesIn(request: Foreign): Foreign[] {
  return [request['capture'] ?? []].flat().map(record)
}

/** The JSON path of a value that a request captures; null if it comes from elsewhere. */
export function capturedPath(request: Foreign, name: string): string | null {
  const capture = capturesIn(request).find((one) => one['as'] === name)
  const path = text(capture?.['json'])
  return path === undefined ? null : plainPath(path)
}

/** @param inside the path to a part of the captured value. */
function expressionOf(capture: Foreign, inside: string): string | null {
  const json = text(capture['json'])
  if (json !== undefined) {
    const path = `${plainPath(json)}${plainPath(inside)}`
    if (inside.includes(EACH)) return jsonExtraction(path, ' all or "[]"')
    // If several values match, Artillery takes a random one.
    return jsonExtraction(path, SEVERAL.test(path) ? ' random' : '')
  }
  if (inside !== '') return null
  const regexp = text(capture['regexp'])
  if (regexp !== undefined) {
    const flags = (text(capture['flags']) ?? '').replace(/[^ims]/g, '')
    const group = capture['group']
    const number = /^\d+$/.test(text(group) ?? '') ? Number(group) : (text(group) ?? 0)
    return `body ${JSON.stringify(`${flags === '' ? '' : `(?${flags})`}${onlyGroup(regexp, number)}`)}`
  }
  const header = text(capture['header'])
  if (header !== undefined) return `header ${header.toLowerCase()}`
  const selector = text(capture['selector'])
  if (selector !== undefined) return cssSelector(selector, text(capture['attr']) ?? '') + whichOf(capture['index'])
  const xpath = text(capture['xpath'])
  return xpath === undefined ? null : xpathSelector(xpath) + whichOf(capture['index'])
}

/** Returns the suffix that selects one of several matches. @param index starts at 0. */
function whichOf(index: unknown): string {
  const written = text(index) ?? '0'
  if (written === 'random' || written === 'last') return ` ${written}`
  return Number(written) > 0 ? ` ${Number(written) + 1}` : ''
}

/** Normalizes array indexes: `.0` becomes `[0]`, and the last element becomes `[-1]`. */
function plainPath(path: string): string {
  return path
    .trim()
    .replace(/\[\(?@\.length\s*-\s*(\d+)\)?\]/g, '[-$1]')
    .replace(/\[(-\d+):\]/g, '[$1]')
    .replace(/\.(\d+)(?=[.[]|$)/g, '[$1]')
}
