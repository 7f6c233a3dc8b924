import { scriptKindOf } from '../code/element-code.ts'
import { block, lines, type PlanCode } from './plan-code.ts'
import { quoted } from '../code/written-code.ts'
import { isRequest, isScript } from '../document/element-kinds.ts'
import type { PlanElement } from '../document/plan.ts'
import { assertionCode, needsCode } from './assertion-code.ts'
import { extractorCode } from './extractor-code.ts'
import { isJump, startsNextLoop, stopOf } from '../elements/loop-ends.ts'
import { delayCode, isPause } from './pause-code.ts'
import type { ThreadCode } from './thread-code.ts'
import { extractorNames, isIdleListener } from './survey.ts'
import { queueCode } from './queue-code.ts'

/** The code around one sampler, in JMeter's order: pre-processors, timers, sampler, post-processors, assertions, listeners. */

const CHANGES_RESULT = /^set(?:Successful|Response)/
const READS_REQUEST = /^get(?:Url|Arguments)$/

export class SamplerCode {
  /** The assertions that `after` has written. The others are checks of the step. */
  readonly asserted = new Set<PlanElement>()
  /** A pre-processor reads or changes the request. */
  readonly usesRequest: boolean
  /** See `SetterReader.copies`. */
  readonly copies: ReadonlyMap<PlanElement, number>
  readonly #element: PlanElement
  readonly #scope: readonly PlanElement[]
  readonly #thread: ThreadCode

