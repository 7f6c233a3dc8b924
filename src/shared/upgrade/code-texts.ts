import { withCodeFields } from '../task/code-parts.ts'
import { adaptersOf } from '../task/code/code-mentions.ts'
import type { TaskSpec } from '../task/task.ts'
import { taskAndScenarios } from '../task/parts.ts'

type Part = Pick<Partial<TaskSpec>, 'steps' | 'flow' | 'data'>

/**
 * In format 1, code got the columns of a JSON file as text, and so it got an extracted value, unless the task also sent that
 * as `{{json NAME}}`. Code that parses them itself goes on working with `code.asText`.
 */
export function withTextsForCode(spec: TaskSpec): TaskSpec {
  const parts: Part[] = taskAndScenarios(spec)
  const texts = JSON.stringify(parts.map(({ steps, flow }) => [steps, flow]))
  const typed = new Set(texts.match(/(?<=\{\{\s*json\s+step\.)[\w-]+(?=\s*\}\})/g))
  const all = parts.flatMap(({ steps = [] }) => steps.flatMap(({ extract = {} }) => Object.entries(extract)))
  const ofPaths = all.filter(([, from]) => from.startsWith('$') && !/\sall\b/.test(from)).map(([name]) => name)
  // Lists, items with fields and texts from a page never had a type.
  const others = all
    .filter(([name, from]) => /^(?:status|timing)\b|\sall\b|^[^$].*\sas json\b/.test(from) || name.includes('.'))
    .map(([name]) => name.split('.')[0]!)
  const ofFlow = JSON.stringify(parts.map(({ flow }) => flow)).match(/(?<="(?:as|set)":")[\w-]+/g) ?? []
  // Imports from Postman have their own types.
  const isImported = parts.every(({ steps = [] }) => steps.every(({ postman }) => postman !== undefined))
  const files = isImported ? [] : Object.values(spec.data ?? {}).filter(({ jsonl }) => jsonl !== undefined)
  const names = [...[...ofPaths, ...ofFlow].filter((name) => !typed.has(name)), ...others]
  return withTextsNamed(spec, [...names, ...files.flatMap(({ columns = [] }) => columns)])
}

/** Adds names to `code.asText`. Imports with an adapter get texts anyway. */
export function withTextsNamed(spec: TaskSpec, names: readonly string[]): TaskSpec {
  if (names.length === 0 || adaptersOf(spec).length > 0) return spec
  return withCodeFields(spec, ({ asText = [] }) => ({ asText: [...new Set([...asText, ...names])] }))
}
