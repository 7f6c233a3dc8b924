import { AppError } from '../../shared/errors.ts'
import type { HostFile, Machine } from './machine.ts'
import type { Installation } from './programs.ts'

/** The administrator at the terminal. */
export interface Dialog {
  say(text: string): void
  /**
   * Throws AppError unless the command may go on.
   * @param destroys whether data or access is lost. Then it never goes on without an answer.
   */
  confirm(question: string, destroys: boolean): Promise<void>
}

/** What the commands for a host work with. */
export interface Host {
  machine: Machine
  dialog: Dialog
  /** Throws AppError `cannot-start` if a service could not start this program. */
  installation(): Installation
}

/** The files that do not have this text yet. */
export function changedFiles(machine: Machine, files: readonly HostFile[]): HostFile[] {
  return files.filter(({ path, text }) => machine.read(path) !== text)
}

/** Lists the files that will be written, and asks. Does nothing if there are none. */
export async function announce(
  { dialog }: Host,
  files: readonly HostFile[],
  effects: readonly string[],
): Promise<void> {
  if (files.length === 0) return
  const width = Math.max(...files.map(({ path }) => path.length))
  const lines = files.map(({ path, purpose }) => `  ${path.padEnd(width)}  ${purpose}`)
  dialog.say(['This writes:', ...lines, ...effects].join('\n'))
  await dialog.confirm('Continue?', false)
}

/** Runs steps that change the machine and can be repeated. If one fails, its error says how to go on. */
export async function resumable<T>(hint: string, steps: () => Promise<T>): Promise<T> {
  try {
    return await steps()
  } catch (cause) {
    if (!(cause instanceof AppError)) throw cause
    throw new AppError('cannot-start', `${cause.message}\n${hint}`, { cause })
  }
}

export function repeatOrUndo(command: string): string {
  return `Mend that, and run "sudo ${command}" again. Or undo all with "sudo stampede cluster leave".`
}
