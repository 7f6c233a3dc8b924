import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { localFilesOf } from '../../../shared/task/running/local-files.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** The files that the restricted process of a task may read. Node would take a folder or a `*` for many files. */
export function readableFiles(spec: Workload): string[] {
  return localFilesOf(spec)
    .map(({ path }) => resolve(path))
    .filter((path) => !path.includes('*') && !isFolder(path))
}

function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory()
  } catch {
    // The process says why the file cannot be read.
    return false
  }
}
