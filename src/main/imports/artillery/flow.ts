import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { formatThinkTime } from '../../../shared/task/steps/steps.ts'
import { MAX_LOOP_LIMIT, stepsIn } from '../../../shared/task/steps/flow.ts'
import { accounted, lazyObject, peek } from '../common/accounting.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import { StepNames } from '../common/names.ts'
import { gapOfMethod, type ImportNotes, type Item } from '../common/notes.ts'
import { adapterCall } from './adapter-calls.ts'
import { asElement, asList, capturedPath, capturesIn, EACH, SEVERAL } from './captures.ts'
import { namesIn, templatePieces, replaced, splitName, valueAt } from './expressions.ts'
import { readIfTrue } from './if-true.ts'
import { jitterOf, pauseOf, type Pause } from './pauses.ts'
import type { Executed } from './processor-use.ts'
import type { Scenario, Script } from './script.ts'
import { listsIn, type ScriptValues } from './values.ts'
import { hasPool } from './transport.ts'
import { isSocketEngine, SocketFlow } from './socket-flow.ts'

/** Reads the steps of scenarios: which requests an iteration sends, and in which order. */

/** A request of the script. */
export interface Call {
  /** Unique in the script. */
  name: string
  method: string
  request: Foreign
  /** Its own cookies, and those of earlier requests in the scenario. */
  cookies: Foreign
  /** The scenario and the request, for notes. */
  place: string
  /** Pause after it. */
  pause: Pause
  once: StepSpec['once']
  scenario: Scenario
  /** Set for a step that only executes this script, and sends nothing. */
  code?: string
}

/** Names a part of a request in notes. */
export function partOf({ place, name }: Pick<Call, 'place' | 'name'>, part: string): Item {
  return { what: `${place}: ${part}`, step: name }
}

const METHODS = new Set(['get', 'post', 'put', 'patch', 'delete', 'head', 'options'])
/** Loops whose requests differ in each repetition are written out, up to this number of requests. */
const MAX_WRITTEN_OUT = 50
const MAX_REPETITIONS = 1000

interface Loop {
  body: readonly unknown[]
  /** The names of the loop variables: for the index, and for the current list element. */
  index: string
  element: string
  /** The place in the script, as import notes name it. */
  place: string
}

/** From `from` up to, but not including, `to`. */
interface Range {
  from: number
  to: number
}

interface Context {
  script: Script
  values: ScriptValues
  notes: ImportNotes
  thinkTime: boolean
  /** Null if the functions of the script are left out. */
  executed: Executed | null
}

export class FlowReader {
  readonly calls: Call[] = []
  readonly #context: Context
  readonly #names = new StepNames()
  /** The request that is always sent directly before this place. A pause here becomes its `thinkTime`. */
  #last: Call | null = null
  #current!: Scenario
  #socket: SocketFlow | null = null
  #cookies: Foreign = {}
  #loops = 0
  #once: StepSpec['once'] = undefined

  constructor(context: Context) {
    this.#context = context
  }

