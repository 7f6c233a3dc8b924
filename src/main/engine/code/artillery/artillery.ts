import { EventEmitter } from 'node:events'
import type * as Sdk from 'postman-collection'
import { ArtilleryLoop, type LoopSettings } from './loops.ts'
import { fillParams, hookResponse, writeParams, writtenParams } from './request.ts'
import type { RequestForm, RequestParams } from './request.ts'
import { setVariableAt, TEMPLATE_FUNCTIONS, withTemplatesFilled } from './templates.ts'
import type { Fields, TemplateValues } from './templates.ts'
import type { LoadedModules } from '../loaded-modules.ts'
import type { Pm, RunningScript } from '../pm.ts'
import { describeThrown } from '../step-run.ts'

/**
 * `require('stampede/artillery')`: executes the processor of an imported Artillery script. The import writes one call of
 * it into each script of a step. It keeps `context.vars`, and fills in the templates of requests after their hooks.
 */

interface Settings {
  /** A module of `code.modules`. */
  processor: string
  target: string
  environment?: string
}

interface User {
  readonly pm: Pm
  readonly running: RunningScript
}

interface Context extends TemplateValues, Fields {}

/** Templates for the values `{{step.NAME}}` of a step, by name. */
interface Wanted {
  values?: Record<string, string>
  jsonValues?: Record<string, string>
}

interface RequestOptions extends RequestForm, Wanted {
  /** The name of a function or a variable, or a condition. */
  ifTrue?: string | ((vars: Fields) => unknown)
  scenario?: string
}

/** `from` names the extraction if it has another name. It is JSON, unless `text` is set. */
type Capture = string | { as: string; from?: string; text?: boolean; strict?: boolean }

/** The expectation `equals` of the plugin `expect`. */
interface Comparison {
  equals: string[]
  endsUser?: boolean
}

type Hook = (...values: unknown[]) => unknown
type Done = (error?: Error) => void

/** The variables at the end of the section `before`, as JSON. */
const SHARED = 'artilleryVars'
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 }

/** Called once per thread. Returns what `require` gives to a user. */
export function artilleryAdapter(modules: LoadedModules): (user: User) => { use: (settings: Settings) => Artillery } {
  let shared: SharedProcessor | undefined
  return (user) => ({
    use: (settings) => new Artillery((shared ??= new SharedProcessor(settings, modules, user.pm)), user),
  })
}

/** What the users of a thread have in common, as those of a worker of Artillery do. */
class SharedProcessor {
  readonly settings: Settings
  readonly functions: Fields
  /** Nobody listens to metrics. The import says so. */
  readonly events = new EventEmitter().on('error', (error: unknown) =>
    this.warn(`The processor reports: ${String(error)}`),
  )
  /** By step. What a hook changes in place stays changed for later users. */
  readonly requests = new Map<string, { text: string; params: RequestParams }>()
  readonly #modules: LoadedModules
  readonly #fixed: Fields
  readonly #variables: [string, unknown][]
  readonly #warned = new Set<string>()

  constructor(settings: Settings, modules: LoadedModules, pm: Pm) {
    this.settings = settings
    this.#modules = modules
    const exported = Object(modules.require(settings.processor)) as Fields
    this.functions = { ...(exported['default'] as Fields | undefined), ...exported }
    const { env } = modules.surroundings
    const fixed = { target: settings.target, $environment: settings.environment, $testId: crypto.randomUUID() }
    const ofSetup = JSON.parse((pm.environment.get(SHARED) as string | undefined) ?? '{}') as Fields
    this.#fixed = { ...fixed, ...ofSetup, $env: env, $processEnvironment: env }
    const variables = withTemplatesFilled(pm.collectionVariables.toObject(), {
      vars: this.#fixed,
      funcs: TEMPLATE_FUNCTIONS,
    })
    this.#variables = Object.entries(variables as Fields)
  }

