import { randomInt } from 'node:crypto'

/** Fills in the templates of Artillery: `{{ user.id }}` and `{{ $randomNumber(1, 9) }}`. */

export type Fields = Record<string, unknown>

export interface TemplateValues {
  vars: Fields
  funcs: Fields
}

const CALL = /\{\{\s*(\$\w+)\s*\(([\w,\s]*)\)\s*\}\}/g
const VARIABLE = /\{\{\{?([\s$\w.[\]'"-]+)\}\}\}?/g
const WHOLE = new RegExp(`^${VARIABLE.source}$`)
const KEY = /[^.[\]]+|\[(?:"([^"]*)"|'([^']*)'|([^\]]*))\]/g
/** A value may contain templates too, and even itself. */
const MAX_LEVELS = 20
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'

export const TEMPLATE_FUNCTIONS: Fields = {
  $randomNumber(first = 1, second = 0): number {
    const [min, max] = [Math.min(first, second), Math.max(first, second)]
    return min + Math.floor(Math.random() * (max - min + 1))
  },
  $randomString: (length = 10): string => Array.from({ length }, () => LETTERS[randomInt(LETTERS.length)]).join(''),
}

/** Returns a copy of lists and plain objects. A text that is one variable becomes its value, with its type. */
export function withTemplatesFilled(value: unknown, context: TemplateValues): unknown {
  if (typeof value === 'string') return value.includes('{{') ? filledText(value, context) : value
  const member = (inner: unknown): unknown => {
    const filled = withTemplatesFilled(inner, context)
    // Artillery goes on into an object that it has just inserted.
    return typeof inner === 'string' && typeof filled === 'object' ? withTemplatesFilled(filled, context) : filled
  }
  if (Array.isArray(value)) return value.map(member)
  if ((value as object | null | undefined)?.constructor !== Object) return value
  return Object.fromEntries(
    Object.entries(value as Fields).map(([name, inner]) => [String(withTemplatesFilled(name, context)), member(inner)]),
  )
}

function filledText(written: string, { vars, funcs }: TemplateValues): unknown {
  let text = written.replace(CALL, (_, name: string, values: string) => {
    const called = funcs[name]
    if (typeof called !== 'function') throw new Error(`A template calls ${name}, which is not in context.funcs.`)
    return String(Reflect.apply(called, undefined, (values.match(/\w+/g) ?? []).map(literalOf)))
  })
  const [, whole] = WHOLE.exec(text) ?? []
  if (whole !== undefined) return variableAt(vars, whole.trim())
  for (let level = 0; level < MAX_LEVELS && text.search(VARIABLE) >= 0; level++)
    text = text.replace(VARIABLE, (_, path: string) => {
      const value = variableAt(vars, path.trim())
      const written: unknown = typeof value === 'object' ? JSON.stringify(value) : value
      return String(written)
    })
  return text
}

/** Artillery passes names as undefined. */
function literalOf(word: string): unknown {
  if (/^\d/.test(word)) return Number(word)
  return /^(?:true|false|null)$/.test(word) ? JSON.parse(word) : undefined
}

/** @param path such as `user.tags[0]`. A variable with this whole name comes first. */
export function variableAt(vars: Fields, path: string): unknown {
  if (path in vars) return vars[path]
  return keysOfPath(path).reduce<unknown>((inner, key) => (inner as Fields | null | undefined)?.[key], vars)
}

/** Creates the objects and lists on the way. */
export function setVariableAt(vars: Fields, path: string, value: unknown): void {
  const keys = path in vars ? [path] : keysOfPath(path)
  let owner = vars
  for (const [i, key] of keys.slice(0, -1).entries()) {
    const isThere = Object.hasOwn(owner, key) && typeof owner[key] === 'object' && owner[key] !== null
    if (!isThere) Object.defineProperty(owner, key, { ...PLAIN, value: /^\d+$/.test(keys[i + 1]!) ? [] : {} })
    owner = owner[key] as Fields
  }
  owner[keys.at(-1)!] = value
}

const PLAIN = { writable: true, enumerable: true, configurable: true }

function keysOfPath(path: string): string[] {
  return [...path.matchAll(KEY)].map(([key, double, single, bare]) => double ?? single ?? bare ?? key)
}
