import type { PlanElement } from '../document/plan.ts'

export interface CodeOptions {
  /** The text of one whole `${…}`, if it is fixed at the import and no secret. */
  fixed?(written: string): string | null
  /** The text of a script file. Its path can have variables. */
  file?(path: string): string | null
  /** The names of where the code stands. */
  group?: string
  sampler?: string
  plan?: string
  /** Tells this text from all others of the plan. Without it, a text cannot have `__counter`. */
  key?: string
}

/** The variables and properties that code uses. Null: it computes their names. */
export type Uses = Record<'reads' | 'writes' | 'propertyReads' | 'propertyWrites', string[] | null>

export interface Code extends Uses {
  ok: true
  /** The script of an element, also if it is in a file. */
  original?: string
  code: string
  /** The names that it needs from the adapter. */
  imports: string[]
  /** It reads the result of an earlier sampler, so each step must call `keepResult()`. */
  needsPrevious: boolean
  /** It does more with the headers of the request than to show them. */
  usesRequestHeaders: boolean
  /** Each `${…}` that keeps its first value, because JMeter compiles the script once. Calls are without arguments. */
  frozen: string[]
  /** The environment variables that it reads. It expects each as the variable `env.NAME`. */
  environment: string[]
}

export interface NoCode {
  ok: false
  /** 0 if the file of the script cannot be read. `unknown` is then its path. */
  line: number
  /** A class, method or construct; never a value. */
  unknown: string
  /** The original as comment lines. */
  comment: string
  original: string
}

export type WrittenCode = Code | NoCode

export class UnknownCode extends Error {
  line: number

  constructor(unknown: string, line = 1) {
    super(unknown)
    this.line = line
  }
}

export function refusal(error: unknown, original: string): NoCode {
  if (!(error instanceof UnknownCode)) throw error
  const lines = original.trimEnd().split(/\r\n|[\n\r\u2028\u2029]/)
  const comment = lines.map((line) => `// ${line}`.trimEnd()).join('\n')
  return { ok: false, line: error.line, unknown: error.message, comment, original }
}

/** The position of an element in its plan, such as `2.0.3`. Names can repeat. */
export function keyOf(element: PlanElement): string {
  const path: number[] = []
  for (let one = element; one.parent !== null; one = one.parent) path.unshift(one.parent.children.indexOf(one))
  return path.join('.')
}

function escaped(text: string): string {
  return JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"')
}

export function quoted(text: string): string {
  if (text.includes("'") && !text.includes('"')) return JSON.stringify(text)
  return `'${escaped(text).replaceAll("'", "\\'")}'`
}

export function inTemplate(text: string): string {
  return escaped(text).replace(/`|\$\{/g, '\\$&')
}

export function arrowFunction(statements: string): string {
  const body = statements.trimEnd()
  return body === '' ? '() => {}' : `() => {\n${body.replace(/^(?=.)/gm, '  ')}\n}`
}
