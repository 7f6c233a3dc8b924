import { gapOfMethod } from '../../common/notes.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { isApplied, isHttp, isKnown, isRequest, isSilent, isScript } from '../document/element-kinds.ts'
import type { PlanElement } from '../document/plan.ts'
import { hasUnevenLists } from './json-lists.ts'

/**
 * Reports what the import has not read of a plan. Reading a setting marks it (`Properties`), so a converter needs no
 * list of what it lacks. It must only not read a setting that it then disregards.
 */

interface Request {
  element: PlanElement
  /** The elements that apply to it, the nearest first. */
  scope: readonly PlanElement[]
}

/** JMeter does not execute the elements under these where they are. */
const STORES = /^(?:TestFragmentController|WorkBench|ProxyControl)$/
/** Elements that are converted without reading a setting. */
const WITHOUT_SETTINGS =
  /^(?:(?:Generic|Recording|Transaction|OnceOnly|Random|RandomOrder|Parallel|CriticalSection)Controller|InterleaveControl|ParallelSampler|(?:jmeter)?TestPlan|(?:Setup|Post)?ThreadGroup)$/
/** A request uses only the nearest of these. */
const SINGLE = /^(?:Cookie|Cache)Manager$/

export class UnreadParts {
  readonly #roots = new Set<PlanElement>()
  readonly #sent = new Set<PlanElement>()
  readonly #unsent = new Set<PlanElement>()

  /** Adds an element that is executed even if it is disabled or stored, such as the target of a module controller. */
  include(element: PlanElement): void {
    this.#roots.add(element)
  }

  /** @param isSent false if the request was not selected, is never reached, or was reported. */
  addRequest({ element, scope }: Request, isSent: boolean): void {
    for (const one of [element, ...scope]) {
      const isHidden = SINGLE.test(one.type) && scope.find(({ type }) => type === one.type) !== one
      const isForHttp = one.type.endsWith('Manager') || one.properties.has('HTTPSampler.domain')
      if (isSent && !isHidden && (isHttp(element) || !isForHttp)) this.#sent.add(one)
      else this.#unsent.add(one)
    }
  }

