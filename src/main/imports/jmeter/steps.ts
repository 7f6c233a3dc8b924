import { stepsIn } from '../../../shared/task/workload/flow.ts'
import { MAX_STEPS } from '../../../shared/task/workload/steps.ts'
import type { AuthSpec, FlowPart, RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { onlySteps, withKnownValues } from '../common/flow-parts.ts'
import { ImportNotes, type ImportOptions } from '../common/notes.ts'
import { checksIn } from './assertions.ts'
import type { GroupSize, PlanData } from './data.ts'
import { isTcp } from './element-kinds.ts'
import { embeddedIn } from './embedded.ts'
import { piecesOf } from './expressions.ts'
import { noteMissing, withSelectorVariables, type Extracted, type UsedNames } from './extractors.ts'
import type { Sampler } from './flow.ts'
import { loginOf } from './logins.ts'
import { extractionsOf } from './missing-values.ts'
import type { PlanElement } from './plan.ts'
import type { RequestSource } from './request-source.ts'
import { baseOf, methodOf, requestOf, settingsOf, urlOf } from './request.ts'
import { scriptedName } from './scripted.ts'
import { tcpChecks, tcpRequestOf, tcpUrlOf } from './tcp.ts'
import { pauseIn, thinkTimeOf, waitForAll, type Pause } from './timers.ts'
import type { PlanValues, Place } from './values.ts'
import { isSocketRequest } from './socket-elements.ts'
import { socketRequestOf, socketUrlOf } from './websocket.ts'

/** The requests of a thread group as steps of a task. */

export interface GroupContext {
  plan: string
  group: PlanElement
  values: PlanValues
  data: PlanData
  files: FilesBeside
  notes: ImportNotes
  options: ImportOptions
  /** Names of the variables that the plan uses. */
  used: UsedNames
  size: GroupSize
  userNumber: () => string
}

/** The order of the steps in a task. */
const ORDER: readonly StepSpec['once'][] = ['setup', 'user', undefined, 'teardown']

interface Draft extends Sampler {
  extracted: Extracted[]
  pause: Pause
}

export class GroupSteps {
  readonly #context: GroupContext
  readonly #drafts: Draft[]
  readonly #extracted: ReadonlySet<string>

  constructor(context: GroupContext, samplers: readonly Sampler[]) {
    const { values, notes, used, options, size } = context
    this.#context = context
    const extractions = extractionsOf(samplers, values, used)
    this.#drafts = samplers.map((sampler) => {
      const extracted = extractions.get(sampler)!
      noteMissing(extracted, notes)
      const isFirst = sampler === samplers[0] && size.iterations === size.users
      const areTogether = size.users === 1 || (isFirst && waitForAll(sampler, size.users, values))
      const pause = pauseIn(sampler.scope, values, notes, areTogether)
      const { minMs, maxMs } = options.thinkTime === false ? { minMs: 0, maxMs: 0 } : pause
      const { pauseMs } = sampler
      return { ...sampler, extracted, pause: { minMs: minMs + pauseMs, maxMs: maxMs + pauseMs } }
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

  /**
   * @param flow contains only the selected steps.
   * @param once the steps that are not part of every iteration, by name.
   */
  build(
    flow: readonly FlowPart[],
    once: ReadonlyMap<string, StepSpec['once']>,
  ): { steps: StepSpec[]; auths: (AuthSpec | null)[]; flow: FlowPart[] } {
    const { notes, values } = this.#context
    const placeOf = (name: string): number => ORDER.indexOf(once.get(name))
    const executed = [...new Set(stepsIn(flow))].sort((one, other) => placeOf(one) - placeOf(other))
    for (const name of executed.slice(MAX_STEPS)) notes.skip(name, 'too-many', { most: MAX_STEPS })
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
        return converterOf(drafts[i]!.element).request(this.#sourceOf(drafts[i]!, isKnown))
      },
    )
    const steps = drafts.map((draft, i): StepSpec => {
      // JMeter pauses before a request, but a task pauses after it. So the pause before the first request is moved to
      // the last step.
      const next = drafts[i + 1] ?? drafts.find(({ name }) => !once.has(name))!
      const extract = this.#withVariables(skeleton[i]!.extract!, draft, certain[i]!)
      const asserted = this.#checksOf(draft, certain[i]!)
      const checks = isTcp(draft.element) ? tcpChecks(asserted, draft.element, notes) : asserted
      const thinkTime = thinkTimeOf(next.pause)
      return {
        name: draft.name,
        request: requests[i]!,
        ...(Object.keys(extract).length === 0 ? {} : { extract }),
        ...(checks.length === 0 ? {} : { checks }),
        ...(thinkTime === undefined ? {} : { thinkTime }),
        ...embeddedIn(settingsOf(draft), draft, { request: requests[i]!, extract, checks }, values, notes),
        ...onceOf(once.get(draft.name)),
      }
    })
    return { steps, flow: order, auths: drafts.map((draft) => this.#authOf(draft)) }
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
      if (expression === null) notes.skip(`${draft.element.place}: ${name}`, 'extraction')
      return [name, expression ?? written]
    })
    return Object.fromEntries(entries)
  }

  #checksOf(draft: Draft, isKnown: (name: string) => boolean): string[] {
    const { values, notes } = this.#context
    const { place } = this.#sourceOf(draft, isKnown)
    // JMeter extracts before it asserts, whereas a step checks first.
    const isOwn = (name: string): boolean => draft.extracted.some((one) => one.name === name)
    const text = (written: string): string | null => values.asserted(written, place, isOwn)
    return checksIn(draft.scope, { text, number: (...given) => values.number(...given) }, notes)
  }

  /** If several extractors set the same variable, the nearest wins, because JMeter runs it last. */
  #expressionsOf(extracted: readonly Extracted[]): Record<string, string> {
    const found = extracted.filter(({ expression }) => expression !== null)
    return Object.fromEntries(
      found.flatMap(({ name, element, expression }) => {
        const nearest = found.find((one) => one.name === name)!.element
        return element.parent === nearest.parent ? [[this.#context.values.nameOf(name), expression!]] : []
      }),
    )
  }

  /** @param isKnown whether an extracted value can be used in this request. */
  #sourceOf(draft: Draft, isKnown: (name: string) => boolean): RequestSource {
    const { plan, group, values, data, notes, options, files, size, userNumber } = this.#context
    const userIteration = (): string => data.userIteration(size)
    const { element, scope } = draft
    const variable = (written: string): string | null => {
      const name = scriptedName(written, scope, values) ?? sourceOf(written, scope) ?? written
      const ours = values.nameOf(name)
      if ((this.#extracted.has(name) || sourceOf(name, scope) === name) && isKnown(ours)) return `step.${ours}`
      return data.variable(name, scope, size) ?? (name === written ? null : values.reference(name, place))
    }
    const column = (path: string, at: number): string | null => data.column(path, at, size)
    const place: Place = {
      plan,
      group: group.name,
      sampler: element.name,
      userNumber,
      userIteration,
      variable,
      column,
      examplesOf: (name) => data.examples.get(name),
    }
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
      isLater: (text) =>
        piecesOf(text).some(
          (piece) =>
            typeof piece === 'object' &&
            'variable' in piece &&
            this.#extracted.has(piece.variable) &&
            variable(piece.variable) === null &&
            !values.isDefined(piece.variable),
        ),
      fileOf: (path) => files.upload(path, element.name),
    }
  }

  #authOf(draft: Draft): AuthSpec | null {
    const { values, notes } = this.#context
    const { element, scope } = draft
    if (!scope.some(({ type }) => type === 'AuthManager' || type === 'HeaderManager')) return null
    const source = this.#sourceOf(draft, () => true)
    // Logins are matched against the server in the plan. Notes are dropped: a missing server is already reported.
    const url = urlOf({ ...source, server: undefined, notes: new ImportNotes() })
    return loginOf({ element, scope, place: source.place, url }, values, notes)
  }
}

/** Picks the functions that convert a request and its URL, depending on the protocol. */
function converterOf(element: PlanElement): {
  url: (source: RequestSource) => string
  request: (source: RequestSource) => RequestSpec
} {
  if (isTcp(element)) return { url: tcpUrlOf, request: tcpRequestOf }
  return isSocketRequest(element) ? { url: socketUrlOf, request: socketRequestOf } : { url: urlOf, request: requestOf }
}

/** For a loop variable, the variable that it stands for; otherwise undefined. */
function sourceOf(name: string, scope: readonly PlanElement[]): string | undefined {
  const alias = scope.find(({ type, properties }) => type === 'Alias' && properties.text('variable') === name)
  return alias?.properties.text('source')
}

function onceOf(once: StepSpec['once']): Pick<StepSpec, 'once'> {
  return once === undefined ? {} : { once }
}
