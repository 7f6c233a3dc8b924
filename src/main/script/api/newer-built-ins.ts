import { types } from 'node:util'

/** Built-in functions of JavaScript that k6 has, and older versions of Node lack. */

interface Base64Options {
  alphabet?: string
  lastChunkHandling?: string
  omitPadding?: boolean
}

/** `read` counts characters. */
type Decoded = { bytes: Buffer; read: number }

const CONSTRUCTORS = {
  fromHex: (text: string) => new Uint8Array(decodeHex(text, Infinity).bytes),
  fromBase64: (text: string, options?: Base64Options) => new Uint8Array(decodeBase64(text, Infinity, options).bytes),
}

const METHODS = {
  toHex(this: Uint8Array) {
    return Buffer.from(this).toString('hex')
  },
  toBase64(this: Uint8Array, options: Base64Options = {}) {
    const text = Buffer.from(this).toString(alphabetOf(options)).replaceAll('=', '')
    return options.omitPadding ? text : text.padEnd(4 * Math.ceil(text.length / 4), '=')
  },
  setFromHex(this: Uint8Array, text: string) {
    return write(this, decodeHex(text, this.length))
  },
  setFromBase64(this: Uint8Array, text: string, options?: Base64Options) {
    return write(this, decodeBase64(text, this.length, options))
  },
}

export function addNewerBuiltIns(): void {
  addMissing(Uint8Array, CONSTRUCTORS)
  addMissing(Uint8Array.prototype, METHODS)
  addMissing(Error, { isError: (value: unknown) => types.isNativeError(value) })
}

function addMissing(owner: object, functions: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(functions))
    if (!(name in owner)) Object.defineProperty(owner, name, { value, writable: true, configurable: true })
}

function write(into: Uint8Array, { bytes, read }: Decoded): { read: number; written: number } {
  into.set(bytes)
  return { read, written: bytes.length }
}

function decodeHex(text: string, room: number): Decoded {
  const used = requireText(text).slice(0, 2 * room)
  if (text.length % 2 !== 0 || /[^\da-f]/i.test(used)) throw new SyntaxError('The text is not hexadecimal.')
  return { bytes: Buffer.from(used, 'hex'), read: used.length }
}

function decodeBase64(text: string, room: number, options: Base64Options = {}): Decoded {
  const { lastChunkHandling: mode = 'loose' } = options
  if (!['loose', 'strict', 'stop-before-partial'].includes(mode))
    throw new TypeError(`lastChunkHandling cannot be ${mode}.`)
  const pattern = alphabetOf(options) === 'base64' ? /^([A-Za-z\d+/]*)(={0,2})$/ : /^([\w-]*)(={0,2})$/
  const [, digits, padding = ''] = pattern.exec(requireText(text).replace(/[\t\n\f\r ]/g, '')) ?? []
  const invalid = (): Error => new SyntaxError('The text is not valid base64.')
  if (digits === undefined || (padding !== '' && digits.length % 4 < 2)) throw invalid()
  const bytes = Buffer.from(digits, 'base64')
  const missing = (-digits.length & 3) - padding.length
  if (bytes.length > room || (missing > 0 && mode === 'stop-before-partial')) {
    const chunks = Math.min(Math.floor(room / 3), digits.length >> 2)
    return { bytes: bytes.subarray(0, 3 * chunks), read: positionAfter(text, 4 * chunks) }
  }
  if (missing === 3 || (missing !== 0 && (padding !== '' || mode === 'strict'))) throw invalid()
  // The last digit can have bits that belong to no byte.
  if (mode === 'strict' && padding !== '' && bytes.toString('base64url').at(-1) !== digits.at(-1)) throw invalid()
  return { bytes, read: text.length }
}

function positionAfter(text: string, digits: number): number {
  let position = 0
  for (let left = digits; left > 0; position++) if (text[position]! > ' ') left--
  return position
}

function alphabetOf({ alphabet = 'base64' }: Base64Options): 'base64' | 'base64url' {
  if (alphabet === 'base64' || alphabet === 'base64url') return alphabet
  throw new TypeError(`The alphabet cannot be ${alphabet}.`)
}

function requireText(text: unknown): string {
  if (typeof text === 'string') return text
  throw new TypeError('The argument must be a string.')
}
