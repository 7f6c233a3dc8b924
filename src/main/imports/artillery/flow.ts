import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { MAX_LOOP_LIMIT, stepsIn } from '../../../shared/task/workload/flow.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import { StepNames } from '../common/names.ts'
import type { ImportNotes } from '../common/notes.ts'
import { asList, capturedPath, capturesIn, EACH, SEVERAL } from './captures.ts'
import { readCondition } from './conditions.ts'
import { namesIn, piecesOf, replaced, splitName, valueAt } from './expressions.ts'
import { pauseOf, type Pause } from './pauses.ts'
import type { Scenario, Script } from './script.ts'
import { listsIn, type ScriptValues } from './values.ts'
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
}

export class FlowReader {
  readonly calls: Call[] = []
  readonly #context: Context
  readonly #names = new StepNames()
  /** The request to which the next pause belongs; `loop` directly after a loop, where a pause cannot be kept. */
  #last: Call | 'loop' | null = null
  /** Names a pause that was left out after a loop. It is reported only if another request follows. */
  #lostPause: string | null = null
  #scenario = ''
  #socket: SocketFlow | null = null
  #cookies: Foreign = {}
  #once: StepSpec['once'] = undefined

  constructor(context: Context) {
    this.#context = context
  }

  /** @param once set for the script's `before` and `after` sections. */
  read(scenario: Scenario, once?: StepSpec['once']): FlowPart[] {
    const { notes } = this.#context
    ;[this.#scenario, this.#once, this.#last, this.#cookies] = [scenario.name, once, null, {}]
    this.#lostPause = null
    this.#socket = isSocketEngine(scenario.engine) ? new SocketFlow(scenario, this.#context.script.config) : null
    if (scenario.engine !== 'http' && this.#socket === null) {
      notes.skip(`${scenario.name}: ${scenario.engine}`, 'not-http')
      return []
    }
    for (const name of scenario.functions) notes.skip(`${scenario.name}: ${name}`, 'script')
    for (const name of this.#socket?.unsupported ?? []) notes.skip(`${scenario.name}: ${name}`, 'unsupported')
    const parts = this.#parts(this.#socket?.steps ?? scenario.flow)
    this.#endWithoutPause()
    return parts
  }

  /** Removes a pause at the end. It delays no request, and only matters if the number of virtual users is limited. */
  #endWithoutPause(): void {
    const { notes, script } = this.#context
    if (this.#last === null || this.#last === 'loop' || this.#last.pause.maxMs === 0) return
    this.#last.pause = { minMs: 0, maxMs: 0 }
    const isLimited = [script.config, ...list(script.config['phases'])].some(
      (one) => member(one, 'maxVusers') !== undefined,
    )
    if (isLimited) notes.skip(`${this.#scenario}: think`, 'last-pause')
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
      this.#context.notes.skip(`${this.#scenario}: ${text(step['function'])}`, 'script')
      return []
    }
    // `log` only prints a text.
    if (step['log'] !== undefined) return []
    const onSocket = this.#socket?.requestOf(step) ?? null
    if (onSocket !== null) return this.#request('ws', onSocket)
    const [method = ''] = Object.keys(step)
    if (METHODS.has(method.toLowerCase())) return this.#request(method, step[method])
    if (method !== '') this.#context.notes.skip(`${this.#scenario}: ${method}`, 'unsupported')
    return []
  }

  #request(method: string, written: unknown): FlowPart[] {
    const request = typeof written === 'string' ? { url: written } : record(written)
    const verb = method.toUpperCase()
    const name = this.#names.of(
      text(request['name']) ?? `${verb} ${titleOf(text(request['url'] ?? request['uri']) ?? '')}`,
    )
    const place = `${this.#scenario}: ${name}`
    const condition = this.#conditionOf(request, place)
    if (condition === false) {
      this.#context.notes.skip(place, 'disabled')
      return []
    }
    this.#cookies = { ...this.#cookies, ...record(request['cookie']) }
    const cookies = this.#cookies
    const call: Call = { name, method: verb, request, cookies, place, pause: { minMs: 0, maxMs: 0 }, once: this.#once }
    this.calls.push(call)
    this.#last = call
    if (this.#lostPause !== null) this.#context.notes.skip(this.#lostPause, 'pause-after-loop')
    this.#lostPause = null
    const parts = byChance(name, Number(request['probability'] ?? 100))
    return condition === true ? parts : [{ if: condition, do: parts }]
  }

  /** The condition for the flow, or whether the request is always or never sent. */
  #conditionOf(request: Foreign, place: string): string | boolean {
    const written = text(request['ifTrue'])
    if (written === undefined) return true
    const isCaptured = (name: string): boolean =>
      this.calls.some((call) => capturesIn(call.request).some((one) => one['as'] === name))
    const condition = readCondition(written, this.#context.values, isCaptured)
    if (condition === null) this.#context.notes.skip(`${place}: ifTrue ${written}`, 'condition')
    return condition ?? true
  }

  #think(step: Foreign): FlowPart[] {
    const { notes, script, thinkTime, values } = this.#context
    if (!thinkTime) return []
    const pause = pauseOf(step, script.config, values)
    const place = `${this.#scenario}: think ${text(step['think'])}`
    if (pause === null) notes.skip(place, 'pause-unknown')
    else if (this.#last === 'loop') this.#lostPause = place
    else if (this.#last !== null) {
      const { minMs, maxMs } = this.#last.pause
      this.#last.pause = { minMs: minMs + pause.minMs, maxMs: maxMs + pause.maxMs }
    }
    return []
  }

  #loop(step: Foreign): FlowPart[] {
    const { notes, script, values } = this.#context
    const loop: Loop = {
      body: list(step['loop']),
      index: text(step['loopValue']) ?? '$loopCount',
      element: text(step['loopElement']) ?? '$loopElement',
      place: `${this.#scenario}: loop`,
    }
    const { body, index, element, place } = loop
    const { over } = step
    const lists = typeof over === 'string' ? listsIn(script.config['variables'], over) : undefined
    if (typeof over === 'string' && lists === undefined) return this.#loopOverCaptured(loop, over)
    if (step['whileTrue'] !== undefined) {
      notes.skip(`${place} whileTrue ${text(step['whileTrue'])}`, 'once-per-iteration')
      return this.#repeated(1, withLoopValues(body, { [element]: 0, [index]: 0 }))
    }
    if (lists !== undefined) return this.#loopOverOneOf(loop, lists)
    if (Array.isArray(over)) return this.#loopOverOneOf(loop, [over])
    return this.#countedLoop(loop, this.#countOf(step, values), null)
  }

