import { withCodeFields } from '../task/code-parts.ts'
import type { TaskSpec } from '../task/task.ts'

type Part = Pick<Partial<TaskSpec>, 'steps' | 'flow' | 'data'>

/**
 * In format 1, code got the columns of a JSON file as text, and so it got an extracted value, unless the task also sent that
 * as `{{json NAME}}`. Code that parses them itself goes on working with `code.asText`.
 */
export function withTextsForCode(spec: TaskSpec): TaskSpec {
  const parts: Part[] = [spec, ...Object.values(spec.scenarios ?? {})]
  const texts = JSON.stringify(parts.map(({ steps, flow }) => [steps, flow]))
  // Imports with an adapter still get texts, and those from Postman have their own types.
  if (/require\(\\?['"]stampede\//.test(texts + JSON.stringify(spec.code ?? {}))) return spec
  const typed = new Set(texts.match(/(?<=\{\{\s*json\s+step\.)[\w-]+(?=\s*\}\})/g))
  const all = parts.flatMap(({ steps = [] }) => steps.flatMap(({ extract = {} }) => Object.entries(extract)))
  const ofPaths = all.filter(([, from]) => from.startsWith('$') && !/\sall\b/.test(from)).map(([name]) => name)
  // Lists, items with fields and texts from a page never had a type.
  const others = all
    .filter(([name, from]) => /^(?:status|timing)\b|\sall\b|^[^$].*\sas json\b/.test(from) || name.includes('.'))
    .map(([name]) => name.split('.')[0]!)
  const ofFlow = JSON.stringify(parts.map(({ flow }) => flow)).match(/(?<="(?:as|set)":")[\w-]+/g) ?? []
  const isImported = parts.every(({ steps = [] }) => steps.every(({ postman }) => postman !== undefined))
  const files = isImported ? [] : Object.values(spec.data ?? {}).filter(({ jsonl }) => jsonl !== undefined)
  const names = [...[...ofPaths, ...ofFlow].filter((name) => !typed.has(name)), ...others]
  const asText = [...new Set([...names, ...files.flatMap(({ columns = [] }) => columns)])]
  return asText.length === 0 ? spec : withCodeFields(spec, () => ({ asText }))
}
