import { argumentsOf, element, http } from './plan-text.ts'

/** Controllers, timers and the elements that set variables, with all settings that the real JMeter needs. */

type Values = Record<string, string | number | boolean>

const prefixed = (prefix: string, values: Values): Values =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${prefix}.${name}`, value]))

export const get = (path: string, ...children: string[]): string =>
  http(path.split(/[?$]/)[0]!, `GET ${path}`, {}, ...children)

export const controller = (type: string, settings: Values, ...children: string[]): string =>
  element(type, type, prefixed(type, settings), ...children)

export const loop = (loops: number | string, ...children: string[]): string =>
  controller('LoopController', { loops: String(loops), continue_forever: true }, ...children)

export const when = (condition: string, ...children: string[]): string =>
  controller('IfController', { condition }, ...children)

export const during = (condition: string, ...children: string[]): string =>
  controller('WhileController', { condition: `\${__javaScript(${condition})}` }, ...children)

export const once = (...children: string[]): string => controller('OnceOnlyController', {}, ...children)

export const forEach = (inputVal: string, returnVal: string, ...children: string[]): string =>
  controller('ForeachController', { inputVal, returnVal, useSeparator: true }, ...children)

export const percent = (share: number, perThread: boolean, ...children: string[]): string =>
  controller('ThroughputController', { style: 1, percentThroughput: String(share), perThread }, ...children)

export const fragment = (name: string, ...children: string[]): string =>
  element('TestFragmentController', name, {}, ...children).replace('enabled="true"', 'enabled="false"')

export const module = (name: string): string =>
  element('ModuleController', 'Module', { 'ModuleController.node_path': ['Shop', 'Shop', name] })

export const timer = (ms: number | string, range = 0): string =>
  element(range === 0 ? 'ConstantTimer' : 'UniformRandomTimer', 'Timer', {
    'ConstantTimer.delay': String(ms),
    ...(range > 0 && { 'RandomTimer.range': String(range) }),
  })

export const action = (ms: number, ...children: string[]): string =>
  element(
    'TestAction',
    'Think',
    prefixed('ActionProcessor', { action: 1, target: 0, duration: String(ms) }),
    ...children,
  )

export const csv = (filename: string, variableNames: string, settings: Values = {}): string =>
  element('CSVDataSet', filename, {
    filename,
    variableNames,
    delimiter: ',',
    recycle: true,
    stopThread: false,
    shareMode: 'shareMode.all',
    ...settings,
  })

export const counter = (name: string, settings: Values = {}): string =>
  element(
    'CounterConfig',
    'Counter',
    prefixed('CounterConfig', { name, start: '1', incr: '1', end: '', per_user: true, ...settings }),
  )

export const random = (variableName: string, min: number, max: number, outputFormat = ''): string =>
  element('RandomVariableConfig', 'Random', {
    variableName,
    minimumValue: String(min),
    maximumValue: String(max),
    outputFormat,
    randomSeed: '',
    perThread: false,
  })

export const parameter = (name: string, ofUsers: string[], perIteration = false): string =>
  element('UserParameters', 'Parameters', {
    'UserParameters.names': [name],
    'UserParameters.thread_values': ofUsers.map((value) => [value]),
    'UserParameters.per_iteration': perIteration,
  })

export const defined = (values: Record<string, string>): string =>
  element('Arguments', 'Variables', argumentsOf(values, false))

export const extractor = (refname: string, regex: string, match = 1): string =>
  element(
    'RegexExtractor',
    'Extractor',
    prefixed('RegexExtractor', { refname, regex, template: '$1$', match_number: String(match) }),
  )