  /** A user gets a row of each data file, and one element of each list. */
  newContext(row: Fields): Context {
    const $uuid = crypto.randomUUID()
    const vars: Fields = { ...this.#fixed, ...row }
    for (const [name, value] of this.#variables)
      vars[name] = Array.isArray(value) ? value[Math.floor(Math.random() * value.length)] : value
    vars['$uuid'] = $uuid
    const $template = (value: unknown): unknown => withTemplatesFilled(value, context)
    const context: Context = { vars, funcs: { ...TEMPLATE_FUNCTIONS, $template }, scenario: {}, _uid: $uuid }
    return context
  }

  warn(text: string): void {
    if (this.#warned.size < 100 && !this.#warned.has(text)) this.#modules.surroundings.console.warn(text)
    if (this.#warned.size < 100) this.#warned.add(text)
  }
}

/** What belongs to one iteration, which is a virtual user of Artillery. */
interface Visit {
  iteration: number
  context: Context
  /** The variables as `pm` knows them. */
  reported: Fields
  cookies: Fields
  /** By step: the request that is on its way. */
  requests: Map<string, RequestParams>
  loops: Map<string, ArtilleryLoop>
}

class Artillery {
  readonly #shared: SharedProcessor
  readonly #user: User
  #visit: Visit | undefined

  constructor(shared: SharedProcessor, user: User) {
    this.#shared = shared
    this.#user = user
  }

  /** For scripts that were added to the task. */
  get vars(): Fields {
    return this.#current().context.vars
  }

  /** A `function` step. */
  call(name: string): void {
    const { context } = this.#withoutRequest()
    this.#inOrder([(done) => this.#invoke(name, [context], done, false)], () => {})
  }

  /** Called before the first round and after each. Sets `{{step.NAME}}` to whether another follows. */
  loop(name: string, settings: LoopSettings = {}): void {
    const { context, loops } = this.#withoutRequest()
    const known = loops.get(name)
    const loop = known ?? new ArtilleryLoop(settings, context)
    let goesOn: unknown = true
    const ask = (done: Done): void => {
      const condition = this.#functionNamed(settings.whileTrue!)
      if (condition === undefined) throw new Error(`The processor has no function ${settings.whileTrue}.`)
      condition(context, (answer: unknown) => {
        goesOn = answer
        done()
      })
    }
    known?.advance()
    this.#inOrder(known === undefined || settings.whileTrue === undefined ? [] : [ask], () => {
      const repeats = loop.goesOn && Boolean(goesOn)
      if (repeats) loops.set(name, loop)
      else loops.delete(name)
      this.#user.pm.variables.set(name, repeats)
    })
  }

  /** A pause whose length is a template. @param jitter in ms, or such as `10%`. */
  think(length: string, { jitter = '0' } = {}): void {
    const text = String(withTemplatesFilled(length, this.#withoutRequest().context))
    const [, number, unit = ''] = /^\s*(\d*\.?\d+)\s*(ms|milli|msec|s|m|h|$)/i.exec(text) ?? []
    if (number === undefined) throw new Error(`Invalid think time: ${text}`)
    // Artillery takes only a whole number for seconds.
    const usual = Number.isInteger(Number(number)) ? 's' : 'ms'
    const ms = Number(number) * (UNITS[unit.toLowerCase() || usual] ?? 1)
    const spread = (parseFloat(jitter) || 0) * (jitter.includes('%') ? ms / 100 : 1)
    this.#user.running.call.setTimer(() => {}, ms + (2 * Math.random() - 1) * spread, [], false)
  }

  /** Ends the section `before`. All users, and the section `after`, begin with its variables. */
  share(): void {
    const { $env: _, $processEnvironment: __, ...vars } = this.#withoutRequest().context.vars
    this.#user.pm.environment.set(SHARED, JSON.stringify(vars))
  }

  /** Sets the values that checks and messages on sockets use. */
  provide({ values = {}, jsonValues = {} }: Wanted): void {
    const { context } = this.#current()
    const { variables } = this.#user.pm
    for (const [name, text] of Object.entries(values))
      variables.set(name, String(withTemplatesFilled(` ${text}`, context)).slice(1))
    for (const [name, text] of Object.entries(jsonValues))
      variables.set(name, JSON.stringify(withTemplatesFilled(text, context) ?? null))
  }

  beforeRequest(hooks: readonly string[] = [], options: RequestOptions = {}): void {
    const { context, requests, cookies } = this.#current()
    const { pm, running } = this.#user
    if (!this.#holds(options.ifTrue, context.vars)) return running.context.skip()
    const [step, request] = [pm.info.requestName!, pm.request!]
    const written = this.#written(step, request, options, hooks.length > 0)
    const params: RequestParams = { ...written, uuid: crypto.randomUUID() }
    if (options.scenario !== undefined) context['scenario'] = { name: options.scenario }
    requests.set(step, params)
    this.#inOrder(
      hooks.map((name) => (done: Done) => this.#invoke(name, [params, context], done)),
      () => {
        for (const name of ['timeout', 'followRedirect', 'https'])
          if (params[name] !== undefined)
            this.#shared.warn(`A hook sets requestParams.${name}, which has no effect here.`)
        fillParams(params, written, context, this.#shared.settings.target)
        writeParams(request, params, written['formData'] !== undefined, Object.assign(cookies, params['cookie']))
        this.provide(options)
      },
    )
  }

  afterResponse(hooks: readonly (string | Comparison)[] = [], { capture = [] }: { capture?: Capture[] } = {}): void {
    const { context, requests } = this.#current()
    const { response, info } = this.#user.pm
    if (response === undefined) return
    const missing = this.#capture(capture, context.vars)
    const params = requests.get(info.requestName!)
    const given = hooks.length === 0 ? {} : hookResponse(response as unknown as Sdk.Response, params?.url ?? '')
    const execute = (hook: string | Comparison) => (done: Done) =>
      typeof hook === 'string' ? this.#invoke(hook, [params, given, context], done) : done(this.#compare(hook, context))
    this.#inOrder(hooks.map(execute), () => {
      // The step reports a value that was not found, but accepts an empty one.
      if (missing?.value === '') throw new Error(`The captured value ${missing.name} is empty.`)
    })
  }

  /** If a value is missing, no variable is set. Returns that value. */
  #capture(captures: readonly Capture[], vars: Fields): { name: string; value: unknown } | undefined {
    const found = captures.map((capture) => {
      const { as, from = as, text = false, strict = true } = typeof capture === 'string' ? { as: capture } : capture
      const extracted = this.#user.pm.environment.get(from) as string | undefined
      const value: unknown = text
        ? extracted
        : /^(?:undefined)?$/.test(extracted ?? '')
          ? undefined
          : JSON.parse(extracted!)
      return { name: as, value, isMissing: strict && (value === undefined || value === '') }
    })
    const missing = found.find(({ isMissing }) => isMissing)
    if (missing === undefined) for (const { name, value } of found) setVariableAt(vars, name, value)
    return missing
  }

  /** Returns an error if the user must end. */
  #compare({ equals, endsUser }: Comparison, context: Context): Error | undefined {
    const values = new Set(equals.map((one) => String(withTemplatesFilled(one, context))))
    const error = values.size === 1 ? undefined : new Error('the values differ')
    this.#user.running.context.tested(`equals ${equals.join(', ')}`, error ?? null)
    return endsUser === true ? error : undefined
  }

  /** Artillery sends the request if its condition throws. */
  #holds(condition: RequestOptions['ifTrue'], vars: Fields): boolean {
    if (condition === undefined) return true
    const test = typeof condition === 'string' ? this.#functionNamed(condition) : condition
    try {
      return Boolean(test === undefined ? vars[condition as string] : test(vars))
    } catch {
      return true
    }
  }

  #written(step: string, request: Sdk.Request, form: RequestForm, hasHooks: boolean): RequestParams {
    const params = writtenParams(request, form)
    if (!hasHooks) return params
    // The step may contain variables of the task, which differ each time.
    const text = JSON.stringify(params)
    const known = this.#shared.requests.get(step)
    if (known?.text === text) return known.params
    this.#shared.requests.set(step, { text, params })
    return params
  }

