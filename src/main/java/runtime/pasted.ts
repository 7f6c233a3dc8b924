// JMeter pastes the value of `${…}` into the text of a script. These functions read it as the compiler would there.
// Their errors leave out the value, which can be a secret.
import { Decimal } from './decimal.ts'
import { raise, unsupported } from './errors.ts'
import { char, double, float } from './values.ts'

interface NumberLiteral {
  type: 'int' | 'long' | 'float' | 'double' | 'BigDecimal'
  digits: string
}

/** Undefined for other texts, and for the types that we lack. */
export function numberLiteral(written: string, language: string): NumberLiteral | undefined {
  const isGroovy = language === 'groovy'
  const text = (isGroovy ? written.replace(/(?<=\d)_+(?=\d)/g, '') : written).toLowerCase()
  const [, sign, whole, suffix] = /^(-?)(0x[\da-f]+|0b[01]+|0[0-7]*|[1-9]\d*)(l?)$/.exec(text) ?? []
  if (whole !== undefined) {
    const value = BigInt(whole.replace(/^0(?=\d)/, '0o')) * (sign ? -1n : 1n)
    if (!suffix && BigInt.asIntN(32, value) === value) return { type: 'int', digits: String(value) }
    const isLong = BigInt.asIntN(64, value) === value && (suffix || language !== 'beanshell')
    return isLong ? { type: 'long', digits: String(value) } : undefined
  }
  const [, digits, kind] = /^(-?(?:\d+(?:\.\d+)?|\.\d+)(?:e[-+]?\d{1,3})?)([dfg]?)$/.exec(text) ?? []
  const isBinary = kind === 'd' || kind === 'f'
  if (digits === undefined || (!isBinary && !/[.e]/.test(digits))) return undefined
  if (isGroovy && !isBinary) return { type: 'BigDecimal', digits }
  if (kind === 'g') return undefined
  return { type: kind === 'f' ? 'float' : 'double', digits: digits.replace(/^(-?)0+(?=\d)/, '$1') }
}

const ESCAPES: Record<string, string> = { b: '\b', t: '\t', n: '\n', f: '\f', r: '\r', '"': '"', "'": "'", '\\': '\\' }

function inString(language: string, text: string, quote: string): string {
  const fail = (what: string): never => unsupported(`\${…} puts ${what} into a string of the script`)
  const interpolates = language === 'groovy' && !quote.startsWith("'")
  if (interpolates && isUnset(text)) missing(language, text.slice(2, -1))
  if (quote === '/') return /^$|^\*|[/\r]|\$[\w{]|\\u|\\$/.test(text) ? fail('/, $ or nothing') : text
  const isLong = quote.length === 3
  return text.replace(/\\u[\da-fA-F]{4}|\\.?|\r\n|[\r\n"'$]/gs, (found, at: number) => {
    if (found.startsWith('\\')) return escaped(language, found.slice(1), quote) ?? fail('a backslash')
    if (found === '$') return interpolates ? fail('$') : found
    if (found !== '"' && found !== "'") return isLong ? '\n' : fail('a line break')
    const ends = text.startsWith(quote, at) || (quote.startsWith(found) && at === text.length - 1)
    return ends ? fail('a quote') : found
  })
}

function escaped(language: string, letters: string, quote: string): string | undefined {
  if (letters.length > 1) {
    const character = String.fromCharCode(parseInt(letters.slice(1), 16))
    // Java replaces these before it looks for the end of a string.
    return `\r\n\\$${quote}`.includes(character) ? undefined : character
  }
  if (language === 'jexl') return letters === quote || letters === '\\' ? letters : undefined
  const isItself = language === 'javascript' ? /[^\dxuv\r\n]/.test(letters) : language === 'groovy' && letters === '$'
  return ESCAPES[letters] ?? (isItself ? letters : undefined)
}

function asValue(language: string, given: string): unknown {
  const text = given.trim()
  if (text === 'true' || text === 'false' || text === 'null') return JSON.parse(text)
  const [, quote, inner = ''] = /^(['"])(.*)\1$/s.exec(text) ?? []
  if (quote) {
    const value = inString(language, inner, quote)
    if (language !== 'beanshell' || quote === '"') return value
    if (value.length === 1) return char(value)
  }
  if (isUnset(text)) return unsupported(`${text} has no value`)
  if (language === 'javascript') return jsonValue(text, '${…}')
  const number = numberLiteral(text, language)
  if (number?.type === 'BigDecimal') return Decimal.parse(number.digits)
  if (number?.type === 'long') return BigInt(number.digits)
  if (number) return { int: Number, float, double }[number.type](Number(number.digits))
  const [, items] = language === 'groovy' ? (/^\[([^[]*)\]$/.exec(text) ?? []) : []
  if (items !== undefined) return items.trim() ? items.split(',').map((item) => asValue(language, item)) : []
  return unsupported('${…} outside of a string gives no number, boolean or quoted text')
}

function jsonValue(text: string, source: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return unsupported(`${source} with a text that is not JSON`)
  }
}

/** JMeter leaves the reference to an unknown variable as it is. */
function isUnset(text: string): boolean {
  return /^\$\{[^}]*\}$/.test(text)
}

/** BeanShell could still have the variable from an earlier execution. */
function missing(language: string, name: string): never {
  if (language === 'groovy') raise('MissingPropertyException', `No such property: ${name}`)
  return unsupported(`${name} is used before it has a value`)
}

function reader(language: string): object {
  const string = (text: string, quote = '"'): string => inString(language, text, quote)
  const value = (text: string): unknown => asValue(language, text)
  const statement = (text: string): unknown => (text.trim() === '' ? null : value(text))
  const ifSet =
    (read: (text: string, quote?: string) => unknown) =>
    (text: string, quote?: string): unknown =>
      isUnset(text) ? undefined : read(text, quote)
  return {
    string,
    value,
    statement,
    ifSet: { string: ifSet(string), value: ifSet(value), statement: ifSet(statement) },
    defined: (found: unknown, name: string): unknown => (found === undefined ? missing(language, name) : found),
  }
}

export const PASTED = {
  inGroovy: reader('groovy'),
  inJava: reader('beanshell'),
  inJexl: reader('jexl'),
  inJavaScript: reader('javascript'),
  evalJson: (code: string): unknown =>
    jsonValue(
      code
        .trim()
        .replace(/^(?:var\s+)?\w+\s*=\s*|;$/g, '')
        .replace(/^\((.*)\)$/s, '$1'),
      'eval',
    ),
}
