import type { PartSpec, RequestSpec } from '../task.ts'

/** Encodes all but the unreserved characters of RFC 3986, as Postman, k6 and curl do. */
export function encodeFormField(text: string): string {
  if (/^[\w.~-]*$/.test(text)) return text
  const escape = (sign: string): string => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`
  return encodeURIComponent(text.toWellFormed()).replace(/[!'()*]/g, escape)
}

/** Encodes form fields as an `application/x-www-form-urlencoded` body. */
export function formText(
  form: NonNullable<RequestSpec['form']>,
  encode: (text: string) => string = encodeFormField,
): string {
  return formPairs(form)
    .map(([name, value]) => `${encode(name.toWellFormed())}=${encode(value)}`)
    .join('&')
}

/** Postman keeps the fields of a form in an object, so those of one name follow each other, and numbers come first. */
export function inPostmanOrder<Field extends readonly [string, string]>(fields: readonly Field[]): Field[] {
  return Object.values(Object.groupBy(fields, ([name]) => name)).flatMap((group) => group ?? [])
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
