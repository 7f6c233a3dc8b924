import { spawn, type ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { accessOfJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import { AppError } from '../../shared/errors.ts'
import { connectRedis, type RedisLink } from '../backend/redis/link/connection.ts'
import { urlOfEndpoint } from './addresses.ts'
import { redisSettingsFile } from './redis-files.ts'

export interface RedisProcessOptions {
  /** Path of redis-server or valkey-server. */
  program: string
  /** Holds {@link PROCESS_FILES} and the data of Redis. */
  folder: string
  port: number
  memoryBytes: number
}

export const PROCESS_FILES = { users: 'users.acl', certificate: 'certificate.pem', key: 'key.pem', pid: 'redis.pid' }

const LOOK_EVERY_MS = 100
/** As in the service: a client with an endless script must not delay the end for long. */
const STOP_WITHIN_MS = 20_000

/** The cluster's own Redis as a child of this process. It logs to the same output. */
export class RedisProcess {
  /** Resolves with the error to report if Redis was not meant to end. */
  readonly ended: Promise<AppError>
  readonly #child: ChildProcess
  readonly #port: number

  constructor({ program, folder, port, memoryBytes }: RedisProcessOptions) {
    const paths = {
      '--dir': folder,
      '--pidfile': join(folder, PROCESS_FILES.pid),
      '--aclfile': join(folder, PROCESS_FILES.users),
      '--tls-cert-file': join(folder, PROCESS_FILES.certificate),
      '--tls-key-file': join(folder, PROCESS_FILES.key),
    }
    // The settings are not stored, so that they follow the memory limit of the container.
    const child = spawn(program, ['-', ...Object.entries(paths).flat()], {
      env: { LC_ALL: 'C' },
      stdio: ['pipe', 'inherit', 'inherit'],
    })
    // If Redis does not read them, its end is reported.
    child.stdin.on('error', () => undefined).end(redisSettingsFile(port, memoryBytes, null).text)
    const endWithProcess = (): void => void child.kill()
    process.once('exit', endWithProcess)
    this.ended = new Promise<string>((resolve) => {
      child.once('error', ({ message }) => resolve(`Redis did not start: ${message}.`))
      child.once('exit', (code, signal) => resolve(`Redis has ended with ${signal ?? `exit code ${code}`}.`))
    }).then((message) => {
      process.off('exit', endWithProcess)
      return new AppError('cannot-start', message, { hint: 'Its log is above. The join code stays valid.' })
    })
    this.#child = child
    this.#port = port
  }

  /** Connects as soon as Redis has read its data. The caller closes the link. Throws AppError if Redis ends first. */
  async connect(code: JoinCode): Promise<RedisLink> {
    const address = urlOfEndpoint({ host: '127.0.0.1', port: this.#port })
    for (;;) {
      try {
        return await connectRedis({ ...accessOfJoinCode({ ...code, address }), name: 'stampede-command' })
      } catch {
        const failure = await Promise.race([this.ended, setTimeout(LOOK_EVERY_MS, null)])
        if (failure !== null) throw failure
      }
    }
  }

  /** Resolves when Redis has saved its data and ended. */
  async stop(): Promise<void> {
    this.#child.kill('SIGTERM')
    await Promise.race([this.ended, setTimeout(STOP_WITHIN_MS, null, { ref: false })])
    this.#child.kill('SIGKILL')
    await this.ended
  }
}
