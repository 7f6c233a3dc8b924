import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { z } from 'zod'
import { readJoinCode, writeJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import { AppError } from '../../shared/errors.ts'
import type { RedisLink } from '../backend/redis/link/connection.ts'
import { processExists } from '../system/processes.ts'
import { isPortTaken, urlOfEndpoint } from './addresses.ts'
import { foregroundDoubt } from './code-address.ts'
import { freshCredentials, newCluster, publicEndpoint, type InitOptions } from './init-cluster.ts'
import { Machine, type HostFile } from './machine.ts'
import { redisUsersFile } from './redis-files.ts'
import { PROCESS_FILES, RedisProcess } from './redis-process.ts'
import { DEFAULT_REDIS_PORT } from './redis-service.ts'
import { signAgain } from './replace-code.ts'

export interface ForegroundOptions extends Pick<
  InitOptions,
  'address' | 'port' | 'ownAddresses' | 'redisProgram' | 'memoryBytes'
> {
  /** A higher number than at the last start replaces the code. */
  codeVersion: number
  say: (text: string) => void
}

const codeSchema = z.codec(z.string(), z.custom<JoinCode>(), { decode: readJoinCode, encode: writeJoinCode })
/** One file, so that a code and its version change together. */
const stateSchema = z.object({
  code: codeSchema,
  version: z.int(),
  port: z.int(),
  /** Exists while the code is being replaced. */
  next: z.object({ code: codeSchema, version: z.int() }).optional(),
})
type State = z.output<typeof stateSchema>

/** The first host of a cluster without services: all of it is in a data folder, and Redis is a child process. */
export class ForegroundHost {
  readonly #machine = new Machine()
  readonly #folder: string
  readonly #statePath: string
  #redis: RedisProcess | null = null
  #isStopped = false

  constructor(dataDir: string) {
    this.#folder = resolve(dataDir, 'host')
    this.#statePath = join(this.#folder, 'cluster.json')
  }

  get exists(): boolean {
    return this.#machine.has(this.#statePath)
  }

  /** The code for other machines. Throws AppError if there is none that works. */
  code(): JoinCode {
    const state = this.#read()
    if (state !== null && state.next === undefined) return state.code
    throw new AppError('conflict', 'The join code is not ready.', {
      hint: 'Start "stampede cluster host", and wait until it says that it is ready.',
    })
  }

  /** Creates the cluster at the first start. Resolves when Redis accepts the code. Call `stop` also if this throws. */
  async start(options: ForegroundOptions): Promise<{ code: JoinCode; ended: Promise<AppError> }> {
    const former = this.#read()
    if (former !== null) await this.#refuseRunningRedis(former.port)
    const port = options.port ?? former?.port ?? DEFAULT_REDIS_PORT
    if (await isPortTaken(port))
      throw new AppError('cannot-start', `Port ${port} is taken, so the Redis of the cluster cannot use it.`, {
        hint: 'Stop the program that has it, or choose another one with --port.',
      })
    const address = urlOfEndpoint(publicEndpoint(options, former?.code ?? null, former?.port ?? null, port))
    let state = former === null ? this.#create(address, port, options) : { ...former, port }
    if (state.code.address !== address) {
      options.say(`The join code has changed. Machines with the old one still connect to ${state.code.address}.`)
      state = { ...state, code: { ...state.code, address } }
    }
    const doubt = options.address === null ? foregroundDoubt(state.code, options.ownAddresses) : null
    if (doubt !== null) options.say(`warning: ${doubt}`)
    this.#save(state)
    this.#write(PROCESS_FILES.certificate, state.code.certificate)
    const restart = (code: JoinCode, users: HostFile): Promise<RedisLink> => this.#restart(options, port, code, users)
    while (state.next !== undefined || state.version < options.codeVersion) {
      const next = state.next ?? { code: { ...state.code, ...freshCredentials() }, version: options.codeVersion }
      this.#save({ ...state, next })
      await signAgain(restart, state.code, next.code)
      await this.#redis?.stop()
      state = { code: { ...next.code, address }, version: next.version, port }
      this.#save(state)
      options.say('The join code is replaced. Every worker and tester must join again.')
    }
    // A lower number is stored too. Otherwise raising it again would leave a leaked code in place, unnoticed.
    this.#save({ ...state, version: options.codeVersion })
    ;(await restart(state.code, redisUsersFile(state.code))).close()
    return { code: state.code, ended: this.#redis!.ended }
  }

  /** Also ends a start. An interrupted replacement is finished by the next one. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#redis?.stop()
  }

  /** Redis outlives a host that is killed. A second one would write to the same files, whatever its port. */
  async #refuseRunningRedis(port: number): Promise<void> {
    const pid = Number(this.#machine.read(join(this.#folder, PROCESS_FILES.pid)))
    if (!(pid > 0) || !processExists(pid) || !(await isPortTaken(port))) return
    throw new AppError('cannot-start', `The Redis of ${this.#folder} is still running, as process ${pid}.`, {
      hint: `Stop the "stampede cluster host" that has started it. If that was killed, run: kill ${pid}`,
    })
  }

  #create(address: string, port: number, { codeVersion, say }: ForegroundOptions): State {
    try {
      // The data of Redis contains the secrets of tasks.
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
    } catch (cause) {
      throw new AppError('cannot-start', `Cannot create ${this.#folder}: ${(cause as NodeJS.ErrnoException).code}.`, {
        hint: 'Choose a folder that this user may write to, with --data-dir.',
        cause,
      })
    }
    const { code, keyFiles } = newCluster(address)
    for (const { text } of keyFiles) this.#write(PROCESS_FILES.key, text)
    say(`Created a cluster in ${this.#folder}. Keep this folder: it has the join code, and the tasks and runs.`)
    return { code, version: codeVersion, port }
  }

  async #restart(options: ForegroundOptions, port: number, code: JoinCode, users: HostFile): Promise<RedisLink> {
    await this.#redis?.stop()
    if (this.#isStopped) throw new AppError('cannot-start', 'The host was stopped.')
    this.#write(PROCESS_FILES.users, users.text)
    const { redisProgram: program, memoryBytes } = options
    this.#redis = new RedisProcess({ program, folder: this.#folder, port, memoryBytes })
    return this.#redis.connect(code)
  }

  #read(): State | null {
    const text = this.#machine.read(this.#statePath)
    try {
      return text === null ? null : stateSchema.parse(JSON.parse(text))
    } catch {
      // Without the cause, which could quote the code.
      throw new AppError('cannot-start', `${this.#statePath} is damaged.`, {
        hint: `Restore it. Or remove ${this.#folder} to start a new cluster, without the stored tasks and runs.`,
      })
    }
  }

  #save(state: State): void {
    this.#write('cluster.json', `${JSON.stringify(stateSchema.encode(state))}\n`)
  }

  /** Writes only changes, so that a full disk does not prevent a start. */
  #write(name: string, text: string): void {
    const path = join(this.#folder, name)
    if (this.#machine.read(path) !== text) this.#machine.write({ path, text, purpose: name })
  }
}
