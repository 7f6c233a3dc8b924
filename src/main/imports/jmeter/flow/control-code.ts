import type { FlowPart, StepSpec } from '../../../../shared/task/task.ts'
import { blocksIn, MAX_LOOP_LIMIT } from '../../../../shared/task/steps/flow.ts'
import { shorten } from '../../common/notes.ts'
import { quoted } from '../code/written-code.ts'
import type { PlanElement } from '../document/plan.ts'
import { onFailureOfCode } from '../samplers/failures.ts'
import { exitOf } from '../elements/loop-ends.ts'
import { delayCode } from '../scripts/pause-code.ts'
import { lines } from '../scripts/plan-code.ts'
import { extractorNames } from '../scripts/survey.ts'
import type { ThreadCode } from '../scripts/thread-code.ts'
import { withLists } from '../../../../shared/task/steps/enabled-steps.ts'

/** Controllers and pauses that code decides. The code sets a value, `position`, which the next part of the flow reads. */

interface Round {
  parts: FlowPart[]
  /** The condition under which it has ended its loop. Null if it cannot. */
  ifBroken: string | null
}

export class ControlCode {
  /** The round that is being written. Its value is `true` until a Flow Control Action leaves it. `timed`: see {@link timed}. */
  #round: { canBreak: boolean; value?: string; breaks?: true; timed: string[] } = { canBreak: false, timed: [] }
  #exits = 0
  readonly #thread: ThreadCode
  readonly #ofSampler: Pick<StepSpec, 'onFailure'>
  readonly #samplers = new Set<FlowPart>()

  constructor(thread: ThreadCode, group: PlanElement) {
    this.#thread = thread
    this.#ofSampler = onFailureOfCode(group)
  }

