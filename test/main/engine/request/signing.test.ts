import { createHash, createHmac } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { compileRequest } from '../../../../src/main/engine/request/compile-request.ts'
import { constantText } from '../../../../src/main/engine/request/variables.ts'
import { splitRequest, type RequestParts } from '../../../../src/main/engine/transport/common/compiled-request.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

function task(request: object): object {
  return {
    load: { connections: 1, requests: 1 },
    env: { KEY: 'Jefe' },
    vars: { odd: 'ä"\r\n&\\' },
    request: { method: 'POST', url: 'http://localhost/', ...request },
  }
}

/** The request of the same iteration, as HTTP/1.1 and HTTP/2 build it. */
function sent(request: object): RequestParts[] {
  const source = compileRequest(requireTaskSpec(task(request))).source!
  return [splitRequest(source.textFor(1)), source.requestFor(1)]
}

describe('signed requests', () => {
  // From RFC 1321, FIPS 180, RFC 2202 and RFC 4231.
  it.each([
    ['md5 "a" \'bc\'', '900150983cd24fb0d6963f7d28e17f72'],
    ['md5-upper "abc"', '900150983CD24FB0D6963F7D28E17F72'],
    ['sha1 "abc"', 'a9993e364706816aba3e25717850c26c9cd0d89d'],
    ['sha256-base64 "abc"', 'ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0='],
    ['sha256-base64url "abc"', 'ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0'],
    ['sha512 "abc"', expect.stringMatching(/^ddaf35a193617aba\w{112}$/)],
    ['hmac-md5 env.KEY "what do ya want for nothing?"', '750c783e6ab0b503eaa86e310a5db738'],
    [
      'hmac-sha256 env.KEY "what do ya want for nothing?"',
      '5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843',
    ],
  ])('computes {{%s}}', (variable, digest) => {
    expect(constantText(`{{${variable}}}`, { env: { KEY: 'Jefe' } })).toEqual(digest)
  })

  it.each([
    {},
    { body: '{"a":"{{vars.odd}}","b":"{{uuid}}"}' },
    { bodyBase64: '/wCA' },
    { bodyBase64: Buffer.alloc(300_000, 200).toString('base64') },
    { form: { a: '{{vars.odd}}{{uuid}}' } },
    { multipart: [{ name: 'a', base64: '/wCA', filename: '{{uuid}}' }] },
  ])('signs body and path as they are sent (%#)', (content) => {
    const url = 'http://localhost/{{vars.odd}}/{{uuid}}?sum={{md5 body}}'
    for (const { path, headers, body } of sent({
      ...content,
      url,
      headers: { sign: '{{hmac-sha1 env.KEY path body}}' },
    })) {
      expect(path.split('=')[1]).toBe(
        createHash('md5')
          .update(body ?? '')
          .digest('hex'),
      )
      expect(headers).toContainEqual([
        'sign',
        createHmac('sha1', 'Jefe')
          .update(path)
          .update(body ?? '')
          .digest('hex'),
      ])
    }
  })

  it('sends the nonce that it signs, and a new one in each request', () => {
    const bodies = sent({ body: '{{md5 (string 9) uuid (now)}} {{string 9}}{{uuid}}{{now}}' }).map(({ body }) =>
      String(body).split(' '),
    )
    for (const [sum, text] of bodies) expect(sum).toBe(createHash('md5').update(text!).digest('hex'))
    expect(bodies[0]).not.toEqual(bodies[1])
  })

  it.each([
    [{ body: '{{md5 (sha1 body)}}' }, 'The body can only be signed'],
    [{ url: 'http://localhost/?s={{md5 path}}' }, 'The path can only be signed'],
    [{ body: '{{hmac-sha256 "secret" seq}}' }, 'needs the name of its key'],
    [{ body: '{{hmac-sha256 env.KEY}}' }, 'needs the values'],
    [{ body: '{{md5 (now s}}' }, 'parentheses'],
    [{ body: '{{md5 vars.other}}' }, 'other'],
  ])('refuses %j', (request, message) => {
    expect(parseTaskSpec(task(request))).toMatchObject({ problems: [{ message: expect.stringContaining(message) }] })
  })
})

it('replaces variables in the name of an uploaded file, which they cannot end', () => {
  for (const { body } of sent({ multipart: [{ name: 'a', base64: 'YQ==', filename: '{{seq}}-{{vars.odd}}.txt' }] }))
    expect(String(body)).toContain('; filename="1-ä%22%0D%0A&%5C.txt"\r\n')
})
