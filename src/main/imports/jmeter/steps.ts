import { stepsIn } from '../../../shared/task/steps/flow.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import type { AuthSpec, FlowPart, RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import { withLooseFilters } from '../../java/json-filters.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { onlySteps, withKnownValues } from '../common/flow-parts.ts'
import type { ImportOptions } from '../common/notes.ts'
import { PlanNotes } from './document/plan-notes.ts'
import { checksIn } from './elements/assertions.ts'
import { isTcp, isScript } from './document/element-kinds.ts'
import { embeddedIn } from './samplers/embedded.ts'
import { noteMissing, withSelectorVariables, type Extracted, type UsedNames } from './elements/extractors.ts'
import type { WrittenFlow } from './flow/flow.ts'
import type { Sampler } from './samplers/sampler.ts'
import { loginOf } from './requests/logins.ts'
import { extractionsOf } from './missing-values.ts'
import type { PlanElement } from './document/plan.ts'
import { setting, type RequestSource } from './requests/request-source.ts'
import { baseOf, methodOf, noteNoHost, samplerRequest, samplerUrl, settingsOf } from './requests/request.ts'
import type { PlanValues, Place } from './variables/values.ts'
import { isSocketRequest } from './document/socket-elements.ts'
import { socketRequestOf, socketUrlOf } from './requests/websocket.ts'
import type { StepCode } from '../../../shared/task/code.ts'
import { RequestCode } from './request-code.ts'
import type { ThreadCode } from './scripts/thread-code.ts'
import { columnKey } from './flow/thread-variables.ts'

/** The requests of a thread group as steps of a task. */

export interface GroupContext {
  values: PlanValues
  files: FilesBeside
  notes: PlanNotes
  options: ImportOptions
  /** Names of the variables that the plan uses. */
  used: UsedNames
  placeOf: (variable: Place['variable'], sampler: string) => Place
  code: ThreadCode | undefined
}

const KEEPS = / or keep$/

/** The order of the steps in a task. */
const ORDER: readonly StepSpec['once'][] = ['setup', 'user', undefined, 'teardown']

interface Draft extends Sampler {
  extracted: Extracted[]
  computed: RequestCode | undefined
}

export class GroupSteps {
  readonly #context: GroupContext
  readonly #drafts: Draft[]

  readonly #extracted: ReadonlySet<string>

