export const MD4_BLOCK = 64

/** For each round: the order of the words, the rotation amounts, and the constant to add. */
const MD4_ROUNDS = [
  { words: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15], rotations: [3, 7, 11, 19], constant: 0 },
  { words: [0, 4, 8, 12, 1, 5, 9, 13, 2, 6, 10, 14, 3, 7, 11, 15], rotations: [3, 5, 9, 13], constant: 0x5a827999 },
  { words: [0, 8, 4, 12, 2, 10, 6, 14, 1, 9, 5, 13, 3, 11, 7, 15], rotations: [3, 9, 11, 15], constant: 0x6ed9eba1 },
]

const MD4_COMBINE = [
  (x: number, y: number, z: number) => (x & y) | (~x & z),
  (x: number, y: number, z: number) => (x & y) | (x & z) | (y & z),
  (x: number, y: number, z: number) => x ^ y ^ z,
]

/** MD4 (RFC 1320), which Node no longer has. NTLM hashes passwords with it, and `k6/crypto` offers it. */
export function md4(data: Uint8Array): Uint8Array {
  const message = md4Padded(data)
  const state = new Uint32Array([0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476])
  for (let at = 0; at < message.length; at += MD4_BLOCK) {
    const block = new DataView(message.buffer, at, MD4_BLOCK)
    let [a, b, c, d] = state as unknown as [number, number, number, number]
    for (const [round, { words, rotations, constant }] of MD4_ROUNDS.entries()) {
      for (const [step, word] of words.entries()) {
        const sum = (a + MD4_COMBINE[round]!(b, c, d) + block.getUint32(word * 4, true) + constant) | 0
        const by = rotations[step % 4]!
        ;[a, b, c, d] = [d, (sum << by) | (sum >>> (32 - by)), b, c]
      }
    }
    for (const [i, value] of [a, b, c, d].entries()) state[i]! += value
  }
  const digest = new DataView(new ArrayBuffer(16))
  for (const [i, value] of state.entries()) digest.setUint32(i * 4, value, true)
  return new Uint8Array(digest.buffer)
}

/** Adds a 1 bit, zeros, and the length in bits. */
function md4Padded(data: Uint8Array): Uint8Array<ArrayBuffer> {
  const message = new Uint8Array(Math.ceil((data.length + 9) / MD4_BLOCK) * MD4_BLOCK)
  message.set(data)
  message[data.length] = 0x80
  new DataView(message.buffer).setBigUint64(message.length - 8, BigInt(data.length) * 8n, true)
  return message
}
