import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { printModule } from '../../../../src/main/script/compile/print-module.ts'
import { prepareScript } from '../../../../src/main/script/compile/run-modules.ts'
import { loadModules } from '../../../../src/main/script/compile/source-module.ts'
import { findWaits } from '../../../../src/main/script/compile/waits.ts'
import { blocking, callScript } from '../../../../src/main/script/waiting/current-wait.ts'

/** Files by name; the script is `/script.js`. Other specifiers are built-in modules. */
export function sourceOf(files) {
  return {
    read: (file) => files[file],
    resolve: (specifier, from) => {
      if (!specifier.startsWith('.')) {
        if (/^k6|^https:/.test(specifier)) return null
        throw new Error(`there is no module ${specifier}`)
      }
      const file = new URL(specifier, `file://${from}`).pathname
      if (files[file] === undefined) throw new Error(`there is no file ${file}`)
      return file
    },
  }
}

export function filesOf(script) {
  return typeof script === 'string' ? { '/script.js': script } : script
}

/** Runs a script as compiled, with functions that return promises. Returns what it did, in order. */
export function runCompiled(script, options = {}) {
  const entry = options.entry ?? '/script.js'
  return run(compileScript(entry, sourceOf(filesOf(script))), true, options)
}

/** Runs a script as it is written, with functions that return results at once, as in k6. */
export function runAsWritten(script, options = {}) {
  const modules = loadModules(options.entry ?? '/script.js', sourceOf(filesOf(script)))
  const builtIn = modules.flatMap(({ imports }) => [...imports.values()].filter((one) => typeof one === 'string'))
  const positions = new Map([...modules, ...new Set(builtIn)].map((module, position) => [module, position]))
  const waits = findWaits([])
  return run(
    { modules: modules.map((module) => printModule(module, waits, positions, new Set(), new Set())) },
    false,
    options,
  )
}

async function run(compiled, isAsync, { iterations = 2, seed = 1 }) {
  const trace = []
  const user = createUser(trace, isAsync, seed)
  const exports = await prepareScript(compiled, Object.keys(user.globalsOf())).start(user)
  const step = async (name, ...args) => {
    trace.push(name)
    try {
      const result = await callScript(null, () => exports[name]?.(...args))
      await user.idle()
      return result
    } catch (error) {
      // Records the line number, to check that compiling does not change line numbers.
      trace.push(['threw', error.message, /script\.js:(\d+)/.exec(error.stack)?.[1]])
      return undefined
    }
  }
  const data = await step('setup')
  for (user.iteration = 0; user.iteration < iterations; user.iteration++) await step('default', data)
  await step('teardown', data)
  return trace
}

/** A virtual user whose requests return their number and URL. */
function createUser(trace, isAsync, seed) {
  let state = seed
  const timers = []
  const owner = {
    describe: ({ message }) => message,
    abort(reason) {
      trace.push(['aborted'])
      throw new Error(reason)
    },
  }
  /** Results arrive after a random number of turns. */
  const later = async (result) => {
    state = (state * 48271) % 2147483647
    for (let turns = state % 4; turns > 0; turns--) await new Promise((resolve) => setImmediate(resolve))
    return result()
  }
  const request = (method, url, body) => {
    const number = trace.push([method, String(url), body ?? null])
    const response = { status: url.includes('missing') ? 404 : 200, number, url, body: `${method} ${url}` }
    response.json = (path) => (path === undefined ? { id: number, items: [1, 2, 3] } : `${path}${number}`)
    response.submitForm = waiting(() => request('POST', `${url}/form`))
    return response
  }
  const waiting =
    (start) =>
    (...args) => {
      const result = start(...args)
      return isAsync
        ? blocking(
            owner,
            later(() => result),
          )
        : result
    }
  const after = (result, next) => (result instanceof Promise ? result.then(next) : next(result))
  const http = { request: waiting(request), url: (parts, ...values) => String.raw({ raw: parts }, ...values) }
  for (const method of ['get', 'post', 'put', 'patch', 'del']) {
    http[method] = waiting((url, body) => request(method.toUpperCase(), url, method === 'get' ? null : body))
  }
  http.batch = waiting((list) => list.map((url) => request('GET', url)))
  http.asyncRequest = async (method, url) => later(() => request(method, url))
  const k6 = {
    sleep: waiting((seconds) => void trace.push(['sleep', seconds])),
    group: (name, callback) => {
      trace.push(['group', name])
      return after(callback(), (result) => (trace.push(['end', name]), result))
    },
    check: (value, checks) => {
      const names = Object.keys(checks)
      const from = (i, passed) => {
        if (i === names.length) return passed
        const test = checks[names[i]]
        return after(typeof test === 'function' ? test(value) : test, (result) => {
          trace.push(['check', names[i], Boolean(result)])
          return from(i + 1, passed && Boolean(result))
        })
      }
      return from(0, true)
    },
  }
  class Httpx {
    get = http.get
    post = http.post
  }
  const modules = {
    k6,
    'k6/http': http,
    'https://jslib.k6.io/httpx/0.1.0/index.js': { Httpx },
    'k6/data': {
      SharedArray: function (_name, create) {
        return create()
      },
    },
  }
  for (const module of Object.values(modules)) module.default = module
  const globals = {
    __VU: 1,
    __ENV: { BASE: 'http://shop.test' },
    process: undefined,
    console: {
      log: (...values) => trace.push(['log', ...values.map((value) => JSON.stringify(value) ?? String(value))]),
    },
    setTimeout: (callback) => timers.push(callback),
    open: (path) => `contents of ${path}`,
    /** The compiler cannot know what this returns. */
    same: (value) => value,
  }
  return {
    iteration: 0,
    globalsOf: () => globals,
    builtIn: (specifier) => modules[specifier] ?? {},
    async idle() {
      for (let timer = timers.shift(); timer !== undefined; timer = timers.shift()) await timer()
    },
  }
}
