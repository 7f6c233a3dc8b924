import { copiedCommand } from './copied-command.ts'
import { isForeignCode } from './foreign-code.ts'
import { isJMeterPlan } from './jmeter-plan.ts'
import { isAccessLog, isHttpFile, isRequestList } from './request-lines.ts'
import { topOfJson } from '../json-text.ts'

/** Recognizes files of other tools that Stampede can run like a task file. */

/** The top-level fields of a document. A value is empty unless it is on the same line as its name. */
type Fields = Readonly<Record<string, string>>

const PLANS: readonly ((fields: Fields) => boolean)[] = [
  // Insomnia: version 4 has `_type`, version 5 has `type: collection.insomnia.rest/5.0`.
  ({ _type, type }) => _type === 'export' || /\binsomnia\.rest\//.test(type ?? ''),
  // Taurus
  (fields) => Object.hasOwn(fields, 'execution'),
  // Artillery
  (fields) => Object.hasOwn(fields, 'config') && Object.hasOwn(fields, 'scenarios'),
  // Postman: collections, also as wrapped by its API, and environments.
  (fields) => Object.hasOwn(fields, 'item') || (Object.hasOwn(fields, 'collection') && !Object.hasOwn(fields, 'load')),
  (fields) => Object.hasOwn(fields, '_postman_variable_scope') || Object.hasOwn(fields, 'requests'),
  // HAR
  (fields) => Object.hasOwn(fields, 'log'),
  // OpenAPI
  (fields) => Object.hasOwn(fields, 'openapi') || Object.hasOwn(fields, 'swagger'),
  // k6 options
  (fields) => !Object.hasOwn(fields, 'load') && K6_OPTIONS.some((name) => Object.hasOwn(fields, name)),
]
const K6_OPTIONS = ['vus', 'stages', 'iterations', 'rps', 'setupTimeout', 'noConnectionReuse']
/** Artillery, with its `config` in another file. Its `scenarios` are a list, unlike those of a Stampede task. */
const LISTED_SCENARIOS = /^scenarios:[ \t\r]*(?:#[^\n]*)?\n(?:[ \t\r]*(?:#[^\n]*)?\n){0,10000}[ \t]*- /m
/** vegeta: a request in one line. Comments before it are counted, because millions would overflow the stack. */
const TARGET =
  /^(?:[ \t\r]*(?:#[^\n]*)?\n){0,10000}[ \t]*(?:(?:GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS)\s+https?:\/\/|\{"method":)/

/** Recognizes a file by its start, or by its top-level fields. */
export function isForeignPlan(text: string): boolean {
  if (isJMeterPlan(text) || copiedCommand(text) !== null || TARGET.test(text) || isForeignCode(text)) return true
  // A single URL is a target, not a list.
  if (text.trim().includes('\n') ? isRequestList(text) || isHttpFile(text) : isAccessLog(text)) return true
  if (isBrunoFile(text)) return true
  if (LISTED_SCENARIOS.test(text) && /\bflow\b/.test(text) && !/^schema:/m.test(text)) return true
  const fields = /^\s*\{/.test(text) ? fieldsOfJson(text) : fieldsOfYaml(text)
  return !Object.hasOwn(fields, 'schema') && PLANS.some((fits) => fits(fields))
}

export function isBrunoFile(text: string): boolean {
  return /^meta \{\r?\n/.test(text.trimStart())
}

function fieldsOfJson(text: string): Fields {
  return Object.fromEntries(
    Object.entries(topOfJson(text) ?? {}).map(([name, value]) => [name, typeof value === 'string' ? value : '']),
  )
}

/** Finds the top-level fields without parsing: all other lines of YAML are indented, even those of multi-line texts. */
function fieldsOfYaml(text: string): Fields {
  const lines = text.matchAll(/^(['"]?)([$\w][\w.-]*)\1[ \t]*:(?:[ \t]+['"]?([^'"\r\n]*))?/gm)
  return Object.fromEntries([...lines].map(([, , name, value]) => [name!, value?.trim() ?? '']))
}
