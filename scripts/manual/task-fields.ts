import { taskFileSchema } from '../../src/shared/task/schema/task-file-schema.ts'
import { rulesOf } from './field-rules.ts'
import { code, described, table } from './markdown.ts'

export interface Schema {
  description?: string
  examples?: unknown[]
  enum?: unknown[]
  const?: unknown
  required?: string[]
  properties?: Record<string, Schema>
  items?: Schema
  additionalProperties?: Schema | boolean
  anyOf?: Schema[]
  oneOf?: Schema[]
}

type Field = [name: string, schema: Schema]

/** Longer examples would make the tables too wide. */
const LONGEST_EXAMPLE = 40
/** The description of a field that users do not write. */
const FILLED_IN = /\b(?:Set automatically|Set when the|Set by an environment|Filled in when)\b/

/** The fields of a task file, from its JSON Schema. Throws if one has no description. */
export function taskFieldsPage(task: Schema = taskFileSchema()): string[] {
  const page = ['# Task fields', 'All fields of a [task file](tasks.md). A duration without a unit is in seconds.']
  /** Objects that occur in several places, such as `request`, get one section: that of their shortest path. */
  const paths = new Map<string, string>()
  const waiting: Field[] = [['', task]]
  const sectionFor = (path: string, schema: Schema): string => {
    const key = fieldsOf(schema).map(keyOf).join()
    if (!paths.has(key)) waiting.push([path, schema])
    paths.set(key, paths.get(key) ?? path)
    return paths.get(key)!.replaceAll('.', '').toLowerCase()
  }
  for (const [path, schema] of waiting) {
    const inherited = new Set(
      fieldsOf({ scenarios: task, 'scenarios.load': task.properties?.['load'] }[path] ?? {}).map(keyOf),
    )
    const rules = rulesOf(path)
    const {
      own = [],
      same = [],
      filled = [],
    } = Object.groupBy(fieldsOf(schema), (field) => {
      if (FILLED_IN.test(field[1].description ?? '')) return 'filled'
      return inherited.has(keyOf(field)) && field[0] !== 'load' ? 'same' : 'own'
    })
    const rows = own.map(([name, field]): string[] => {
      const inner = path === '' ? name : `${path}.${name}`
      const label = fieldsOf(field).length === 0 ? code(name) : `[${code(name)}](#${sectionFor(inner, field)})`
      const link = rulesOf(inner) === rules ? '' : ` [Rules](${rulesOf(inner)})`
      return [label, meaningOf(inner, field) + link]
    })
    page.push(
      `## ${path || 'Top level'}`,
      ...(rules === undefined ? [] : [`See the [rules](${rules}).`]),
      table(['field', 'meaning'], rows),
      ...listOf('As in the task', same),
      ...listOf('Set by Stampede', filled),
    )
  }
  return page
}

function listOf(title: string, fields: readonly Field[]): string[] {
  return fields.length === 0 ? [] : [`${title}: ${fields.map(([name]) => code(name)).join(', ')}.`]
}

/** The fields of an object, of the items of a list or map, and of all their variants. */
function fieldsOf({ properties = {}, items, additionalProperties, anyOf = [], oneOf = [] }: Schema): Field[] {
  const parts = [items, additionalProperties, ...anyOf, ...oneOf].filter((part) => typeof part === 'object')
  // A variant that repeats a field of the object only restricts it.
  const all = [...Object.entries(properties), ...parts.flatMap(fieldsOf).filter(([name]) => !(name in properties))]
  return [...new Map(all.map((field) => [keyOf(field), field])).values()]
}

function keyOf([name, { description, const: value }]: Field): string {
  return JSON.stringify([name, description, value])
}

function meaningOf(path: string, { description, examples = [], enum: values = [], const: only }: Schema): string {
  const text = described(path, description).replace(' A number without a unit is in seconds.', '')
  if (only !== undefined) return `${code(only)}: ${text}`
  if (values.some((value) => !text.includes(String(value))))
    return `${text} One of ${values.filter(Boolean).map(code).join(', ')}.`
  const short = examples.filter(
    (example) => typeof example === 'string' && example.length <= LONGEST_EXAMPLE && !/[\r\n]/.test(example),
  )
  return short.length === 0 || text.includes(String(short[0])) ? text : `${text} Example: ${code(short[0])}.`
}
