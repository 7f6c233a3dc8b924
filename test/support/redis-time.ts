import { Redis } from 'ioredis'
import { afterAll, beforeAll, onTestFinished } from 'vitest'
import type { RedisLink } from '../../src/main/backend/redis/link/connection.ts'
import { TIMEOUT } from './until.ts'

/** A lease that does not expire during a test, ms. */
export const LONG_LEASE_MS = 3_600_000

let isPatient = true

/**
 * The connections that the tests of this file open wait for a Redis that a busy machine holds up. The product gives up
 * after 1.5 s.
 */
export function waitForSlowRedis(): void {
  const { connect } = Redis.prototype as { connect: (this: Redis) => Promise<void> }
  beforeAll(() => {
    Redis.prototype.connect = function (this: Redis, ...args: []) {
      const { options } = this
      if (isPatient) options.connectTimeout = TIMEOUT.timeout
      if (isPatient && options.commandTimeout !== undefined) options.commandTimeout = TIMEOUT.timeout
      return connect.apply(this, args)
    }
  })
  afterAll(() => void (Redis.prototype.connect = connect))
}

/** For a test of a Redis that stays silent: its connections keep the time limits of the product. */
export function keepTimeLimits(): void {
  isPatient = false
  onTestFinished(() => void (isPatient = true))
}

/** Sets the time limit of the next commands on this link. */
export function limitCommands({ commands }: RedisLink, ms: number = TIMEOUT.timeout): void {
  ;(commands as Redis).options.commandTimeout = ms
}

/** The scripts that are run over this link take their time from `now`, ms since 1970, instead of the clock of Redis. */
export function setScriptClock({ commands }: RedisLink, now: () => number): void {
  const run = commands.eval.bind(commands) as (source: string, ...rest: unknown[]) => Promise<unknown>
  Object.assign(commands, {
    evalsha: () => Promise.reject(new Error('NOSCRIPT')),
    eval: (source: string, ...rest: unknown[]) =>
      run(source.replace("redis.pcall('TIME')", `{ 0, ${now() * 1000} }`), ...rest),
  })
}
