import { readdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { Readable } from 'node:stream'
import type * as Program from '../../src/main/cli/program.ts'
import type { CliOptions, Ended } from './cli.ts'
import { entries } from './entries.ts'

interface CommandOptions extends Omit<CliOptions, 'cli'> {
  /** For a test that spies on the source. Otherwise the build is used if it is current, because it loads much faster. */
  fromSource?: boolean
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Resolves when the last command has ended. Commands run one at a time, because they share stdio and `process.env`. */
let last: Promise<unknown> = Promise.resolve()

/**
 * Runs a command in this process, which takes a quarter of the time of a separate process. Waits until earlier commands
 * have ended.
 *
 * Use it wherever a separate process would behave the same. Tests of signals, terminals, pipes, and of variables that
 * Node itself reads, use `runCli`.
 */
export function runCommand(args: string[], options: CommandOptions): Promise<Ended> {
  const ended = last.then(() => execute(args, options))
  last = ended.catch(() => undefined)
  return ended
}

async function execute(
  args: string[],
  { dataDir, env = {}, input = '', cwd, fromSource = false }: CommandOptions,
): Promise<Ended> {
  const { runCommandLine } = await loadProgram(fromSource)
  const output = { stdout: '', stderr: '' }
  const before = { env: process.env, stdin: Object.getOwnPropertyDescriptor(process, 'stdin')!, cwd: process.cwd() }
  const listeners = SIGNALS.map((signal) => process.listeners(signal))
  const restore = (['stdout', 'stderr'] as const).map((name) => collect(name, (text) => (output[name] += text)))
  process.env = { ...before.env, STAMPEDE_DATA_DIR: dataDir, ...env }
  Object.defineProperty(process, 'stdin', { value: Readable.from([Buffer.from(input)]), configurable: true })
  if (cwd !== undefined) process.chdir(cwd)
  try {
    return {
      code: await runCommandLine(args, { ...entries, renderer: new URL('about:blank') }),
      signal: null,
      ...output,
    }
  } finally {
    process.env = before.env
    Object.defineProperty(process, 'stdin', before.stdin)
    if (cwd !== undefined) process.chdir(before.cwd)
    for (const end of restore) end()
    for (const [index, signal] of SIGNALS.entries())
      for (const listener of process.listeners(signal))
        if (!listeners[index]!.includes(listener)) process.off(signal, listener)
  }
}

async function loadProgram(fromSource: boolean): Promise<typeof Program> {
  if (fromSource || entries.cli.href.endsWith('.ts')) return import('../../src/main/cli/program.ts')
  const chunk = readdirSync(new URL('chunks', entries.cli)).find((name) => name.startsWith('program-'))
  return createRequire(entries.cli)(`./chunks/${chunk}`)
}

/** Passes everything that is written to this stream to `add`, until the returned function is called. */
function collect(name: 'stdout' | 'stderr', add: (text: string) => void): () => void {
  const stream = process[name]
  const { write } = stream
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
    add(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString())
    const done = rest.at(-1)
    if (typeof done === 'function') done()
    return true
  }
  return () => {
    stream.write = write
  }
}
