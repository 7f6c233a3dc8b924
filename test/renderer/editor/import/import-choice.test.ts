import { expect, test } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import {
  AS_WRITTEN,
  ELSEWHERE,
  NO_ENVIRONMENT,
  inputOf,
} from '../../../../src/renderer/src/editor/import/use-import.ts'
import type { ImportInput } from '../../../../src/shared/contract/contract.ts'

const shop = JSON.stringify({
  openapi: '3.0.0',
  info: { title: 'Shop' },
  servers: [{ url: 'https://shop.test' }, { url: 'https://staging.shop.test' }],
  paths: { '/orders': { get: {}, post: {} }, '/items/{id}': { get: {} } },
})
const har = JSON.stringify({
  log: {
    entries: ['http://a.test/', 'http://a.test/app.css', 'http://b.test/', 'http://a.test/'].map((url) => ({
      request: { method: 'GET', url, headers: [] },
    })),
  },
})

const urlsOf = async (input: ImportInput): Promise<string[]> => {
  const { spec } = await importText(input)
  return (spec.steps?.map(({ request }) => request) ?? [spec.request]).map(({ url }) => url)
}

test('imports the selected requests of a document, for the selected server', async () => {
  const imported = { ...(await importText({ format: 'auto', text: shop })), text: shop }
  expect(imported).toMatchObject({
    requests: ['GET /orders', 'POST /orders', 'GET /items/{id}'],
    chosen: ['GET /orders', 'POST /orders', 'GET /items/{id}'],
    servers: ['https://shop.test', 'https://staging.shop.test'],
  })
  const chosen = new Set(['POST /orders', 'GET /items/{id}'])
  expect(await urlsOf(inputOf(imported, { chosen, server: AS_WRITTEN, address: 'ignored' }))).toEqual([
    'https://shop.test/orders',
    'https://shop.test/items/{{vars.items_id}}',
  ])
  expect(await urlsOf(inputOf(imported, { chosen, server: 'https://staging.shop.test', address: '' }))).toEqual([
    'https://staging.shop.test/orders',
    'https://staging.shop.test/items/{{vars.items_id}}',
  ])
  expect(
    await urlsOf(
      inputOf(imported, { chosen: new Set(['GET /orders']), server: ELSEWHERE, address: ' http://127.0.0.1:8080 ' }),
    ),
  ).toEqual(['http://127.0.0.1:8080/orders'])
})

test('lists each request of a recording once, with the host where several share a path, and marks the imported ones', async () => {
  const imported = { ...(await importText({ format: 'auto', text: har })), text: har }
  expect(imported).toMatchObject({
    requests: ['GET http://a.test/', 'GET /app.css', 'GET http://b.test/'],
    chosen: ['GET http://a.test/'],
  })
  expect(
    await urlsOf(inputOf(imported, { chosen: new Set(['GET http://b.test/']), server: AS_WRITTEN, address: '' })),
  ).toEqual(['http://b.test/'])
  expect(
    await urlsOf(inputOf(imported, { chosen: new Set(['GET /app.css']), server: AS_WRITTEN, address: '' })),
  ).toEqual(['http://a.test/app.css'])
})

test('imports a file again with the settings of one of its environments', async () => {
  const text = JSON.stringify({
    config: { target: 'http://a.test', environments: { staging: { target: 'http://staging.test' } } },
    scenarios: [{ flow: [{ get: '/orders' }, { get: 'http://other.test/' }] }],
  })
  const imported = { ...(await importText({ format: 'auto', text })), text }
  expect(imported.namedEnvironments).toEqual(['staging'])
  const choice = { server: AS_WRITTEN, address: '', environment: 'staging' }
  // The chosen names come from the previous environment, so they must not be passed on as a selection.
  const back = { ...choice, chosen: new Set(['GET /a']), environment: NO_ENVIRONMENT }
  expect(inputOf({ text, requests: ['GET /a'] }, back)).toEqual({ format: 'auto', text })
  const all = new Set(imported.requests)
  expect(await urlsOf(inputOf(imported, { ...choice, chosen: all }))).toEqual([
    'http://staging.test/orders',
    'http://other.test/',
  ])
})
