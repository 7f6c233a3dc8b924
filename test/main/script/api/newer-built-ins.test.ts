import { runInThisContext } from 'node:vm'
import { expect, test } from 'vitest'
import { addNewerBuiltIns } from '../../../../src/main/script/api/newer-built-ins.ts'

addNewerBuiltIns()

test.each([
  ["Uint8Array.fromHex('fbFF').toBase64({ alphabet: 'base64url' })", '-_8='],
  ["Uint8Array.fromHex('fbff').toBase64({ omitPadding: true })", '+/8'],
  ["Uint8Array.fromBase64('QU I').toHex()", '4142'],
  ["Uint8Array.fromBase64('QUJDQQ', { lastChunkHandling: 'stop-before-partial' }).toHex()", '414243'],
  ["new Uint8Array(4).setFromBase64('QU JDQUJD')", { read: 5, written: 3 }],
  ["new Uint8Array(1).setFromHex('4142')", { read: 2, written: 1 }],
])('%s is %j', (code, value) => {
  expect(runInThisContext(code)).toEqual(value)
})

test.each([
  "Hex('4')",
  "Hex('4x')",
  "Base64('Q')",
  "Base64('QQ=')",
  "Base64('-_8=')",
  "Base64('QR==', { lastChunkHandling: 'strict' })",
])('Uint8Array.from%s throws', (call) => {
  expect(() => runInThisContext(`Uint8Array.from${call}`)).toThrow(SyntaxError)
})
