import { setTimeout } from 'node:timers/promises'
import unit from '../../../deploy/stampede-redis.service?raw'
import { accessOfJoinCode, readJoinCode, writeJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import { AppError } from '../../shared/errors.ts'
import { connectRedis, type RedisLink } from '../backend/redis/link/connection.ts'
import { urlOfEndpoint } from './addresses.ts'
import type { HostFile, Machine } from './machine.ts'
import { boundAddresses, portInSettings, REDIS_FILES } from './redis-files.ts'
import { Service } from './service.ts'

export const DEFAULT_REDIS_PORT = 7379
/** Enough to read a file of several GB. */
const READY_WITHIN_MS = 180_000
const LOOK_EVERY_MS = 200
const LOOPBACK = '127.0.0.1'

/** The service of the cluster's own Redis, on the first host. */
export class RedisService {
  readonly service: Service
  readonly #machine: Machine

  constructor(machine: Machine) {
    this.#machine = machine
    this.service = new Service(machine, 'stampede-redis', unit)
  }

  /** Whether this is the first host of a cluster. */
  get exists(): boolean {
    return this.#machine.has(REDIS_FILES.code)
  }

  /** The port on this machine; null before it is configured. */
  get port(): number | null {
    return portInSettings(this.#machine.read(REDIS_FILES.settings))
  }

  /** The code for other machines. Throws AppError if this is not a first host, or if the file is damaged. */
  code(): JoinCode {
    const code = this.#read(REDIS_FILES.code)
    if (code !== null) return code
    throw new AppError('not-found', 'This machine is not the first host of a cluster.', {
      hint: 'Run this command on the machine on which "stampede cluster init" was run.',
    })
  }

  /** The code that an interrupted replacement has created; null if there was none. */
  nextCode(): JoinCode | null {
    return this.#read(REDIS_FILES.nextCode)
  }

  /** Throws AppError `conflict` after an interrupted replacement, when neither code works. */
  refuseHalfReplaced(): void {
    if (this.#machine.has(REDIS_FILES.nextCode))
      throw new AppError('conflict', 'The replacement of the join code was interrupted.', {
        hint: 'Finish it: sudo stampede cluster code --replace',
      })
  }

  codeFile(code: JoinCode, path: string = REDIS_FILES.code): HostFile {
    return { path, text: `${writeJoinCode(code)}\n`, purpose: 'the join code, with password and cluster secret' }
  }

  /** The code for this machine itself. Behind NAT, the address for the others often does not work from inside. */
  localCode(code: JoinCode, port: number = this.port ?? DEFAULT_REDIS_PORT): JoinCode {
    const bound = this.#bound ?? [LOOPBACK]
    const host = bound.includes(LOOPBACK) ? LOOPBACK : bound[0]!.replace(/^::\*?$/, '::1')
    return { ...code, address: urlOfEndpoint({ host, port }) }
  }

  /** Where it listens, as a sentence. */
  get listening(): string {
    const where = this.#bound?.join(', ') ?? 'all addresses of this machine, also public ones'
    return `Redis listens on ${where}. To change that, edit "bind" in ${REDIS_FILES.settings}, restart stampede-redis, and run "sudo stampede cluster init".`
  }

  get #bound(): string[] | null {
    return boundAddresses(this.#machine.read(REDIS_FILES.settings))
  }

  /**
   * Starts Redis, and connects with this code as soon as it can. The caller closes the link. Throws AppError
   * `cannot-start`.
   */
  async start(code: JoinCode): Promise<RedisLink> {
    const since = Date.now()
    await this.service.start()
    const deadline = performance.now() + READY_WITHIN_MS
    for (;;) {
      try {
        return await connectRedis({ ...accessOfJoinCode(this.localCode(code)), name: 'stampede-command' })
      } catch (error) {
        if (!(await this.service.isActive())) throw await this.service.failure('Redis has ended.', since)
        if (performance.now() > deadline) throw await this.service.failure((error as Error).message, since)
      }
      await setTimeout(LOOK_EVERY_MS)
    }
  }

  #read(path: string): JoinCode | null {
    const text = this.#machine.read(path)
    try {
      return text === null ? null : readJoinCode(text)
    } catch (cause) {
      throw new AppError('cannot-start', `${path} is damaged.`, {
        hint: 'Write the join code into it again. Or end the cluster with "sudo stampede cluster leave".',
        cause,
      })
    }
  }
}