  /** @param scope the elements that apply to it, the outermost first. */
  constructor(
    element: PlanElement,
    scope: readonly PlanElement[],
    thread: ThreadCode,
    copies: ReadonlyMap<PlanElement, number>,
  ) {
    this.copies = new Map([element, ...scope].map((one) => [one, copies.get(one) ?? 0]))
    this.#element = element
    this.#scope = scope
    this.#thread = thread
    this.usesRequest =
      isRequest(element) &&
      this.#ofKind('pre').some((one) => {
        const written = thread.plan.parts.survey.script(one)
        return written.ok && (written.imports.includes('sampler') || /currentSampler/i.test(written.code))
      })
  }

  /** A pre-processor reads the URL or the body, so their functions are evaluated before it too. */
  get readsRequest(): boolean {
    const { survey } = this.#thread.plan.parts
    return this.usesRequest && this.#ofKind('pre').some((one) => survey.calls(one, READS_REQUEST))
  }

  /** Whether the pre-processors stand in the flow, before the pause. Otherwise they belong to the step. */
  get #isEarly(): boolean {
    return !this.usesRequest && (this.#element.type === 'TestAction' || this.#scope.some(isPause))
  }

  early(): string {
    return this.#isEarly ? this.#preProcessors() : ''
  }

  /** Pre-processors that need the request cannot precede a pause of the flow, so their step waits itself. */
  before(): string {
    if (this.#isEarly) return ''
    const { plan } = this.#thread
    const timers = plan.parts.hasTimers ? this.#scope.filter(isPause) : []
    const pause = timers.length === 0 ? '' : `await ${plan.call('sleep', delayCode(timers, this.#thread))}`
    return lines(this.#preProcessors(), pause)
  }

  after(): string {
    const thread = this.#thread
    const processors = this.#scope.map((one) => {
      if (one.type === 'FifoPutPostProcessor') return queueCode(one, thread.plan)
      return scriptKindOf(one) === 'post' ? this.#script(one) : thread.once(one, extractorCode(one, thread, true))
    })
    const listeners = this.#ofKind('listener').filter((one) => !isIdleListener(one))
    return lines(this.#ofName(), ...processors, ...this.#assertions(), ...listeners.map((one) => this.#script(one)))
  }

  /** Whether a post-processor may set a variable, which the checks of the step would not see. */
  setsAfter(name: string): boolean {
    const processors = this.#scope.filter(({ type }) => /PostProcessor$|Extractor$/.test(type))
    const { named, isOpen } = this.#thread.plan.parts.survey.names(processors, 'writes')
    return isOpen || extractorNames(name).some((one) => named.has(one))
  }

  /** All that follows the pause of a sampler that sends nothing. */
  withoutRequest(): string {
    const [element, { plan }] = [this.#element, this.#thread]
    if (isJump(element)) element.properties.ignore()
    if (element.type === 'TestAction') return lines(this.#ofName(), actionCode(element, plan))
    if (isScript(element) && plan.parts.survey.script(element).ok)
      return lines(this.before(), plan.script(element), this.after())
    if (element.type !== 'DebugSampler' && element.type !== 'DummySampler') {
      // The sampler is reported. Without its response, what follows it would compute with other values.
      for (const child of element.all()) extractorCode(child, this.#thread, false)
      return lines(this.before(), isScript(element) ? plan.script(element) : '')
    }
    const [before, after] = [this.before(), this.after()]
    if (element.type === 'DebugSampler' && element.children.some(({ type }) => type.endsWith('Extractor')))
      plan.parts.notes.gap(element, 'write', 'unsupported')
    const response = plan.text(element, element.properties.text('RESPONSE_DATA'))
    if (after === '' && response.startsWith("'")) return before
    return lines(before, plan.call('scriptSampler', quoted(element.name), `() => ${response}`), after)
  }

  #preProcessors(): string {
    const statements = this.#scope.map((one) => {
      if (scriptKindOf(one) === 'pre') return this.#script(one)
      if (one.type === 'FifoPopPreProcessor') return queueCode(one, this.#thread.plan)
      return one.type === 'UserParameters' && !isPerIteration(one)
        ? this.#thread.once(one, parametersCode(one, this.#thread, this.copies.get(one)))
        : ''
    })
    return lines(...statements)
  }

  #assertions(): string[] {
    const { plan } = this.#thread
    const all = this.#scope.filter(({ type }) => type.endsWith('Assertion'))
    const isSent = isRequest(this.#element)
    const isChanged = this.#scope.some((one) => plan.parts.survey.calls(one, CHANGES_RESULT))
    return all.map((one) => {
      if (isScript(one)) return this.#script(one)
      const code = !isSent || isChanged || needsCode(one, plan) ? assertionCode(one, plan) : null
      if (code !== null) this.asserted.add(one)
      else if (!isSent) plan.parts.notes.gap(one, 'verdict', 'unchecked')
      return this.#thread.once(one, code ?? '')
    })
  }

  /** JMeter evaluates the functions in the name of a sampler too. */
  #ofName(): string {
    const [element, { plan }] = [this.#element, this.#thread]
    return element.name.includes('${') && plan.isComputed(element.name, false)
      ? `void ${plan.text(element, element.name)}`
      : ''
  }

  #script(element: PlanElement): string {
    return this.#thread.once(element, this.#thread.plan.script(element))
  }

  #ofKind(kind: ReturnType<typeof scriptKindOf>): PlanElement[] {
    return this.#scope.filter((one) => scriptKindOf(one) === kind)
  }
}

function actionCode(element: PlanElement, plan: PlanCode): string {
  if (startsNextLoop(element)) return plan.call('ctx.setStartNextThreadLoop', 'true')
  const stop = stopOf(element)
  return stop === 'test'
    ? plan.call('stopTest', quoted(element.name))
    : stop === 'thread'
      ? plan.call('stopThread')
      : ''
}

export function isPerIteration({ type, properties }: PlanElement): boolean {
  return type === 'UserParameters' && properties.flag('UserParameters.per_iteration')
}

/** User Parameters. Users take their columns in turn. */
export function parametersCode(element: PlanElement, { plan }: ThreadCode, copy: number = 0): string {
  const { values } = plan.parts
  const names = element.properties.texts('UserParameters.names').map((name) => name.trim())
  const users = element.properties.rows('UserParameters.thread_values').map((row, user) => {
    const statements = names.slice(0, row.length).map((name, i) => {
      if (name === '' && row[i] === '') return ''
      const text = values.withoutSecret(name, row[i]!)
      return plan.call('vars.put', plan.text(element, name), plan.text(element, text, ` ${copy} ${user} ${i}`))
    })
    return lines(...statements)
  })
  if (new Set(users).size <= 1) return users[0] ?? ''
  return lines(...users.map((code, i) => `if ((pm.info.userNumber - 1) % ${users.length} === ${i}) ${block(code)}`))
}
