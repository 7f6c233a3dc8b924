import { posix } from 'node:path'
import { runInNewContext } from 'node:vm'
import { fileOfUrl } from '../compile/file-url.ts'
import { createWebCrypto } from '../library/web-crypto.ts'
import { asJob } from '../waiting/callbacks.ts'
import { createConsole } from './modules/console.ts'
import type { User } from './user/virtual-user.ts'
import { envFactory, type EnvSource } from './environment.ts'
import { decodeText, markLength } from '../../../shared/text-encoding.ts'

/** What the global names need from the program. */
export interface GlobalSource extends EnvSource {
  /** Returns the bytes of a file; the path is as in {@link resolvePath}. */
  readFile(path: string): Uint8Array
  /** What `open()` has returned, if other scenarios use the same files. */
  data?: { texts: Map<string, string>; buffers: Map<string, ArrayBuffer> } | undefined
  watcher?: FileWatcher
}

/** Is told what the init code does not get, because the script may catch the error. */
export interface FileWatcher {
  /** A file cannot be opened, or cannot be loaded as a module. */
  lacks(path: string): void
  /** `require()` asks for a file that the compiler has not tried. */
  needsModule(path: string): void
}

export type GlobalValue = (user: User, file: string) => unknown

/** Node globals that k6 lacks. They are hidden, because libraries would conclude that they run in Node or a browser. */
const HIDDEN = ['process', 'Buffer', 'fetch', 'WebSocket', 'EventSource', 'navigator', 'setImmediate', 'clearImmediate']

/** Maps each global name of a script to a function that returns its value for a given user and file. */
export function globalNames(source: GlobalSource): Readonly<Record<string, GlobalValue>> {
  // Users share the contents of files.
  const texts = source.data?.texts ?? new Map<string, string>()
  const buffers = source.data?.buffers ?? new Map<string, ArrayBuffer>()
  const read = (place: string, mode?: string): string | ArrayBuffer =>
    mode === 'b'
      ? buffers.getOrInsertComputed(place, () => new Uint8Array(source.readFile(place)).buffer)
      : texts.getOrInsertComputed(place, () => openedText(source.readFile(place), place))
  const open = (user: User, file: string, path: string, mode?: string): string | ArrayBuffer => {
    if (user.isStarted) throw new Error('open() can only be used outside of functions.')
    // k6 starts from the module that is being loaded, and has announced a change to the file with the call.
    const places = [user.loadingFile ?? user.shared.files.at(-1)!, file].map((from) => resolvePath(from, String(path)))
    let failure: unknown
    for (const place of new Set(places)) {
      try {
        return read(place, mode)
      } catch (error) {
        if (error instanceof OtherEncoding) throw error
        failure ??= error
      }
    }
    source.watcher?.lacks(places[0]!)
    throw failure
  }
  const createEnv = envFactory(source)
  const timer =
    (name: string): GlobalValue =>
    (user) =>
      (user.builtIn('k6/timers') as Record<string, unknown>)[name]
  const names: Record<string, GlobalValue> = {
    console: (user) => createConsole(user),
    crypto: (user) => createWebCrypto(user),
    __ENV: (user) => (user.ownEnv ??= createEnv(user)),
    __VU: (user) => user.id,
    open: (user, file) => open.bind(null, user, file),
    setTimeout: timer('setTimeout'),
    setInterval: timer('setInterval'),
    clearTimeout: timer('clearTimeout'),
    clearInterval: timer('clearInterval'),
    // With Node's own `queueMicrotask`, an error in the callback would end the thread.
    queueMicrotask: () => (callback: () => unknown) => void Promise.resolve().then(asJob(callback)),
  }
  const ownGlobal: GlobalValue = (user, file) => (user.ownGlobal ??= globalObject(names, user, file))
  return {
    ...names,
    Math: ownMath,
    JSON: (user) => ownCopy(user, JSON),
    global: ownGlobal,
    globalThis: ownGlobal,
    ...Object.fromEntries(HIDDEN.map((name) => [name, () => undefined])),
  }
}

/** The script may replace `Math.random`. Built-in libraries such as k6-utils then use its function too. */
function ownMath(user: User): Math {
  const math = ownCopy(user, Math, { random: () => (user.seededRandom ?? Math.random)() }) as Math
  user.random = () => math.random()
  return math
}

/** Returns the user's own copy of a built-in object, so that changes to it do not affect other users or the engine. */
function ownCopy(user: User, builtIn: object, replaced: object = {}): object {
  user.ownBuiltIns ??= new Map()
  return user.ownBuiltIns.getOrInsertComputed(builtIn, () => Object.assign(Object.create(builtIn) as object, replaced))
}

/** Resolves a path that the script opens against the file `from`. The result uses `/`. */
export function resolvePath(from: string, path: string): string {
  const own = fileOfUrl(path)
  if (own !== null) return own
  const plain = path.replace(/^file:\/\//, '').replaceAll('\\', '/')
  return posix.isAbsolute(plain) || /^[a-z]:\//i.test(plain) ? plain : posix.join(posix.dirname(from), plain)
}

/** JavaScript's built-in globals, which every user's `globalThis` starts with. */
let startingGlobals: PropertyDescriptorMap | undefined

/** Each user has a global object of its own, because scripts store their state there. */
function globalObject(names: Record<string, GlobalValue>, user: User, file: string): object {
  const own = Object.entries(names).map(([name, valueOf]) => [name, valueOf(user, file)] as const)
  startingGlobals ??= builtInGlobals([...HIDDEN, 'global', 'globalThis', 'BroadcastChannel'])
  const global = Object.create(Object.prototype, startingGlobals) as object
  Object.defineProperties(global, {
    __ITER: { get: () => user.iteration, set() {}, configurable: true },
    global: { value: global, writable: true, configurable: true },
    globalThis: { value: global, writable: true, configurable: true },
  })
  // Libraries such as lodash take `Math` from here.
  return Object.assign(global, Object.fromEntries(own), { Math: user.ownBuiltIns?.get(Math) ?? Math })
}

/** Returns the properties of the global object that hold values, apart from the `hidden` ones. */
export function builtInGlobals(hidden: readonly string[]): PropertyDescriptorMap {
  const ofLanguage = new Set(runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[])
  const getterOf = Reflect.get(globalThis, '__lookupGetter__') as (name: string) => unknown
  return Object.fromEntries(
    Object.getOwnPropertyNames(globalThis)
      .filter((name) => !hidden.includes(name) && getterOf.call(globalThis, name) === undefined)
      .map((name) => [
        name,
        ofLanguage.has(name) ? Object.getOwnPropertyDescriptor(globalThis, name)! : onDemand(name),
      ]),
  )
}

/** Node loads a module when one of its own globals is read, even as a descriptor. All of them take 80 ms and 10 MB. */
function onDemand(name: string): PropertyDescriptor {
  return {
    configurable: true,
    get: (): unknown => Reflect.get(globalThis, name),
    set(this: object, value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, configurable: true })
    },
  }
}

class OtherEncoding extends Error {}

/** As in k6, the text keeps a byte order mark of UTF-8, so that a file is uploaded as it is. */
function openedText(bytes: Uint8Array, file: string): string {
  try {
    return (markLength(bytes) === 3 ? '\uFEFF' : '') + decodeText(bytes, file)
  } catch (cause) {
    const advice = "Save the file as UTF-8, or read its bytes with open(path, 'b')."
    throw new OtherEncoding(`${(cause as Error).message} ${advice}`, { cause })
  }
}
