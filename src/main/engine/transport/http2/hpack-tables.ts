/** The fixed tables of HPACK: RFC 7541 appendices A and B. */

/** The entry with index i is at i − 1. */
export const STATIC_TABLE: readonly (readonly [name: string, value: string])[] = [
  [':authority', ''],
  [':method', 'GET'],
  [':method', 'POST'],
  [':path', '/'],
  [':path', '/index.html'],
  [':scheme', 'http'],
  [':scheme', 'https'],
  [':status', '200'],
  [':status', '204'],
  [':status', '206'],
  [':status', '304'],
  [':status', '400'],
  [':status', '404'],
  [':status', '500'],
  ['accept-charset', ''],
  ['accept-encoding', 'gzip, deflate'],
  ['accept-language', ''],
  ['accept-ranges', ''],
  ['accept', ''],
  ['access-control-allow-origin', ''],
  ['age', ''],
  ['allow', ''],
  ['authorization', ''],
  ['cache-control', ''],
  ['content-disposition', ''],
  ['content-encoding', ''],
  ['content-language', ''],
  ['content-length', ''],
  ['content-location', ''],
  ['content-range', ''],
  ['content-type', ''],
  ['cookie', ''],
  ['date', ''],
  ['etag', ''],
  ['expect', ''],
  ['expires', ''],
  ['from', ''],
  ['host', ''],
  ['if-match', ''],
  ['if-modified-since', ''],
  ['if-none-match', ''],
  ['if-range', ''],
  ['if-unmodified-since', ''],
  ['last-modified', ''],
  ['link', ''],
  ['location', ''],
  ['max-forwards', ''],
  ['proxy-authenticate', ''],
  ['proxy-authorization', ''],
  ['range', ''],
  ['referer', ''],
  ['refresh', ''],
  ['retry-after', ''],
  ['server', ''],
  ['set-cookie', ''],
  ['strict-transport-security', ''],
  ['transfer-encoding', ''],
  ['user-agent', ''],
  ['vary', ''],
  ['via', ''],
  ['www-authenticate', ''],
]

/** The symbol for the end of a text; only its first bits may appear, as padding. */
const END_OF_STRING = 256

/**
 * The Huffman code length in bits for each byte value, followed by that of the end-of-string symbol. The code is
 * canonical: codes are counted up from 0, ordered by length and then by symbol.
 */
export const CODE_LENGTHS: readonly number[] = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
  28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
  13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6,
  5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23,
  22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22,
  23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26,
  20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27,
  27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27,
  27, 27, 27, 26, 30,
]

/** The Huffman codes (RFC 7541 §5.2) by symbol, computed on first use. */
let codes: Uint32Array | null = null

function codeTable(): Uint32Array {
  if (codes !== null) return codes
  codes = new Uint32Array(CODE_LENGTHS.length)
  let code = 0
  for (let length = 5; length <= 30; length++) {
    CODE_LENGTHS.forEach((bits, symbol) => {
      if (bits === length) codes![symbol] = code++
    })
    code *= 2
  }
  return codes
}

/**
 * The code as a tree: the branches of node i are at 2i and 2i + 1. A positive value is the next node, −s − 1 is the
 * symbol s, and 0 is an invalid code.
 */
function codeTree(): Int16Array {
  const tree = new Int16Array(CODE_LENGTHS.length * 2)
  let nodes = 1
  for (const [symbol, code] of codeTable().entries()) {
    let node = 0
    for (let bit = CODE_LENGTHS[symbol]! - 1; bit > 0; bit--) {
      const branch = node * 2 + ((code >>> bit) & 1)
      node = tree[branch] ||= nodes++
    }
    tree[node * 2 + (code & 1)] = -symbol - 1
  }
  return tree
}

/** Parts of a step: the node that it leads to, and the symbol that it completes on the way, if any. */
const NODE_MASK = 0xff
const HAS_SYMBOL = 0x100
/** The bits since the last symbol are valid padding: fewer than 8, and all ones. */
const MAY_END = 0x200
const SYMBOL_SHIFT = 16
const INVALID = -1

/**
 * The step from each node of the tree for the next four bits, at 16 × node + bits. It completes at most one symbol,
 * because the shortest codes have 5 bits. Computed on first use.
 */
let steps: Int32Array | null = null

function stepTable(): Int32Array {
  const tree = codeTree()
  const padding = [0]
  while (padding.length < 8) padding.push(tree[padding.at(-1)! * 2 + 1]!)
  return new Int32Array((NODE_MASK + 1) * 16).map((_, index) => {
    let node = index >> 4
    let symbol = 0
    for (let bit = 3; bit >= 0; bit--) {
      const next = tree[node * 2 + ((index >> bit) & 1)]!
      if (next === 0 || next === -END_OF_STRING - 1) return INVALID
      if (next < 0) symbol = ((-next - 1) << SYMBOL_SHIFT) | HAS_SYMBOL
      node = Math.max(0, next)
    }
    return symbol | (padding.includes(node) ? MAY_END : 0) | node
  })
}

/** Number of bytes that {@link encodeHuffman} returns for a text. */
export function huffmanLength(text: Uint8Array): number {
  let bits = 0
  for (const byte of text) bits += CODE_LENGTHS[byte]!
  return Math.ceil(bits / 8)
}

export function encodeHuffman(text: Uint8Array): Buffer {
  const encoded = Buffer.allocUnsafe(huffmanLength(text))
  const table = codeTable()
  let at = 0
  let pending = 0
  let bits = 0
  for (const byte of text) {
    // Codes have up to 30 bits. They are added in parts, so that the pending bits fit into an integer.
    for (let left = CODE_LENGTHS[byte]!; left > 0;) {
      const part = Math.min(left, 16)
      left -= part
      pending = (pending << part) | ((table[byte]! >>> left) & ((1 << part) - 1))
      for (bits += part; bits >= 8; bits -= 8) encoded[at++] = pending >>> (bits - 8)
    }
  }
  if (bits > 0) encoded[at] = (pending << (8 - bits)) | (0xff >> bits)
  return encoded
}

/** Upper limit for the length of a decoded text: the shortest codes have 5 bits. */
export function maxDecoded(length: number): number {
  return Math.floor((length * 8) / 5)
}

/**
 * Decodes `[start, end)` into `out`, which must have room for {@link maxDecoded} bytes after `offset`. Returns the offset
 * after the text, or −1 for an invalid code, an end-of-string symbol within the text, or wrong padding (§5.2).
 */
export function decodeHuffman(bytes: Uint8Array, start: number, end: number, out: Uint8Array, offset = 0): number {
  const table = (steps ??= stepTable())
  let to = offset
  let step = MAY_END
  for (let at = start; at < end; at++) {
    const byte = bytes[at]!
    step = table[((step & NODE_MASK) << 4) | (byte >> 4)]!
    if (step === INVALID) return -1
    if ((step & HAS_SYMBOL) !== 0) out[to++] = step >> SYMBOL_SHIFT
    step = table[((step & NODE_MASK) << 4) | (byte & 15)]!
    if (step === INVALID) return -1
    if ((step & HAS_SYMBOL) !== 0) out[to++] = step >> SYMBOL_SHIFT
  }
  return (step & MAY_END) === 0 ? -1 : to
}
