import { hasCode } from '../code.ts'
import type { TaskSpec } from '../task.ts'
import { uploadsOf } from '../workload/uploads.ts'

/** The data files and uploads that are too large to be part of the task, and that each node reads from its disk. */
export function localFilesOf(spec: TaskSpec): { path: string; hash: string | undefined }[] {
  const data = Object.values(spec.data ?? {}).flatMap(({ csv, jsonl, content, hash }) =>
    content === undefined ? [{ path: csv ?? jsonl ?? '', hash }] : [],
  )
  return [...data, ...uploadsOf(spec).map(({ path, hash }) => ({ path, hash }))]
}

/**
 * Scenarios of a run share a process if this is the same for them. A restricted process may read the files of its first
 * scenario, and compares them with their hashes before it executes any code.
 */
export function processKindOf(spec: TaskSpec): string {
  return hasCode(spec) ? JSON.stringify(localFilesOf(spec)) : ''
}
