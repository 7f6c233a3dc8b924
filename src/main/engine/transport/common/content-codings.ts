const FIELD = /(?:^|\n)content-encoding:([^\r\n]*)/gi
const KNOWN = new Set(['gzip', 'x-gzip', 'deflate', 'br', 'zstd'])
/** More codings than this are treated as an attack, as curl does. */
const MAX_CODINGS = 5

/** The values of Content-Encoding in the lines of a head, as one list. */
export function encodingIn(lines: string): string {
  let list = ''
  for (let field = FIELD.exec(lines); field !== null; field = FIELD.exec(lines)) list += `${field[1]},`
  return list
}

/** The codings of a body, in the order in which to undo them. Null if that is not possible. */
export function codingsOf(encoding: string): string[] | null {
  const names = encoding.split(',').map((item) => item.trim().toLowerCase())
  const codings = names.filter((name) => name !== '' && name !== 'identity')
  return codings.length <= MAX_CODINGS && codings.every((name) => KNOWN.has(name)) ? codings.reverse() : null
}

/** By the standard "deflate" means zlib, but some servers send raw deflate; the first bytes show which (RFC 1950 §2.2). */
export function hasZlibHead([first = 0, second]: Uint8Array): boolean {
  return (first & 0x0f) === 8 && (second === undefined || (first * 256 + second) % 31 === 0)
}