  /** @param once set for the script's `before` and `after` sections. */
  read(scenario: Scenario, once?: StepSpec['once']): FlowPart[] {
    const { notes, executed } = this.#context
    ;[this.#current, this.#once, this.#last, this.#cookies] = [scenario, once, null, {}]
    this.#socket = isSocketEngine(scenario.engine) ? new SocketFlow(scenario, this.#context.script.config) : null
    if (scenario.engine !== 'http' && this.#socket === null) {
      notes.skip({ what: `${scenario.name}: ${scenario.engine}`, gap: 'verdict' }, 'not-http')
      accounted(scenario.flow)
      return []
    }
    const { beforeScenario, afterScenario, onError } = scenario.hooks
    const hasHooks = executed !== null && this.#socket === null
    for (const name of hasHooks ? onError : Object.values(scenario.hooks).flat())
      notes.skip(`${scenario.name}: ${name}`, executed === null ? 'script' : 'code')
    const [first, last] = [beforeScenario, afterScenario].map((names) =>
      hasHooks ? names.map((name) => ({ function: name })) : [],
    )
    const parts = this.#partsToEnd([...first!, ...(this.#socket?.steps ?? scenario.flow), ...last!])
    if (executed !== null && once === 'setup') parts.push(this.#code('share variables', adapterCall('share')))
    return stepsIn(parts).length === 0 ? [] : parts
  }

  get #scenario(): string {
    return this.#current.name
  }

  /** A pause at the end delays no request. It matters only if the number of users or the length of a session is limited. */
  #partsToEnd(flow: readonly unknown[]): FlowPart[] {
    const end = flow.findLastIndex((step) => (member(step, 'think') ?? member(step, 'log')) === undefined) + 1
    const isLimited = /"maxVusers"|session_length/.test(peek(() => JSON.stringify(this.#context.script.config)))
    const parts = this.#parts(flow.slice(0, end))
    return isLimited ? [...parts, ...this.#inBlock(() => this.#parts(flow.slice(end)))] : parts
  }

  /** A name that no step has. */
  transactionName(scenario: string): string {
    return this.#names.of(scenario)
  }

  #parts(flow: readonly unknown[]): FlowPart[] {
    return flow.flat(5).flatMap((one) => this.#part(record(one)))
  }

  #part(step: Foreign): FlowPart[] {
    if (step['loop'] !== undefined) return this.#loop(step)
    if (step['parallel'] !== undefined) return this.#parallel(list(step['parallel']))
    if (step['think'] !== undefined) return this.#think(step)
    if (step['function'] !== undefined) {
      const name = text(step['function']) ?? ''
      if (this.#context.executed !== null) return [this.#code(name, adapterCall('call', name))]
      this.#context.notes.skip(`${this.#scenario}: ${name}`, 'script')
      return []
    }
    // `log` only prints a text.
    if (step['log'] !== undefined) return []
    const onSocket = this.#socket?.requestOf(step) ?? null
    if (onSocket !== null) return this.#request('ws', onSocket)
    const [method = ''] = Object.keys(step)
    if (METHODS.has(method.toLowerCase())) return this.#request(method, step[method])
    if (method !== '') this.#context.notes.skip(`${this.#scenario}: ${method}`, 'unsupported')
    accounted(step)
    return []
  }

  #request(method: string, written: unknown): FlowPart[] {
    const request = typeof written === 'string' ? { url: written } : record(written)
    const verb = method.toUpperCase()
    const name = this.#names.of(
      text(request['name']) ?? `${verb} ${titleOf(text(request['url'] ?? request['uri']) ?? '')}`,
    )
    const place = `${this.#scenario}: ${name}`
    // With a processor, the script of the step tests the condition.
    const isPlain = this.#context.executed === null
    const condition = isPlain ? this.#conditionOf(request, { place, name }) : true
    const probability = Number(request['probability'] ?? 100)
    if (condition === false || probability <= 0) {
      accounted(request)
      this.#context.notes.skip(place, 'disabled')
      return []
    }
    this.#cookies = { ...this.#cookies, ...record(request['cookie']) }
    const call = this.#add({ name, method: verb, request, place })
    const parts = byChance(name, probability)
    const isAlwaysSent = condition === true && parts[0] === name && (isPlain || request['ifTrue'] === undefined)
    this.#last = isAlwaysSent ? call : null
    return condition === true ? parts : [{ if: condition, do: parts }]
  }

  /** Adds a step that only executes a script, and returns its name. */
  #code(title: string, code: string): string {
    const name = this.#names.of(title)
    this.#add({ name, method: 'GET', request: {}, place: `${this.#scenario}: ${name}`, code })
    this.#last = null
    return name
  }

  #add(own: Pick<Call, 'name' | 'method' | 'request' | 'place' | 'code'>): Call {
    const call = {
      ...own,
      cookies: this.#cookies,
      pause: { minMs: 0, maxMs: 0 },
      once: this.#once,
      scenario: this.#current,
    }
    this.calls.push(call)
    return call
  }

