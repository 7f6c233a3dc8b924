import { AppError } from '../errors.ts'
import { msg } from '../messages/en/imports.ts'

/** Endings of the files that the app can open: stored runs, tasks, files of other tools, scripts and their data. */
export const OPENABLE = [
  'stampede',
  'har',
  'jmx',
  'yaml',
  'yml',
  'json',
  'jsonl',
  'js',
  'ts',
  'curl',
  'sh',
  'bat',
  'ps1',
  'txt',
  'http',
  'rest',
  'bru',
  'csv',
  'gz',
  'zip',
]

/** Limit for the file of a stored run. The file of a run of 24 hours is smaller. */
const MAX_RUN_BYTES = 200 * 2 ** 20

/** Throws AppError `bad-input` if the file of a stored run is too large to open. */
export function checkRunSize(name: string, bytes: number): void {
  if (bytes > MAX_RUN_BYTES)
    throw new AppError('bad-input', msg('file.runTooLarge', { name, most: MAX_RUN_BYTES / 2 ** 20 }))
}

export function isStoredRunName(name: string): boolean {
  return /\.stampede$/i.test(name)
}
