import { nearest } from '../../shared/suggest.ts'
import { loadShape } from '../../shared/task/schema/load-schema.ts'
import { requestObject } from '../../shared/task/schema/request-schema.ts'
import { taskSchema } from '../../shared/task/schema/task-schema.ts'
import { transportObject } from '../../shared/task/schema/transport-schema.ts'

/** Tasks with one request, written without the groups of a task file: `{ url, rate, timeout }`. */

const GROUPS: [group: string, fields: string[]][] = [
  ['load', Object.keys(loadShape)],
  ['request', Object.keys(requestObject.shape)],
  ['transport', Object.keys(transportObject.shape)],
]
const KNOWN = [...Object.keys(taskSchema.shape), ...GROUPS.flatMap(([, fields]) => fields)]

/**
 * Puts each field in its group: `{ url, rate }` becomes `{ request: { url }, load: { rate } }`. An unknown field goes
 * into the group of the most similar known field, so that the error message can suggest that field.
 */
export function groupFields(written: object): Record<string, unknown> {
  const task: Record<string, unknown> = {}
  // Groups that the user has written come first, so that single fields are added to them.
  const isGroup = (name: string): boolean => GROUPS.some(([group]) => group === name)
  const entries = Object.entries(written as Record<string, unknown>).sort(
    ([a], [b]) => Number(isGroup(b)) - Number(isGroup(a)),
  )
  for (const [name, value] of entries) {
    const meant = nearest(name, KNOWN)
    const group = GROUPS.find(([, fields]) => meant !== null && fields.includes(meant))?.[0]
    if (group === undefined) task[name] = value
    else task[group] = { ...(task[group] as object | undefined), [name]: value }
  }
  return task
}

/** The path of a value as the user wrote it: `load.rate` becomes `rate`. */
export function ungroupedPath(path: string, written: object): string {
  return path.replace(/^(load|request|transport)\./, (prefix, group: string) => (group in written ? prefix : ''))
}
