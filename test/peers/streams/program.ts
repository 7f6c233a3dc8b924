// What the servers for held connections have in common, and the life of their processes.
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endWithTests } from '../../support/end-with-tests.ts'
import { untilListens } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { writeFiles } from '../programs.ts'

/** All counts are those of the server itself. */
export interface StreamServer {
  /** Sends one message to all subscribers, and returns how many it reached. Await it before the next call. */
  publish(text?: string): Promise<number>
  /** Returns the number of subscribers. */
  open(): Promise<number>
  /** Kills the server with SIGKILL, awaits `whileDown`, and starts it again on the same ports. */
  restart(whileDown?: () => Promise<unknown>): Promise<void>
  stop(): Promise<void>
}

interface Program {
  command: string
  /** Paths are relative to a temporary folder, which holds `files`. */
  args: string[]
  files?: Record<string, string>
  port: number
  /** Runs after each start, as soon as the port accepts connections. */
  ready(): Promise<unknown>
}

async function refuses(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1')
  try {
    await once(socket, 'connect')
    return false
  } catch (error) {
    return error.code === 'ECONNREFUSED'
  } finally {
    socket.destroy()
  }
}

/** Node raises its limit of open files to the hard limit, and the program inherits it. */
export async function startProgram(program: Program): Promise<Pick<StreamServer, 'restart' | 'stop'>> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-streams-'))
  writeFiles(folder, program.files ?? {})
  let child: ChildProcess
  const start = async (): Promise<void> => {
    // In a process group of its own, so that the worker of nginx can be killed with its master.
    child = spawn(program.command, program.args, { cwd: folder, env: {}, stdio: 'ignore', detached: true })
    await untilListens(endWithTests(child, 'SIGTERM'), program.port)
    await program.ready()
  }
  const kill = async (): Promise<void> => {
    if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
    process.kill(-child.pid, 'SIGKILL')
    await once(child, 'exit')
    // The worker of nginx can hold the port a moment longer.
    await until('the port to close', () => refuses(program.port), { everyMs: 10 })
  }
  // Ctrl-C does not reach another process group, so this process has to end it.
  const interrupt = (): never => process.exit(130)
  const stop = async (): Promise<void> => {
    await kill()
    process.off('SIGINT', interrupt)
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  }
  process.once('SIGINT', interrupt)
  try {
    await start()
  } catch (error) {
    await stop()
    throw error
  }
  return {
    async restart(whileDown) {
      await kill()
      await whileDown?.()
      await start()
    },
    stop,
  }
}

/** Returns the body of a successful response. No connection is kept, because a restart would break it. */
export async function ask(url: string, body?: string, headers: Record<string, string> = {}): Promise<string> {
  const request = body === undefined ? {} : { method: 'POST', body }
  const response = await fetch(url, { ...request, headers: { ...headers, connection: 'close' } })
  const text = await response.text()
  if (!response.ok) throw new Error(`${url} answered with ${response.status}: ${text}`)
  return text
}
