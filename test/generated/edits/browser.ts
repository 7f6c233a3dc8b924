import { createRequire } from 'node:module'
import { dirname, isAbsolute, resolve } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { compileFunction } from 'node:vm'
import vue from '@vitejs/plugin-vue'
import { build, type Plugin, type Rolldown } from 'vite'
import type { Api, EventName } from '../../../src/shared/contract/contract.ts'
import { dispatch } from '../../../src/shared/contract/rpc.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { FakeTimers } from '../../support/fake-timers.ts'
import type * as Screens from './screens.ts'

/**
 * A browser without a browser. Each page evaluates the code of the screens anew, with globals of its own, so two tabs
 * share only their storage, and a reload forgets all that is in memory.
 */

const DRIVER = resolve(import.meta.dirname, 'screens.ts')
const require = createRequire(import.meta.url)

/** Nothing is drawn, so only the components that the driver names are needed. */
const withoutChildren: Plugin = {
  name: 'without-children',
  enforce: 'pre',
  resolveId: (id, importer) => (id.endsWith('.vue') && importer !== DRIVER ? '\0child' : null),
  load: (id) => (id === '\0child' ? 'export default {}' : null),
}

/** What holds no state of a page is loaded once. Pinia does: it remembers the active stores. */
const loadedOnce: Plugin = {
  name: 'loaded-once',
  enforce: 'pre',
  resolveId(id, importer = '') {
    if (/^[@a-z]/.test(id) && !isAbsolute(id)) return id === 'pinia' ? null : { id, external: true }
    const path = resolve(dirname(importer), id)
    return /[\\/]src[\\/](shared|locales)[\\/]/.test(path) ? { id: path, external: 'absolute' } : null
  },
}

/** Bundles the driver with the screens. Returns the function that evaluates them with the given globals. */
export async function bundleScreens() {
  const [{ output }] = (await build({
    configFile: false,
    logLevel: 'error',
    root: import.meta.dirname,
    // With these tools, a component shows its state.
    plugins: [withoutChildren, loadedOnce, vue({ features: { prodDevtools: true } })],
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      write: false,
      minify: false,
      lib: { entry: DRIVER, formats: ['cjs'] },
      rolldownOptions: { output: { codeSplitting: false, dynamicImportInCjs: false } },
    },
  })) as [Rolldown.RolldownOutput]
  let evaluate: ReturnType<typeof compileFunction> | undefined
  const modules = new Map<string, unknown>()
  const load = (id: string): unknown => modules.getOrInsertComputed(id, require)
  return (globals: object): typeof Screens => {
    const exports = {}
    evaluate ??= compileFunction(output[0].code, ['exports', 'require', ...Object.keys(globals)], {
      filename: 'screens',
    })
    evaluate(exports, load, ...Object.values(globals))
    return exports as typeof Screens
  }
}

export type Evaluate = Awaited<ReturnType<typeof bundleScreens>>

export class Storage {
  readonly items = new Map<string, string>()
  getItem = (key: string) => this.items.get(key) ?? null
  setItem = (key: string, value: string) => void this.items.set(key, value)
  removeItem = (key: string) => void this.items.delete(key)
  key = (at: number) => [...this.items.keys()][at] ?? null

  get length(): number {
    return this.items.size
  }

  get text(): string {
    return [...this.items].join('\n')
  }
}

/** What the tabs of one browser share. */
export class Browser {
  readonly storage = new Storage()
  /** The Web Locks that are held. */
  readonly locks = new Set<{ name: string; page: Page }>()
}

/** A slow network holds back the requests or the answers, until it is in another state. */
export type Network = 'fast' | 'slow-requests' | 'slow-answers' | 'down'

/** A tab from its loading until its end, which comes without a warning, as in a crash. */
export class Page {
  readonly screens: typeof Screens
  readonly timers = new FakeTimers()
  readonly #api: () => Api
  readonly #browser: Browser
  readonly #listeners = new EventTarget()
  readonly #requests: (() => Promise<void>)[] = []
  readonly #answers: (() => void)[] = []
  #network: Network = 'fast'

  constructor(evaluate: Evaluate, api: () => Api, browser: Browser, sessionStorage: Storage) {
    this.#api = api
    this.#browser = browser
    const nothing = (): void => undefined
    const events = { addEventListener: nothing, removeEventListener: nothing }
    this.screens = evaluate({
      localStorage: browser.storage,
      sessionStorage,
      navigator: { locks: { request: this.#lock.bind(this), query: async () => ({ held: [...browser.locks] }) } },
      setTimeout: (callback: () => void, ms = 0) => this.timers.set(callback, ms),
      clearTimeout: (timer: unknown) => this.timers.clear(timer),
      document: { activeElement: null, ...events },
      window: events,
      HTMLInputElement: Object,
      ...events,
    })
  }

  readonly bridge = {
    invoke: (command: string, input: unknown) => {
      const { promise, resolve, reject } = Promise.withResolvers<unknown>()
      this.#requests.push(async () => {
        if (this.#network === 'down') return reject(new Error('no response'))
        const answer = await dispatch(this.#api(), command, input).then(
          (output) => () => resolve(JSON.parse(JSON.stringify(output))),
          (error: unknown) => {
            if (!(error instanceof AppError)) throw error
            return () => reject(error.toJSON())
          },
        )
        this.#answers.push(answer)
      })
      return promise
    },
    on: (event: string, listener: (fact: never) => void) => {
      const handle = (one: Event): void => listener((one as CustomEvent).detail as never)
      this.#listeners.addEventListener(event, handle)
      return () => this.#listeners.removeEventListener(event, handle)
    },
  }

  async #lock(name: string, work: () => Promise<void>): Promise<void> {
    const lock = { name, page: this }
    this.#browser.locks.add(lock)
    await work()
    this.#browser.locks.delete(lock)
  }

  close(): void {
    for (const lock of this.#browser.locks) if (lock.page === this) this.#browser.locks.delete(lock)
  }

  set network(state: Network) {
    const isBack = this.#network === 'down' && state !== 'down'
    this.#network = state
    if (isBack) this.tell('connection', 'open')
    if (isBack) this.tell('reset')
  }

  tell(event: EventName | 'connection' | 'reset', detail?: unknown): void {
    if (this.#network !== 'down') this.#listeners.dispatchEvent(new CustomEvent(event, { detail }))
  }

  /** Lets the page work until it waits for a timer or for the network. Requests are executed one by one. */
  async settle(): Promise<void> {
    for (;;) {
      await setImmediate()
      if (this.#network !== 'slow-answers' && this.#answers.length > 0) this.#answers.shift()!()
      else if (this.#network !== 'slow-requests' && this.#requests.length > 0) await this.#requests.shift()!()
      else return
    }
  }

  /** Lets one request or answer pass a slow network. */
  async deliver(): Promise<void> {
    if (this.#answers.length > 0) this.#answers.shift()!()
    else await this.#requests.shift()?.()
  }

  /** Lets all delays of saves and reads pass. */
  async wait(): Promise<void> {
    const end = this.timers.now() + 3000
    await this.settle()
    while (this.timers.pending[0]! <= end) {
      this.timers.advanceTo(this.timers.pending[0]!)
      await this.settle()
    }
    this.timers.advanceTo(end)
  }
}
