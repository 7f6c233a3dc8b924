import { join } from 'node:path'
import { installPackages, runIn } from '../programs.ts'

export function runNewman(folder: string, args: string[]): ReturnType<typeof runIn> {
  const program = join(installPackages(join(import.meta.dirname, 'newman')), 'newman', 'bin', 'newman.js')
  return runIn(folder, [process.execPath, program, 'run', ...args])
}
