import type { PlanElement } from './plan.ts'
import { isSocketAction, isSocketRequest } from './socket-elements.ts'

/** What the elements of a plan do, by their class. */

const HTTP = new Set(['HTTPSamplerProxy', 'HTTPSampler', 'HTTPSampler2', 'HTTP2Request', 'HTTP2Sampler'])
/** Elements that send nothing and change no HTTP request. */
const SILENT =
  /Collector$|Visualizer$|Listener$|Summariser$|^(?:ResultSaver|ProxyControl|HttpMirrorControl|WorkBench|DebugSampler|DebugPostProcessor|JSONFormatter|TestFragmentController|PropertyDisplay|FlexibleFileWriter|ConsoleStatusLogger|\w+Uploader|PrometheusMetricsConfig|JDBCDataSource|JavaConfig|Reporter\w*|\w*Reporter|\w*GraphsGenerator\w*)$/
/** Elements that change requests, responses or the load; each has its own converter. */
const APPLIED =
  /^(?:Arguments|ConfigTestElement|HeaderManager|CookieManager|CacheManager|AuthManager|DNSCacheManager|CSVDataSet|RandomCSVDataSetConfig|RandomVariableConfig|CounterConfig|UserParameters|\w*Timer|\w*Assertion|(?:JSONPath|JMESPath|Regex|Boundary|Html|XPath2?)Extractor|(?:JSON|JSR223|BeanShell|BSF)PostProcessor|FifoPutPostProcessor|FifoPopPreProcessor|ResultAction|SampleTimeout)$/

/** Whether the element sends a request that a task can send. */
export function isRequest(element: PlanElement): boolean {
  return HTTP.has(element.type) || isTcp(element) || isSocketRequest(element)
}

/** Whether it can make a thread wait: a timer, or a Flow Control Action. */
export function canPause({ type }: PlanElement): boolean {
  return /Timer$|^TestAction$/.test(type)
}

export function isScript({ type }: PlanElement): boolean {
  return /^(?:JSR223|BeanShell|BSF)/.test(type)
}

export function isOfQueue({ type }: PlanElement): boolean {
  return type === 'FifoPutPostProcessor' || type === 'FifoPopPreProcessor'
}

export function isHttp({ type }: PlanElement): boolean {
  return HTTP.has(type)
}

export function isTcp({ type }: PlanElement): boolean {
  return type === 'TCPSampler'
}

/** Returns the child elements that apply to sibling requests and to all requests nested below them. */
export function appliedIn({ children }: Pick<PlanElement, 'children'>): PlanElement[] {
  return children.filter(({ isEnabled, type }) => isEnabled && APPLIED.test(type))
}

export function isApplied({ type }: PlanElement): boolean {
  return APPLIED.test(type)
}

export function isSilent({ type }: PlanElement): boolean {
  return SILENT.test(type)
}

/** Whether the element sends nothing itself, and is converted elsewhere or not needed. */
export function isKnown(element: PlanElement): boolean {
  return SILENT.test(element.type) || isSocketAction(element) || (APPLIED.test(element.type) && !isScript(element))
}
