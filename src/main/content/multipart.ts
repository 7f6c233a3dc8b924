/** Writes and reads bodies of the type multipart/form-data (RFC 7578). */

export interface PartHead {
  name: string
  filename?: string | undefined
  contentType?: string | undefined
}

export interface Part<Content = string | Uint8Array> {
  /** The headers, with the empty line after them. */
  head: Content
  content: Content
}

/** Escapes a name as browsers do (HTML Standard, multipart/form-data). */
const likeBrowsers = (name: string): string => name.replace(/["\r\n]/g, encodeURIComponent)

export function partHead({ name, filename, contentType }: PartHead, escape = likeBrowsers, kind = 'form-data'): string {
  const file = filename === undefined ? '' : `; filename="${escape(filename)}"`
  const type = contentType === undefined ? '' : `Content-Type: ${contentType}\r\n`
  return `Content-Disposition: ${kind}; name="${escape(name)}"${file}\r\n${type}\r\n`
}

const LINE_END = Buffer.from('\r\n')
const bytesOf = (content: string | Uint8Array): Uint8Array =>
  typeof content === 'string' ? Buffer.from(content) : content

/** @param boundary must not occur in the parts. */
export function multipartBody(parts: readonly Part[], boundary: string): { bytes: Buffer; contentType: string } {
  const start = Buffer.from(`--${boundary}\r\n`)
  const pieces = parts.flatMap(({ head, content }) => [start, bytesOf(head), bytesOf(content), LINE_END])
  return {
    bytes: Buffer.concat([...pieces, Buffer.from(`--${boundary}--\r\n`)]),
    contentType: `multipart/form-data; boundary=${boundary}`,
  }
}

export function boundaryOf(contentType: string): string | undefined {
  return /^multipart\/.*\bboundary="?([^";]+)/i.exec(contentType)?.[1]
}

/** Not `Response.formData()`, which is asynchronous and does not give the headers of a part as they were written. */
export function partsIn(body: Buffer, boundary: string): Part<Buffer>[] {
  const parts: Part<Buffer>[] = []
  const delimiter = `\r\n--${boundary}`
  const first = body.indexOf(`--${boundary}`) + delimiter.length
  for (let at = first, end; (end = body.indexOf(delimiter, at)) >= 0; at = end + delimiter.length + 2) {
    const gap = body.subarray(at, end + 2).indexOf('\r\n\r\n')
    if (gap >= 0) parts.push({ head: body.subarray(at, at + gap + 4), content: body.subarray(at + gap + 4, end) })
  }
  return parts
}

/** Has only what the headers state. Names stay escaped. */
export function readPartHead(head: string): { name?: string; filename?: string; contentType?: string } {
  const found: Record<string, string> = {}
  for (const [, key, quoted, bare] of head.matchAll(/[;\s](name|filename)=(?:"([^"]*)"|([^\s;]+))/gi))
    found[key!.toLowerCase()] ??= quoted ?? bare!
  const contentType = /^content-type:[ \t]*(.*\S)/im.exec(head)?.[1]
  return { ...found, ...(contentType && { contentType }) }
}
