import { isLongNumber } from '../../../shared/long-numbers.ts'
import { accounted } from '../common/accounting.ts'
import { OPPOSITE, type Comparison } from '../common/comparisons.ts'
import { record, text, writtenOf, type Foreign } from '../common/foreign.ts'
import { argumentsOf, element, type Settings } from './elements.ts'
import { assertionsOf, extractorsOf, headerElements, scriptsOf } from './responses.ts'
import { settingEntries, flagOf, fullForm, settingList, millisecondsOf } from './values.ts'

/** The requests of a scenario and the blocks around them, as elements of a JMeter plan. */

export interface Scenario {
  settings: Foreign
  /** Variables with a fixed value. */
  variables: ReadonlyMap<string, string>
  /** The elements of another scenario, which a block includes. */
  included: (name: string) => readonly string[]
}

export function requestElements(requests: unknown, scenario: Scenario): string[] {
  return settingList(requests).flatMap((one) => blockOf(fullForm(one, 'url'), scenario))
}

function blockOf(block: Foreign, scenario: Scenario): string[] {
  const inside = (key = 'do'): string[] => requestElements(block[key], scenario)
  const condition = text(block['if'])
  if (condition !== undefined) {
    const controller = (written: string, children: string[]): string =>
      element('IfController', `if ${written}`, { 'IfController.condition': written }, children)
    return [
      controller(condition, inside('then')),
      ...(settingList(block['else']).length === 0 ? [] : [controller(inverted(condition), inside('else'))]),
    ]
  }
  const loop = text(block['loop'])
  if (loop !== undefined)
    return [
      element('LoopController', `loop ${loop}`, { 'LoopController.loops': loop === 'forever' ? '-1' : loop }, inside()),
    ]
  if (block['while'] !== undefined) {
    const written = writtenOf(block['while'])
    return [element('WhileController', `while ${written}`, { 'WhileController.condition': written }, inside())]
  }
  if (block['foreach'] !== undefined) {
    const written = writtenOf(block['foreach'])
    const [item = '', list = ''] = written.split(' in ')
    const settings = { 'ForeachController.inputVal': list, 'ForeachController.returnVal': item }
    return [element('ForeachController', `foreach ${written}`, settings, inside())]
  }
  if (block['transaction'] !== undefined) {
    const settings = {
      'TransactionController.includeTimers': flagOf(block['include-timers']) === true,
      'TransactionController.parent':
        flagOf(block['force-parent-sample'] ?? scenario.settings['force-parent-sample']) === true,
    }
    return [element('TransactionController', writtenOf(block['transaction']), settings, inside())]
  }
  if (block['once'] !== undefined) return [element('OnceOnlyController', 'once', {}, inside('once'))]
  const name = text(block['include-scenario'])
  if (name !== undefined) return [element('GenericController', name, {}, scenario.included(name))]
  if (block['set-variables'] !== undefined)
    return [
      element(
        'SetVariables',
        `set-variables ${settingEntries(block['set-variables'])
          .map(([one]) => one)
          .join(', ')}`,
      ),
    ]
  const action = text(block['action'])
  if (action !== undefined)
    return [
      element('TestAction', `action ${action}`, {
        'ActionProcessor.action': Math.max(0, ['stop', 'pause', 'stop-now', 'continue'].indexOf(action)),
        'ActionProcessor.duration': millisecondsOf(block['pause-duration']) ?? 0,
      }),
    ]
  return [samplerOf(block, scenario)]
}

/** The opposite of a condition, for the requests in `else`. */
function inverted(condition: string): string {
  const [, before, operator = '', after] = /^([^=!<>&|]+)(==|!=|<=?|>=?)([^=!<>&|]+)$/.exec(condition) ?? []
  return before === undefined ? `!(${condition})` : `${before}${OPPOSITE[operator as Comparison]}${after}`
}

function samplerOf(request: Foreign, scenario: Scenario): string {
  const { settings } = scenario
  const url = text(request['url']) ?? ''
  const option = (name: string): unknown => [request[name], settings[name]].find((one) => one != null)
  const protocol = text(option('protocol')) ?? 'http'
  const name = text(request['label']) ?? (url || protocol)
  if (protocol !== 'http') {
    accounted(request)
    return element(`${protocol.toUpperCase()}Request`, name)
  }
  const method = (text(request['method']) ?? 'GET').toUpperCase()
  return element(
    'HTTPSamplerProxy',
    name,
    {
      ...addressOf(url, scenario),
      'HTTPSampler.method': method,
      'HTTPSampler.contentEncoding': writtenOf(request['content-encoding']),
      'HTTPSampler.follow_redirects': flagOf(option('follow-redirects')) !== false,
      'HTTPSampler.use_keepalive': flagOf(option('keepalive')) !== false,
      ...(request['timeout'] === undefined ? {} : timeoutOf(request['timeout'])),
      ...bodyOf(request, settings, method),
    },
    [
      ...headerElements(request),
      ...pauseOf(option('think-time')),
      ...assertionsOf(request),
      ...extractorsOf(request),
      ...scriptsOf(request),
    ],
  )
}

