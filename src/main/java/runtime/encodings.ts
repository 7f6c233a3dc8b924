// Charsets, Base64, hex, URL encoding and digests. The default charset is UTF-8, as in Java since 18.
import { createHmac, hash } from 'node:crypto'
import { javaClass, objectType, stateOf, valueType } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { Instance, toBuffer, toBytes, unsupportedFor } from './values.ts'

const CHARSETS: Record<string, string> = {
  UTF8: 'UTF-8',
  ISO88591: 'ISO-8859-1',
  USASCII: 'US-ASCII',
  ASCII: 'US-ASCII',
}

function charsetName(charset: unknown = 'UTF-8'): string {
  if (typeof charset !== 'string') return stateOf<string>(charset, 'Charset') ?? unsupportedFor('Charset', charset)
  return CHARSETS[charset.toUpperCase().replaceAll('-', '')] ?? unsupported(`the charset ${charset}`)
}

function encoded(text: string, charset?: unknown): Buffer {
  const name = charsetName(charset)
  if (name === 'UTF-8') return Buffer.from(text.isWellFormed() ? text : text.replace(/\p{Cs}/gu, '?'))
  return Buffer.from(text.replace(name === 'US-ASCII' ? /[^\0-\x7f]/gu : /[^\0-\xff]/gu, '?'), 'latin1')
}

export function decodeBytes(bytes: Int8Array, charset?: unknown): string {
  const name = charsetName(charset)
  const text = toBuffer(bytes).toString(name === 'UTF-8' ? 'utf8' : 'latin1')
  return name === 'US-ASCII' ? text.replace(/[\x80-\xff]/g, '\ufffd') : text
}

/** Many methods take a text or bytes. */
const dataOf = (value: unknown): Buffer =>
  typeof value === 'string'
    ? encoded(value)
    : value instanceof Int8Array
      ? toBuffer(value)
      : unsupportedFor('bytes', value)
const bytesOf = (text: string, charset?: unknown): Int8Array => toBytes(encoded(text, charset))
const hex = (bytes: Int8Array): string => toBuffer(bytes).toString('hex')
const base64 = (bytes: Int8Array): string => toBuffer(bytes).toString('base64')
const base64Url = (bytes: Int8Array): string => toBuffer(bytes).toString('base64url')
const fromBase64 = (text: string): Int8Array => toBytes(Buffer.from(text, 'base64'))
const fromHex = (text: string): Int8Array =>
  /^(?:[\da-f]{2})*$/i.test(text) ? toBytes(Buffer.from(text, 'hex')) : unsupported('invalid hex')

function isBase64(text: string, url: boolean): boolean {
  return (
    (url ? /^[\w-]*={0,2}$/ : /^[a-zA-Z\d+/]*={0,2}$/).test(text) &&
    (text.endsWith('=') ? text.length % 4 === 0 : text.length % 4 !== 1)
  )
}

objectType<string>('Charset').java({ 'name|toString|displayName(): String': (name) => name })
javaClass('java.nio.charset.Charset', {
  'forName(String): Charset': charsetName,
  'defaultCharset(): Charset': charsetName,
})
javaClass(
  'java.nio.charset.StandardCharsets',
  {},
  Object.fromEntries(Object.values(CHARSETS).map((name) => [name.replaceAll('-', '_'), new Instance('Charset', name)])),
)

interface Encoder {
  url: boolean
  padded: boolean
}

function encodeWith({ url, padded }: Encoder, bytes: Int8Array): string {
  const text = url ? base64Url(bytes) : base64(bytes).replace(/=+$/, '')
  return padded ? text.padEnd(Math.ceil(text.length / 4) * 4, '=') : text
}

javaClass(['java.util.Base64.Encoder', 'java.util.Base64.Decoder'])
javaClass('java.util.Base64', {
  'getEncoder(): Encoder': () => ({ url: false, padded: true }),
  'getUrlEncoder(): Encoder': () => ({ url: true, padded: true }),
  'getDecoder(): Decoder': () => ({ url: false }),
  'getUrlDecoder(): Decoder': () => ({ url: true }),
})
objectType<Encoder>('Encoder').java({
  'encodeToString(byte[]): String': encodeWith,
  'encode(byte[]): byte[]': (encoder, bytes) => bytesOf(encodeWith(encoder, bytes)),
  'withoutPadding(): Encoder': ({ url }) => ({ url, padded: false }),
})
objectType<{ url: boolean }>('Decoder').java({
  'decode(Object): byte[]': ({ url }, data) => {
    const text = dataOf(data).toString()
    return isBase64(text, url) ? fromBase64(text) : raise('IllegalArgumentException', 'Illegal base64 character')
  },
})
javaClass('org.apache.commons.codec.binary.Base64', {
  'encodeBase64(byte[]): byte[]': (bytes) => bytesOf(base64(bytes)),
  'encodeBase64String(byte[]): String': base64,
  'encodeBase64URLSafeString(byte[]): String': base64Url,
  'decodeBase64(Object): byte[]': (data) =>
    fromBase64(
      dataOf(data)
        .toString()
        .replace(/=.*|[^\w+/-]/gs, ''),
    ),
})
javaClass('org.apache.commons.codec.binary.Hex', {
  'encodeHexString(byte[]): String': hex,
  'decodeHex(String): byte[]': fromHex,
})

