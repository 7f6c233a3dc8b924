import { READING_METHODS, type ImportRecord } from '../task/import-record.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { StepSpec, TaskSpec } from '../task/task.ts'
import { isOfMadeUpId, skippedIn, skippedOf, withMarks } from './marks.ts'

/** Finds the requests that would change a record whose id an import has made up. */

/** A variable in `vars` that still has its made-up value. */
export interface OpenId {
  name: string
  value: string
}

export interface BlockedRequest {
  /** '' in a task without scenarios. */
  scenario: string
  /** Undefined for the request of a task without steps. */
  step: string | undefined
  ids: OpenId[]
}

/** @param confirmed the variables that the user has set for this run, perhaps to the made-up value. */
export function blockedRequests(enabled: TaskSpec, confirmed: readonly string[] = []): BlockedRequest[] {
  const marked = skippedIn(enabled.imported)
    .filter(isOfMadeUpId)
    .map(({ sentence }) => sentence.params)
  const made = new Map(marked.map(({ name, value }) => [String(name), String(value)]))
  for (const name of confirmed) made.delete(name)
  if (made.size === 0) return []
  return workloadsIn(enabled).flatMap(({ name: scenario, spec: { steps, request, vars } }) =>
    (steps ?? [{ request }]).flatMap((one: Partial<StepSpec> & Pick<StepSpec, 'request'>) => {
      if (READING_METHODS.has(one.request.method)) return []
      const used = new Set(JSON.stringify(one.request).match(/(?<=vars\.)\w+/g))
      const ids = [...used].flatMap((name) =>
        made.has(name) && made.get(name) === vars?.[name] ? { name, value: made.get(name)! } : [],
      )
      return ids.length === 0 ? [] : { scenario, step: one.name, ids }
    }),
  )
}

export function idsOf(held: readonly BlockedRequest[]): OpenId[] {
  return [...new Map(held.flatMap(({ ids }) => ids.map((id) => [id.name, id]))).values()]
}

/** The record without the marks of this variable, whose value then counts as given. */
export function withConfirmedId(imported: ImportRecord, name: string): ImportRecord {
  const kept = (imported.leftOut ?? []).filter((one) => !isOfMadeUpId(skippedOf(one)) || one.values?.['name'] !== name)
  return withMarks(imported, kept)
}
