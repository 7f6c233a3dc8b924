import { mayFit } from './runtime/known.ts'

/**
 * What the code of a JMeter plan can use of JMeter itself. The import refuses all other names. The adapter
 * (`engine/code/jmeter`) must implement each of them to compile, and checks arguments against these signatures.
 */

/** `?` allows null. */
export const JMETER_TYPES = {
  JMeterVariables: [
    'get(String?): String?',
    'put(String, String?): void',
    'getObject(String?)',
    'putObject(String, Object?): void',
    'putAll(Map): void',
    'remove(String)',
    'getIteration(): int',
    'getThreadName(): String',
  ],
  Properties: [
    'get(String)',
    'getOrDefault(String, Object?)',
    'getProperty(String): String?',
    'getProperty(String, String?): String?',
    'put(String, Object?)',
    // Stands for `put` with a text in which Groovy has filled in values.
    'putGString(String, String)',
    'setProperty(String, String?)',
    'containsKey(String): boolean',
    'remove(String)',
  ],
  JMeterUtils: [
    'getProperty(String): String?',
    'setProperty(String, String?)',
    'getPropDefault(String, Object?)',
    'getJMeterProperties(): Properties',
  ],
  System: [
    'getProperty(String): String?',
    'getProperty(String, String?): String?',
    'setProperty(String, String?): String?',
    'getenv(String): String?',
    'clearProperty(String): String?',
  ],
  Logger: [
    'trace(String?, Object...): void',
    'debug(String?, Object...): void',
    'info(String?, Object...): void',
    'warn(String?, Object...): void',
    'error(String?, Object...): void',
    'isDebugEnabled(): boolean',
    'isInfoEnabled(): boolean',
  ],
  PrintStream: ['println(): void', 'println(Object?): void', 'print(Object?): void'],
  SampleResult: [
    'getResponseDataAsString(): String',
    'getResponseData(): byte[]',
    'getResponseCode(): String',
    'isResponseCodeOK(): boolean',
    'getResponseMessage(): String',
    'getResponseHeaders(): String',
    'getRequestHeaders(): String',
    'getRedirectLocation(): String?',
    'getContentType(): String',
    'getUrlAsString(): String',
    'getURL(): URL',
    'getSampleLabel(): String',
    'getThreadName(): String',
    'getTime(): long',
    'getLatency(): long',
    'getStartTime(): long',
    'getTimeStamp(): long',
    'getEndTime(): long',
    'getBytesAsLong(): long',
    'getErrorCount(): int',
    'isSuccessful(): boolean',
    'setSuccessful(boolean): void',
    'setResponseCode(String): void',
    'setResponseCodeOK(): void',
    'setResponseMessage(String?): void',
    'setResponseMessageOK(): void',
    'setResponseOK(): void',
    'setResponseData(byte[]): void',
    'setResponseData(String): void',
    'setResponseData(String, String?): void',
    'setDataEncoding(String): void',
    'setDataType(String): void',
    'setIgnore(): void',
    'setStopThread(boolean): void',
    'setStopTest(boolean): void',
    'setStopTestNow(boolean): void',
    'setStartNextThreadLoop(boolean): void',
    'setTestLogicalAction(String): void',
  ],
  AssertionResult: [
    'setFailure(boolean): void',
    'isFailure(): boolean',
    'setFailureMessage(String?): void',
    'getFailureMessage(): String?',
    'setResultForFailure(String?): void',
  ],
  JMeterContext: [
    'getVariables(): JMeterVariables',
    'getProperties(): Properties',
    'getPreviousResult(): SampleResult',
    'getCurrentSampler(): Sampler',
    'getThreadNum(): int',
    'getThread(): JMeterThread',
    'getThreadGroup(): ThreadGroup',
    'setStartNextThreadLoop(boolean): void',
    'setRestartNextLoop(boolean): void',
    'setTestLogicalAction(String): void',
  ],
  JMeterContextService: ['getContext(): JMeterContext'],
  JMeterThread: ['getThreadNum(): int', 'getThreadName(): String'],
  ThreadGroup: ['getName(): String', 'getNumThreads(): int'],
  Sampler: [
    'getName(): String',
    'getMethod(): String',
    'getUrl(): URL',
    'getDomain(): String',
    'getArguments(): Arguments',
    'getCookieManager(): CookieManager',
    'getHeaderManager(): HeaderManager',
  ],
  URL: [
    'toString(): String',
    'toExternalForm(): String',
    'getProtocol(): String',
    'getHost(): String',
    'getPath(): String',
    'getQuery(): String?',
    'getRef(): String?',
    'getFile(): String',
  ],
  Arguments: ['getArgument(int): Argument'],
  Argument: ['getValue(): String'],
  HeaderManager: ['add(Object): void', 'removeHeaderNamed(String): void'],
  CookieManager: ['add(Object): void'],
  Cookie: [],
  Header: ['getName(): String', 'getValue(): String'],
} as const

