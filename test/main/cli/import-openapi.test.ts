import { once } from 'node:events'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { temporaryFolder } from '../../support/folder.ts'
import { runCommand } from '../../support/command.ts'

const folder = temporaryFolder()

/** A document in four files, with references up and down the folders and within a file. */
const FILES: Record<string, string> = {
  'api/openapi.yaml': 'openapi: 3.0.3\nservers: [{ url: /v2 }]\npaths:\n  /orders: { $ref: paths/orders.yaml }',
  'api/paths/orders.yaml': `
post:
  parameters: [{ $ref: '../common.json#/shop' }]
  requestBody: { content: { application/json: { schema: { $ref: '../schemas/order.yaml#/Order' } } } }`,
  'api/common.json': '{ "shop": { "name": "shop", "in": "query", "example": 7 } }',
  'api/schemas/order.yaml': `
Order: { properties: { item: { $ref: '#/Item' }, next: { $ref: 'order.yaml#/Order' } } }
Item: { example: book }`,
  'api/swagger.yaml': "swagger: '2.0'\nhost: api.test\npaths:\n  /orders: { $ref: paths/old.yaml }",
  'api/paths/old.yaml':
    "post: { parameters: [{ $ref: '#/order' }] }\norder: { in: body, name: order, schema: { $ref: '../schemas/order.yaml#/Order' } }",
  'page.html': '<!DOCTYPE html><title>Swagger UI</title>',
}

const received: string[] = []
const server = createServer((request, response) => {
  received.push(`${request.method} ${request.url}`)
  const content = request.method === 'POST' ? '' : FILES[request.url!.slice(1)]
  response.writeHead(content === undefined ? 404 : 200).end(content)
})
let origin: string

function write(path: string, content: string): void {
  mkdirSync(dirname(join(folder.path, path)), { recursive: true })
  writeFileSync(join(folder.path, path), content)
}

beforeAll(async () => {
  for (const [path, content] of Object.entries(FILES)) write(path, content)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterAll(() => {
  server.close()
  folder.remove()
})

const stampede = (words: string[], cwd = '.') =>
  runCommand(words, { dataDir: join(folder.path, 'data'), cwd: join(folder.path, cwd) })

test.each([
  ['api/openapi.yaml', 'http://127.0.0.1:8080/v2/orders?shop=7'],
  ['api/swagger.yaml', expect.stringMatching(/api\.test\/orders$/)],
])('%s is imported together with the files that it refers to', async (path, url) => {
  const { stdout } = await stampede(['import', path])
  expect(parse(stdout).request).toMatchObject({ method: 'POST', url, body: '{"item":"book"}' })
})

test('a document is downloaded with its other files, and its server is the one that it came from', async () => {
  const { stdout, stderr } = await stampede(['import', `${origin}/api/openapi.yaml`])
  expect(parse(stdout).request).toMatchObject({ url: `${origin}/v2/orders?shop=7`, body: '{"item":"book"}' })
  expect(stderr).not.toContain('Left out')
})

test('a download that fails is explained, without the password of its URL', async () => {
  const cases = [
    [`${origin}/page.html`, /is a web page.*openapi\.json/],
    [`${origin}/gone.json`, /the server responds with 404/],
    [origin.replace('//', '//ada:hunter2@'), /contains a login/],
  ] as const
  for (const [url, message] of cases) {
    const { code, stderr } = await stampede(['import', url])
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringMatching(message) })
    expect(stderr).not.toContain('hunter2')
  }
})

test('a missing document is not taken for one behind a login, whatever its name', async () => {
  const { code, stderr } = await stampede(['import', `${origin}/certificates.json`, '--insecure'])
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringMatching(/Cannot download .* responds with 404/) })
})

test('a downloaded file cannot read the files of this machine', async () => {
  FILES['command.sh'] = 'curl http://api.test/ -d @api/common.json'
  const { stdout, stderr } = await stampede(['import', `${origin}/command.sh`])
  expect(stdout).not.toContain('shop')
  expect(stderr).toContain('api/common.json: This file is needed')
})

test('a document reads only visible JSON and YAML files below its folder and the current one', async () => {
  const secret = '{ "example": "hunter2" }'
  for (const path of ['outside.json', 'api/.docker/config.json', 'api/key.txt']) write(path, secret)
  symlinkSync(join(folder.path, 'outside.json'), join(folder.path, 'api/link.json'))
  const paths = [
    '../outside.json',
    '.docker/config.json',
    'key.txt',
    'link.json',
    join(folder.path, 'outside.json'),
    'gone.yaml',
  ]
  const properties = Object.fromEntries(paths.map(($ref, index) => [`p${index}`, { $ref }]))
  const post = { requestBody: { content: { 'application/json': { schema: { properties } } } } }
  write('api/foreign.json', JSON.stringify({ openapi: '3.0.3', paths: { '/a': { post } } }))
  const { stdout, stderr } = await stampede(['import', 'foreign.json'], 'api')
  expect(parse(stdout).request.body).toBe('{}')
  expect(stderr).toMatch(/\.\.\/outside\.json, \.docker\/config\.json, link\.json: .*hidden, or outside/)
  expect(stderr).toMatch(/key\.txt: .*neither JSON nor YAML/)
  expect(stderr).toMatch(/gone\.yaml: .*no such file/)
})

test('--target gives a file without a host its server, and its path is added once', async () => {
  const item = [{ name: 'a', request: { method: 'POST', url: '{{base}}/orders' } }]
  const schema = 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json'
  write('shop.json', JSON.stringify({ info: { name: 'shop', schema }, item }))
  received.length = 0
  for (const file of ['api/openapi.yaml', 'shop.json']) {
    const { stdout, stderr } = await stampede(['run', file, '--target', `${origin}/preview`, '-c', '1', '-n', '1'])
    expect(stdout + stderr).toContain(`Requests go to ${origin}.`)
  }
  expect(received).toEqual(['POST /preview/v2/orders?shop=7', 'POST /preview/orders'])
})
