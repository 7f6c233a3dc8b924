import type { Fields } from '../task-files/sources/task-source.ts'
import { undefinedVariables } from '../../shared/environments/variables.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { mapParts } from '../../shared/task/parts.ts'

/** Removes what a parsed task repeats of its first step, first scenario or script. */
export function withoutRepeats(spec: object): Fields {
  return mapParts(spec, (part) => {
    if (part['scenarios'] !== undefined) return without(part, 'request', 'load')
    return (part['steps'] ?? part['script']) === undefined ? part : without(part, 'request')
  })
}

/** The names in `{{env.NAME}}`. */
export function usedEnvNames(task: Fields): string[] {
  return undefinedVariables(without(task, 'env')).flatMap(([kind, name]) => (kind === 'env' ? name : []))
}

export function objectsInList(value: unknown): Fields[] {
  return Array.isArray(value) ? value.map(objectFields) : []
}

export function without(fields: object, ...names: string[]): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name)))
}

export function only(fields: object, ...names: string[]): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => names.includes(name)))
}
