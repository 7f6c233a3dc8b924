import type { CodeSpec } from '../../../../shared/task/code.ts'
import { quoted } from '../code/written-code.ts'
import type { PlanData } from '../variables/data.ts'
import { isKnown, isRequest, isScript } from '../document/element-kinds.ts'
import { affecting } from '../document/plan-notes.ts'
import type { PlanElement } from '../document/plan.ts'
import { cookieCode, cookieVariables } from './cookie-variables.ts'
import { computedDefinitions, initialValues } from './initial-values.ts'
import { block, lines, settingsCode, type PlanCode } from './plan-code.ts'
import { extractorNames } from './survey.ts'
import { scriptNamesOf } from './script-names.ts'

/** The variables and the shared code of one scenario: a thread group, and those that are its setup and teardown. */

/** JMeter sets these itself. */
const OF_JMETER = /^(?:JMeterThread\.pack|__jmv_|__jmeter\.)/

export class ThreadCode {
  readonly plan: PlanCode
  readonly elements: readonly PlanElement[]
  /** The variables whose values are known only during the run. */
  readonly changing: Set<string>
  /** The variables of elements that are left out. */
  readonly lacking: Set<string>
  readonly #columns: readonly string[]
  readonly #cookies: readonly string[]
  readonly #maySet: (name: string) => boolean
  readonly #sent = new Set<string>()
  readonly #ofFlow = new Set<string>()
  readonly #functions = new Map<string, { name: string; code: string }>()
  readonly #fixed: string[] = []

