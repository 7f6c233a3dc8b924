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
  'csv',
  'gz',
  'zip',
]

/** Limit for the file of a stored run. The file of a run of 24 hours is smaller. */
export const MAX_RUN_BYTES: number = 200 * 2 ** 20
