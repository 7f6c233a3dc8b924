/** A line that a script has logged, with its secrets masked. */
export interface RunLogLine {
  level: 'debug' | 'info' | 'warn' | 'error'
  text: string
  /** The second of the run. Missing in setup and teardown. */
  second?: number
  stage?: 'setup' | 'teardown'
  nodeId?: string
  scenario?: string
}

/** The part of a script's log that is kept for the screens. */
export interface RunLog {
  lines: RunLogLine[]
  /** Number of the other lines. */
  dropped: number
}

export interface WithLog {
  /** Missing if nothing was logged. */
  scriptLog?: RunLog
}

/** A log is saved and sent every second, so it has at most three parts of this size. See {@link sizeOf}. */
export const LOG_PART_SIZE = 15_000

/** Roughly the characters that a line takes as JSON. */
export function sizeOf({ text }: RunLogLine): number {
  return text.length + 70
}

export function isProblem(level: RunLogLine['level']): boolean {
  return level === 'warn' || level === 'error'
}

/** Adds to each line where it comes from. */
export function logFrom(origin: Omit<RunLogLine, 'level' | 'text'>, { scriptLog }: WithLog): WithLog {
  if (scriptLog === undefined) return {}
  return { scriptLog: { ...scriptLog, lines: scriptLog.lines.map((line) => ({ ...line, ...origin })) } }
}

/** Merges logs by time. Of a long log, the first lines, the latest warnings and errors, and the latest lines are kept. */
export function mergeLogs(parts: readonly WithLog[]): WithLog {
  const logs = parts.flatMap(({ scriptLog }) => scriptLog ?? [])
  if (logs.length === 0) return {}
  const all = logs.flatMap(({ lines }) => lines).sort((a, b) => orderOf(a) - orderOf(b))
  const latest = all.toReversed()
  const kept = new Set<RunLogLine>()
  let room = 0
  for (const candidates of [all, latest.filter(({ level }) => isProblem(level)), latest]) {
    room += LOG_PART_SIZE
    for (const line of candidates) {
      if (kept.has(line)) continue
      if (sizeOf(line) > room) break
      room -= sizeOf(line)
      kept.add(line)
    }
  }
  const lines = all.filter((line) => kept.has(line))
  return { scriptLog: { lines, dropped: logs.reduce((sum, { dropped }) => sum + dropped, all.length - lines.length) } }
}

/** A script can log anything, so its log stays out of results that are exported or shared. */
export function withoutLog<T extends WithLog>(result: T): T {
  if (result.scriptLog === undefined) return result
  const { scriptLog: _, ...rest } = result
  return rest as T
}

function orderOf({ stage, second = 0 }: RunLogLine): number {
  if (stage === undefined) return second
  return stage === 'setup' ? -1 : Number.MAX_SAFE_INTEGER
}
