import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { delimiter, dirname, resolve as absolutePath } from 'node:path'
import { fileURLToPath } from 'node:url'
import { msg } from '../../shared/messages/en/engine.ts'
import type { Text } from '../../shared/messages/message.ts'
import { ALLOW_INSPECTOR, codeFolders, programFolder, rights } from './rights.ts'
import { localIps } from './local-ips.ts'
import { privateHosts } from './private-hosts.ts'
import { currentLogPipes, LOG_PIPE_VARIABLE } from './log-pipe.ts'
import { codeCacheFolder } from './code-cache.ts'

/**
 * Starts a part of the program in a separate process with minimal permissions, for untrusted code. The process can only
 * use the network and read the built program and the given files. It cannot write files, start programs or load native
 * addons, and it inherits only the environment variables in {@link PASSED_ON}.
 *
 * The entry file must call `connectToParent()` (parent-link.ts). The child ends whenever this process ends, for any
 * reason. Its messages are structured clones, and may be forged by the code that it runs.
 */
export function restrictedProcess<Sent, Received>(options: RestrictedOptions): RestrictedProcess<Sent, Received> {
  return new NodeProcess(options)
}

export interface RestrictedOptions {
  /** The built script that the process executes. */
  entry: URL
  /** Files and folders that it may read, besides the built program. */
  readable?: readonly string[]
  /** Environment variables in addition to {@link PASSED_ON}. */
  env?: Readonly<Record<string, string>>
  /** Whether it may start threads. A thread that runs untrusted code must get the flags from `threadRights()`. */
  threads?: boolean
  /**
   * Path of a native addon for its main thread, which then cannot run untrusted code. Threads with `threadRights()` still
   * cannot load addons.
   */
  addon?: string | undefined
  /** Whether it may use the network. Default: true. */
  network?: boolean
  /** Whether it may open an inspector. Only for code that the user trusts. */
  inspector?: boolean
  /** Limit of its JavaScript heap, MB. Not for a process with `threads`, which must limit each thread itself. */
  heapMb?: number
}

export interface RestrictedProcess<Sent, Received> {
  readonly pid: number | undefined
  /** Messages are queued until the process is ready. After it has ended, they are lost. */
  send(message: Sent): void
  onMessage(listener: (message: Received) => void): void
  /** Resolves when the process has ended, with the reason: `was ended by the signal SIGKILL`. */
  readonly ended: Promise<Text>
  /** Ends the process immediately. */
  kill(): void
}

/** Variables that contain paths. The child process gets absolute ones, because it runs in a different folder. */
const PATH_VARIABLES = ['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS']
/** Variables for time zone, language, certificates, name resolution and the code cache, and those that Windows needs for networking. */
const PASSED_ON = [
  'TZ',
  'LANG',
  'LC_ALL',
  ...PATH_VARIABLES,
  'RES_OPTIONS',
  'LOCALDOMAIN',
  'UV_THREADPOOL_SIZE',
  'NODE_DISABLE_COMPILE_CACHE',
  'SYSTEMROOT',
  'WINDIR',
]

/** Enough to parse the largest files that a script may open. */
const HEAP_MB = 2048
/** Enough for the last lines that Node writes before it fails. */
const MAX_OUTPUT_CHARS = 16_384

class NodeProcess<Sent, Received> implements RestrictedProcess<Sent, Received> {
  readonly ended: Promise<Text>
  readonly #child: ChildProcess

  constructor({
    entry,
    readable = [],
    env = {},
    threads = false,
    network = true,
    inspector,
    addon,
    heapMb = HEAP_MB,
  }: RestrictedOptions) {
    const program = programFolder(entry)
    const flags = [
      ...rights([...codeFolders(entry), ...readable, ...(addon === undefined ? [] : [dirname(addon)])], {
        addons: addon !== undefined,
        network,
      }),
      // A heap limit for the process would override the limits that its threads are started with.
      threads ? '--allow-worker' : `--max-old-space-size=${heapMb}`,
      ...(inspector === true ? [ALLOW_INSPECTOR] : []),
    ]
    const logs = currentLogPipes()
    this.#child = spawn(process.execPath, [...flags, fileURLToPath(entry)], {
      // Threads may always read the working directory (see `threadRights`).
      cwd: program,
      env: {
        ...passedOn(process.env),
        ...env,
        STAMPEDE_CODE_CACHE: codeCacheFolder(),
        STAMPEDE_LOCAL_IPS: localIps(),
        STAMPEDE_PRIVATE_HOSTS: privateHosts().join() || undefined,
        ...(logs && { [LOG_PIPE_VARIABLE]: logs.wantsAll ? 'all' : '1' }),
        ELECTRON_RUN_AS_NODE: '1',
      },
      stdio: ['ignore', logs === null ? 'ignore' : 'pipe', 'pipe', 'ipc'],
      serialization: 'advanced',
      windowsHide: true,
    })
    logs?.read(this.#child.stdout!)
    let output = ''
    this.#child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-MAX_OUTPUT_CHARS)
    })
    this.ended = new Promise((resolve) => {
      this.#child.once('error', (error) => resolve(msg('process.notStarted', { reason: error.message })))
      this.#child.once('close', (code, signal) => resolve(reasonOfEnd(code, signal, output)))
    })
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  send(message: Sent): void {
    // The callback receives the error of a process that has just ended; `ended` reports that.
    if (this.#child.connected) this.#child.send(message as object, () => undefined)
  }

  onMessage(listener: (message: Received) => void): void {
    this.#child.on('message', (message) => listener(message as Received))
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }
}

function passedOn(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const passed = Object.fromEntries(Object.entries(env).filter(([name]) => PASSED_ON.includes(name.toUpperCase())))
  for (const name of PATH_VARIABLES) {
    const value = passed[name]
    if (!value) continue
    const paths = name === 'SSL_CERT_DIR' ? value.split(delimiter).filter(Boolean) : [value]
    passed[name] = paths.map((path) => absolutePath(path)).join(delimiter)
  }
  return passed
}

function reasonOfEnd(code: number | null, signal: NodeJS.Signals | null, output: string): Text {
  if (/heap out of memory|heap limit/.test(output)) return msg('process.outOfMemory')
  if (signal !== null) return msg('process.signal', { signal })
  const error = /^(?:\w*Error|FATAL ERROR).*$/m.exec(output)?.[0]
  return error === undefined
    ? msg('process.exitCode', { code: code ?? 0 })
    : msg('process.exitError', { code: code ?? 0, error })
}
