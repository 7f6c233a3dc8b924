import { sentCharset } from '../../../../shared/task/request/charset.ts'
import type { Part } from '../../common/template-parts.ts'
import { charsetNamed, type Charset } from './charset.ts'
import { setting, usesJavaClient, type RequestSource, type RequestEncoder } from './request-source.ts'
import { formEncoded } from '../../../content/encode-text.ts'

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

/** Whether the task would send parts in UTF-8 by itself, although the sampler wants other bytes. */
export function needsEncoding(charset: Charset | null, parts: readonly Part[]): charset is Charset {
  const mayDiffer = (part: Part): boolean =>
    typeof part === 'string' ? !isAscii(part) : !/^(?:seq|uuid|now|int|digits)\b(?!\.)/.test(part.variable)
  return charset?.isDeclared === false && parts.some(mayDiffer)
}

/** Undefined if the values of the run cannot be encoded here, which is reported. */
export function encoderFor({ encoder, notes, element }: RequestSource, charset: Charset): RequestEncoder | undefined {
  if (charset.encode === null) return void notes.skip(`${element.place}: ${charset.name}`, 'charset')
  if (encoder === undefined) notes.needsCode(element.place)
  return encoder
}

export function isAscii(text: string): boolean {
  return !/[^\0-\x7f]/.test(text)
}

/** Percent-encodes a name or value as Java does. */
export function encodedText(text: string, source: RequestSource, charset: Charset | null): string {
  const parts = source.values.parts(text, source.place)
  const open = charset?.encode === null ? parts : parts.filter((part) => typeof part !== 'string')
  const variable = needsEncoding(charset, open)
    ? encoderFor(source, charset)?.urlEncoded(text, charset.name)
    : undefined
  return variable === undefined ? encodedParts(parts, charset) : `{{raw ${variable}}}`
}

export function encodedParts(parts: readonly Part[], charset: Charset | null): string {
  const encoded = (text: string): string => formEncoded(charset?.encode?.(text) ?? Buffer.from(text))
  return parts.map((part) => (typeof part === 'string' ? encoded(part) : `{{${part.variable}}}`)).join('')
}

/** Like {@link encodedParts}, for text that is already encoded. Its bytes are kept, but `%20` becomes `+` and `%2f` `%2F`. */
export function reencodedParts(parts: readonly Part[], source: RequestSource, charset: Charset | null): string {
  const pieces = parts.flatMap((part): Part[] => (typeof part === 'string' ? part.split(/(%[\da-f]{2}|\+)/i) : [part]))
  const isEncoded = (piece: Part): piece is string => typeof piece === 'string' && /^(?:%[\da-f]{2}|\+)$/i.test(piece)
  const again = (piece: string): string =>
    piece === '+' || usesJavaClient(source.settings) ? piece : formEncoded(Buffer.from(piece.slice(1), 'hex'))
  return pieces.map((piece) => (isEncoded(piece) ? again(piece) : encodedParts([piece], charset))).join('')
}
