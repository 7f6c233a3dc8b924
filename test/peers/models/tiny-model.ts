// `node test/peers/models/tiny-model.ts FILE` writes a language model of one layer with random weights, in the format GGUF 3.
// It knows the words of `{{words …}}`, answers with them, and never ends an answer by itself.
import { writeFileSync } from 'node:fs'
import { seededRandom } from '../../../src/main/engine/request/random-values.ts'
import { COMMON_WORDS } from '../../../src/main/engine/request/random-words.ts'

const WIDTH = 32
const ALIGNMENT = 32
const VALUE_TYPES = { uint32: 4, int32: 5, float32: 6, string: 8, array: 9 }
const TOKEN_TYPES = { normal: 1, unknown: 2, control: 3, byte: 6 }
const CHAT_TEMPLATE = `{% for m in messages %}{{ m.role + ': ' + m.content + '\n' }}{% endfor %}assistant:`

interface Tensor {
  name: string
  /** The length of a row comes first. */
  shape: number[]
  valueAt(index: number): number
}

const bytesOf = (numbers: ArrayBufferView): Buffer => Buffer.from(numbers.buffer)
const uint32 = (value: number): Buffer => bytesOf(Uint32Array.of(value))
const uint64 = (value: number): Buffer => bytesOf(BigUint64Array.of(BigInt(value)))
const float32 = (value: number): Buffer => bytesOf(Float32Array.of(value))
const string = (text: string): Buffer => Buffer.concat([uint64(Buffer.byteLength(text)), Buffer.from(text)])
const typed = (type: keyof typeof VALUE_TYPES, ...parts: Buffer[]): Buffer =>
  Buffer.concat([uint32(VALUE_TYPES[type]), ...parts])
const array = (type: keyof typeof VALUE_TYPES, items: Buffer[]): Buffer =>
  typed('array', typed(type, uint64(items.length), ...items))
const aligned = (bytes: Buffer): Buffer => Buffer.concat([bytes], Math.ceil(bytes.length / ALIGNMENT) * ALIGNMENT)

/** The tokenizer joins two pieces at a time, so it needs each beginning of a word. `▁` stands for a space. */
function vocabulary(): [text: string, type: number][] {
  const pieces = COMMON_WORDS.flatMap((word) => Array.from(`▁${word}`, (_, end) => `▁${word.slice(0, end)}`))
  const hex = (byte: number): string => byte.toString(16).toUpperCase().padStart(2, '0')
  return [
    ['<unk>', TOKEN_TYPES.unknown],
    ['<s>', TOKEN_TYPES.control],
    ['</s>', TOKEN_TYPES.control],
    ...Array.from({ length: 256 }, (_, byte): [string, number] => [`<0x${hex(byte)}>`, TOKEN_TYPES.byte]),
    ...[...new Set(pieces)].map((piece): [string, number] => [piece, TOKEN_TYPES.normal]),
  ]
}

function tensorsFor(tokens: readonly string[]): Tensor[] {
  const isWord = tokens.map((token) => token.startsWith('▁') && COMMON_WORDS.includes(token.slice(1)))
  const weights = (name: string, rows: number, seed: number): Tensor => ({
    name,
    shape: [WIDTH, rows],
    valueAt: (index) => seededRandom(seed, index) - 0.5,
  })
  const square = ['attn_q', 'attn_k', 'attn_v', 'attn_output', 'ffn_gate', 'ffn_up', 'ffn_down']
  const output = weights('output', tokens.length, 1)
  return [
    weights('token_embd', tokens.length, 0),
    // Other tokens get a score of 0, which is never among the best.
    { ...output, valueAt: (index) => (isWord[Math.floor(index / WIDTH)] ? output.valueAt(index) : 0) },
    ...square.map((name, i) => weights(`blk.0.${name}`, WIDTH, i + 2)),
    ...['output_norm', 'blk.0.attn_norm', 'blk.0.ffn_norm'].map((name) => ({ name, shape: [WIDTH], valueAt: () => 1 })),
  ]
}

export function writeTinyModel(file: string): void {
  const tokens = vocabulary()
  const metadata = Object.entries({
    'general.architecture': typed('string', string('llama')),
    'llama.context_length': typed('uint32', uint32(8192)),
    'llama.embedding_length': typed('uint32', uint32(WIDTH)),
    'llama.feed_forward_length': typed('uint32', uint32(WIDTH)),
    'llama.block_count': typed('uint32', uint32(1)),
    'llama.attention.head_count': typed('uint32', uint32(1)),
    'llama.attention.layer_norm_rms_epsilon': typed('float32', float32(1e-5)),
    'tokenizer.ggml.model': typed('string', string('llama')),
    'tokenizer.ggml.tokens': array(
      'string',
      tokens.map(([text]) => string(text)),
    ),
    'tokenizer.ggml.scores': array(
      'float32',
      tokens.map(() => float32(0)),
    ),
    'tokenizer.ggml.token_type': array(
      'int32',
      tokens.map(([, type]) => uint32(type)),
    ),
    'tokenizer.chat_template': typed('string', string(CHAT_TEMPLATE)),
  })
  const tensors = tensorsFor(tokens.map(([text]) => text))
  const head = [Buffer.from('GGUF'), uint32(3), uint64(tensors.length), uint64(metadata.length)]
  for (const [key, value] of metadata) head.push(string(key), value)
  let data = Buffer.alloc(0)
  for (const { name, shape, valueAt } of tensors) {
    // Type 0 is float32.
    head.push(string(`${name}.weight`), uint32(shape.length), ...shape.map(uint64), uint32(0), uint64(data.length))
    const values = Float32Array.from({ length: shape.reduce((a, b) => a * b) }, (_, index) => valueAt(index))
    data = Buffer.concat([data, aligned(bytesOf(values))])
  }
  writeFileSync(file, Buffer.concat([aligned(Buffer.concat(head)), data]))
}

if (import.meta.main) writeTinyModel(process.argv[2] ?? 'tiny.gguf')