  constructor(context: GroupContext, samplers: readonly Sampler[]) {
    const { values, notes, used, code } = context
    this.#context = context
    const extractions = extractionsOf(code === undefined ? samplers : [], values, used)
    this.#drafts = samplers.map((sampler) => {
      const extracted = extractions.get(sampler) ?? []
      noteMissing(extracted, notes)
      return { ...sampler, extracted, computed: code && new RequestCode(sampler, code) }
    })
    this.#extracted = new Set(this.#drafts.flatMap(({ extracted }) => extracted.map(({ name }) => name)))
  }

  /** The name, method and URL of each request, by which the user can select it. */
  selectable(): { name: string; method: string; url: string }[] {
    return this.#drafts.map((draft) => {
      const source = this.#sourceOf(draft, () => true)
      const url = converterOf(draft.element).url(source).replace(/\?.*$/s, '')
      return { name: draft.name, method: methodOf(source), url }
    })
  }

  build({ parts: flow, once, thinkTimes }: WrittenFlow): {
    steps: StepSpec[]
    auths: (AuthSpec | null)[]
    flow: FlowPart[]
  } {
    const { notes, values } = this.#context
    const placeOf = (name: string): number => ORDER.indexOf(once.get(name))
    const executed = [...new Set(stepsIn(flow))].sort((one, other) => placeOf(one) - placeOf(other))
    for (const name of executed.slice(MAX_STEPS))
      notes.skip({ what: name, gap: 'write' }, 'too-many', { most: MAX_STEPS })
    const drafts = executed.slice(0, MAX_STEPS).map((name) => this.#drafts.find((draft) => draft.name === name)!)
    const skeleton = drafts.map(
      ({ name, extracted }) =>
        ({ name, extract: this.#expressionsOf(extracted), ...onceOf(once.get(name)) }) as StepSpec,
    )
    const certain: ((name: string) => boolean)[] = []
    const { built: requests, flow: order } = withKnownValues(
      skeleton,
      onlySteps(flow, new Set(drafts.flatMap(({ name }) => (once.has(name) ? [] : [name])))),
      (i, isKnown, isCertain): RequestSpec => {
        certain[i] = isCertain
        drafts[i]!.computed?.forget()
        return converterOf(drafts[i]!.element).request(this.#sourceOf(drafts[i]!, isKnown))
      },
    )
    const auths = drafts.map((draft) => this.#authOf(draft))
    const steps = drafts.map((draft, i): StepSpec => {
      const code = this.#codeOf(draft, requests[i]!, auths[i])
      const extract = this.#withVariables(skeleton[i]!.extract!, draft, certain[i]!)
      const asserted = this.#checksOf(draft, certain[i]!)
      const checks = isTcp(draft.element) ? tcpChecks(asserted, draft.element, notes) : asserted
      const thinkTime = thinkTimes.get(draft.name)
      return {
        name: draft.name,
        request: requests[i]!,
        ...code,
        ...(Object.keys(extract).length === 0 ? {} : { extract }),
        ...(checks.length === 0 ? {} : { checks }),
        ...(thinkTime === undefined ? {} : { thinkTime }),
        ...embeddedIn(settingsOf(draft), draft, { request: requests[i]!, extract, checks }, values, notes),
        ...onceOf(once.get(draft.name)),
      }
    })
    return { steps, flow: order, auths }
  }

  #codeOf(draft: Draft, request: StepSpec['request'], auth: unknown): StepCode {
    if (draft.code === undefined) return {}
    const after = draft.code.after()
    return { ...draft.computed!.before(request, auth), ...(after !== '' && { after }) }
  }

  #withVariables(
    extract: Record<string, string>,
    draft: Draft,
    isKnown: (name: string) => boolean,
  ): Record<string, string> {
    const { values, notes } = this.#context
    const { place } = this.#sourceOf(draft, isKnown)
    const entries = Object.entries(extract).map(([name, written]): [string, string] => {
      const expression = withSelectorVariables(written, (text) => values.asserted(text, place, () => false))
      if (expression === null) notes.needsCode(`${draft.element.place}: ${name}`)
      return [name, withLooseFilters(expression ?? written)]
    })
    return Object.fromEntries(entries)
  }

  #checksOf(draft: Draft, isKnown: (name: string) => boolean): string[] {
    const { values, notes } = this.#context
    const { place } = this.#sourceOf(draft, isKnown)
    // JMeter extracts before it asserts, whereas a step checks first.
    const isOwn = (name: string): boolean =>
      draft.code?.setsAfter(name) ?? draft.extracted.some((one) => one.name === name)
    const text = (written: string): string | null => values.asserted(written, place, isOwn)
    const scope = draft.scope.filter((one) => !isScript(one) && draft.code?.asserted.has(one) !== true)
    return checksIn(scope, { text, number: (...given) => values.number(...given) }, notes)
  }

  /**
   * If several extractors set the same variable, the nearest wins, because JMeter runs it last. If it finds nothing and
   * keeps the value, that is the result of the one before.
   */
  #expressionsOf(extracted: readonly Extracted[]): Record<string, string> {
    const { values, notes } = this.#context
    const found = extracted.filter(({ expression }) => expression !== null)
    const entries = [...Map.groupBy(found, ({ name }) => name)].flatMap(([name, own]) => {
      const inOrder = [...Map.groupBy(own, ({ element }) => element.parent).values()].reverse().flat()
      const different = inOrder.filter((one, i) => one.expression !== inOrder[i + 1]?.expression)
      const decisive = different.findLastIndex(({ expression }) => !KEEPS.test(expression!))
      const chain = different.slice(Math.max(0, decisive))
      if (decisive < 0 && !values.isSetByFlow(name))
        for (const { element } of chain.splice(0, chain.length - 1)) notes.needsCode(element.place)
      const nameAt = (i: number): string =>
        values.nameOf(i < 0 || i === chain.length - 1 ? name : `${name} outer ${i + 1}`)
      return chain.map(({ expression }, i): [string, string] => [
        nameAt(i),
        chain.length === 1 ? expression! : expression!.replace(KEEPS, ` or "{{step.${nameAt(i - 1)}}}"`),
      ])
    })
    return Object.fromEntries(entries)
  }

  /** @param isKnown whether an extracted value can be used in this request. */
  #sourceOf(draft: Draft, isKnown: (name: string) => boolean): RequestSource {
    const { values, notes, options, files, placeOf, code } = this.#context
    const { element, scope, bindings, computed } = draft
    const variable = (name: string): string | null => {
      if (code !== undefined) return code.variable(name)
      // The setup passes on what it has extracted.
      const bound = bindings.get(name) ?? (this.#extracted.has(name) ? `step.${values.nameOf(name)}` : null)
      return bound?.startsWith('step.') === true && !isKnown(bound.slice('step.'.length)) ? null : bound
    }
    const place = placeOf(variable, element.name)
    if (computed !== undefined) place.computed = (...piece) => computed.part(...piece)
    return {
      element,
      scope,
      values,
      notes,
      place,
      settings: settingsOf(draft),
      hostBefore: () =>
        this.#drafts
          .slice(0, this.#drafts.indexOf(draft))
          .reduceRight<string | null>((found, one) => found ?? baseOf(settingsOf(one), values), null),
      server: options.server,
      isExtracted: (name) => this.#extracted.has(name),
      columnOf: (name) => {
        const bound = bindings.get(columnKey(name)) ?? bindings.get(name) ?? ''
        return /^(?!(?:step|vars|env|draw)\.)[\w-]+\./.test(bound) ? bound : null
      },
      encoder: computed,
      fileOf: (path) => files.upload(path, element.name),
    }
  }

  #authOf(draft: Draft): AuthSpec | null {
    const { values, notes } = this.#context
    if (!draft.scope.some(({ type }) => type === 'AuthManager' || type === 'HeaderManager')) return null
    const source = this.#sourceOf(draft, () => true)
    // Logins are matched against the server in the plan. Notes are dropped: a missing server is already reported.
    const url = samplerUrl({ ...source, server: undefined, notes: new PlanNotes() })
    return loginOf({ ...source, url }, values, notes)
  }
}