  /** A `forEach` block has one value at a time. A loop that needs more runs once, with the first element. */
  #loopOverCaptured({ body, index, element, place }: Loop, over: string): FlowPart[] {
    const { notes, values } = this.#context
    const [used, ...others] = [...namesIn(body)].map(splitName).filter(({ base }) => base === index || base === element)
    const paths = this.calls.flatMap(({ request }) => capturedPath(request, splitName(over).base) ?? [])
    const isList = paths.length > 0 && !paths.some((path) => SEVERAL.test(path)) && !over.includes(EACH)
    if (!isList || used?.base !== element || others.length > 0 || this.#once !== undefined) {
      notes.skip(`${place} over ${over}`, 'first-element')
      return this.#repeated(1, withLoopValues(body, { [element]: `{{ ${over}[0] }}`, [index]: 0 }))
    }
    const name = `${over}${EACH}${used.path}`
    const parts = this.#parts(withLoopValues(body, { [element]: `{{ ${over}${EACH} }}` }))
    this.#last = 'loop'
    const forEach = `step.${values.nameOf(asList(name))}`
    return parts.length === 0 ? [] : [{ forEach, as: values.nameOf(name), limit: MAX_LOOP_LIMIT, do: parts }]
  }

  /** Each iteration goes through one of the lists, chosen at random. */
  #loopOverOneOf(loop: Loop, lists: readonly unknown[][]): FlowPart[] {
    const over = (elements: unknown[]): FlowPart[] =>
      this.#countedLoop(loop, { from: 0, to: elements.length }, elements)
    const all = lists.flat()
    if (lists.length === 1) return over(all)
    if (all.length * loop.body.length > MAX_WRITTEN_OUT)
      return this.#loopAtRandom(loop, { from: 0, to: Math.ceil(all.length / lists.length) }, all)
    const choose = lists.map((elements) => ({ do: over(elements) }))
    // Do not attach a later pause to the last request of only one of the lists.
    this.#last = 'loop'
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
  #loopAtRandom(
    { body, index, element, place }: Loop,
    { from, to }: Range,
    elements: readonly unknown[] | null,
  ): FlowPart[] {
    const { notes, values } = this.#context
    notes.skip(place, 'at-random')
    const number = `{{ $randomNumber(${from}, ${to - 1}) }}`
    const drawn = elements === null ? number : `{{ ${values.defineList(elements)} }}`
    return this.#repeated(to - from, withLoopValues(body, { [index]: number, [element]: drawn }))
  }

  #countOf(step: Foreign, values: ScriptValues): Range {
    const written = values.fixed(text(step['count']) ?? '')?.trim() ?? ''
    const [, from, to] = /^(\d+)\s*-\s*(\d+)$/.exec(written) ?? []
    if (from !== undefined) return { from: Number(from), to: Number(to) }
    const count = Number(written)
    if (written !== '' && count >= 0) return { from: 0, to: Math.round(count) }
    this.#context.notes.skip(`${this.#scenario}: loop ${written}`.trim(), 'once-per-iteration')
    return { from: 0, to: 1 }
  }

  #repeated(count: number, body: readonly unknown[]): FlowPart[] {
    const parts = this.#parts(body)
    // Do not attach a later pause to the last request of the loop, where it would be repeated.
    if (count > 1 && parts.length > 0) this.#last = 'loop'
    if (parts.length === 0 || count < 1) return []
    return count === 1 ? parts : [{ repeat: Math.min(count, MAX_REPETITIONS), do: parts }]
  }

  /** Only single requests can be sent in parallel. */
  #parallel(steps: readonly unknown[]): FlowPart[] {
    const parts = this.#parts(steps)
    const names = parts.filter((part) => typeof part === 'string')
    if (names.length === parts.length) return names.length > 1 ? [{ parallel: names }] : parts
    if (stepsIn(parts).length > 0) this.#context.notes.skip(`${this.#scenario}: parallel`, 'one-by-one')
    return parts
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
  return body.flat(5).map((step) => {
    const { loop, ...others } = record(step)
    // A loop inside has variables of its own.
    return loop === undefined ? replaced(step, valueOf) : { ...record(replaced(others, valueOf)), loop }
  })
}

/** `/orders/{{ id }}?page=1` → `/orders/{id}?page=1` */
function titleOf(url: string): string {
  const path = piecesOf(url)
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