  constructor(plan: PlanCode, elements: readonly PlanElement[], data: PlanData) {
    const { survey, values } = plan.parts
    this.plan = plan
    this.elements = elements
    const { named, isOpen } = survey.names(elements, 'writes')
    const isSet = (name: string): boolean =>
      name.startsWith('__jm__') || extractorNames(name).some((one) => named.has(one))
    this.#columns = elements.flatMap((one) => (one.type.includes('CSVDataSet') ? data.variablesOf(one) : []))
    this.#cookies = cookieVariables(elements, plan.parts).filter((name) => !this.#columns.includes(name))
    this.changing = new Set([
      ...this.#cookies,
      ...named,
      ...[...plan.reads.named].filter(isSet),
      ...this.#columns,
      ...computedDefinitions(plan).filter((name) => values.missingProperty(`\${${name}}`) === null),
    ])
    this.lacking = new Set(
      elements
        .flatMap((one) => this.#lackingIn(one))
        .filter((one) => !this.changing.has(one) && !values.isDefined(one)),
    )
    const executed = survey.names(
      elements.filter((one) => !survey.isUntranslated(one)),
      'writes',
    ).named
    for (const name of named)
      if (
        !extractorNames(name).some((one) => executed.has(one)) &&
        !this.#columns.includes(name) &&
        !values.isDefined(name)
      )
        this.lacking.add(name)
    for (const name of plan.reads.named) if (OF_JMETER.test(name) && !this.changing.has(name)) this.lacking.add(name)
    this.#maySet = (name) => isSet(name) || (isOpen && !values.isDefined(name) && !this.lacking.has(name))
    for (const name of isOpen ? plan.reads.named : []) {
      if (this.changing.has(name) || this.lacking.has(name)) continue
      if (survey.isNeededEarly(name) && values.isDefined(name)) this.#fixed.push(name)
      else this.changing.add(name)
    }
  }

  /**
   * The variable of the task for a request or a check; null if the value is known before the run, or never.
   * @param isInUrl then one without a value fails its request.
   */
  variable(name: string, isInUrl: boolean = false): string | null {
    const isMissing = isInUrl && !this.plan.parts.values.isDefined(name)
    // A file that `__eval` reads can name further variables.
    if (!this.changing.has(name) && !this.#maySet(name)) {
      if (!isMissing) return null
      if (!this.lacking.has(name)) this.plan.parts.notes.skip(`\${${name}}`, 'unset-in-url')
    }
    this.#sent.add(name)
    return `step.${this.plan.parts.values.nameOf(name)}`
  }

  /** The value of a variable for a host or the like, if all that set it give it the same fixed text. Otherwise null. */
  constant(name: string): string | null {
    const { survey, values } = this.plan.parts
    if (!survey.isNeededEarly(name) || this.#columns.includes(name)) return null
    const setters = this.elements.filter((one) => survey.names([one], 'writes').named.has(name))
    const texts = setters.flatMap((element) => {
      const at = element.properties.texts('UserParameters.names').indexOf(name)
      if (at >= 0) return element.properties.rows('UserParameters.thread_values').map((row) => row[at])
      const puts = scriptNamesOf(element).flatMap((one) => one.puts.filter(([put]) => put === name))
      return puts.length === 0 ? [undefined] : puts.map(([, text]) => text)
    })
    const fixed = new Set(texts.map((text) => (text === undefined ? null : values.fixed(text))))
    if (values.isDefined(name)) fixed.add(values.initial(name))
    return fixed.size === 1 ? [...fixed][0]! : null
  }

  /** Whether no code names this variable of a data set as one that it sets. */
  isOnlyColumn(name: string): boolean {
    return !this.plan.parts.survey.names(this.elements, 'writes').named.has(name)
  }

  /** Whether the flow has to set a variable of a data set, a counter or the like. */
  needs(name: string): boolean {
    if (this.plan.isRead(name)) this.#ofFlow.add(name)
    return this.#ofFlow.has(name)
  }

  /** The code of an element that applies to several samplers is written once, as a function. Returns its call. */
  once(element: PlanElement, code: string): string {
    const isCondition = element.type === 'WhileController'
    if (!(isCondition || code.includes('\n')) || !/Controller$|ThreadGroup$|TestPlan$/.test(element.parent?.type ?? ''))
      return code
    const words = element.name.slice(0, 40).match(/[a-z\d]+/gi) ?? ['script']
    const base = `${isCondition ? 'test' : 'run'}${words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('')}`
    const isTaken = [...this.#functions.values()].some(({ name }) => name === base)
    const { name = isTaken ? `${base}_${this.#functions.size + 1}` : base } = this.#functions.get(code) ?? {}
    const waits = code.startsWith('await ')
    const body = element.type.endsWith('Timer') ? `return ${code}` : code
    this.#functions.set(code, { name, code: `${waits ? 'async ' : ''}function ${name}() ${block(body)}` })
    return `${waits ? 'await ' : ''}${name}()`
  }

  /** Lets the thread of a setup or a teardown begin. */
  start(group: PlanElement): string {
    return lines('startThread()', this.#named(group))
  }

  /** @param scripts all other code of the scenario. */
  spec(group: PlanElement, scripts: string, isOneLoop: boolean): CodeSpec {
    const { plan } = this
    const functions = [...this.#functions.values()].map(({ code }) => `\n${code}`)
    const all = lines(scripts, this.#named(group), ...functions)
    // In JMeter, that leaves the loop whose rounds are the iterations here.
    if (isOneLoop && /Next(?:Thread)?Loop|LogicalAction/.test(all))
      plan.parts.notes.skip(affecting(group, `${group.name}: Start Next Thread Loop`), 'unsupported')
    const { definitions, collection } = initialValues(plan, all, this.#sent, this.lacking)
    const start = lines(plan.call('beginThread', ...this.#settings(isOneLoop)), ...definitions)
    const declared = [
      scripts.includes('startThread()') ? `function startThread() ${block(start)}\nstartThread()` : start,
      this.#named(group),
      ...functions,
    ]
    const after = lines(plan.needsPrevious ? plan.call('keepResult') : '', cookieCode(this.#cookies, plan))
    const words = new Set(lines(scripts, after, ...declared).match(/\w+/g))
    const names = [...plan.imports].filter((name) => words.has(name)).sort()
    return {
      shared: lines(`const { ${names.join(', ')} } = require('stampede/jmeter')`, ...declared),
      ...(after !== '' && { after }),
      ...(Object.keys(collection).length > 0 && { variables: { collection } }),
    }
  }

  #settings(isOneLoop: boolean): string[] {
    const { values } = this.plan.parts
    const list = ([...names]: Iterable<string>): string | false =>
      names.length > 0 && `[${names.map(quoted).join(', ')}]`
    const renamed = [...this.#sent, ...this.#ofFlow].filter((name) => values.nameOf(name) !== name)
    return settingsCode({
      sent: list(this.#sent),
      names: settingsCode(Object.fromEntries(renamed.map((name) => [quoted(name), quoted(values.nameOf(name))])))[0],
      lacking: list(this.lacking),
      fixed: list(this.#fixed),
      isOneLoop: isOneLoop && 'true',
    })
  }

  #named(group: PlanElement): string {
    const { plan } = this
    const restarts = plan.needsPrevious && group.properties.text('ThreadGroup.on_sample_error') === 'startnextloop'
    if (!restarts && !/threadName|[._]threadGroup|getThreadGroup/i.test(plan.parts.text.replace(/<[^>]*>/g, '')))
      return ''
    const alike = group.parent?.children.filter((one) => one.isEnabled && phaseOf(one) === phaseOf(group)) ?? []
    return plan.call(
      'threadGroup',
      plan.text(group, group.name),
      String(Math.max(1, alike.indexOf(group) + 1)),
      ...(restarts ? ['true'] : []),
    )
  }

  #lackingIn(element: PlanElement): string[] {
    const { type, properties } = element
    if (isScript(element)) return []
    const isConverted = isRequest(element) || isKnown(element) || /Controller$|ThreadGroup$|TestPlan$/.test(type)
    if (isConverted) return []
    const read = new Set([...this.plan.reads.named].flatMap(extractorNames))
    return properties
      .allText()
      .split(/\s*[\n,;]\s*/)
      .filter((word) => read.has(word))
  }
}

/** JMeter executes setUp groups (0), then the ordinary ones (1), then tearDown groups (2). −1 for other elements. */
export function phaseOf({ type }: PlanElement): number {
  return type === 'SetupThreadGroup' ? 0 : type === 'PostThreadGroup' ? 2 : type.endsWith('ThreadGroup') ? 1 : -1
}
