import { describe, it, expect } from 'vitest'
import { redirectedRequest, isRedirect } from '../../../../../src/main/engine/iteration/targets/redirects.ts'
import { compileRequest } from '../../../../../src/main/engine/request/compile-request.ts'
import { specOf } from '../../../../conformance/lane-driver.ts'

const HEADERS = { Authorization: 'Bearer x', Cookie: 'a=b', 'Content-Type': 'text/plain', 'X-Own': '1' }

function hop(status: number, location: string, method = 'POST') {
  const body = method === 'POST' ? { body: 'text' } : {}
  return redirectedRequest(
    compileRequest(specOf({ url: 'http://a.example/dir/page?x', request: { method, headers: HEADERS, ...body } })),
    status,
    location,
  )
}

function names(request: ReturnType<typeof hop>): string[] {
  return request.headers.map(([name]) => name)
}

describe('redirects', () => {
  it('have one of five status codes', () => {
    expect([300, 301, 302, 303, 304, 305, 307, 308, 200].filter(isRedirect)).toEqual([301, 302, 303, 307, 308])
  })

  it.each([
    ['/top', '/top'],
    ['next', '/dir/next'],
    ['?y', '/dir/page?y'],
    ['http://a.example:80/z#part', '/z'],
    ['//a.example/w', '/w'],
    [Buffer.from('/täglich?ü').toString('latin1'), '/t%C3%A4glich?%C3%BC'],
    [Buffer.from('/täglich', 'latin1').toString('latin1'), '/t%E4glich'],
    ['/t%C3%A4glich', '/t%C3%A4glich'],
  ])('with Location %s lead to path %s', (location, path) => {
    expect(hop(302, location)).toMatchObject({ host: 'a.example', port: 80, path })
  })

  it('to a host name with non-ASCII letters use its encoded form', () => {
    expect(hop(302, Buffer.from('http://bücher.example/').toString('latin1'))).toMatchObject({
      host: 'xn--bcher-kva.example',
      path: '/',
    })
  })

  it.each([301, 302, 303])('with status %i turn POST into GET without a body', (status) => {
    const next = hop(status, '/')
    expect(next).toMatchObject({ method: 'GET', body: null })
    expect(names(next)).not.toContain('Content-Type')
    expect(names(next)).not.toContain('Content-Length')
    expect(next.wire.toString()).toMatch(/^GET \/ HTTP\/1\.1\r\n/)
  })

  it.each([307, 308])('with status %i keep the method and the body', (status) => {
    expect(hop(status, '/')).toMatchObject({ method: 'POST', body: Buffer.from('text') })
  })

  it('with status 303 keep HEAD', () => {
    expect(hop(303, '/', 'HEAD').method).toBe('HEAD')
  })

  it.each(['http://b.example/', 'http://a.example:81/', 'https://a.example/'])(
    'to another origin (%s) send no credentials',
    (location) => {
      const next = hop(307, location)
      expect(names(next)).not.toContain('Authorization')
      expect(names(next)).not.toContain('Cookie')
      expect(names(next)).toContain('X-Own')
      expect(next.headers.filter(([name]) => name === 'Host')).toEqual([['Host', new URL(location).host]])
    },
  )

  it('within the same origin keep the credentials', () => {
    expect(names(hop(307, '/'))).toEqual(expect.arrayContaining(['Authorization', 'Cookie']))
  })

  it('to TLS use the TLS settings of the task, but no client certificate for another host', () => {
    const spec = specOf({ url: 'https://a.example/', transport: { insecure: true, cacert: 'CA', cert: 'C', key: 'K' } })
    expect(redirectedRequest(compileRequest(spec), 302, 'https://b.example/').tls).toEqual({
      rejectUnauthorized: false,
      ca: 'CA',
      servername: 'b.example',
      cert: undefined,
      key: undefined,
    })
    const plain = specOf({ url: 'http://a.example/', transport: { insecure: true, cacert: 'CA' } })
    expect(redirectedRequest(compileRequest(plain), 302, 'https://a.example/').tls).toMatchObject({
      rejectUnauthorized: false,
      ca: 'CA',
    })
  })

  it.each(['ftp://a.example/', 'javascript:alert(1)', 'http://[', 'http://a b/'])(
    'to %s are protocol errors',
    (location) => {
      expect(() => hop(302, location)).toThrow(expect.objectContaining({ kind: 'protocol' }))
    },
  )
})