  /** The condition for the flow, or whether the request is always or never sent. */
  #conditionOf(request: Foreign, call: Pick<Call, 'place' | 'name'>): string | boolean {
    const written = text(request['ifTrue'])
    if (written === undefined) return true
    const isCaptured = (name: string): boolean =>
      this.calls.some((call) =>
        capturesIn(call.request).some((one) => one['as'] === name || one['as'] === splitName(name).base),
      )
    const condition = readIfTrue(written, this.#context.values, isCaptured)
    if (condition === null) this.#context.notes.skip(partOf(call, `ifTrue ${written}`), 'condition')
    return condition ?? true
  }

  #think(step: Foreign): FlowPart[] {
    const { notes, script, thinkTime, values, executed } = this.#context
    if (!thinkTime || this.#once !== undefined) return []
    const pause = pauseOf(step, script.config, executed?.ofProcessor ?? values)
    if (pause === null && executed !== null && namesIn(step['think']).size > 0) {
      const think = adapterCall('think', executed.ofProcessor.use(step['think']), {
        jitter: jitterOf(step, script.config),
      })
      return [this.#code('think', think)]
    }
    const place = `${this.#scenario}: think ${text(step['think'])}`
    if (Number(step['think']) % 1 > 0) notes.skip(`think: ${text(step['think'])}`, 'fraction')
    if (pause === null) notes.skip(place, 'pause-unknown')
    else if (this.#last === null) return pause.maxMs === 0 ? [] : [{ pause: formatThinkTime(pause) }]
    else {
      const { minMs, maxMs } = this.#last.pause
      this.#last.pause = { minMs: minMs + pause.minMs, maxMs: maxMs + pause.maxMs }
    }
    return []
  }

  #loop(step: Foreign): FlowPart[] {
    const { notes, executed } = this.#context
    const loop: Loop = {
      body: list(step['loop']),
      index: text(step['loopValue']) ?? '$loopCount',
      element: text(step['loopElement']) ?? '$loopElement',
      place: `${this.#scenario}: loop`,
    }
    accounted(step['over'])
    if (executed === null) return this.#plainLoop(step, loop)
    if (this.#once === undefined) return this.#executedLoop(step, loop, executed)
    // The setup and the teardown have no flow.
    const parts = this.#plainLoop(step, loop)
    if (parts.some((part) => typeof part !== 'string')) notes.skip(loopItem(loop), 'once-per-iteration')
    return parts
  }

  /** A step without a request sets the variables of the loop, and decides whether it goes on. */
  #executedLoop(step: Foreign, loop: Loop, { processor, ofProcessor }: Executed): FlowPart[] {
    const { body, index, element } = loop
    const { count, over, whileTrue, loopValue, loopElement } = step
    const used = peek(() => JSON.stringify(body))
    const isSeen = [index, element].some((name) => used.includes(name) || processor.mentions(name))
    const isCounted = (over ?? whileTrue) === undefined
    if (isCounted && (!count || (!isSeen && ofProcessor.fixed(text(count) ?? '') !== null)))
      return this.#countedLoop(loop, this.#countOf(step, loop), null)
    const goesOn = this.#context.values.nameOf(`loop ${++this.#loops}`)
    const settings = ofProcessor.use({ count, over, whileTrue, loopValue, loopElement })
    const test = this.#code(text(whileTrue) ?? 'loop', adapterCall('loop', goesOn, settings))
    const parts = this.#inBlock(() => this.#parts(body))
    return [test, { while: `step.${goesOn} == true`, limit: MAX_LOOP_LIMIT, do: [...parts, test] }]
  }

  #plainLoop(step: Foreign, loop: Loop): FlowPart[] {
    const { notes, script } = this.#context
    const { body, index, element } = loop
    const { over } = step
    const lists = typeof over === 'string' ? listsIn(script.config['variables'], over) : undefined
    if (typeof over === 'string' && lists === undefined) return this.#loopOverCaptured(loop, over)
    if (step['whileTrue'] !== undefined) {
      notes.skip(loopItem(loop, `whileTrue ${text(step['whileTrue'])}`), 'once-per-iteration')
      return this.#repeated(1, withLoopValues(body, { [element]: 0, [index]: 0 }))
    }
    if (lists !== undefined) return this.#loopOverOneOf(loop, lists)
    if (Array.isArray(over)) return this.#loopOverOneOf(loop, [over])
    return this.#countedLoop(loop, this.#countOf(step, loop), null)
  }

