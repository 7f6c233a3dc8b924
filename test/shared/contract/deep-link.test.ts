import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseDeepLink } from '../../../src/shared/contract/deep-link.ts'
import { parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

describe('parseDeepLink', () => {
  test('returns a task', () => {
    expect(
      parseDeepLink(
        'stampede://task?url=https%3A%2F%2Fshop.test%2Forders&method=post&rate=250&duration=1m&name=orders',
      ),
    ).toEqual({
      to: 'task',
      spec: {
        name: 'orders',
        request: { url: 'https://shop.test/orders', method: 'POST' },
        load: { rate: 250, duration: '1m' },
      },
    })
    expect(parseDeepLink('stampede://task?url=localhost:8080/x')).toEqual({
      to: 'task',
      spec: { request: { url: 'http://localhost:8080/x' }, load: { rate: 100, duration: '30s' } },
    })
  })

  test.each(['Perf', 'a.b', 'a_b', 'a'.repeat(33)])('refuses the namespace %s, as the settings do', (namespace) => {
    expect(parseDeepLink(`stampede://join?address=redis://10.0.0.5:6379&namespace=${namespace}`)).toBeNull()
  })

  test('returns the address and namespace of a cluster', () => {
    expect(parseDeepLink('stampede://join?address=redis://10.0.0.5:6379&namespace=perf')).toEqual({
      to: 'join',
      address: 'redis://10.0.0.5:6379',
      namespace: 'perf',
    })
  })

  test.each([
    'stampede://join?address=redis://user:secret@10.0.0.5:6379',
    'stampede://join?address=redis://10.0.0.5:6379/0?password=x',
    'stampede://join?address=http://10.0.0.5',
    'stampede://join',
    'stampede://task?url=https://ada:secret@shop.test/',
    'stampede://task?url=javascript:alert(1)',
    'stampede://task?url=https://shop.test/&rate=-1',
    'stampede://task?url=https://shop.test/&rate=1e99',
    'stampede://task?url=https://shop.test/&duration=%0d%0a',
    'stampede://start?task=t1',
    'stampede://task',
    'https://shop.test/',
    '',
  ])('refuses %s', (text) => {
    expect(parseDeepLink(text)).toBeNull()
  })

  test('never throws, and its tasks can be validated', async () => {
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          fc.webUrl({ withQueryParameters: true }).map((url) => `stampede://task?url=${encodeURIComponent(url)}`),
          fc.string().map((query) => `stampede://task?${query}`),
        ),
        (text) => {
          const link = parseDeepLink(text)
          if (link?.to === 'task') expect(() => parseTaskSpec(link.spec)).not.toThrow()
        },
      ),
    )
  })
})
