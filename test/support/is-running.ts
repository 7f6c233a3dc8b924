import { execFileSync } from 'node:child_process'

/** A process that has ended may be listed as a zombie (Z) until its parent has noticed. */
export function isRunning(pid: number): boolean {
  try {
    return !execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).startsWith('Z')
  } catch {
    return false
  }
}