export type JMeterType = keyof typeof JMETER_TYPES
type NameIn<Signature> = Signature extends `${infer Name}(${string}` ? Name : never
export type MethodOf<Type extends JMeterType> = NameIn<(typeof JMETER_TYPES)[Type][number]>

export interface JMeterMethod {
  result: string | undefined
  takes(count: number): boolean
  accepts(types: readonly (string | undefined)[]): boolean
}

export function isJMeterType(type: string | undefined): type is JMeterType {
  return type !== undefined && Object.hasOwn(JMETER_TYPES, type)
}

/** @param type undefined for a receiver of any type. The result is then unknown. */
export function jmeterMethod(type: string | undefined, name: string): JMeterMethod | undefined {
  const all: readonly string[] =
    type === undefined ? Object.values(JMETER_TYPES).flat() : isJMeterType(type) ? JMETER_TYPES[type] : []
  const found = all.filter((signature) => signature.startsWith(`${name}(`))
  if (found.length === 0) return undefined
  const accepts = (types: readonly (string | undefined)[]): boolean =>
    found.some((signature) => mayFit(/\((.+)\)/.exec(signature)?.[1]?.split(', ') ?? [], types))
  return { result: type && found[0]!.split(': ')[1], takes: (count) => accepts(Array.from({ length: count })), accepts }
}

export interface JMeterClass {
  /** What the adapter calls it. Undefined if scripts can only declare variables with it. */
  name: ClassName | undefined
  type: string
  constructible: boolean
  fields: ReadonlyMap<string, string>
}

export type ClassName = 'JMeterUtils' | 'JMeterContextService' | 'Header' | 'Cookie' | 'TestLogicalAction'

export const LOGICAL_ACTIONS = ['CONTINUE', 'START_NEXT_ITERATION_OF_THREAD'] as const

function jmeterClass(path: string, type: string, more: Partial<JMeterClass> = {}): [string, JMeterClass] {
  return [`org.apache.jmeter.${path}`, { name: undefined, type, constructible: false, fields: new Map(), ...more }]
}

export const JMETER_CLASSES: ReadonlyMap<string, JMeterClass> = new Map([
  jmeterClass('util.JMeterUtils', 'JMeterUtils', { name: 'JMeterUtils' }),
  jmeterClass('threads.JMeterContextService', 'JMeterContextService', { name: 'JMeterContextService' }),
  jmeterClass('threads.JMeterContext', 'JMeterContext'),
  jmeterClass('threads.JMeterContext.TestLogicalAction', 'TestLogicalAction', {
    name: 'TestLogicalAction',
    fields: new Map(LOGICAL_ACTIONS.map((name) => [name, 'String'])),
  }),
  jmeterClass('threads.JMeterVariables', 'JMeterVariables'),
  jmeterClass('samplers.SampleResult', 'SampleResult'),
  jmeterClass('assertions.AssertionResult', 'AssertionResult'),
  jmeterClass('config.Arguments', 'Arguments'),
  jmeterClass('config.Argument', 'Argument'),
  jmeterClass('protocol.http.sampler.HTTPSamplerProxy', 'Sampler'),
  jmeterClass('protocol.http.control.CookieManager', 'CookieManager'),
  jmeterClass('protocol.http.control.Cookie', 'Cookie', { name: 'Cookie', constructible: true }),
  jmeterClass('protocol.http.control.HeaderManager', 'HeaderManager'),
  jmeterClass('protocol.http.control.Header', 'Header', { name: 'Header', constructible: true }),
])

