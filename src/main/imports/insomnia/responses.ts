import { parseJsonPath, type JsonPath } from '../../../shared/task/expressions/json-path.ts'
import { RESPONSE_TAG } from '../postman/script-sandbox.ts'
import type { InsomniaItem } from './tree.ts'

/** For executed scripts. The tag inserts lists and objects as JSON, and fails without a value. */
export const TAG_FUNCTION = `function ${RESPONSE_TAG}(value) {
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

  constructor(items: readonly InsomniaItem[]) {
    this.#items = new Map(items.map((item) => [item.id, item]))
  }

  /**
   * Registers a value to take from a response, and returns the name of its variable. Returns null if it is unsupported.
   * @param filter a JSON path or a header name.
   */
  take(id: string, field: string, filter: string): string | null {
    const expression = expressionOf(field, filter.trim())
    if (expression === null) return null
    const item = this.#items.get(id)
    const member = /([\w-]+)[^\w]*$/.exec(filter)?.[1] ?? field
    const base = `${item?.name ?? 'response'} ${member}`.replace(/[^\w.: -]+/g, '_')
    const known = this.#taken.get(id) ?? new Map<string, string>()
    const others = new Set([...this.#taken].flatMap(([other, names]) => (other === id ? [] : [...names.keys()])))
    let name = base
    for (let n = 2; others.has(name) || (known.get(name) ?? expression) !== expression; n += 1) name = `${base} ${n}`
    this.#taken.set(id, known.set(name, expression))
    return name
  }

  /** The script lines that store the values which other requests need from this request's response. */
  scriptOf(id: string): string[] {
    return [...(this.#taken.get(id) ?? [])].map(
      ([name, expression]) => `pm.variables.set(${JSON.stringify(name)}, ${expression});`,
    )
  }
}

function expressionOf(field: string, filter: string): string | null {
  if (field === 'raw') return 'pm.response.text()'
  if (field === 'header') return `pm.response.headers.get(${JSON.stringify(filter)})`
  if (field !== 'body') return null
  const [, anywhere] = /^\$\.\.([\w-]+)$/.exec(filter) ?? []
  if (anywhere !== undefined) return `pm.response.text().match(/"${anywhere}"\\s*:\\s*"?([^",}\\]\\s]+)/)[1]`
  const parsed = parseJsonPath(filter.replace(/\.(?=\[)/g, ''))
  if (!parsed.ok || parsed.rest !== '') return null
  if (parsed.path.steps.includes(true)) return null
  // If several values match, the first one is taken.
  const members = parsed.path.steps.map((step) =>
    typeof step === 'object' && step !== null
      ? `.find((one) => ${conditionOf(step.where)})`
      : `[${JSON.stringify(step ?? 0)}]`,
  )
  return `${RESPONSE_TAG}(pm.response.json()${members.join('')})`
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
