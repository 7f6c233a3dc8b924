import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { AppError } from '../../shared/errors.ts'

export interface DemoTarget {
  url: string
  close(): void
}

/**
 * Starts the demo target in a separate process, so that it takes no time from the threads of the generator. The child
 * ends when its stdin closes, which also happens if this process crashes.
 * @param cli the entry file of the command line, whose hidden command `demo-target` runs the target.
 * @param wantedPort 0 takes any free port.
 */
export async function startDemoTarget(cli: URL, wantedPort: number = 0): Promise<DemoTarget> {
  const child = spawn(process.execPath, [fileURLToPath(cli), 'demo-target', String(wantedPort)], {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
  })
  const port = await new Promise<string>((resolve, reject) => {
    createInterface({ input: child.stdout }).once('line', resolve)
    child.once('error', reject)
    child.once('exit', (code) =>
      reject(
        new AppError(
          'cannot-start',
          `The demo target did not start: it ended with ${code === null ? 'a signal' : `exit code ${code}`}.`,
        ),
      ),
    )
  })
  child.unref()
  child.stdout.destroy()
  return { url: `http://127.0.0.1:${port}/demo`, close: () => child.kill() }
}
