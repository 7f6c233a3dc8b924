import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseCurl } from '../../../../src/main/imports/curl/curl.ts'
import { quotePosix as quote } from '../../../../src/shared/shell-command.ts'
import { isForCurl, toCurl } from '../../../../src/shared/task/commands/to-curl.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const load = { rate: 1, duration: '1s' }

describe('curl command of a task', () => {
  it('is short for a simple task', () => {
    expect(toCurl(requireTaskSpec({ load, request: { url: 'https://a.example/x' } }))).toBe('curl https://a.example/x')
  })

  it('fills in vars, and keeps other variables readable', () => {
    const request = { url: 'https://a.example/{{vars.v}}/{{seq}}' }
    expect(toCurl(requireTaskSpec({ load, request, vars: { v: 'v2' } }))).toContain('https://a.example/v2/{{seq}}')
  })

  it('keeps the hosts that are reached without the proxy, also when it is imported again', () => {
    const transport = { proxy: 'http://p:3128', noProxy: ['a.example', '10.0.0.0/8'] }
    const command = toCurl(requireTaskSpec({ load, request: { url: 'https://a.example/x' }, transport }))
    expect(command).toContain('--noproxy a.example,10.0.0.0/8')
    expect(parseCurl(command).spec.transport).toMatchObject(transport)
  })

  it('contains a flag for each setting that differs from the defaults of curl', () => {
    const spec = requireTaskSpec({
      load,
      request: { url: 'https://a.example/x?y=1&z', method: 'PUT', headers: { a: 'b c' }, body: "it's" },
      transport: { insecure: true, follow: true, protocol: 'http2', timeout: 2.5, proxy: 'http://p:3128' },
    })
    expect(toCurl(spec).split(' \\\n  ')).toEqual([
      "curl -X PUT 'https://a.example/x?y=1&z'",
      "-H 'a: b c'",
      '-H Content-Type:',
      "--data-raw 'it'\\''s'",
      '--http2',
      '-k',
      "-L -b ''",
      '-m 2.5',
      '-x http://p:3128',
    ])
  })

  it('writes forms with the flags of curl', () => {
    expect(
      toCurl(
        requireTaskSpec({
          load,
          request: { url: 'http://a.example/', method: 'POST', form: { user: 'ada l', tag: ['a', 'b&c'] } },
        }),
      ),
    ).toBe("curl http://a.example/ \\\n  --data-raw 'user=ada%20l&tag=a&tag=b%26c'")
    expect(
      toCurl(
        requireTaskSpec({
          load,
          request: { url: 'http://a.example/', method: 'POST', multipart: [{ name: 'title', value: '@x' }] },
        }),
      ),
    ).toBe('curl http://a.example/ \\\n  --form-string title=@x')
  })

  it('contains authorization and connection rules', () => {
    const command = (auth: object, transport: object = {}): string =>
      toCurl(requireTaskSpec({ load, request: { url: 'http://a.example/x' }, auth, transport }))
    expect(command({ type: 'basic', username: 'me', password: 'a b' })).toBe(
      "curl http://a.example/x \\\n  -u 'me:a b'",
    )
    expect(command({ type: 'bearer', token: 't' })).toBe("curl http://a.example/x \\\n  -H 'Authorization: Bearer t'")
    expect(command({ type: 'api-key', name: 'X-Key', value: 'k' })).toBe("curl http://a.example/x \\\n  -H 'X-Key: k'")
    expect(
      command(
        { type: 'api-key', name: 'key', in: 'query', value: 'k&' },
        { resolve: ['a.example:80:10.0.0.1'], connectTo: ['::stage:8080'] },
      ),
    ).toBe("curl 'http://a.example/x?key=k%26' \\\n  --resolve a.example:80:10.0.0.1 \\\n  --connect-to ::stage:8080")
    expect(
      isForCurl(
        requireTaskSpec({
          load,
          request: { url: 'http://a.example/' },
          auth: { type: 'oauth2', tokenUrl: 'http://a.example/t', clientId: 'c', clientSecret: 's' },
        }),
      ),
    ).toBe(false)
  })

  it('is not offered for tasks that curl cannot send', () => {
    expect(isForCurl(requireTaskSpec({ load, request: { url: 'http://a.example/' } }))).toBe(true)
    expect(isForCurl(requireTaskSpec({ load, request: { url: 'ws://a.example/', send: 'x' } }))).toBe(false)
    expect(isForCurl(requireTaskSpec({ load, steps: [{ name: 'one', request: { url: 'http://a.example/' } }] }))).toBe(
      false,
    )
  })

  it('quotes everything that a shell would interpret', () => {
    for (const text of ['', ' ', '$x', '`x`', '!x', '~', '*', "'", '"', '\\', 'a;b', '日'])
      expect(quote(text).startsWith("'")).toBe(true)
    expect(quote('http://a.example:80/x-y_z.%20,@+=')).toBe('http://a.example:80/x-y_z.%20,@+=')
  })

  it('is imported as the same task', async () => {
    const request = fc.record(
      {
        url: fc.webUrl({ withQueryParameters: true }),
        method: fc.constantFrom('GET', 'POST', 'PUT', 'DELETE', 'HEAD'),
        headers: fc.dictionary(
          fc.stringMatching(/^x-[a-z]{1,6}$/),
          fc.oneof(
            fc.stringMatching(/^[!-~]([ -~]{0,20}[!-~])?$/).filter((text) => !text.includes('{{')),
            fc.constant(''),
            fc.constant('日本'),
          ),
        ),
        body: fc.string({ unit: 'grapheme' }).filter((text) => !text.includes('{{')),
      },
      { requiredKeys: ['url', 'method', 'headers'] },
    )
    const transport = fc.record({
      insecure: fc.boolean(),
      follow: fc.boolean(),
      timeout: fc.constantFrom('10s', '1.5s', '500ms'),
      protocol: fc.constantFrom('auto', 'http1', 'http2'),
    })
    const HTTP = { insecure: false, follow: false, timeout: '10s', protocol: 'auto' }
    await fc.assert(
      fc.property(request, transport, (one, two) => {
        const spec = requireTaskSpec({ load, request: one, transport: two })
        const back = parseCurl(toCurl(spec)).spec
        expect(back.request).toEqual({ ...spec.request, url: new URL(spec.request.url).href })
        expect(back.transport).toEqual(spec.transport)
      }),
      { numRuns: 300, examples: [[{ url: 'http://a.aa', method: 'GET', headers: { 'x-a': `'0"",` } }, HTTP]] },
    )
  })
})