  /** A `forEach` block has no index. A loop that needs one runs once, with the first element. */
  #loopOverCaptured(loop: Loop, over: string): FlowPart[] {
    const { body, index, element } = loop
    const { notes, values } = this.#context
    const used = [...namesIn(body)].map((name) => splitName(name).base)
    const paths = this.calls.flatMap(({ request }) => capturedPath(request, splitName(over).base) ?? [])
    const isList = paths.length > 0 && !paths.some((path) => SEVERAL.test(path)) && !over.includes(EACH)
    if (!isList || !used.includes(element) || used.includes(index) || this.#once !== undefined) {
      notes.skip(loopItem(loop, `over ${over}`), 'first-element')
      return this.#repeated(1, withLoopValues(body, { [element]: `{{ ${over}[0] }}`, [index]: 0 }))
    }
    const name = `${over}${EACH}`
    const parts = this.#inBlock(() => this.#parts(withLoopValues(body, { [element]: `{{ ${name} }}` })))
    const forEach = `step.${values.nameOf(asList(name))}`
    return parts.length === 0 ? [] : [{ forEach, as: values.nameOf(asElement(over)), limit: MAX_LOOP_LIMIT, do: parts }]
  }

  /** Each iteration goes through one of the lists, chosen at random. */
  #loopOverOneOf(loop: Loop, lists: readonly unknown[][]): FlowPart[] {
    const over = (elements: unknown[]): FlowPart[] =>
      this.#countedLoop(loop, { from: 0, to: elements.length }, elements)
    const all = lists.flat()
    if (lists.length === 1) return over(all)
    if (all.length * loop.body.length > MAX_WRITTEN_OUT)
      return this.#loopAtRandom(loop, { from: 0, to: Math.ceil(all.length / lists.length) }, all)
    const choose = lists.map((elements) => ({ do: this.#inBlock(() => over(elements)) }))
    return choose.every((choice) => choice.do.length === 0) ? [] : [{ choose }]
  }

  /** @param elements null if the loop only counts. */
  #countedLoop(loop: Loop, { from, to }: Range, elements: readonly unknown[] | null): FlowPart[] {
    const { body, index, element } = loop
    const count = to - from
    const used = namesIn(body)
    const differs = [...used].some((name) => [index, element].includes(splitName(name).base))
    if (!differs) return this.#repeated(count, body)
    if (count * Math.max(1, body.length) > MAX_WRITTEN_OUT) return this.#loopAtRandom(loop, { from, to }, elements)
    return Array.from({ length: Math.max(0, count) }, (_, i) => {
      const value = elements === null ? from + i : elements[i]
      return this.#parts(withLoopValues(body, { [index]: from + i, [element]: value }))
    }).flat()
  }

  /** For loops that are too long to write out: each repetition draws its index and element. */
  #loopAtRandom(loop: Loop, { from, to }: Range, elements: readonly unknown[] | null): FlowPart[] {
    const { body, index, element } = loop
    const { notes, values } = this.#context
    notes.skip(loopItem(loop), 'at-random')
    const number = `{{ $randomNumber(${from}, ${to - 1}) }}`
    const drawn = elements === null ? number : `{{ ${values.defineList(elements)} }}`
    return this.#repeated(to - from, withLoopValues(body, { [index]: number, [element]: drawn }))
  }

  #countOf(step: Foreign, loop: Loop): Range {
    const written = this.#context.values.fixed(text(step['count']) ?? '')?.trim() ?? ''
    const [, from, to] = /^(\d+)\s*-\s*(\d+)$/.exec(written) ?? []
    if (from !== undefined) return { from: Number(from), to: Number(to) }
    const count = Number(written)
    if (written !== '' && count > 0) return { from: 0, to: Math.round(count) }
    this.#context.notes.skip(loopItem(loop, written), 'once-per-iteration')
    return { from: 0, to: 1 }
  }

  #repeated(count: number, body: readonly unknown[]): FlowPart[] {
    const parts = count === 1 ? this.#parts(body) : this.#inBlock(() => this.#parts(body))
    if (count > MAX_REPETITIONS)
      this.#context.notes.skip(loopItem({ place: `${this.#scenario}: loop`, body }, String(count)), 'fewer-rounds', {
        most: MAX_REPETITIONS,
      })
    if (parts.length === 0 || count < 1) return []
    return count === 1 ? parts : [{ repeat: Math.min(count, MAX_REPETITIONS), do: parts }]
  }

  /** A pause within a block must not join a request outside of it, or the other way round. */
  #inBlock(read: () => FlowPart[]): FlowPart[] {
    this.#last = null
    const parts = read()
    this.#last = null
    return parts
  }

  /** Only single requests can be sent in parallel. On the one connection of a user, they follow each other. */
  #parallel(steps: readonly unknown[]): FlowPart[] {
    const before = this.calls.length
    const parts = this.#parts(steps)
    const calls = this.calls.slice(before)
    const isOneServer = calls.every(({ request, code }) => code !== undefined || text(request['url'])?.startsWith('/'))
    if (isOneServer && !hasPool(this.#context.script.config)) return parts
    const names = parts.filter((part) => typeof part === 'string')
    if (names.length === parts.length && calls.every(({ code }) => code === undefined))
      return names.length > 1 ? [{ parallel: names }] : parts
    if (stepsIn(parts).length > 0) this.#context.notes.skip(`${this.#scenario}: parallel`, 'one-by-one')
    return parts
  }
}

