/** MIME types by file extension, the same as curl's -F uses. */
const TYPES: Record<string, string> = {
  gif: 'image/gif',
  jpg: 'image/jpeg',
  jpeg: 'image/jpeg',
  png: 'image/png',
  svg: 'image/svg+xml',
  txt: 'text/plain',
  htm: 'text/html',
  html: 'text/html',
  pdf: 'application/pdf',
  xml: 'application/xml',
}

/** Returns the extension of a file in lower case: `html` for `Report.HTML`. Empty if the file has none. */
export function extensionOf(path: string): string {
  return /\.(\w+)$/.exec(path)?.[1]?.toLowerCase() ?? ''
}

/** Undefined for an unknown extension; the file is then sent as `application/octet-stream`. */
export function fileTypeOf(path: string): string | undefined {
  const ending = extensionOf(path)
  return Object.hasOwn(TYPES, ending) ? TYPES[ending] : undefined
}

/** Like {@link fileTypeOf}, but also knows JSON, which curl sends as `application/octet-stream`. */
export function mimeTypeOf(path: string): string | undefined {
  return /\.json$/i.test(path) ? 'application/json' : fileTypeOf(path)
}
