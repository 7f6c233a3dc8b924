import { inEnglish } from '../../../../shared/in-english.ts'
import * as fc from 'fast-check'
import { createHmac, hkdfSync } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { Envelopes } from '../../../../../src/main/backend/redis/envelopes/envelopes.ts'

const ours = new Envelopes('the secret of the cluster', 'default')

/** Returns an envelope with a valid signature over any text. */
function signed(json: string): string {
  const key = Buffer.from(hkdfSync('sha256', 'the secret of the cluster', 'default', 'stampede envelope', 32))
  const mac = createHmac('sha256', key).update(`stop\0default\0stop/a\0${json}`).digest('base64url')
  return `1.${ours.keyId}.${mac}.${json}`
}

describe('Envelopes', () => {
  test('returns the sealed value, including bytes', async () => {
    await fc.assert(
      fc.property(
        fc.dictionary(
          fc.string({ maxLength: 8 }).filter((key) => key !== '__proto__'),
          fc.jsonValue({ maxDepth: 2 }),
          { maxKeys: 5 },
        ),
        (value) => {
          const plain = JSON.parse(JSON.stringify({ value })) as unknown
          fc.pre(!/"(__proto__|constructor|prototype)":/.test(JSON.stringify(plain)))
          expect(inEnglish(ours.open('stop', 'stop/a', ours.seal('stop', 'stop/a', plain)))).toEqual({
            ok: true,
            value: plain,
          })
        },
      ),
      { numRuns: 200 },
    )
    const bytes = { histogram: Uint8Array.of(0, 127, 128, 255) }
    expect(ours.open('sample', 'x', ours.seal('sample', 'x', bytes))).toEqual({ ok: true, value: bytes })
  })

  test('refuses an envelope that was signed with another secret, and gives the reason', () => {
    const theirs = new Envelopes('another', 'default').seal('stop', 'stop/a', {})
    expect(inEnglish(ours.open('stop', 'stop/a', theirs))).toEqual({
      ok: false,
      why: 'it was signed with another secret',
    })
  })

  test('refuses an envelope for another key, purpose or namespace', () => {
    const sealed = ours.seal('stop', 'stop/a', { orderNo: 1 })
    expect(inEnglish(ours.open('stop', 'stop/b', sealed))).toMatchObject({ ok: false })
    expect(inEnglish(ours.open('intent', 'stop/a', sealed))).toMatchObject({ ok: false })
    expect(new Envelopes('the secret of the cluster', 'other').open('stop', 'stop/a', sealed)).toMatchObject({
      ok: false,
    })
  })

  test('refuses another version and names it', () => {
    expect(inEnglish(ours.open('stop', 'a', ours.seal('stop', 'a', {}).replace(/^1\./, '3.')))).toEqual({
      ok: false,
      why: 'it has version 3, this node reads version 2',
    })
  })

  test('refuses keys such as __proto__, even if they are escaped', () => {
    for (const json of [
      '{"__proto__":{"x":1}}',
      '{"a":[{"constructor":1}]}',
      '{"\\u005f_proto__":1}',
      '{"pro\\u0074otype":1}',
    ]) {
      expect(inEnglish(ours.open('stop', 'stop/a', signed(json)))).toMatchObject({
        ok: false,
        why: expect.stringContaining('key'),
      })
    }
    expect(inEnglish(ours.open('stop', 'stop/a', signed('{"word":"constructor"}')))).toEqual({
      ok: true,
      value: { word: 'constructor' },
    })
  })

  test('refuses signed text that is not JSON or is nested too deeply', () => {
    expect(inEnglish(ours.open('stop', 'stop/a', signed('{"half": ')))).toEqual({
      ok: false,
      why: 'it is not valid JSON',
    })
    expect(inEnglish(ours.open('stop', 'stop/a', signed(`${'['.repeat(3000)}${']'.repeat(3000)}`)))).toEqual({
      ok: false,
      why: 'it is nested too deeply',
    })
  })

  test('limits the size when sealing and when opening', () => {
    const big = 'x'.repeat(9000)
    expect(() => ours.seal('stop', 'stop/a', { big })).toThrow(expect.objectContaining({ code: 'bad-input' }))
    expect(inEnglish(ours.open('stop', 'stop/a', signed(JSON.stringify({ big }))))).toMatchObject({
      ok: false,
      why: expect.stringContaining('more than 8192'),
    })
  })

  test('encrypts a value to other bytes each time, and leaves only the labels of a task readable', () => {
    const task = { status: 'running', runId: 'r1', spec: { env: { TOKEN: 'tok-9f8e7d6c' } } }
    const [one, other] = [1, 2].map(() => ours.seal('task', 'a', task))
    const { data, ...labels } = JSON.parse(one.slice(one.indexOf('{')))
    expect(labels).toEqual({ guard: '\uFFFD', status: 'running', runId: 'r1' })
    expect(Buffer.from(data, 'base64').includes('tok-')).toBe(false)
    expect(other).not.toBe(one)
    expect(ours.open('task', 'a', other)).toEqual({ ok: true, value: task })
  })

  test('opens the largest value, although its encrypted form is longer', () => {
    const text = '密'.repeat((64 << 10) - 2)
    expect(ours.open('event', 'a', ours.seal('event', 'a', text)).value === text).toBe(true)
  })

  test('decrypts bytes only in their place, unchanged and with the same secret', () => {
    const sealed = ours.encrypt('piece', 'a', Buffer.from('rows'))
    expect(String(ours.decrypt('piece', 'a', sealed))).toBe('rows')
    expect(ours.decrypt('piece', 'b', sealed)).toBeNull()
    expect(new Envelopes('another', 'default').decrypt('piece', 'a', sealed)).toBeNull()
    for (const length of [0, 5, 20, sealed.length - 1])
      expect(ours.decrypt('piece', 'a', sealed.subarray(0, length))).toBeNull()
  })

  test.each(['intent', 'manifest'] as const)(
    'refuses an envelope (%s) with any changed character, without throwing',
    async (purpose) => {
      const sealed = ours.seal(purpose, 'req', { id: 'i', op: 'drain', nodeId: 'b' })
      await fc.assert(
        fc.property(
          fc.nat(sealed.length - 1),
          fc.string({ minLength: 0, maxLength: 3, unit: 'binary' }),
          (at, insert) => {
            const changed = sealed.slice(0, at) + insert + sealed.slice(at + 1)
            fc.pre(changed !== sealed)
            expect(ours.open(purpose, 'req', changed).ok).toBe(false)
          },
        ),
        { numRuns: 500 },
      )
    },
  )

  test('refuses random text, without throwing', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 300 }), (noise) => {
        expect(ours.open('node', 'nodes/a', noise).ok).toBe(false)
        expect(ours.open('node', 'nodes/a', `1.${ours.keyId}.${'A'.repeat(43)}.${noise}`).ok).toBe(false)
      }),
      { numRuns: 500 },
    )
  })
})