/** Picks the functions that convert a request and its URL, depending on the protocol. */
function converterOf(element: PlanElement): {
  url: (source: RequestSource) => string
  request: (source: RequestSource) => RequestSpec
} {
  if (isTcp(element)) return { url: tcpUrlOf, request: tcpRequestOf }
  return isSocketRequest(element)
    ? { url: socketUrlOf, request: socketRequestOf }
    : { url: samplerUrl, request: samplerRequest }
}

function onceOf(once: StepSpec['once']): Pick<StepSpec, 'once'> {
  return once === undefined ? {} : { once }
}

const NO_TCP_HOST = 'tcp://127.0.0.1:7777'

function tcpUrlOf(source: RequestSource): string {
  const { settings, values, server } = source
  const texts = ['server', 'port'].map((name) => setting(settings, `TCPSampler.${name}`))
  const [host, port] = texts.map((text) => values.fixed(text)?.trim())
  if (server !== undefined) return server.replace(/^\w+:/, 'tcp:')
  if (host && port) return `tcp://${host}:${port}`
  noteNoHost(source, texts, NO_TCP_HOST)
  return NO_TCP_HOST
}

/** The request of a TCP sampler. A task can only have one, as its only request, because steps use HTTP. */
function tcpRequestOf(source: RequestSource): RequestSpec {
  const { element, settings, values, place, notes } = source
  const text = setting(settings, 'TCPSampler.request')
  const client = setting(settings, 'TCPSampler.classname')
  const end = endCharacter(values.fixed(setting(settings, 'TCPSampler.EolByte')) ?? '')
  // Without an end byte, JMeter reads until the server closes the connection.
  if (end === null) notes.skip(element.place, 'first-bytes')
  return {
    method: 'GET',
    url: tcpUrlOf(source),
    headers: {},
    ...(/Binary/.test(client)
      ? { sendHex: withLength(client, (values.fixed(text) ?? text).replace(/\s/g, '')) }
      : { send: values.template(text, place) }),
    ...(end === null ? {} : { expect: `until ${JSON.stringify(end)}` }),
  }
}

/** A TCP response has neither a status nor headers. JMeter gives each the status 200. */
function tcpChecks(checks: readonly string[], sampler: PlanElement, notes: PlanNotes): string[] {
  const ofHead = checks.filter((check) => /^(?:status|header) /.test(check))
  for (const check of ofHead)
    if (!['status == 200', 'status < 400'].includes(check)) notes.skip(`${sampler.place}: ${check}`, 'unchecked')
  return checks.filter((check) => !ofHead.includes(check))
}

/** The character that ends a response, which the plan gives as a number; null if there is none. */
function endCharacter(written: string): string | null {
  const code = /^\d+$/.test(written.trim()) ? Number(written) : NaN
  return code <= 0x7f ? String.fromCharCode(code) : null
}

/** JMeter's `LengthPrefixedBinaryTCPClientImpl` sends the length in two bytes before the message. */
function withLength(client: string, hex: string): string {
  return client.includes('LengthPrefixed') ? (hex.length / 2).toString(16).padStart(4, '0') + hex : hex
}
