import { readFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { childrenOf, parsePss } from '../proc.ts'

/** Number of the system call `prctl`. */
const PRCTL: Partial<Record<string, number>> = { x64: 157, arm64: 167 }
const PR_SET_CHILD_SUBREAPER = 36
/** Not more often, because the kernel walks the page tables of a process for each reading. */
const LOOK_MS = 500

/**
 * Wraps a command so that its CPU time includes that of processes which outlive their parent. The kernel adds the time
 * of a process only to the one that waits for it, and Node cannot adopt orphans. Perl adds about 1 ms.
 */
export function withOrphans(argv: readonly string[]): string[] {
  const prctl = PRCTL[process.arch]
  if (prctl === undefined) throw new Error(`The CPU time of a process tree cannot be measured on ${process.arch}.`)
  const program = `syscall(${prctl}, ${PR_SET_CHILD_SUBREAPER}, 1, 0, 0, 0) == 0 or die "prctl: $!";
    $first = fork // die "fork: $!";
    $first or exec @ARGV or die "$ARGV[0]: $!";
    while (($ended = wait) > 0) { $status = $? if $ended == $first }
    exit($status & 127 ? 1 : $status >> 8)`
  return ['perl', '-e', program, '--', ...argv]
}

export interface TreePeak {
  /** PSS of all processes. */
  mb: number
  processes: number
}

/** The highest values of a command that was wrapped by {@link withOrphans}. */
export async function treePeak(
  pid: number,
  _launchedAt: number,
  ended: AbortSignal,
  everyMs = LOOK_MS,
): Promise<TreePeak> {
  const peak = { mb: 0, processes: 0 }
  while (!ended.aborted) {
    const { mb, processes } = await treeMemory(pid)
    peak.mb = Math.max(peak.mb, mb)
    peak.processes = Math.max(peak.processes, processes)
    await sleep(everyMs, undefined, { signal: ended }).catch(() => undefined)
  }
  return peak
}

/** The present values of such a command. */
export async function treeMemory(pid: number): Promise<TreePeak> {
  // A process whose parent is just ending can be listed under two parents.
  const maps = (await Promise.all([...new Set(descendantsOf(pid))].map(mapsOf))).filter((text) => text !== '')
  return { mb: parsePss(maps), processes: maps.length }
}

function descendantsOf(pid: number): number[] {
  return childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)])
}

/** Empty if the process has ended. */
function mapsOf(pid: number): Promise<string> {
  return readFile(`/proc/${pid}/smaps`, 'latin1').catch(() => '')
}
