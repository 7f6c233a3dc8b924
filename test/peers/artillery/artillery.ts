import { join } from 'node:path'
import { installPackages, runIn } from '../programs.ts'

/** Uses one worker, because each worker of Artillery has its own arrivals and rows. */
export function runArtillery(folder: string, args: string[], env = {}): ReturnType<typeof runIn> {
  const program = join(installPackages(join(import.meta.dirname, 'artillery')), 'artillery', 'bin', 'run')
  const variables = { ARTILLERY_DISABLE_TELEMETRY: 'true', WORKERS: '1', HOME: folder, ...env }
  return runIn(folder, [process.execPath, program, 'run', ...args], variables)
}
