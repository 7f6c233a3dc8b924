import { sentCharset } from '../../../shared/task/request/charset.ts'
import { percentEncoded } from '../../content/encode-text.ts'
import type { Part } from '../common/template-parts.ts'
import { charsetNamed, type Charset } from './charset.ts'
import { setting, usesJavaClient, type RequestSource } from './request-source.ts'

/** The parameters of an HTTP sampler. Those without a name are its body. */

export interface Argument {
  name: string
  value: string
  /** False if name and value are already encoded. */
  isPlain: boolean
  /** The separator between name and value, usually `=`. */
  sign: string
  /** The content type, if the argument is a part of a multipart form. */
  contentType: string
}

export function argumentsOf({ settings }: Pick<RequestSource, 'settings'>): Argument[] {
  return settings.flatMap((one) =>
    (one.inner('HTTPsampler.Arguments')?.items('Arguments.arguments') ?? []).map((argument) => ({
      name: argument.text('Argument.name'),
      value: argument.text('Argument.value'),
      isPlain: argument.flag('HTTPArgument.always_encode'),
      sign: argument.has('Argument.metadata') ? argument.text('Argument.metadata') : '=',
      contentType: argument.text('HTTPArgument.content_type').trim(),
    })),
  )
}

/** Plans make a parameter optional by giving it a variable as its name, which may be empty. */
export function isNamed({ name }: Argument, { values }: Pick<RequestSource, 'values'>): boolean {
  return (values.fixed(name) ?? name).trim() !== ''
}

/** Whether the values are sent as the body, without names. */
export function isRawBody(source: Pick<RequestSource, 'settings'>): boolean {
  const given = argumentsOf(source)
  return (
    source.settings[0]?.flag('HTTPSampler.postBodyRaw') === true ||
    (given.length > 0 && given.every(({ name }) => name === ''))
  )
}

/** The character set in the field *Content encoding*. Returns null for UTF-8, which needs no conversion. */
export function charsetOf(
  { settings, values }: Pick<RequestSource, 'settings' | 'values'>,
  contentType = '',
): Charset | null {
  return charsetNamed(
    values.fixed(setting(settings, 'HTTPSampler.contentEncoding'))?.trim() ?? '',
    sentCharset(contentType)?.encoding,
  )
}

/** For parts that are sent in UTF-8: adds a note if the sampler wants another character set and the bytes may differ. */
export function noteUtf8(source: RequestSource, charset: Charset | null, parts: readonly Part[]): void {
  if (charset?.isDeclared === false && parts.some((part) => typeof part !== 'string' || !isAscii(part)))
    source.notes.skip(charset.name, 'charset')
}

export function isAscii(text: string): boolean {
  return !/[^\0-\x7f]/.test(text)
}

/** Percent-encodes a name or value as Java does. */
export function encodedParts(parts: readonly Part[], source: RequestSource, charset: Charset | null): string {
  const encode = charset?.encode ?? null
  noteUtf8(source, charset, encode === null ? parts : parts.filter((part) => typeof part !== 'string'))
  const encoded = (text: string): string => encodedBytes(encode?.(text) ?? Buffer.from(text))
  return parts.map((part) => (typeof part === 'string' ? encoded(part) : `{{${part.variable}}}`)).join('')
}

function encodedBytes(bytes: Buffer): string {
  return percentEncoded(bytes, /[^\w.* -]/g).replaceAll(' ', '+')
}

/** Like {@link encodedParts}, for text that is already encoded. Its bytes are kept, but `%20` becomes `+` and `%2f` `%2F`. */
export function reencodedParts(parts: readonly Part[], source: RequestSource, charset: Charset | null): string {
  const pieces = parts.flatMap((part): Part[] => (typeof part === 'string' ? part.split(/(%[\da-f]{2}|\+)/i) : [part]))
  const isEncoded = (piece: Part): piece is string => typeof piece === 'string' && /^(?:%[\da-f]{2}|\+)$/i.test(piece)
  const again = (piece: string): string =>
    piece === '+' || usesJavaClient(source.settings) ? piece : encodedBytes(Buffer.from(piece.slice(1), 'hex'))
  return pieces.map((piece) => (isEncoded(piece) ? again(piece) : encodedParts([piece], source, charset))).join('')
}
