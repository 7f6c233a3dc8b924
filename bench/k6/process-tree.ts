import { setTimeout as sleep } from 'node:timers/promises'
import type { Probe } from '../measure.ts'
import { childrenOf, residentMb } from '../proc.ts'

/** Number of the system call `prctl`. */
const PRCTL: Partial<Record<string, number>> = { x64: 157, arm64: 167 }
const PR_SET_CHILD_SUBREAPER = 36
const LOOK_MS = 200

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
  /** Sum of the resident memory of all processes. */
  mb: number
  processes: number
}

/** The highest values of a command that was wrapped by {@link withOrphans}. */
export const treePeak: Probe<TreePeak> = async (pid, _launchedAt, ended) => {
  const peak = { mb: 0, processes: 0 }
  while (!ended.aborted) {
    const sizes = descendantsOf(pid).map(sizeOf).filter(Number.isFinite)
    const mb = sizes.reduce((sum, size) => sum + size, 0)
    peak.mb = Math.max(peak.mb, mb)
    peak.processes = Math.max(peak.processes, sizes.length)
    await sleep(LOOK_MS, undefined, { signal: ended }).catch(() => undefined)
  }
  return peak
}

function descendantsOf(pid: number): number[] {
  return childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)])
}

/** NaN if the process has ended. */
function sizeOf(pid: number): number {
  try {
    return residentMb(pid)
  } catch {
    return NaN
  }
}