  #functionNamed(name: string): Hook | undefined {
    const { functions } = this.#shared
    return Object.hasOwn(functions, name) && typeof functions[name] === 'function'
      ? (functions[name] as Hook)
      : undefined
  }

  /**
   * Only a function that is declared `async` gets no callback. Artillery goes on if there is no such function.
   * @param isHook its name may be a template, and whatever it returns asynchronously counts as an error.
   */
  #invoke(written: string, values: readonly unknown[], done: Done, isHook = true): void {
    const name = isHook ? String(withTemplatesFilled(written, this.#current().context)) : written
    const called = this.#functionNamed(name)
    const { events } = this.#shared
    const ended = (error: unknown): void => {
      if (!error) done()
      else done(error instanceof Error ? error : new Error(`${name} has failed: ${describeThrown(error, false)}`))
    }
    if (called === undefined) {
      this.#shared.warn(`The processor has no function ${name}.`)
      done()
    } else if (called.constructor.name === 'Function') called(...values, events, ended)
    else
      Promise.resolve(called(...values, events)).then(
        (result) => ended(isHook && result),
        (error: unknown) => ended(error || 'no reason'),
      )
  }

  /** Executes each part when the one before it is done. The script only waits if a part does. An error is thrown. */
  #inOrder(parts: readonly ((done: Done) => void)[], then: () => void, from = 0): void {
    const part = parts[from]
    if (part === undefined) {
      if (from > 0) this.#report()
      return then()
    }
    const { call } = this.#user.running
    let result = null as { error: Error | undefined } | null
    let resume: ((code: () => void) => void) | undefined
    const next = (): void => {
      if (result!.error !== undefined) throw result!.error
      this.#inOrder(parts, then, from + 1)
    }
    part((error) => {
      if (result !== null) return
      result = { error }
      resume?.(next)
    })
    if (result === null) resume = call.suspend()
    else next()
  }

  /** Tells `pm` what functions have set, so that it is shown when the task is tried, and masked if it is a secret. */
  #report(): void {
    const { context, reported } = this.#current()
    for (const [name, value] of Object.entries(context.vars))
      if (!Object.is(reported[name], value) && !name.startsWith('$'))
        this.#user.pm.variables.set(`context.vars.${name}`, (reported[name] = value))
  }

  #withoutRequest(): Visit {
    this.#user.running.context.skip()
    return this.#current()
  }

  /** Any error of a function ends the user, and one before a request keeps it from being sent. */
  #current(): Visit {
    const { pm, running } = this.#user
    running.context.stopOnException()
    const { iteration } = pm.info
    if (this.#visit?.iteration !== iteration) {
      const context = this.#shared.newContext(pm.iterationData.toObject())
      this.#visit = {
        iteration,
        context,
        reported: { ...context.vars },
        cookies: {},
        requests: new Map(),
        loops: new Map(),
      }
    }
    return this.#visit
  }
}
