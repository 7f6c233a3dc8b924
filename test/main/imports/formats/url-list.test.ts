import { expect, test } from 'vitest'
import { isForeignPlan } from '../../../../src/shared/imports/foreign-plan.ts'
import { imported, requestsOf, skippedOf } from '../imported.ts'

test.each([
  'URL\nhttp://shop.test/a\nhttp://shop.test/b?q=green tea\n',
  'Page URL\r\nhttp://shop.test/a\r\nhttp://shop.test/b?q=green%20tea',
  'http://shop.test/a  # home\nhttp://shop.test/b?q=green tea',
  '/a\nGET /b?q=green tea',
  'path\n/a\n/b?q=green tea',
])('a list may have a heading, spaces and paths: %j', async (text) => {
  expect(isForeignPlan(text)).toBe(true)
  const requests = Object.values(requestsOf(await imported(text, { server: 'http://shop.test' })))
  expect(requests.map(({ url }) => url)).toEqual(['http://shop.test/a', 'http://shop.test/b?q=green%20tea'])
})

test('a list of paths asks for its server', async () => {
  expect(skippedOf(await imported('/a?token=1\n/b'))).toEqual({ '/a': 'no-host' })
})

test('a method and a body after a URL do not become a part of it', async () => {
  await expect(imported('http://shop.test/a\nhttp://shop.test/b POST a=1')).rejects.toThrow('Line 2')
})

test.each(['http://shop.test/b?q=green tea', 'GET /orders', '// a\n// b'])('%j is text for a field', (text) => {
  expect(isForeignPlan(text)).toBe(false)
})

test.each([
  'GET http://shop.test/a\n\n###\n\nPOST http://shop.test/b\nContent-Type: application/json\n\n{"id": 1}\n',
  '### Orders\nGET {{host}}/a\n',
  'GET http://shop.test/a HTTP/1.1\nAccept: */*\n',
])('an .http file is no list: %j', async (text) => {
  expect(isForeignPlan(text)).toBe(true)
  expect((await imported(text)).format).toBe('http')
})
