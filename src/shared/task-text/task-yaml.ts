import { isOptional } from '../task/import-record.ts'
import { stringify, type ToStringOptions } from 'yaml'
import { defined } from '../records.ts'
import { defaultTaskSpec } from '../task/schema/task-schema.ts'
import type { RequestSpec, ScenarioSpec, TaskSpec, TransportSpec } from '../task/task.ts'
import { withWrittenLoads } from '../task/load/written-load.ts'
import { hasScenarios, namedScenarios, outsideOfScenarios } from '../task/parts.ts'

type Fields = Record<string, unknown>

/** Long values stay on one line. */
export const YAML_STYLE: ToStringOptions = { lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity }

/** A task as YAML, see {@link writtenTask}. */
export function taskYaml(spec: TaskSpec): string {
  return stringify(withWrittenLoads(writtenTask(spec)), { ...YAML_STYLE, aliasDuplicateObjects: false })
}

/** The fields that a task file needs: no default values, and no environment variables that have no value yet. */
export function writtenTask(spec: TaskSpec): Fields {
  const { schema, name, ...task } = outsideOfScenarios(spec)
  const isWritten = ([key, value]: [string, string]): boolean => value !== '' || isOptional(key, task.imported)
  const env = Object.fromEntries(Object.entries(task.env ?? {}).filter(isWritten))
  // Empty objects are left out, but an empty `tracing` switches it on.
  const fields = { ...task, env, ...(task.tracing && Object.keys(task.tracing).length === 0 && { tracing: true }) }
  const { load, request, ...rest } = writtenWorkload(fields, defaultTaskSpec(task.request.url).transport)
  if (!hasScenarios(spec))
    return defined({ schema, name, load, request: task.script === undefined ? request : undefined, ...rest })
  const parts = namedScenarios(spec).map(([key, one]) => [key, writtenWorkload(one, task.transport)] as const)
  return { schema, name, scenarios: Object.fromEntries(parts), ...rest }
}

/** @param shared the transport settings that apply unless the task or scenario has its own. */
function writtenWorkload(
  { load, request, steps, ...rest }: Omit<ScenarioSpec, 'script'>,
  shared: TransportSpec,
): Fields {
  const own = Object.entries(rest.transport ?? {}).filter(
    ([key, value]) => JSON.stringify(value) !== JSON.stringify(shared[key as keyof TransportSpec]),
  )
  return withoutEmpty({
    load,
    request: steps === undefined ? request && writtenRequest(request) : undefined,
    steps: steps?.map((step) => ({ ...step, request: writtenRequest(step.request) })),
    ...rest,
    transport: Object.fromEntries(own),
  })
}

function writtenRequest({ method, url, headers, ...rest }: RequestSpec): Fields {
  return { method, url, ...withoutEmpty({ headers }), ...rest }
}

function withoutEmpty(fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields).filter(
      ([, value]) =>
        value !== undefined && (typeof value !== 'object' || value === null || Object.keys(value).length > 0),
    ),
  )
}