/** A loop that is not executed as written is a gap if one of its requests writes. */
function loopItem({ place, body }: Pick<Loop, 'place' | 'body'>, setting = ''): Item {
  const methodsIn = (steps: readonly unknown[]): string[] =>
    steps
      .flat(5)
      .flatMap((step) => [
        ...Object.keys(record(step)).filter((key) => METHODS.has(key.toLowerCase())),
        ...methodsIn([...list(member(step, 'loop')), ...list(member(step, 'parallel'))]),
      ])
  return {
    what: `${place} ${setting}`.trim(),
    gap: peek(() => methodsIn(body))
      .map(gapOfMethod)
      .find(Boolean),
  }
}

/** Replaces the variables of a loop: `$loopElement.id` by a part of the element. */
function withLoopValues(body: readonly unknown[], given: Readonly<Record<string, unknown>>): unknown[] {
  const valueOf = (expression: string): unknown => {
    const { base, path } = splitName(expression)
    if (!Object.hasOwn(given, base)) return undefined
    const value = given[base]
    if (path === '') return value
    const isVariable = typeof value === 'string' && value.startsWith('{{')
    return isVariable ? value.replace(/ \}\}$/, `${path} }}`) : (valueAt(value, path) ?? '')
  }
  // A loop inside has variables of its own.
  return body
    .flat(5)
    .map(record)
    .map((step) =>
      lazyObject(
        Object.keys(step).map((key) => [key, () => (key === 'loop' ? step[key] : replaced(step[key], valueOf))]),
      ),
    )
}

/** `/orders/{{ id }}?page=1` → `/orders/{id}?page=1` */
function titleOf(url: string): string {
  const path = templatePieces(url)
    .map((piece) => (typeof piece === 'string' ? piece : `{${piece.expression.replace(/^\$|\(.*\)$/gs, '')}}`))
    .join('')
    .replace(/^(?:https?:\/\/[^/?#]*|\{[^{}]*\}(?=\/))/i, '')
  return path.length > 60 ? path.replace(/\?.*$/s, '') : path || '/'
}

/** @param probability in per cent. */
function byChance(name: string, probability: number): FlowPart[] {
  if (probability >= 100 || Number.isNaN(probability)) return [name]
  const choose = [
    { weight: probability, do: [name] },
    { weight: 100 - probability, do: [] },
  ]
  return [{ choose }]
}
