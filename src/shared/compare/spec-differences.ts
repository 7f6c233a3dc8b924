import { archivedSpec } from '../task/secrets/mask-spec.ts'
import type { TaskSpec, LoadSpec } from '../task/task.ts'
import { withWrittenLoads, writtenLoad } from '../task/load/written-load.ts'
import { exact } from '../quantity.ts'
import { rateStages } from '../task/load/load.ts'
import { mapLoads } from '../task/parts.ts'

/** A field that differs between the tasks of compared runs. */
export interface SpecDifference {
  /** For example `request.url`, `load.rate` or `checks`. */
  path: string
  /** The value in each run as short text; null if it is not set. */
  values: (string | null)[]
}

/** Fields that do not affect the results. */
const IRRELEVANT = new Set(['schema', 'name', 'tags'])
const SHOWN = 120

/**
 * Lists the settings that differ between the tasks. Empty if any task is unknown. Secrets are not compared, because
 * some runs are stored without them.
 */
export function specDifferences(specs: readonly (TaskSpec | null)[]): SpecDifference[] {
  if (!specs.every((spec) => spec !== null)) return []
  const archived = specs.map((spec) => archivedSpec(spec))
  const flat = archived.map((spec) => flatten(withWrittenLoads(spec)))
  const meant = archived.map((spec) => flatten(mapLoads(spec, comparedLoad)))
  const paths = [...new Set(flat.flatMap((one) => [...one.keys()]))].filter(
    (path) => !IRRELEVANT.has(path.split('.')[0] ?? ''),
  )
  return paths
    .map((path) => ({ path, values: flat.map((one) => one.get(path) ?? null) }))
    .filter(({ path }) => new Set(meant.map((one) => one.get(path))).size > 1)
    .map(({ path, values }) => ({
      path,
      values: values.map((value) => value && (value.length > SHOWN ? `${value.slice(0, SHOWN)}…` : value)),
    }))
}

/** `600/h`, `10/m` and 0.166667 are the same rate. */
function comparedLoad({ shownPer: _, ...load }: LoadSpec): Record<string, unknown> {
  const stages = rateStages(load).map((stage) => ({ ...stage, target: exact(stage.target) }))
  return writtenLoad({ ...load, ...(load.rate && { rate: exact(load.rate) }), ...(stages.length > 0 && { stages }) })
}

/**
 * Converts an object to paths and values. A list counts as one value, because an inserted element would make all later
 * ones differ.
 */
function flatten(value: unknown, path = '', into = new Map<string, string>()): Map<string, string> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return value === undefined ? into : into.set(path, typeof value === 'string' ? value : JSON.stringify(value))
  for (const [name, part] of Object.entries(value)) flatten(part, path === '' ? name : `${path}.${name}`, into)
  return into
}
