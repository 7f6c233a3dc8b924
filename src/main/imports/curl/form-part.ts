/** A part of a multipart form, as curl's -F describes it. */
export interface FormPart {
  name: string
  /** With `@`, `content` names a file to attach. With `<`, it names a file whose text is the value. */
  sign: '' | '@' | '<'
  content: string
  filename?: string
  contentType?: string
}

/** Parses `name=text`, `name=@file;type=image/png;filename=a.png` or `name=<file`. Null without `=`. */
export function readFormPart(written: string): FormPart | null {
  const [, name = '', sign = '', value] = /^([^=]*)=([@<]?)([^]*)$/.exec(written) ?? []
  if (value === undefined) return null
  const { content, attributes } = contentOf(value)
  const [filename, contentType] = [attributeOf(attributes, 'filename'), attributeOf(attributes, 'type')]
  return {
    name,
    sign: sign as FormPart['sign'],
    content,
    ...(filename === undefined ? {} : { filename }),
    ...(contentType === undefined ? {} : { contentType }),
  }
}

/** The content ends at the first `;` outside double quotes. */
function contentOf(value: string): { content: string; attributes: string } {
  const inQuotes = /^"([^"\\]*(?:\\[^][^"\\]*)*)"/.exec(value)
  if (inQuotes !== null)
    return { content: (inQuotes[1] ?? '').replace(/\\(["\\])/g, '$1'), attributes: value.slice(inQuotes[0].length) }
  const end = value.indexOf(';')
  return end === -1
    ? { content: value, attributes: '' }
    : { content: value.slice(0, end), attributes: value.slice(end) }
}

function attributeOf(attributes: string, key: 'filename' | 'type'): string | undefined {
  const [, inQuotes, plain] = new RegExp(`;\\s*${key}=(?:"([^"]*)"|([^;]*))`).exec(attributes) ?? []
  return inQuotes ?? plain
}
