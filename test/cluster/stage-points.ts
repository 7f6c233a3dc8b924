import { brokenBy, FAULTS, playStart, type Call, type Starting } from './stage-faults.ts'

/** The stated 55 s, with the run of one second, its stages, and the calls that fail. */
export const WITHIN_MS = 65_000

export interface FaultPoints {
  count: number
  /** How often each exit code occurred. */
  exitCodes: Record<string, number>
  longestMs: number
  broken: string[]
}

/**
 * Counts the calls that reach Redis in a run without faults, from any node. Then repeats that run for each of them with each
 * fault: before Redis executes the call, and after that but before its answer.
 * @param isWanted selects among these moments.
 */
export async function injectAtEachCall(
  starting: Starting,
  isWanted: (call: Call) => boolean = () => true,
): Promise<FaultPoints> {
  const calls: Call[] = []
  const clean = await playStart(starting, { onCall: (call) => calls.push(call) })
  const points: FaultPoints = { count: 0, exitCodes: {}, longestMs: 0, broken: brokenBy(clean, WITHIN_MS) }
  if (clean.exitCode !== 0) points.broken.push(`exit code ${clean.exitCode} without a fault`)
  for (const [index, call] of calls.entries()) {
    if (!isWanted(call)) continue
    for (const [name, fault] of Object.entries(FAULTS)) {
      let seen = 0
      const ending = await playStart(starting, { onCall: (_, fleet) => seen++ === index && fault(fleet) })
      const broken = [...brokenBy(ending, WITHIN_MS), ...(seen > index ? [] : ['the fault was not injected'])]
      const where = `${name} ${call.isExecuted ? 'after' : 'before'} ${call.name} (${index})`
      points.count++
      points.exitCodes[String(ending.exitCode)] = (points.exitCodes[String(ending.exitCode)] ?? 0) + 1
      points.longestMs = Math.max(points.longestMs, Math.round(ending.tookMs))
      points.broken.push(...broken.map((rule) => `${where}: ${rule}`))
    }
  }
  return points
}