/** The objects that are the same in all scripts of a user. */
const OBJECT_TYPES = {
  vars: 'JMeterVariables',
  props: 'Properties',
  log: 'Logger',
  OUT: 'PrintStream',
  ctx: 'JMeterContext',
  sampler: 'Sampler',
  prev: 'SampleResult',
  SampleResult: 'SampleResult',
  AssertionResult: 'AssertionResult',
} as const

/** The members of `script`, which belong to one execution of an element. Those without a type may be assigned anything. */
const SCRIPT_TYPES = {
  Label: 'String',
  Parameters: 'String',
  args: 'String[]',
  bsh: undefined,
  threadName: 'String',
  prev: 'SampleResult',
  data: undefined,
  ResponseData: undefined,
  ResponseCode: undefined,
  ResponseMessage: undefined,
  ResponseHeaders: 'String',
  RequestHeaders: 'String',
  SampleLabel: 'String',
  Successful: 'boolean',
  IsSuccess: undefined,
  Failure: undefined,
  FailureMessage: undefined,
} as const

export type ObjectName = keyof typeof OBJECT_TYPES
export type ScriptName = keyof typeof SCRIPT_TYPES

/** By the JavaScript for the global. */
export const GLOBAL_TYPES: Readonly<Record<string, string | undefined>> = {
  ...OBJECT_TYPES,
  ...Object.fromEntries(Object.entries(SCRIPT_TYPES).map(([name, type]) => [`script.${name}`, type])),
}

export type ScriptKind = 'pre' | 'post' | 'assertion' | 'sampler' | 'timer' | 'listener'
type Globals = Record<string, string>

/** The result of an earlier sampler. Unlike `prev`, it can be null. */
export const EARLIER_RESULT = 'script.prev'

function globals(...names: (ObjectName | ScriptName)[]): Globals {
  return Object.fromEntries(names.map((name) => [name, name in OBJECT_TYPES ? name : `script.${name}`]))
}

const COMMON = globals('vars', 'props', 'log', 'ctx')
const OF_JSR223: Partial<Record<ScriptKind, Globals>> = {
  assertion: globals('SampleResult', 'AssertionResult'),
  sampler: globals('SampleResult'),
  listener: { sampleResult: 'prev' },
}
const OF_BEANSHELL: Partial<Record<ScriptKind, Globals>> = {
  pre: globals('sampler'),
  post: globals('data'),
  listener: { sampleResult: 'prev' },
  assertion: {
    ...globals('SampleResult', 'ResponseData', 'ResponseCode', 'ResponseMessage', 'ResponseHeaders', 'RequestHeaders'),
    ...globals('SampleLabel', 'Successful', 'Failure', 'FailureMessage'),
    Response: 'SampleResult',
  },
  sampler: globals('SampleResult', 'ResponseCode', 'ResponseMessage', 'IsSuccess'),
}

/** @param isBeanShell it is one of the BeanShell elements. A JSR223 element has the same names in every language. */
export function globalsOfElement(kind: ScriptKind, isBeanShell: boolean): Globals {
  return {
    ...COMMON,
    ...globals('Label', 'Parameters'),
    prev: ['post', 'assertion', 'listener'].includes(kind) ? 'prev' : EARLIER_RESULT,
    ...(isBeanShell ? globals('bsh') : globals('args', 'OUT', 'sampler')),
    ...(isBeanShell ? OF_BEANSHELL : OF_JSR223)[kind],
  }
}

const IN_FUNCTION = { ...COMMON, ...globals('threadName') }
const JEXL = {
  language: 'jexl',
  globals: { ...IN_FUNCTION, ...globals('sampler', 'OUT'), sampleResult: EARLIER_RESULT },
} as const