objectType<string>('Writable').java({ 'toString(): String': (text) => text })
valueType<Int8Array>('byte[]').groovy({
  'encodeBase64(): Writable': base64,
  'encodeBase64Url(): Writable': base64Url,
  'encodeHex(): Writable': hex,
})
const strings = valueType<string>('String')
strings.java({ 'getBytes(Object=): byte[]': bytesOf })
strings.groovy({
  'decodeBase64(): byte[]': (text) =>
    isBase64(text.replace(/[ \t\r\n]/g, ''), false) ? fromBase64(text) : unsupported('invalid Base64'),
  'decodeBase64Url(): byte[]': (text) => (isBase64(text, true) ? fromBase64(text) : unsupported('invalid Base64')),
  'decodeHex(): byte[]': fromHex,
  'md5(): String': (text) => hash('md5', encoded(text)),
  'sha256(): String': (text) => hash('sha256', encoded(text)),
})

javaClass('java.net.URLEncoder', {
  'encode(String, Object=): String': (text, charset) =>
    text
      .replace(/[^\w.* -]+/g, (run) => encoded(run, charset).toString('hex').toUpperCase().replace(/../g, '%$&'))
      .replaceAll(' ', '+'),
})
javaClass('java.net.URLDecoder', {
  'decode(String, Object=): String': (text, charset) => {
    if (/%(?![\da-f]{2})/i.test(text))
      raise('IllegalArgumentException', 'URLDecoder: Illegal hex characters in escape (%) pattern')
    return text
      .replaceAll('+', ' ')
      .replace(/(?:%..)+/g, (run) => decodeBytes(fromHex(run.replaceAll('%', '')), charset))
  },
})

interface Digest {
  algorithm: string
  parts: Buffer[]
  key?: Buffer
}

function newDigest(name: string): Digest {
  if (!/^(?:MD5|SHA-?(?:1|224|256|384|512))$/i.test(name)) unsupported(`the algorithm ${name}`)
  return { algorithm: name.replace('-', ''), parts: [] }
}

const update = ({ parts }: Digest, bytes: Int8Array | undefined): unknown =>
  bytes && parts.push(Buffer.from(toBuffer(bytes)))

function drained(digest: Digest, last: Int8Array | undefined): Buffer {
  update(digest, last)
  return Buffer.concat(digest.parts.splice(0))
}

javaClass('java.security.MessageDigest', { 'getInstance(String): MessageDigest': newDigest })
objectType<Digest>('MessageDigest').java({
  'update(byte[]): void': update,
  'reset(): void': (digest) => (digest.parts = []),
  'digest(byte[]=): byte[]': (digest, last) => toBytes(hash(digest.algorithm, drained(digest, last), 'buffer')),
})
objectType<Buffer>('SecretKeySpec')
javaClass('javax.crypto.spec.SecretKeySpec', {
  'new(byte[], String): SecretKeySpec': (key) =>
    key.length > 0 ? Buffer.from(toBuffer(key)) : raise('IllegalArgumentException', 'Empty key'),
})
javaClass('javax.crypto.Mac', {
  'getInstance(String): Mac': (name) =>
    newDigest(/^Hmac(\w+)$/i.exec(name)?.[1] ?? unsupported(`the algorithm ${name}`)),
})
objectType<Digest>('Mac').java({
  'init(SecretKeySpec): void': (mac, key: Buffer) => Object.assign(mac, { key, parts: [] }),
  'update(byte[]): void': update,
  'doFinal(byte[]=): byte[]': (mac, last) =>
    toBytes(
      createHmac(mac.algorithm, mac.key ?? raise('IllegalStateException', 'MAC not initialized'))
        .update(drained(mac, last))
        .digest(),
    ),
})

const digests: Record<string, (data?: unknown) => unknown> = {}
for (const name of ['md5', 'sha1', 'sha256', 'sha384', 'sha512']) {
  digests[`${name}(Object): byte[]`] = (data) => toBytes(hash(name, dataOf(data), 'buffer'))
  digests[`${name}Hex(Object): String`] = (data) => hash(name, dataOf(data))
}
javaClass('org.apache.commons.codec.digest.DigestUtils', digests)
