import { spawn, type ChildProcess } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Summary } from '../../src/shared/results/summary.ts'
import { endWithTests } from './end-with-tests.ts'

/** The built command line. */
const CLI = fileURLToPath(new URL('../../out/main/cli.js', import.meta.url))

/** `NODE_OPTIONS` that make lookups of .invalid host names fail without asking a name server. */
export const WITHOUT_NAME_SERVER = `--import=${new URL('./unknown-hosts.mjs', import.meta.url).href}`

export interface Ended {
  code: number | null
  signal: NodeJS.Signals | null
  stdout: string
  stderr: string
}

export interface CliOptions {
  dataDir: string
  env?: NodeJS.ProcessEnv
  input?: string
  cwd?: string
  /** Path of another command line. Default: the built one. */
  cli?: string
  /** A program with arguments that starts Node, such as `prlimit`. */
  launcher?: string[]
}

export interface Started {
  child: ChildProcess
  ended: Promise<Ended>
  /** Resolves when stdout or stderr contains the text. */
  waitForOutput(text: RegExp): Promise<void>
}

/** The original environment of this process. `runCommand` replaces `process.env` while a command runs. */
const environment = process.env

export function startCli(args: string[], options: CliOptions): Started {
  const env = { ...environment, STAMPEDE_DATA_DIR: options.dataDir, ...options.env }
  const { cwd } = options
  const [node, ...flags] = [...(options.launcher ?? []), process.execPath]
  const child = spawn(node!, [...flags, options.cli ?? CLI, ...args], { env, cwd, stdio: ['pipe', 'pipe', 'pipe'] })
  endWithTests(child)
  child.stdin.end(options.input ?? '')
  let stdout = ''
  let stderr = ''
  const listeners = new Set<() => void>()
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
    for (const look of listeners) look()
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
    for (const look of listeners) look()
  })
  const ended = new Promise<Ended>((resolve) =>
    child.once('close', (code, signal) => resolve({ code, signal, stdout, stderr })),
  )
  const waitForOutput = (text: RegExp): Promise<void> =>
    new Promise((resolve, reject) => {
      const look = (): void => {
        if (!text.test(stderr) && !text.test(stdout)) return
        listeners.delete(look)
        resolve()
      }
      listeners.add(look)
      void ended.then(({ code }) =>
        reject(new Error(`ended with ${code} before it printed ${text}\n${stdout}\n${stderr}`)),
      )
      look()
    })
  return { child, ended, waitForOutput }
}

export async function runCli(args: string[], options: CliOptions): Promise<Ended> {
  return startCli(args, options).ended
}

/** Returns the JSON document printed by `--json`, or throws with the actual output. */
export function summaryOf({ stdout, stderr }: Ended): Summary {
  try {
    return JSON.parse(stdout) as Summary
  } catch {
    throw new Error(`no JSON document on stdout:\n${stdout.slice(0, 2000)}\n${stderr.slice(0, 4000)}`)
  }
}
