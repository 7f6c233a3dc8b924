/** What the import knows about the value of an expression. */
export interface Value {
  /** A Java class, a name of JMeter such as `vars`, or a kind in lower case such as `number` and `json`. */
  type: string
  /** Its text in JMeter's `${…}` syntax, with doubled backslashes. */
  text?: string
  /** A constant, as the runtime holds it. */
  known?: unknown
  /** Of a random number. The end is not included. */
  range?: [from: number, end: number]
  items?: string[]
  /** Of a date: its distance from now. */
  days?: number
  /** Of a part of the JSON response. */
  path?: string
  origins?: Origin[]
}

/** A variable that a value was made of, or else a random draw or a reading of the clock. */
export interface Origin {
  variable?: string
  /** How many variables the script had set when it was read. */
  after?: number
  /** JMeter has put it into the text of the script. */
  isInserted?: boolean
}

class NotPlain extends Error {}

export function notPlain(): never {
  throw new NotPlain()
}

export function orNull<T>(read: () => T): T | null {
  try {
    return read()
  } catch (error) {
    if (error instanceof NotPlain) return null
    throw error
  }
}

export function fixedText(known: string): Value {
  return { type: 'String', known, ...(!known.includes('${') && { text: known.replaceAll('\\', '\\\\') }) }
}

export function textOf({ text }: Value): string {
  return text ?? notPlain()
}

export function stringOf({ known }: Value): string {
  return typeof known === 'string' ? known : notPlain()
}

export function wholeOf({ known }: Value): number {
  return typeof known === 'bigint' || Number.isInteger(known) ? Number(known) : notPlain()
}

/** The value as a String. */
export function asText(value: Value): Value {
  if (value.path !== undefined) return { type: 'extracted', path: value.path }
  if (['String', 'body', 'status'].includes(value.type)) return value
  return 'known' in value ? fixedText(textOf(value)) : { type: 'String', text: textOf(value) }
}

export function concatenated(parts: Value[]): Value {
  const texts = parts.filter(({ known }) => known !== '').map(asText)
  if (texts.length === 1) return texts[0]!
  return texts.every((one) => 'known' in one)
    ? fixedText(texts.map(stringOf).join(''))
    : { type: 'String', text: texts.map(textOf).join('') }
}