  report(notes: PlanNotes): void {
    const visit = (element: PlanElement): void => {
      if (this.#unsent.has(element) && !this.#sent.has(element) && isRequest(element)) return
      if (!isScript(element) && this.#hasEffect(element)) noteUnread(element, notes)
      // Thread groups that are executed are roots.
      for (const child of element.children)
        if (child.isEnabled && !STORES.test(child.type) && !(element.parent === null && isGroup(child))) visit(child)
    }
    this.#roots.forEach(visit)
  }

  #hasEffect(element: PlanElement): boolean {
    const { type, parent } = element
    if (isSilent(element) || isIdleParser(element)) return false
    if (this.#sent.has(element)) return true
    if (this.#unsent.has(element)) return false
    if (/Controller$/.test(type) && !/^(?:Module|Include)/.test(type)) return [...element.all()].some(isExecuted)
    if (!isApplied(element) || parent === null || isApplied(parent)) return true
    // Without a request, its headers, defaults and extractors do nothing.
    if (/Manager$|Extractor$|^(?:ConfigTestElement|JSONPostProcessor)$/.test(type)) return false
    return [parent, ...parent.all()].some(isExecuted)
  }
}

function noteUnread(element: PlanElement, notes: PlanNotes): void {
  const { type, properties, place } = element
  const unread = properties.unread().filter(([name, value]) => !isIdleSetting(name, value))
  const isConverted =
    properties.wasRead ||
    isRequest(element) ||
    WITHOUT_SETTINGS.test(type) ||
    (isKnown(element) && !/Timer$|Assertion$/.test(type))
  if (hasUnevenLists(element)) notes.skip(place, 'json-lists')
  else if (!isConverted || type === 'DummySampler') noteUnknown(element, notes)
  // The name comes first, because a long note is cut. The value can be a secret.
  else for (const [name] of unread) notes.skip(`${name} (${place})`, 'unread-setting')
}

function isGroup({ type }: PlanElement): boolean {
  return type.endsWith('ThreadGroup')
}

/** Whether JMeter executes the element as a sampler, or may do so. */
function isExecuted(element: PlanElement): boolean {
  const { type } = element
  if (/Sampler$|^(?:Module|Include)Controller$/.test(type)) return true
  return !isApplied(element) && !isSilent(element) && !/(?:Controller|Processor|ThreadGroup|TestPlan)$/.test(type)
}

/** Whether the element is an *HTML Link Parser* that has no effect, because no request contains a pattern for it. */
function isIdleParser({ type, parent }: PlanElement): boolean {
  if (type !== 'AnchorModifier' || parent === null) return false
  return ![parent, ...parent.all()].some((one) => isRequest(one) && /\.[*+]/.test(one.properties.allText()))
}

function noteUnknown(element: PlanElement, notes: PlanNotes): void {
  const { type, place } = element
  if (type === 'DummySampler') notes.skip(place, 'dummy')
  else if (type.endsWith('Assertion')) notes.gap(element, 'verdict', 'unchecked')
  else if (/Sampler|Request$/.test(type))
    notes.gap(element, 'write', /HTTP|WebSocket/.test(type) ? 'unsupported' : 'not-http')
  else if (/(?:Processor|Extractor|Modifier|Parameters|(?<!Keystore)Config|DataSet)$/.test(type))
    notes.gap(element, 'write', 'unsupported')
  else if (/Control(?:ler)?$/.test(type) && [...element.all()].some(writes)) notes.gap(element, 'write', 'unsupported')
  else notes.skip(place, 'unsupported')
}

function writes(element: PlanElement): boolean {
  return isHttp(element) && gapOfMethod(element.properties.peek('HTTPSampler.method') || 'GET') !== undefined
}

/** These change neither the requests nor the verdict. Names are written without their prefix, such as `TestPlan.`. */
const WITHOUT_EFFECT = [
  // JMeter's window, its results and its internals.
  'comments desc custom_message gui_class test_class enabled monitor parent PARENT_SAMPLE LogFilename',
  'functional_mode user_define_classpath tearDown_on_shutdown delayedStart continue_forever start_time end_time',
  'implementation extractor_impl scriptLanguage cacheKey resetInterpreter useExpression quiet report_errors show_warnings',
  // They repeat or refine another setting.
  'metadata use_equals always_encode path_specified domain_specified realm ipSourceType variable maxThroughput lockName',
  // They only shape a value, and are read if a request uses it.
  'filename fileEncoding delimiter quotedData ignoreFirstLine variableNames variableName names thread_values',
  'minimumValue maximumValue outputFormat perThread name start end incr format per_user compute_concat',
].flatMap((line) => line.split(' '))

/** JMeter's defaults in its versions, where they are neither empty nor `false`. */
const DEFAULTS: Readonly<Record<string, RegExp>> = {
  'ActionProcessor.target': /^0$/,
  'Assertion.scope': /^parent$/,
  'Sample.scope': /^parent$/,
  'CookieManager.policy': /^(?!ignoreCookies|rfc2109|rfc2965)/,
  'Cookie.expires': /^0$/,
  'ForeachController.useSeparator': /^true$/,
  'InterleaveControl.style': /^1$/,
  'OpenModelThreadGroup.random_seed': /^0$/,
  'TCPSampler.reUseConnection': /^true$/,
  allowedThroughputSurplus: /^1\.0$/,
  batchSize: /^1$/,
  batchThreadDelay: /^0$/,
  connectTimeout: /^20000$/,
  exactLimit: /^10000$/,
  MAX_THREAD_NUMBER: /^6$/,
  maxSize: /^5000$/,
  randomSeed: /^0$/,
  readTimeout: /^6000$/,
  recycle: /^true$/,
  rewindOnTheEndOfList: /^true$/,
  shareMode: /^(?:shareMode\.all|All threads)$/,
  statusCode: /^1000$/,
  timeoutInMs: /^0$/,
}

/** Whether nobody has to read this setting. Any other that the import has not read is reported. */
function isIdleSetting(name: string, value: string): boolean {
  // The body of a GraphQL request holds the same.
  if (value === '' || name.startsWith('GraphQLHTTPSampler.')) return true
  if (WITHOUT_EFFECT.includes(name.slice(name.lastIndexOf('.') + 1))) return true
  return Object.hasOwn(DEFAULTS, name) ? DEFAULTS[name]!.test(value) : value === 'false'
}
