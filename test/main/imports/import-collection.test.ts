import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { givenTree } from '../../../src/main/imports/collections/file-tree.ts'
import { importFolder } from '../../../src/main/imports/import-collection.ts'
import { importedFrom, importWithFiles } from '../../../src/main/task-files/sources/imported.ts'
import { readTarget } from '../../../src/main/task-files/sources/task-source.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { requestFile } from './collections/given.ts'
import { skippedOf } from './imported.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

const SHOP = 'postman/collections/Shop'
let count = 0

/** Returns the paths within a new repository. */
function repository(files: Record<string, string | Uint8Array>): (path?: string) => string {
  const top = join(folder.path, `repository-${++count}`)
  for (const [path, content] of Object.entries({ '.git/HEAD': '', ...files })) {
    mkdirSync(dirname(join(top, path)), { recursive: true })
    writeFileSync(join(top, path), content)
  }
  return (path = '') => join(top, path)
}

function environment(name: string): Record<string, string> {
  const values = `[{ key: base, value: 'http://${name}.test' }, { key: apiKey, value: of-${name}, secret: true }]`
  return { [`postman/environments/${name}.environment.yaml`]: `name: ${name}\nvalues: ${values}` }
}

const FILES = {
  [`${SHOP}/.resources/definition.yaml`]:
    '$kind: collection\nauth: { type: bearer, credentials: { token: "{{apiKey}}" } }',
  [`${SHOP}/home.request.yaml`]: requestFile('/', '', '{{base}}'),
  [`${SHOP}/orders/list.request.yaml`]: requestFile('/orders', '', '{{base}}'),
  [`${SHOP}/orders/one.request.yaml`]: requestFile('/orders/1', '', '{{base}}'),
  ...environment('dev'),
}

async function read(path: string, ...env: string[]) {
  const { fields, warnings } = await readTarget(path, { env })
  const spec = fields as unknown as TaskSpec
  const urls = (spec.steps ?? [spec]).map(({ request }) => request.url)
  return { name: spec.name, urls, secrets: spec.env, warnings: warnings.map(({ message }) => message) }
}

test.each([
  ['', 'Shop', ['/', '/orders', '/orders/1']],
  ['postman', 'Shop', ['/', '/orders', '/orders/1']],
  [SHOP, 'Shop', ['/', '/orders', '/orders/1']],
  [`${SHOP}/.resources/definition.yaml`, 'Shop', ['/', '/orders', '/orders/1']],
  [`${SHOP}/orders`, 'Shop / orders', ['/orders', '/orders/1']],
  [`${SHOP}/orders/one.request.yaml`, 'Shop / orders / one', ['/orders/1']],
])('"%s" runs with the settings and the only environment of its collection', async (path, name, paths) => {
  expect(await read(repository(FILES)(path))).toEqual({
    name,
    urls: paths.map((one) => `http://dev.test${one}`),
    secrets: { apiKey: 'of-dev' },
    warnings: [expect.stringContaining('The environment dev of the collection is used')],
  })
})

test('of several environments, none is used until one is chosen by its name or its file', async () => {
  const at = repository({ ...FILES, ...environment('prod') })
  await expect(read(at())).rejects.toMatchObject({ hint: expect.stringContaining('--env dev, --env prod') })
  await expect(read(at(), 'test')).rejects.toMatchObject({ hint: 'Available: dev, prod.' })
  expect((await read(at(), 'base=http://given.test', 'apiKey=k')).warnings).toEqual([])
  for (const chosen of ['PROD', at('postman/environments/prod.environment.yaml')])
    expect(await read(at(), chosen)).toMatchObject({ secrets: { apiKey: 'of-prod' }, warnings: [] })
  expect((await read(at(), 'prod', 'base=http://given.test')).urls[0]).toBe('http://given.test/')
  expect((await importedFrom('', at(), { env: ['dev'] })).secretsOfFiles).toEqual(['apiKey'])
  await expect(read(repository(FILES)(), '')).rejects.toThrow('does not name the server')
})

test('several collections are named, except empty ones and those of packages', async () => {
  const at = repository({
    ...FILES,
    'postman/collections/Admin/a.request.yaml': requestFile('/admin'),
    'postman/collections/New/.resources/definition.yaml': '$kind: collection',
    'node_modules/x/postman/collections/X/a.request.yaml': requestFile('/'),
  })
  await expect(read(at())).rejects.toMatchObject({
    problems: [{ message: at('postman/collections/Admin') }, { message: at(SHOP) }],
  })
  const chosen = await importWithFiles({ format: 'auto', text: '', collection: at(SHOP) }, at())
  expect(chosen.spec.name).toBe('Shop')
  await expect(read(repository({ 'a/b.postman_collection.json': '{}' })())).rejects.toMatchObject({
    message: expect.stringContaining('contains no collection'),
    hint: expect.stringContaining('b.postman_collection.json'),
  })
})

test('files are read as editors save them', async () => {
  const text = requestFile('/', 'body:\n  type: text\n  content: |-\n    ä\n    b\n').replaceAll('\n', '\r\n')
  const at = repository({
    [`${SHOP}/a.request.yaml`]: `\ufeff${text}`,
    [`${SHOP}/b.request.yaml`]: Buffer.from(`\ufeff${text}`, 'utf16le'),
  })
  expect((await importedFrom('', at(), {})).spec.steps?.map(({ request }) => request.body)).toEqual(['ä\nb', 'ä\nb'])
})

test('a collection cannot send hidden files, or reach others through links', async () => {
  const upload = (src: string): string => requestFile('/', `body: { type: file, content: { src: ${src} } }`)
  const outside = repository({ 'key.txt': 'private', 'x.request.yaml': requestFile('/private') })
  const at = repository({
    '.env': 'private',
    'data.txt': 'public',
    ...Object.fromEntries(
      ['.env', 'data.txt', 'in.txt', 'to-hidden.txt', 'out.txt', 'out/key.txt', '../key.txt'].map((src, i) => [
        `${SHOP}/${i}.request.yaml`,
        upload(src),
      ]),
    ),
  })
  const links = { 'in.txt': at('data.txt'), 'to-hidden.txt': at('.env'), 'out.txt': outside('key.txt'), out: outside() }
  for (const [name, target] of Object.entries({ ...links, [`${SHOP}/more`]: outside(), [`${SHOP}/loop`]: at(SHOP) }))
    symlinkSync(target, at(name))
  const found = await importedFrom('', at(), {})
  expect(found.spec.steps?.flatMap(({ request }) => request.body ?? [])).toEqual(['public', 'public'])
  expect(JSON.stringify(found)).not.toContain('private')
  expect(Object.keys(skippedOf(found))).toHaveLength(7)
  expect(skippedOf(found)).toMatchObject({ more: 'unreadable', loop: 'unreadable' })
})

test('a folder with too many names is refused', async () => {
  const tree = { ...givenTree([]), list: () => new Array(200_001).fill({ name: 'a', isFolder: false }) }
  await expect(async () => importFolder(tree, undefined, {})).rejects.toThrow('The folder is too large')
})
