import * as chai from 'chai'
import { randomBytes } from 'node:crypto'
import { packageModule, type BRUNO_LIBRARIES } from '../../../../shared/task/bruno-plan.ts'
import { findCodeModule, isRelativeModule } from '../../../../shared/task/code-modules.ts'
import { axiosOf, sendLikeAxios, type AxiosConfig, type AxiosResponse } from './axios.ts'
import { nanoid } from './variables.ts'
import type { CodeUser } from '../code-user.ts'
import { expect } from '../chai-chains.ts'
import { requireLibrary } from '../libraries.ts'
import { OLDER_GLOBALS } from '../older-api.ts'
import type { RunningScript } from '../pm.ts'
import { UnknownName } from '../watched-text.ts'

/**
 * The global names of Bruno's scripts. As in Bruno, the scripts before a request share one sandbox, and so do those after
 * it and its tests. A sandbox ends when its timers, requests and tests have.
 */

type Fields = Record<string, unknown>
type Callback = (...values: unknown[]) => unknown

/** Yields what it waits for. Most scripts wait for nothing, and then cost no promise. */
export type Work<Result = void> = Generator<unknown, Result, unknown>

export function drive<Result>(work: Work<Result>): Result | Promise<Result> {
  const advance = (first: IteratorResult<unknown, Result>): Result | Promise<Result> => {
    let next = first
    while (!next.done && !(next.value instanceof Promise)) next = work.next(next.value)
    if (next.done) return next.value
    return (next.value as Promise<unknown>).then(
      (value) => advance(work.next(value)),
      (error) => advance(work.throw(error)),
    )
  }
  return advance(work.next())
}

/** Ajv 6 has the usual formats by itself. These are the others of `ajv-formats`, which hardly restrict a value. */
function addFormats(ajv: { addFormat(name: string, test: () => boolean): unknown }): unknown {
  for (const name of ['int32', 'int64', 'float', 'double', 'password', 'binary']) ajv.addFormat(name, () => true)
  return ajv
}

const LIBRARIES: Readonly<Record<string, (sandbox: BrunoSandbox) => unknown>> = {
  'ajv-formats': () => addFormats,
  axios: (sandbox) => axiosOf((config) => sandbox.send(config)),
  nanoid: () => ({ nanoid }),
} satisfies Record<(typeof BRUNO_LIBRARIES)[number], (sandbox: BrunoSandbox) => unknown>

const GLOBALS: Readonly<Record<string, (sandbox: BrunoSandbox) => unknown>> = {
  expect: () => expect,
  assert: () => chai.assert,
  require: (sandbox) => (name: unknown) => sandbox.require(String(name), ''),
  globalThis: ({ scope }) => globalObjectOf(scope),
  global: ({ scope }) => globalObjectOf(scope),
  setTimeout: (sandbox) => sandbox.setTimer.bind(sandbox),
  clearTimeout: (sandbox) => sandbox.clearTimer.bind(sandbox),
  crypto: ({ user }) => ({ ...(Reflect.get(user.globals, 'crypto') as object), randomBytes }),
  Ajv: () => requireLibrary('ajv'),
  addFormats: () => addFormats,
  __dirname: () => '.',
  ...Object.fromEntries(
    ['axios', 'moment', 'nanoid', 'path', 'uuid'].map((name) => [name, (one: BrunoSandbox) => one.require(name, '')]),
  ),
}

/** A missing property of `globalThis` is undefined. */
function globalObjectOf(scope: object): object {
  const get = (_: object, name: string | symbol): unknown => {
    try {
      return Reflect.get(scope, name)
    } catch (error) {
      if (error instanceof UnknownName) return undefined
      throw error
    }
  }
  return new Proxy(scope, { get, has: (_, name) => get(_, name) !== undefined })
}

export class BrunoSandbox {
  readonly user: CodeUser
  readonly scope: object
  readonly #running: RunningScript
  readonly #modules = new Map<string, { exports: unknown }>()
  readonly #timers = new Map<unknown, () => void>()
  readonly #pending: Promise<unknown>[] = []

  /**
   * @param own makes the names of the request when they are first read.
   * @param other gives a value to any other name, or undefined.
   */
  constructor(user: CodeUser, own: Readonly<Record<string, () => unknown>>, other?: (name: string) => unknown) {
    this.user = user
    this.#running = user.running
    const read = (known: Fields, name: string): unknown => {
      if (name in known) return known[name]
      if (Object.hasOwn(own, name)) return (known[name] = own[name]!())
      const value = other?.(name)
      if (value !== undefined) return value
      if (Object.hasOwn(GLOBALS, name)) return (known[name] = GLOBALS[name]!(this))
      if (name !== 'pm' && name !== 'res' && !Object.hasOwn(OLDER_GLOBALS, name)) return Reflect.get(user.globals, name)
      throw new UnknownName(name)
    }
    this.scope = new Proxy(Object.create(null) as Fields, {
      has: () => true,
      get: (known, name) => (typeof name === 'string' ? read(known, name) : undefined),
    })
  }

  /** Executes a script that a module exports. */
  run(module: string, name: string): unknown {
    const exported = this.user.surroundings.modules.require(`./${module}`) as Record<string, (this: object) => Callback>
    const result = exported[name]!.call(this.scope)()
    return result instanceof Promise ? this.keep(result) : result
  }

  /** A file of the collection is executed again in each sandbox, and sees its names. */
  require(specifier: string, from: string): unknown {
    if (Object.hasOwn(LIBRARIES, specifier)) return LIBRARIES[specifier]!(this)
    const { modules } = this.user.surroundings
    if (modules.has(packageModule(specifier))) return modules.require(`./${packageModule(specifier)}`)
    if (!isRelativeModule(specifier)) return requireLibrary(specifier)
    const name = findCodeModule(specifier, from, (one) => modules.has(one))
    if (name === undefined) throw new Error(`Cannot find module '${specifier}'.`)
    if (!this.#modules.has(name)) {
      const module = { exports: {} }
      const load = modules.require(`./${name}`) as (this: object) => Callback
      this.#modules.set(name, module)
      load.call(this.scope)(module, module.exports, (other: unknown) => this.require(String(other), name))
    }
    return this.#modules.get(name)!.exports
  }

  /** The sandbox does not end before the promise has settled. */
  keep<T>(promise: Promise<T>): Promise<T> {
    this.#pending.push(promise.catch(() => {}))
    return promise
  }

  send(config: AxiosConfig): Promise<AxiosResponse> {
    return this.keep(sendLikeAxios(this.#running.context, config))
  }

  setTimer(callback: unknown, ms: unknown, ...values: unknown[]): number {
    const { promise, resolve } = Promise.withResolvers<void>()
    const fire = (): void => {
      resolve()
      if (typeof callback === 'function') Reflect.apply(callback, undefined, values)
    }
    const id = this.#running.call.setTimer(fire, ms, [], false)
    this.#timers.set(id, resolve)
    void this.keep(promise)
    return id
  }

  clearTimer(id: unknown): void {
    this.#running.call.clearTimer(id)
    this.#timers.get(id)?.()
  }

  /** What follows a promise may start more, so each round waits for the next turn of the event loop. */
  *settled(): Work {
    const { call } = this.#running
    while (this.#pending.length > 0) {
      yield Promise.all(this.#pending.splice(0))
      yield new Promise<void>((resolve) => setImmediate(() => call.isOver || resolve()))
    }
  }
}
