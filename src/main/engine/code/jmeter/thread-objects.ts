import { LAST_SAMPLE_OK, OF_JVM } from '../../../java/jmeter-names.ts'
import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { javaText } from '../../../java/runtime/text.ts'
import type { CodeLog } from '../code-user.ts'
import { jmeterClass } from './java-object.ts'
import { previousResult, samplerObject } from './sample-objects.ts'
import type { Thread } from './thread.ts'

/** The objects for variables, properties, the log and the thread, as scripts see them. */

export const varsObject = jmeterClass<'JMeterVariables', Thread>('JMeterVariables', {
  get: (thread, name: string) => thread.variable(name),
  put(thread, name: string, value: string | null) {
    if (name === LAST_SAMPLE_OK) thread.lastSampleOk = value !== 'false'
    else thread.vars.put(name, value)
  },
  getObject: (thread, name: string) => (name === LAST_SAMPLE_OK ? thread.variable(name) : thread.vars.getObject(name)),
  putObject({ vars, properties }, name: string, value: unknown) {
    properties.mayBeKept = true
    vars.putObject(name, value)
  },
  putAll: ({ vars }, values: Map<unknown, unknown>) => vars.putAll(values),
  remove: ({ vars }, name: string) => vars.remove(name),
  getIteration: ({ vars }) => vars.getIteration(),
  getThreadName: ({ name }) => name,
})

const getProperty = ({ properties }: Thread, name: string, otherwise: string | null = null): string | null =>
  properties.text(name) ?? otherwise
const setProperty = ({ properties }: Thread, name: string, value: unknown): unknown => properties.put(name, value)

export const propsObject = jmeterClass<'Properties', Thread>('Properties', {
  get: ({ properties }, name: string) => properties.get(name),
  getOrDefault: ({ properties }, name: string, otherwise: unknown) => properties.get(name) ?? otherwise,
  getProperty: (thread, name: string, otherwise?: string) => propertyText(thread, name) ?? otherwise,
  put: setProperty,
  putGString: ({ properties }, name: string, text: string) => properties.put(name, text, ['GString', text]),
  setProperty,
  containsKey: ({ properties }, name: string) => properties.get(name) !== null,
  remove: ({ properties }, name: string) => properties.remove(name),
})

/** The properties of the system are the defaults of JMeter's. */
export function propertyText(thread: Thread, name: string): string | null {
  return getProperty(thread, name) ?? systemProperty(thread, name)
}

const SEPARATORS = new Map(Object.entries({ 'line.separator': '\n', 'file.separator': '/', 'path.separator': ':' }))

function systemProperty(thread: Thread, name: string): string | null {
  const value = getProperty(thread, `system:${name}`, SEPARATORS.get(name))
  if (value === null && OF_JVM.test(name)) throw new Unsupported(`the property ${name} of the JVM`)
  return value
}

/** The import passes each variable of the machine that a plan names. An empty one counts as not set. */
export function environmentText({ user }: Thread, name: string): string | null {
  const value = user.pm.variables.get(`env.${name}`)
  if (value === undefined)
    throw new Unsupported(`the environment variable ${name}, without env.${name} in code.variables`)
  return javaText(value) || null
}

export const systemObject = jmeterClass<'System', Thread>('System', {
  getProperty: (thread, name: string, otherwise?: string) => systemProperty(thread, name) ?? otherwise,
  setProperty: (thread, name: string, value: string) => setProperty(thread, `system:${name}`, value),
  getenv: environmentText,
  clearProperty: ({ properties }, name: string) => properties.remove(`system:${name}`),
})

/** As `Integer.parseInt` and `Long.parseLong`. */
export function integerOf(text: string, bits: 32 | 64 = 64): bigint {
  const value = integerOrNull(text, bits)
  if (value === null) throw new JavaError('NumberFormatException', `For input string: "${text}"`)
  return value
}

export function integerOrNull(text: string, bits: 32 | 64 = 64): bigint | null {
  const value = /^[-+]?\d+$/.test(text) ? BigInt(text) : null
  return value !== null && BigInt.asIntN(bits, value) === value ? value : null
}

export const utilsObject = jmeterClass<'JMeterUtils', Thread>('JMeterUtils', {
  getProperty: propertyText,
  setProperty,
  getPropDefault(thread, name: string, otherwise: unknown) {
    const text = propertyText(thread, name)?.trim()
    if (typeof otherwise === 'string' || otherwise === null) return text ?? otherwise?.trim()
    if (text === undefined) return otherwise
    if (typeof otherwise === 'number') return Number(integerOrNull(text, 32) ?? otherwise)
    if (typeof otherwise === 'bigint') return integerOrNull(text) ?? otherwise
    if (typeof otherwise !== 'boolean') throw new Unsupported('getPropDefault with a fraction')
    return /^(?:t|true|1)$/i.test(text) || (otherwise && !/^(?:f|false|[-+]?\d+)$/i.test(text))
  },
  getJMeterProperties: propsObject,
})

export function writeLog({ user }: Thread, ...line: Parameters<CodeLog>): void {
  user.surroundings.log(user.variables.flight, ...line)
}

/** A line of the log is no reason to fail a step. */
function logText(value: unknown): string {
  try {
    return javaText(value)
  } catch (error) {
    if (error instanceof Unsupported) return '[object]'
    throw error
  }
}

function logger(level: Parameters<CodeLog>[0]): (thread: Thread, text: string | null, values: unknown[]) => void {
  return (thread, text, values) => {
    const thrown = values.at(-1) instanceof Error ? ` ${logText(values.pop())}` : ''
    const filled = String(text).replaceAll('{}', (mark) => (values.length === 0 ? mark : logText(values.shift())))
    writeLog(thread, level, filled + thrown)
  }
}

/** JMeter's default level is `info`. */
export const logObject = jmeterClass<'Logger', Thread>('Logger', {
  trace: () => {},
  debug: () => {},
  info: logger('info'),
  warn: logger('warn'),
  error: logger('error'),
  isDebugEnabled: () => false,
  isInfoEnabled: () => true,
})

const print = (thread: Thread, value: unknown = ''): void => writeLog(thread, 'info', logText(value))

export const outObject = jmeterClass<'PrintStream', Thread>('PrintStream', { println: print, print })

const threadObject = jmeterClass<'JMeterThread', Thread>('JMeterThread', {
  getThreadNum: ({ number }) => number - 1,
  getThreadName: ({ name }) => name,
})

const groupObject = jmeterClass<'ThreadGroup', Thread>('ThreadGroup', {
  getName: ({ group }) => group.name,
  getNumThreads({ facts: { users } }) {
    if (users === undefined) throw new Unsupported('getNumThreads of this thread group')
    return users
  },
})

export const contextObject = jmeterClass<'JMeterContext', Thread>('JMeterContext', {
  getVariables: varsObject,
  getProperties: propsObject,
  getPreviousResult: previousResult,
  getCurrentSampler: samplerObject,
  getThreadNum: ({ number }) => number - 1,
  getThread: threadObject,
  getThreadGroup: groupObject,
  setStartNextThreadLoop: (thread, starts: boolean) => thread.startNextLoop(starts),
  setRestartNextLoop: (thread, starts: boolean) => thread.startNextLoop(starts),
  setTestLogicalAction: (thread, action: string) => thread.startNextLoop(action !== 'CONTINUE'),
})

export const serviceObject = jmeterClass<'JMeterContextService', Thread>('JMeterContextService', {
  getContext: contextObject,
})
