import { nullIfUnavailable } from '../../shared/null-if.ts'
import { needsScriptRights } from '../../shared/task/code.ts'
import { lightSpec, withLargeTexts } from '../../shared/task/stored/large-texts.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { hashOf } from './large-texts.ts'
import type { LocalTaskStore } from './task-store.ts'

/**
 * Whether this version of a task has code that may come from another machine. Neither editing a colleague's task nor
 * leaving the cluster adopts its code.
 */
export async function hasForeignCode(local: LocalTaskStore, { id, spec }: Task): Promise<boolean> {
  if (!needsScriptRights(spec)) return false
  const [own, origin, hash] = [await local.task(id), local.sync.origins.get(id), specHashOf(spec)]
  if (origin?.createdAs === hash) return false
  if (own === null || specHashOf(own.spec) !== hash || origin?.isForeign === true) return true
  return local.sync.ofTask(id).some(({ onlyOwnCode }) => onlyOwnCode !== true)
}

/** Whether a task was created by another machine or by a command in a cluster, rather than in this app. */
export async function isOfOthers(local: LocalTaskStore, id: string): Promise<boolean> {
  return (await local.task(id)) === null || local.sync.ofTask(id).some(({ origin }) => origin === 'other')
}

/** Notes that the task with this id is a copy of `original`, whose code stays foreign if it is. */
export async function markCopy(local: LocalTaskStore, id: string, original: Task): Promise<void> {
  if (await hasForeignCode(local, original)) local.sync.origins.set(id, { isForeign: true })
}

/** Notes that a command has created a task in a cluster, of which this machine keeps no copy. */
export async function noteCreated(local: LocalTaskStore, { id, spec }: Task): Promise<void> {
  if (needsScriptRights(spec))
    await Promise.try(() => local.sync.origins.set(id, { createdAs: specHashOf(spec) })).catch(nullIfUnavailable)
}

/** Storing large texts separately moves their fields, so the hash is taken of the spec as a store would return it. */
export function specHashOf(spec: TaskSpec): string {
  const texts: string[] = []
  const light = lightSpec(spec, (text) => String(texts.push(text) - 1))
  return hashOf(JSON.stringify(withLargeTexts(light, (index) => texts[Number(index)] ?? null)))
}
