import type { CodeSpec } from '../../../shared/task/code.ts'
import { ARTILLERY_ADAPTER } from '../../../shared/task/code-modules.ts'
import type { RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import { formatThinkTime } from '../../../shared/task/steps/steps.ts'
import { accounted, overlay, peek } from '../common/accounting.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { member, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { adapterCall, Source, sourceOf } from './adapter-calls.ts'
import { capturedWhole, capturesIn, isStrictIn } from './captures.ts'
import { expectPluginOf, judgedBy, type TextOf } from './expectations.ts'
import { namesIn, splitName } from './expressions.ts'
import { partOf, type Call } from './flow.ts'
import { ifTrueExpression } from './if-true.ts'
import type { Processor } from './processor.ts'
import type { ProcessorValues } from './processor-values.ts'
import { baseOf, stepRequestOf, type RequestSource } from './request.ts'
import { functionNames, type Script } from './script.ts'
import { socketActionOf } from './socket-flow.ts'
import { followsRedirects } from './transport.ts'
import type { ScriptValues } from './values.ts'

/** Turns the requests of a script whose processor is executed into steps, each with the scripts that call the adapter. */

interface Context {
  script: Script
  processor: Processor
  values: ScriptValues
  ofProcessor: ProcessorValues
  notes: ImportNotes
  files: FilesBeside
  server: string | undefined
}

/** The settings of a request that Artillery reads. Any other is for the processor. */
const SETTINGS = new Set(
  `url uri name method headers json body form formData qs auth cookie gzip followRedirect timeout capture match expect ifTrue
  probability beforeRequest afterResponse setContentLengthHeader`.split(/\s+/),
)

export class ProcessorSteps {
  hasExpectations = false
  readonly #context: Context

  constructor(context: Context) {
    this.#context = context
  }

  build(calls: readonly Call[]): StepSpec[] {
    const { script, ofProcessor, notes } = this.#context
    const requests = calls.filter(({ code }) => code === undefined)
    const wanted = requests.map((): Foreign => ({}))
    const texts = requests.map((call, i): TextOf => {
      // Artillery captures before it compares, whereas a step checks first.
      const own = capturesIn(call.request).map((one) => splitName(text(one['as']) ?? '').base)
      return (written) =>
        [...namesIn([written])].some((name) => own.includes(splitName(name).base))
          ? null
          : ofProcessor.provided(wanted[i]!).compared(written, () => true)
    })
    const { judged, hasExpectations } = judgedBy(requests.map(withoutEquals), texts, script.config, notes)
    this.hasExpectations = hasExpectations || requests.some((call) => this.#comparisons(call).length > 0)
    const someFollow = requests.some(({ request }) => followsRedirects(request))
    return calls.map((call): StepSpec => {
      const { name, once, pause, code } = call
      const step = { name, ...(once && { once }), ...(pause.maxMs === 0 ? {} : { thinkTime: formatThinkTime(pause) }) }
      if (code !== undefined) return { ...step, request: this.#unsent(), before: code }
      const i = requests.indexOf(call)
      const { checks, stops } = judged[i]!
      return {
        ...step,
        ...(socketActionOf(call) === null ? this.#http(call, wanted[i]!) : this.#socket(call, wanted[i]!)),
        ...this.#response(call),
        ...(checks.length === 0 ? {} : { checks }),
        ...(someFollow && !followsRedirects(call.request) ? { follow: false as const } : {}),
        ...(stops ? {} : { onFailure: 'stop-if-missing' as const }),
      }
    })
  }

  /** The code of the task. To be called after `build`. */
  code(variables: CodeSpec['variables']): CodeSpec {
    const { script, processor } = this.#context
    const settings = { processor: `./${processor.entry}`, target: this.#target, environment: script.environment }
    return {
      shared: `const artillery = require('${ARTILLERY_ADAPTER}').use(${sourceOf(settings)})`,
      ...(variables && { variables }),
      modules: processor.modules,
    }
  }

  get #target(): string {
    const { script, values, notes, server } = this.#context
    return baseOf({ config: script.config, values, notes, server })
  }

  /** A step needs a request, even if its code always skips it. */
  #unsent(): RequestSpec {
    return { method: 'GET', url: `${this.#target.replace(/^ws/i, 'http')}/`, headers: {} }
  }

  #source(call: Call, values: RequestSource['values']): RequestSource {
    const { script, notes, files, server } = this.#context
    return { call, config: script.config, values, notes, files, server, isKnown: () => true }
  }

  #http(call: Call, wanted: Foreign): Pick<StepSpec, 'request' | 'postman' | 'auth' | 'before'> {
    const { ofProcessor } = this.#context
    const { kept } = ofProcessor
    const url = (text(call.request['url'] ?? call.request['uri']) ?? '').trim()
    const [start = ''] = /^(?:https?:\/\/)?(?:\{\{.*?\}\}|[^/?#])*/i.exec(url) ?? []
    const isComputed = start.includes('{{') && ofProcessor.fixed(start) === null
    const placed = isComputed ? { ...call, request: overlay(call.request, { url: `/${url}` }) } : call
    const request = stepRequestOf(this.#source(placed, kept))
    const { user, pass } = record(call.request['auth'])
    const [username, password] = [user, pass].map((one) => kept.template(text(one) ?? '', () => true)) as [
      string,
      string,
    ]
    const hooks = this.#hooks(call, 'beforeRequest').flat()
    const hasHooks = hooks.length > 0 || this.#hooks(call, 'afterResponse').flat().length > 0
    const options = {
      ifTrue: this.#condition(call),
      json: request.body !== undefined && call.request['json'] != null ? true : undefined,
      qs: call.request['qs'] == null ? undefined : true,
      ...(hasHooks ? this.#forHooks(call) : {}),
      ...wanted,
    }
    return {
      request,
      postman: isComputed ? { base: { url: `${this.#target}/`, text: '' } } : {},
      ...(user === undefined ? {} : { auth: { type: 'basic', username, password } }),
      before: adapterCall('beforeRequest', hooks, options),
    }
  }

  /** What hooks find in `requestParams` and `context`, and a step does not say. */
  #forHooks({ request, scenario }: Call): Foreign {
    const { processor, ofProcessor } = this.#context
    const fields = Object.entries({ ...record(request['qs']), ...record(request['form']) })
    const typed = fields.flatMap(([name, value]) => (['number', 'boolean'].includes(typeof value) ? [name] : []))
    const names = Object.keys(request).filter(
      (name) => (name === 'name' || !SETTINGS.has(name)) && processor.mentions(name),
    )
    const params = Object.fromEntries(names.map((name) => [name, ofProcessor.use(request[name])]))
    accounted(params)
    return {
      typed: typed.length === 0 ? undefined : typed,
      params: names.length === 0 ? undefined : params,
      scenario: processor.mentions('scenario') && scenario.isNamed ? scenario.name : undefined,
    }
  }

  #socket(call: Call, wanted: Foreign): Pick<StepSpec, 'request' | 'before'> {
    const request = stepRequestOf(this.#source(call, this.#context.ofProcessor.provided(wanted)))
    return { request, ...(Object.keys(wanted).length === 0 ? {} : { before: adapterCall('provide', wanted) }) }
  }

  /** The name of a function or a variable, or a function of the variables. */
  #condition(call: Call): string | Source | undefined {
    const written = text(call.request['ifTrue'])
    if (written === undefined || /^[A-Za-z_$][\w$]*$/.test(written)) return written
    const expression = ifTrueExpression(written)
    if (expression !== null) return new Source(`(vars) => ${expression}`)
    this.#context.notes.skip(partOf(call, `ifTrue ${written}`), 'condition')
    return undefined
  }

  #response(call: Call): Pick<StepSpec, 'extract' | 'after'> {
    const { script, values, notes } = this.#context
    const extract: Record<string, string> = {}
    const capture = capturedWhole(call.request, isStrictIn(script.config)).flatMap((one) => {
      const { name, expression, isText, isStrict } = one
      if (expression === null) {
        notes.skip(partOf(call, name), 'extraction')
        return []
      }
      const from = values.nameOf(name)
      extract[from] = isStrict ? expression : `${expression} or ${isText ? '""' : '"undefined"'}`
      return [
        { as: name, from: from === name ? undefined : from, text: isText || undefined, strict: isStrict && undefined },
      ]
    })
    const [ofScenario, own] = this.#hooks(call, 'afterResponse')
    const hooks = [...ofScenario, ...this.#comparisons(call), ...own]
    if (hooks.length === 0 && capture.length === 0) return {}
    const short = capture.map((one) => ((one.from ?? one.text ?? one.strict) === undefined ? one.as : one))
    return {
      ...(capture.length === 0 ? {} : { extract }),
      after: adapterCall('afterResponse', hooks, { capture: capture.length === 0 ? undefined : short }),
    }
  }

  /** Those of the scenario, and those of the request. */
  #hooks(call: Call, hook: 'beforeRequest' | 'afterResponse'): [string[], string[]] {
    if (socketActionOf(call) !== null) return [[], []]
    const ofScenario = call.scenario.engine === 'http' ? call.scenario.hooks[hook] : []
    return this.#context.ofProcessor.use([ofScenario, functionNames(call.request[hook])])
  }

  /** `equals` can compare any variables, so the adapter does it, at the place of the plugin among the hooks. */
  #comparisons(call: Call): Foreign[] {
    const { script, ofProcessor } = this.#context
    const plugin = expectPluginOf(script.config)
    if (plugin === null || call.once !== undefined || socketActionOf(call) !== null) return []
    return [call.request['expect']]
      .flat()
      .flatMap((one) => (member(one, 'equals') === undefined ? [] : [[member(one, 'equals')].flat().map(String)]))
      .map((sides) => ({ equals: ofProcessor.use(sides), endsUser: plugin.endsUser || undefined }))
  }
}

/** The rest of each expectation stays, even if it is empty: a request that expects anything has no default. */
function withoutEquals(call: Call): Call {
  const written = [call.request['expect'] ?? []].flat()
  accounted(written)
  const expect = peek(() => written.map((one) => Object.entries(record(one)).filter(([name]) => name !== 'equals')))
  return { ...call, request: overlay(call.request, { expect: expect.map((one) => Object.fromEntries(one)) }) }
}
