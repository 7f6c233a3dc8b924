import { formatJsonPath, parseJsonPath, type JsonPath } from '../../../shared/task/expressions/json-path.ts'
import type { PlainValue } from '../postman/request.ts'
import type { InsomniaItem } from './tree.ts'

export const RESPONSE_TAG = 'responseTag'

/** The tag inserts lists and objects as JSON, and fails without a value. With a name, it searches all levels for it. */
export const TAG_FUNCTION = `function ${RESPONSE_TAG}(value, name) {
  const within = (one) => (one === Object(one) ? [one[name], ...Object.values(one).flatMap(within)] : [])
  if (name !== undefined) value = within(value).find((one) => one !== undefined)
  if (value === undefined) throw new Error('The response lacks the value of a response tag.')
  return typeof value === 'string' ? value : JSON.stringify(value)
}`

/**
 * The values that templates take from the responses of other requests. In a Postman collection, a script of that request
 * stores them as variables.
 */
export class ResponseValues {
  readonly #items: ReadonlyMap<string, InsomniaItem>
  /** Request id → variable name → the script expression that reads the value. */
  readonly #taken = new Map<string, Map<string, string>>()
  readonly #plainLines: Map<string, PlainValue>

  constructor(items: readonly InsomniaItem[], plainLines: Map<string, PlainValue>) {
    this.#plainLines = plainLines
    this.#items = new Map(items.map((item) => [item.id, item]))
  }

  /**
   * Registers a value to take from a response, and returns the name of its variable. Returns null if it is unsupported.
   * @param filter a JSON path or a header name.
   */
  take(id: string, field: string, filter: string): string | null {
    const found = valueOf(field, filter.trim())
    if (found === null) return null
    const { expression, extract } = found
    const item = this.#items.get(id)
    const member = /([\w-]+)[^\w]*$/.exec(filter)?.[1] ?? field
    const base = `${item?.name ?? 'response'} ${member}`.replace(/[^\w.: -]+/g, '_')
    const known = this.#taken.get(id) ?? new Map<string, string>()
    const others = new Set([...this.#taken].flatMap(([other, names]) => (other === id ? [] : [...names.keys()])))
    let name = base
    for (let n = 2; others.has(name) || (known.get(name) ?? expression) !== expression; n += 1) name = `${base} ${n}`
    this.#taken.set(id, known.set(name, expression))
    this.#plainLines.set(lineOf(name, expression), { name, extract })
    return name
  }

  /** The script lines that store the values which other requests need from this request's response. */
  scriptOf(id: string): string[] {
    return [...(this.#taken.get(id) ?? [])].map(([name, expression]) => lineOf(name, expression))
  }
}

function lineOf(name: string, expression: string): string {
  return `pm.variables.set(${JSON.stringify(name)}, ${expression});`
}

/** How a script reads the value, and how a step extracts it. */
function valueOf(field: string, filter: string): { expression: string; extract: string } | null {
  if (field === 'raw') return { expression: 'pm.response.text()', extract: 'body "(?s).+"' }
  if (field === 'header')
    return {
      expression: `pm.response.headers.get(${JSON.stringify(filter)})`,
      extract: `header ${filter.toLowerCase()}`,
    }
  if (field !== 'body') return null
  const [, anywhere] = /^\$\.\.([\w-]+)$/.exec(filter) ?? []
  if (anywhere !== undefined)
    return { expression: `${RESPONSE_TAG}(pm.response.json(), '${anywhere}')`, extract: filter }
  const parsed = parseJsonPath(filter.replace(/\.(?=\[)/g, ''))
  if (!parsed.ok || parsed.rest !== '') return null
  if (parsed.path.steps.includes(true)) return null
  // If several values match, the first one is taken.
  const members = parsed.path.steps.map((step) =>
    typeof step === 'object' && step !== null
      ? `.find((one) => ${conditionOf(step.where)})`
      : `[${JSON.stringify(step ?? 0)}]`,
  )
  const extract = formatJsonPath({ steps: parsed.path.steps.map((step) => step ?? 0) })
  return { expression: `${RESPONSE_TAG}(pm.response.json()${members.join('')})`, extract }
}

function conditionOf(where: readonly { path: JsonPath; operator: string | null; value: unknown }[]): string {
  const tests = where.map(({ path, operator, value }) => {
    const member = `one${path.steps.map((step) => `?.[${JSON.stringify(step)}]`).join('')}`
    return operator === null
      ? `${member} !== undefined`
      : `${member} ${operator.replace(/^[=!]=$/, '$&=')} ${JSON.stringify(value)}`
  })
  return tests.join(' && ')
}
