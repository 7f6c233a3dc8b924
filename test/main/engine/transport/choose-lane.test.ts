import { describe, it, expect } from 'vitest'
import { chooseLane, needsProbe } from '../../../../src/main/engine/transport/choose-lane.ts'
import type { TransportSpec, TaskSpec } from '../../../../src/shared/task/task.ts'
import { specOf } from '../../../conformance/lane-driver.ts'

function choose(transport: Partial<TransportSpec> = {}, headers: Record<string, string> = {}, checks: string[] = []) {
  const spec: TaskSpec = {
    ...specOf({ url: 'https://a.example/', request: { method: 'POST', headers, body: 'x' }, transport }),
    checks,
  }
  return chooseLane(spec)
}

describe('chooseLane', () => {
  it.each<[string, Partial<TransportSpec>]>([
    ['default settings', {}],
    ['HTTP/1.1', { protocol: 'http1' }],
    ['no keep-alive', { keepAlive: false }],
    ['redirects', { follow: true }],
    ['TLS options', { insecure: true, cert: 'c', key: 'k', cacert: 'a', sni: 'b.example' }],
  ])('uses the HTTP/1.1 lane for %s', (_, transport) => {
    expect(choose(transport).lane).toBe('http1')
  })

  it.each<[string, Partial<TransportSpec>, RegExp]>([
    ['redirects through a proxy', { follow: true, proxy: 'http://p.example:3128' }, /proxy/],
    ['a proxy', { proxy: 'http://p.example:3128' }, /proxy/],
  ])('uses HTTP/1.1 for %s, and gives the reason', (_, transport, reason) => {
    expect(choose(transport)).toMatchObject({ lane: 'http1', reason: expect.stringMatching(reason) })
  })

  it('uses the HTTP/2 lane for HTTP/2, also with redirects or a proxy', () => {
    expect(choose({ protocol: 'http2' })).toMatchObject({ lane: 'http2', reason: 'HTTP/2 was requested' })
    expect(choose({ protocol: 'http2', follow: true }).lane).toBe('http2')
    expect(choose({ protocol: 'http2', proxy: 'http://p.example:3128' }).lane).toBe('http2')
  })

  it('uses the protocol of the server when the task does not choose one', () => {
    const spec = specOf({ url: 'https://a.example/' })
    expect(chooseLane(spec, { protocol: 'h2' })).toMatchObject({ lane: 'http2', reason: 'the server supports HTTP/2' })
    expect(chooseLane(spec, { protocol: 'http/1.1' })).toMatchObject({
      lane: 'http1',
      reason: 'the server does not support HTTP/2',
    })
    expect(chooseLane(spec, { failure: 'no response in time' })).toMatchObject({
      lane: 'http1',
      reason: expect.stringContaining('no response in time'),
    })
  })

  it.each<[boolean, string, Partial<TransportSpec>]>([
    [true, 'https://a.example/', {}],
    [false, 'http://a.example/', {}],
    [false, 'https://a.example/', { protocol: 'http1' }],
    [false, 'https://a.example/', { protocol: 'http2' }],
    [false, 'https://a.example/', { follow: true }],
    [false, 'https://a.example/', { proxy: 'http://p.example:3128' }],
  ])('needs a handshake to choose the protocol: %s for %s with %j', (open, url, transport) => {
    expect(needsProbe(specOf({ url, transport }))).toBe(open)
  })

  it('uses the HTTP/1.1 lane for compressed responses, also when a check reads the body', () => {
    expect(choose({}, { 'accept-encoding': 'gzip, deflate, br' }, ['body contains "id"']).lane).toBe('http1')
  })
})
