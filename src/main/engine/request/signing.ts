import type Crypto from 'node:crypto'
import { createRequire } from 'node:module'
import type { Digest, SentPart } from '../../../shared/task/expressions/digest.ts'
import { variablesIn, type TemplatePart, type Variable } from '../../../shared/task/expressions/template-text.ts'
import type { VariableValue } from './random-values.ts'

/** A hash or an HMAC. Texts count as UTF-8, and parts of the request as the bytes that are sent. */
export function digestValue(
  { kind, algorithm, encoding, parts }: Digest<TemplatePart>,
  valueFor: (part: Variable, index: number) => VariableValue,
): VariableValue {
  // Not imported, because that would delay the start of each thread of other tasks. Threads that execute code have no
  // `process.getBuiltinModule()`.
  const { createHash, createHmac } = createRequire(import.meta.url)('node:crypto') as typeof Crypto
  const inputs = parts.map((part, i) => ({
    value: typeof part === 'string' ? { text: () => part } : valueFor(part, i),
    isBinary: typeof part === 'object' && part.kind === 'body',
  }))
  const key = kind === 'hmac' ? inputs.shift()!.value : null
  return {
    text(n) {
      const hash = key === null ? createHash(algorithm) : createHmac(algorithm, key.text(n))
      for (const { value, isBinary } of inputs) hash.update(value.text(n), isBinary ? 'latin1' : 'utf8')
      return encoding === 'upper' ? hash.digest('hex').toUpperCase() : hash.digest(encoding)
    },
  }
}

/**
 * Keeps the values of a signed request while it is built, so that what is signed is what is sent. A variable that a
 * signature names, such as a time or a nonce, has the same value everywhere in the request.
 */
export class SignedValues {
  /** Each returns binary text. */
  readonly sent: Record<SentPart['kind'], (n: number) => string>
  /** The variables inside of signatures, as JSON. */
  readonly #signed: Set<string>
  readonly #kept = new Map<string | object, VariableValue>()
  #request = 0

  constructor(digests: readonly Variable[], sent: SignedValues['sent']) {
    this.sent = sent
    this.#signed = new Set(variablesIn(digests).map((variable) => JSON.stringify(variable)))
  }

  /** To be called before each request. */
  next(): void {
    this.#request++
  }

  /** Returns a value that is computed once per request. */
  kept(variable: object, value: VariableValue): VariableValue {
    const json = JSON.stringify(variable)
    const key = this.#signed.has(json) ? json : variable
    let request = -1
    let text = ''
    const kept = this.#kept.get(key) ?? {
      text: (n: number): string => {
        if (request !== this.#request) text = value.text(n)
        request = this.#request
        return text
      },
    }
    this.#kept.set(key, kept)
    return kept
  }
}
