import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'

/** All running programs that the benchmarks have started. Each is the leader of its own process group. */
const started = new Set<ChildProcess>()

/** Starts a program on the given cores. `endAllAtExit` makes sure that it ends with this process. */
export function startOn(core: number | number[], argv: readonly string[], options: SpawnOptions = {}): ChildProcess {
  const child = spawn('taskset', ['-c', String(core), ...argv], { ...options, detached: true })
  started.add(child)
  child.once('exit', () => started.delete(child))
  return child
}

/** The next message of a program. Rejects if the program ends without one. */
export async function messageFrom(child: ChildProcess): Promise<unknown> {
  const settled = new AbortController()
  const { signal } = settled
  try {
    return await Promise.race([
      once(child, 'message', { signal }).then(([message]: unknown[]) => message),
      once(child, 'exit', { signal }).then(() => {
        throw new Error(`${child.spawnargs.find((word) => word.endsWith('.ts')) ?? child.spawnfile} ended early`)
      }),
    ])
  } finally {
    settled.abort()
  }
}

/** Ends a program with all of its children, and waits until it has ended. */
export async function end(child: ChildProcess, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const gone = once(child, 'exit')
  endGroup(child, signal)
  const impatience = setTimeout(() => endGroup(child, 'SIGKILL'), 5000)
  await gone
  clearTimeout(impatience)
}

/** Ends all started programs with this process, also after Ctrl-C or an error. */
export function endAllAtExit(): void {
  process.once('exit', () => started.forEach((child) => endGroup(child, 'SIGKILL')))
  process.once('SIGINT', () => process.exit(130))
  process.once('SIGTERM', () => process.exit(143))
}

export function endGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, signal)
  } catch {
    // It has ended in the meantime.
  }
}