/** The functions whose first argument is a script. */
export const SCRIPT_FUNCTIONS = {
  __groovy: { language: 'groovy', globals: { ...IN_FUNCTION, ...globals('sampler', 'OUT'), prev: EARLIER_RESULT } },
  __BeanShell: { language: 'beanshell', globals: { ...IN_FUNCTION, Sampler: 'sampler', SampleResult: EARLIER_RESULT } },
  __javaScript: {
    language: 'javascript',
    globals: { ...IN_FUNCTION, sampler: 'sampler', sampleResult: EARLIER_RESULT },
  },
  __jexl: JEXL,
  __jexl2: JEXL,
  __jexl3: JEXL,
} as const

/** How many arguments it takes, and which of them names a variable for the result; −1 is the last. */
type FunctionShape = readonly [least: number, most: number, result?: number]

export const JMETER_FUNCTIONS = {
  __V: [1, 2],
  __eval: [1, 1],
  __evalVar: [1, 1],
  __isVarDefined: [1, 1],
  __split: [2, 3, 1],
  __P: [1, 2],
  __property: [1, 3, 1],
  __setProperty: [2, 3],
  __isPropDefined: [1, 1],
  __intSum: [2, Infinity, -1],
  __longSum: [2, Infinity, -1],
  __Random: [2, 3, 2],
  __RandomString: [1, 3, 2],
  __RandomDate: [3, 5, 4],
  __RandomFromMultipleVars: [1, 2, 1],
  __UUID: [0, 0],
  __time: [0, 2, 1],
  __timeShift: [4, 5, -1],
  __dateTimeConvert: [3, 4, 3],
  __threadNum: [0, 0],
  __threadGroupName: [0, 0],
  __log: [1, 4],
  __logn: [1, 3],
  __urlencode: [1, 1],
  __urldecode: [1, 1],
  __changeCase: [1, 3, 2],
  __digest: [2, 5, 4],
  __char: [1, Infinity],
  __unescape: [1, 1],
  __unescapeHtml: [1, 1],
  __escapeHtml: [1, 1],
  __escapeXml: [1, 1],
  __escapeOroRegexpChars: [1, 2, 1],
  // Of the plugin "Custom JMeter Functions".
  __substring: [3, 4, 3],
  __strLen: [1, 2, 1],
  __strReplace: [3, 4, 3],
  __strReplaceRegex: [3, 4, 3],
  __uppercase: [1, 2, 1],
  __lowercase: [1, 2, 1],
  __base64Encode: [1, 2, 1],
  __base64Decode: [1, 2, 1],
  __MD5: [1, 2, 1],
  __chooseRandom: [3, Infinity, -1],
  __isDefined: [1, 1],
  __iterationNum: [0, 0],
  __env: [1, 3, 1],
  __if: [4, 5, 4],
} as const satisfies Record<string, FunctionShape>

export type FunctionName = keyof typeof JMETER_FUNCTIONS

export function isFunctionCall(name: string, count: number): name is FunctionName {
  if (!Object.hasOwn(JMETER_FUNCTIONS, name)) return false
  const [least, most] = JMETER_FUNCTIONS[name as FunctionName]
  return count >= least && count <= most
}

/**
 * The variable that gets the result of a call; empty if there is none.
 * @param given null for an argument that is not known yet. The last one of a sum is then taken for a number.
 */
export function resultVariable(name: FunctionName, given: readonly (string | null)[]): string | null {
  const [, , at]: FunctionShape = JMETER_FUNCTIONS[name]
  const text = at === undefined ? undefined : given.at(at)
  if (text === undefined || (name.endsWith('Sum') && /^[-+]?\d+$/.test(text?.trim() ?? '0'))) return ''
  return /^__(?:base64|env|strReplace|substring)/.test(name) ? text : (text?.trim() ?? null)
}

/** By the reader of the runtime: how the short forms begin that read a pasted variable. */
export const PASTED_PREFIXES: Record<string, string> = {
  inGroovy: 'groovy',
  inJava: 'java',
  inJexl: 'jexl',
  inJavaScript: 'js',
}

export const LAST_SAMPLE_OK = 'JMeterThread.last_sample_ok'

/** Properties of the system that only a JVM has. */
export const OF_JVM = /^(?:(?:java|sun)\..+|os\.(?:name|arch|version)|user\.(?:dir|home|name)|file\.encoding)$/
