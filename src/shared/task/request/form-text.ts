import type { PartSpec, RequestSpec } from '../task.ts'

/** Encodes form fields as an `application/x-www-form-urlencoded` body. */
export function formText(
  form: NonNullable<RequestSpec['form']>,
  encode: (text: string) => string = encodeURIComponent,
): string {
  return formPairs(form)
    .map(([name, value]) => `${encode(name.toWellFormed())}=${encode(value)}`)
    .join('&')
}

/** One pair for each value, in order; a field with several values is repeated. */
export function formPairs(form: NonNullable<RequestSpec['form']>): [name: string, value: string][] {
  return Object.entries(form).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => [name, value]),
  )
}

/** Writes a text part as an argument of `-F`, for curl and for this program. Null if that syntax cannot express it. */
export function partText({ name, value, filename, contentType }: PartSpec): string | null {
  if (value === undefined || name.includes('=') || filename?.includes('"') === true || /[";]/.test(contentType ?? ''))
    return null
  const attributes = [
    ['type', contentType],
    ['filename', filename],
  ].flatMap(([key, text]) => (text === undefined ? [] : [`;${key}=${/;/.test(text) ? `"${text}"` : text}`]))
  return `${name}="${value.replace(/["\\]/g, '\\$&')}"${attributes.join('')}`
}