  /** Only the failure of a sampler has the effect that its thread group asks for. */
  action({ name }: PlanElement, code: string, isSampler: boolean = false): FlowPart[] {
    if (code === '') return []
    const action = {
      name: shorten(name),
      code,
      ...(isSampler ? this.#ofSampler : { onFailure: 'fail-at-end' as const }),
    }
    if (isSampler) this.#samplers.add(action)
    return [action]
  }

  /** @param canBreak the caller can end the loop. Otherwise it is the thread group's. */
  round(write: () => FlowPart[], canBreak: boolean = false): Round {
    const outer = this.#round
    this.#round = { canBreak, timed: [] }
    const parts = write()
    const { value, breaks } = this.#round
    this.#round = outer
    if (value === undefined) return { parts, ifBroken: null }
    const ifBroken = breaks === true ? `step.${value} == "break"` : null
    return { parts: [{ set: value, value: 'true' }, ...untilLeft(parts, value)], ifBroken }
  }

  /** Nothing, unless the element leaves the round. */
  exit(element: PlanElement): FlowPart[] {
    const [kind, round, { plan }] = [exitOf(element), this.#round, this.#thread]
    if (kind === undefined) return []
    if (kind === 'break' && round.canBreak) round.breaks = true
    else if (kind === 'break') return this.action(element, plan.call('stopThread'))
    const ends = round.timed.map((set) => ({ set, value: 'false' }))
    return [...ends, { set: (round.value ??= plan.parts.values.nameOf(`round goes on ${++this.#exits}`)), value: kind }]
  }

  /**
   * A Runtime controller. It looks at the clock after each of its children. Flow Control Actions leave the loop around it.
   * @param write gets a function that lets a child be executed only in time.
   */
  timed(
    element: PlanElement,
    position: string,
    seconds: string,
    write: (inTime: (parts: FlowPart[]) => FlowPart[]) => FlowPart[],
  ): FlowPart[] {
    const { plan } = this.#thread
    const end = quoted(plan.parts.values.nameOf(`${position} end`))
    const test = this.#decide(position, `Date.now() < pm.variables.get(${end})`)
    const start = `pm.variables.set(${end}, Date.now() + 1000 * ${plan.call('wholeNumber', plan.text(element, seconds))})`
    this.#round.timed.push(position)
    const parts = write((child) => [{ if: isDecided(position), do: [...child, ...this.action(element, test)] }])
    this.#round.timed.pop()
    return [
      ...this.action(element, lines(start, test)),
      { while: isDecided(position), limit: MAX_LOOP_LIMIT, do: parts },
    ]
  }

  pause(elements: readonly PlanElement[]): FlowPart[] {
    if (elements.length === 0) return []
    const position = this.#thread.plan.parts.values.nameOf('pause ms')
    const code = `pm.variables.set(${quoted(position)}, ${delayCode(elements, this.#thread)})`
    return [...this.action(elements[0]!, code), { pause: `{{step.${position}}}ms` }]
  }

  /** For an If controller. Null if the condition is not translated. */
  test(element: PlanElement, position: string): FlowPart[] | null {
    const { plan } = this.#thread
    const written = plan.parts.survey.condition(element)
    const code = plan.translated(element, written)
    if (code === null) return null
    return this.action(
      element,
      written.script ? plan.call('decideIf', quoted(position), written.script) : this.#decide(position, code),
    )
  }

  /** For a Switch or a Loop controller. */
  value(element: PlanElement, position: string, text: string): FlowPart[] {
    const { plan } = this.#thread
    const code = plan.text(element, text)
    const value = element.type === 'LoopController' ? plan.call('rounds', code) : `${code}.trim()`
    return this.action(element, this.#decide(position, value))
  }

  while(element: PlanElement, position: string, round: Round): FlowPart[] {
    const { plan } = this.#thread
    const written = plan.parts.survey.condition(element)
    const condition = plan.translated(element, written)
    if (condition === null) return round.parts
    // The condition sees the index of the round that would follow.
    const index = quoted(`__jm__${element.name}__idx`)
    const setIndex = (value: string): string =>
      condition.includes('__jm__') ? plan.call('vars.put', index, value) : ''
    const test = written.script
      ? plan.call('decideWhile', quoted(position), written.script)
      : this.#decide(position, condition)
    const call = this.#thread.once(element, test)
    const first = lines(setIndex("'0'"), written.isTestedAfter === true ? this.#decide(position, 'true') : call)
    const next = lines(setIndex(`String(vars.getObject(${index}) + 1)`), call)
    const lacksEnd = round.ifBroken === null && this.#lacksItsEnd(element)
    if (lacksEnd) plan.parts.notes.skip(element.place, 'unended-loop')
    return this.#loop(element, position, [first, next], round, lacksEnd ? 1 : MAX_LOOP_LIMIT)
  }

  /** Whether only scripts without a translation change the condition of a loop, which would then flood the server. */
  #lacksItsEnd(loop: PlanElement): boolean {
    const { survey } = this.#thread.plan.parts
    const read = [...survey.names([loop], 'reads').named].flatMap(extractorNames)
    const setters = [...loop.all()].filter((one) => read.some((name) => survey.names([one], 'writes').named.has(name)))
    return setters.length > 0 && setters.every((one) => survey.isUntranslated(one))
  }

  forEach(element: PlanElement, position: string, round: Round): FlowPart[] {
    const { plan } = this.#thread
    const setting = (name: string): string => element.properties.text(`ForeachController.${name}`).trim()
    const number = (name: string): string[] =>
      setting(name) === '' ? [] : [plan.call('wholeNumber', plan.text(element, setting(name)))]
    const index = quoted(plan.parts.values.nameOf(`${position} index`))
    const prefix = plan.text(element, setting('inputVal') + (setting('useSeparator') === 'false' ? '' : '_'))
    const as = plan.text(element, setting('returnVal'))
    const next = this.#decide(position, plan.call('nextOf', index, prefix, as, ...number('endIndex')))
    const first = lines(`pm.variables.set(${index}, ${number('startIndex')[0] ?? 0})`, next)
    // JMeter sets the variable again after each sampler.
    const isChanged = plan.parts.survey.names([...element.all()], 'writes').named.has(setting('returnVal'))
    // It also gives it the first value again when the loop is broken.
    if (!isChanged) return this.#loop(element, position, [first, next, first], round)
    const again = plan.call('vars.putObject', as, `vars.getObject(${prefix} + pm.variables.get(${index}))`)
    const parts = this.#afterSamplers(round.parts, this.action(element, again))
    return this.#loop(element, position, [first, next, first], { ...round, parts })
  }

  #afterSamplers(parts: readonly FlowPart[], added: readonly FlowPart[]): FlowPart[] {
    return parts.flatMap((part) =>
      typeof part === 'string' || this.#samplers.has(part)
        ? [part, ...added]
        : [withLists(part, (list) => this.#afterSamplers(list, added))],
    )
  }

  #loop(
    element: PlanElement,
    position: string,
    [first, next, broken = '']: [first: string, next: string, broken?: string],
    { parts, ifBroken }: Round,
    limit: number = MAX_LOOP_LIMIT,
  ): FlowPart[] {
    const [goOn, end] = [
      this.action(element, next),
      [...this.action(element, broken), { set: position, value: 'false' }],
    ]
    const last = ifBroken === null ? goOn : [{ if: ifBroken, do: end, else: goOn }]
    return [...this.action(element, first), { while: isDecided(position), limit, do: [...parts, ...last] }]
  }

  #decide(position: string, code: string): string {
    return this.#thread.plan.call('decide', quoted(position), `() => ${code}`)
  }
}

/** Makes all that follows a part which can leave the round depend on its `value`. */
function untilLeft(parts: readonly FlowPart[], value: string): FlowPart[] {
  const at = parts.findIndex((part) => blocksIn([part]).some((block) => 'set' in block && block.set === value))
  const leaving = parts[at]
  if (typeof leaving !== 'object') return [...parts]
  const rest = untilLeft(parts.slice(at + 1), value)
  return [
    ...parts.slice(0, at),
    withLists(leaving, (list) => untilLeft(list, value)),
    ...(rest.length === 0 ? [] : [{ if: isDecided(value), do: rest }]),
  ]
}

export function isDecided(position: string): string {
  return `step.${position} == "true"`
}
