import { expect, it } from 'vitest'
import { mayLoadFor, mayReachFor } from '../../../../src/main/engine/request/destination.ts'
import { defaultTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const reaches = (url: string, host: string, allowed: string[] = []): Promise<boolean> =>
  Promise.resolve(mayReachFor(defaultTaskSpec(url), allowed)(host, async () => ['203.0.113.7']))

it.each([
  ['http://example.com/', 'www.example.com', true],
  ['http://www.example.com/', 'example.com', true],
  ['http://example.com/', 'login.example.com', true],
  ['http://example.com/', 'example.org', false],
  ['http://example.com/', 'notexample.com', false],
  ['http://shop.example.com/', 'example.com', false],
  ['http://example.com/', '10.0.0.1', true],
])('a redirect from %s to %s is allowed: %s', async (url, host, permitted) => {
  expect(await reaches(url, host)).toBe(permitted)
})

it('a redirect to one of the allowed hosts of this machine is allowed', async () => {
  expect(await reaches('http://example.com/', 'example.org', ['example.org'])).toBe(true)
})

it.each([
  ['example.com', [], true],
  ['www.example.com', [], false],
  ['cdn.example.com', [], false],
  ['cdn.example.com', ['*.example.com'], true],
  ['cdn.example', ['cdn.example'], true],
  ['10.0.0.1', [], true],
])('a file of a page on example.com may be loaded from %s if %j are allowed: %s', async (host, allowed, permitted) => {
  const mayLoad = mayLoadFor(defaultTaskSpec('http://example.com/'), allowed)
  expect(await mayLoad(host, async () => ['203.0.113.7'])).toBe(permitted)
})