const VARIABLE = String.raw`\$\{[^{}]*\}`
const ADDRESS = new RegExp(
  String.raw`^(?:(https?|${VARIABLE}):\/\/)((?:${VARIABLE}|[^/:?#])*)(?::((?:${VARIABLE}|[^/?#])*))?([^]*)$`,
  'i',
)

/** Scheme, host, port and path. A URL can begin with a variable that holds its first part. */
export function addressOf(url: string, { variables }: Pick<Scenario, 'variables'>): Settings {
  const written = url.replace(/^\$\{([^{}]+)\}/, (whole, name: string) =>
    /^https?:\/\//i.test(variables.get(name) ?? '') ? variables.get(name)! : whole,
  )
  const [, protocol, domain = '', port = '', path = ''] = ADDRESS.exec(written) ?? []
  return protocol === undefined
    ? { 'HTTPSampler.path': written }
    : {
        'HTTPSampler.protocol': protocol,
        'HTTPSampler.domain': domain.replace(/^.*@/s, ''),
        // Otherwise, the port of the default address would be used.
        'HTTPSampler.port': port || (/^https$/i.test(protocol) ? '443' : '80'),
        'HTTPSampler.path': path,
      }
}

export function timeoutOf(value: unknown): Settings {
  return { 'HTTPSampler.response_timeout': millisecondsOf(value) ?? writtenOf(value) }
}

function bodyOf(request: Foreign, settings: Foreign, method: string): Settings {
  const { body } = request
  const uploads = settingList(request['upload-files']).map(record)
  const type = [...settingEntries(settings['headers']), ...settingEntries(request['headers'])].findLast(
    ([name]) => name.toLowerCase() === 'content-type',
  )?.[1]
  const file = text(request['body-file'])
  const files = uploads.map((one) => ({
    'File.path': writtenOf(one['path']),
    'File.paramname': method === 'PUT' ? '' : writtenOf(one['param']),
    'File.mimetype': writtenOf(one['mime-type']),
  }))
  const alone = body || uploads.length > 0 || !file || method === 'GET' ? [] : [{ 'File.path': file }]
  const attached: Settings =
    files.length + alone.length === 0 ? {} : { 'HTTPsampler.Files': { 'HTTPFileArgs.files': [...files, ...alone] } }
  if (body === undefined || body === null || body === '') return attached
  const isFields = typeof body === 'object' && !Array.isArray(body) && !/json/i.test(type ?? '')
  const isFlat =
    isFields && Object.values(body).every((one) => typeof one !== 'object' || one === null || isLongNumber(one))
  return isFlat
    ? { ...attached, 'HTTPsampler.Arguments': argumentsOf(settingEntries(body)) }
    : { ...attached, 'HTTPSampler.postBodyRaw': true, 'HTTPsampler.Arguments': argumentsOf([['', writtenOf(body)]]) }
}

/** `2s`, `uniform(5s, 1s)`, `gaussian(1m, 1.5s)` or `poisson(10s, 3s)`: the mean and the deviation. */
function pauseOf(value: unknown): string[] {
  const written = text(value) ?? ''
  const [, kind = '', first, second] = /^(\w+)\(\s*([\w.]+)[,\s]+([\w.]+)\s*\)$/.exec(written) ?? []
  const [mean, deviation] = [millisecondsOf(first ?? written) ?? 0, millisecondsOf(second) ?? 0]
  // Taurus leaves a text with variables to JMeter, which reads it as milliseconds.
  if (written.includes('${')) return [element('ConstantTimer', 'think-time', { 'ConstantTimer.delay': written })]
  if (mean === 0) return []
  const delay = (ms: number): Settings => ({ 'ConstantTimer.delay': Math.max(0, ms) })
  switch (kind.toLowerCase()) {
    case 'uniform':
      return [
        element('UniformRandomTimer', 'think-time', { ...delay(mean - deviation), 'RandomTimer.range': deviation * 2 }),
      ]
    case 'gaussian':
      return [element('GaussianRandomTimer', 'think-time', { ...delay(mean), 'RandomTimer.range': deviation })]
    case 'poisson':
      return [
        element('PoissonRandomTimer', 'think-time', { ...delay(deviation), 'RandomTimer.range': mean - deviation }),
      ]
  }
  return [element('ConstantTimer', 'think-time', delay(mean))]
}
