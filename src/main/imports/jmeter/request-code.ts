import type { StepCode } from '../../../shared/task/code.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import type { Part } from '../common/template-parts.ts'
import { keyOf, quoted } from './code/written-code.ts'
import type { Piece } from './variables/expressions.ts'
import { isTaskInteger } from './variables/functions.ts'
import { setting, type RequestEncoder } from './requests/request-source.ts'
import { settingsOf } from './requests/request.ts'
import type { Sampler } from './samplers/sampler.ts'
import { lines } from './scripts/plan-code.ts'
import type { ThreadCode } from './scripts/thread-code.ts'
import type { PlanElement } from './document/plan.ts'
import { IN_REQUEST } from './flow/thread-tree.ts'
import { isScript } from './document/element-kinds.ts'

/** The functions in a request that code evaluates, after the pre-processors. Each result is a value of the step. */

/** With fixed arguments, a task has these itself. */
const OF_TASK = /^(?:Random|RandomString|UUID|P|property|env|CSVRead|samplerName|threadGroupName)$/

export class RequestCode implements RequestEncoder {
  readonly #sampler: Sampler
  /** Those whose texts are in the request. */
  readonly #elements: readonly PlanElement[]
  readonly #thread: ThreadCode
  /** A function of the request sets these variables, so it matters where in the request they are read. */
  readonly #stored: ReadonlySet<string>
  readonly #computed = new Map<string, string>()
  #bodyCharset: string | null = null
  #refusal = ''

  constructor(sampler: Sampler, thread: ThreadCode) {
    this.#elements = [sampler.element, ...sampler.scope.filter(({ type }) => IN_REQUEST.test(type))]
    this.#sampler = sampler
    this.#thread = thread
    this.#stored = thread.plan.parts.survey.names(this.#elements, 'writes').named
  }

  /** Drops what was converted only to list the request. */
  forget(): void {
    this.#computed.clear()
  }

  /** Null if the piece needs no code. @param text the whole setting. */
  part(piece: Exclude<Piece, string>, text: string, isInUrl: boolean): Part | null {
    const { plan } = this.#thread
    const { values, survey } = plan.parts
    if ('variable' in piece && !this.#stored.has(piece.variable) && !piece.variable.startsWith('JMeterThread.')) {
      const variable = this.#thread.variable(piece.variable, isInUrl)
      return variable === null ? null : unescaped(variable)
    }
    const written = 'call' in piece ? piece.written : `\${${piece.variable}}`
    if ('call' in piece && !plan.isComputed(written, true)) {
      const areFixed = piece.given.every((one) => values.fixed(one) !== null)
      const isBeyondTask =
        piece.call === 'Random' && !piece.given.slice(0, 2).every((one) => isTaskInteger(values.fixed(one) ?? ''))
      if (
        areFixed &&
        !isBeyondTask &&
        !this.#isAskedByCode(piece) &&
        (OF_TASK.test(piece.call) || /^(?:eval|FileToString)$/.test(piece.call))
      )
        return null
    }
    const { element } = this.#sampler
    const owner = this.#elements.find(({ properties }) => properties.settingTexts().includes(text)) ?? element
    const name = values.nameOf(`${'call' in piece ? piece.call : piece.variable} ${this.#computed.size + 1}`)
    // The requests of a header manager share its counters.
    const key = `${keyOf(owner)} ${this.#sampler.code!.copies.get(owner)} ${owner === element ? name : owner.properties.settingTexts().indexOf(text)}`
    const code = survey.text(written, written.includes('__counter') ? key : '')
    if (!code.ok) return null
    this.#computed.set(name, `pm.variables.set(${quoted(name)}, ${plan.use(code)})`)
    return unescaped(`step.${name}`)
  }

  urlEncoded(text: string, charset: string): string {
    const { plan } = this.#thread
    const name = plan.parts.values.nameOf(`encoded ${this.#computed.size + 1}`)
    const code = plan.call('urlEncoded', plan.text(this.#sampler.element, text, ` ${name}`), quoted(charset))
    this.#computed.set(name, `pm.variables.set(${quoted(name)}, ${code})`)
    return `step.${name}`
  }

  encodeBody(charset: string): void {
    this.#bodyCharset = charset
  }

  refuse(parameter: string): void {
    this.#refusal = this.#thread.plan.call('refuseUrl', quoted(parameter))
  }

  /** A text can be converted more than once, and only the request and its login have the result. */
  before(request: RequestSpec, auth: unknown): Pick<StepCode, 'before'> {
    const { code } = this.#sampler
    const used = new Set(JSON.stringify([request, auth]).match(/(?<=step\.)[\w-]+/g))
    const computed = [...this.#computed].flatMap(([name, statement]) => (used.has(name) ? statement : []))
    const processors = code!.before()
    const bytes =
      this.#bodyCharset && this.#thread.plan.call('bytesIn', 'pm.request.body.raw', quoted(this.#bodyCharset))
    const before = lines(
      ...(code!.readsRequest ? computed : []),
      processors,
      ...computed,
      this.#refusal || this.#urlCheck(request),
      bytes ? `pm.request.body.raw = ${bytes}` : '',
    )
    this.#noteSettings()
    return before === '' ? {} : { before }
  }

  /** Encoded parameters may hold anything, and JMeter's client "Java" does not check a URL. */
  #urlCheck({ url }: RequestSpec): string {
    const names = [...new Set(url.match(/(?<=\{\{raw step\.)[\w-]+/g))]
    if (names.length === 0 || setting(settingsOf(this.#sampler), 'HTTPSampler.implementation') === 'Java') return ''
    return this.#thread.plan.call('checkUrlValues', ...names.map(quoted))
  }

  /** The task would give a property without a value the default of `__P`, but a script must find it missing. */
  #isAskedByCode({ written }: { written: string }): boolean {
    const { values, survey, elements } = this.#thread.plan.parts
    const name = values.missingProperty(written)
    return name !== null && survey.names(elements.filter(isScript), 'propertyReads').named.has(name)
  }

  /** Reports the parts of a request that a task cannot take from code. */
  #noteSettings(): void {
    const { values, notes } = this.#thread.plan.parts
    const settings = settingsOf(this.#sampler)
    const text = (name: string): string => setting(settings, `HTTPSampler.${name}`).trim()
    const texts = [
      text('method'),
      text('contentEncoding'),
      text('domain') === '' ? (/^\$\{[^/]*/.exec(text('path'))?.[0] ?? '') : '',
    ]
    for (const one of texts)
      if (values.isComputed(one))
        notes.skip({ what: `${one} (${this.#sampler.name})`, gap: 'write' }, 'computed-setting')
  }
}

/** JMeter inserts any value as it is. With this example, so does a URL of the task. */
function unescaped(variable: string): Part {
  return { variable, examples: '/' }
}
