import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { record } from '../../../peers/recording-server.ts'
import { bookshop } from '../../../peers/shop.ts'
import { preparedFile, runPrepared } from '../../../support/collection-run.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import {
  describedForNewman,
  newmanOutcomes,
  POSTMAN_COLLECTIONS,
  withExecutedScripts,
  type PostmanCollection,
} from '../../../support/postman-collections.ts'
import { INTENDED_DIFFERENCES } from '../../../support/whole-request.ts'
import { importCollection, item, pairs } from './collections.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

async function visit({ document, files = {}, iterations = 1 }: PostmanCollection, change: (text: string) => string) {
  let site = ''
  const { requests, result } = await record(async (base) => {
    for (const [name, text] of Object.entries({ 'c.json': change(document((site = base))), ...files }))
      writeFileSync(join(folder.path, name), text)
    const csv = Object.keys(files).map((name) => join(folder.path, name))
    const { spec, warnings } = await preparedFile(join(folder.path, 'c.json'), csv.length > 0 ? { csv } : {})
    return { warnings, ...(await runPrepared(spec, iterations)) }
  }, bookshop())
  return { ...result, sent: requests.map((request) => describedForNewman(request, site)) }
}

describe.each([
  ['as it is', (text: string) => text],
  ['with a script', withExecutedScripts],
])('%s', (_, change) => {
  it.each(Object.entries(POSTMAN_COLLECTIONS))('%s: as with newman', async (name, collection) => {
    const { sent, warnings, iterations } = await visit(collection, change)
    expect(sent).toEqual(newmanOutcomes()[name])
    expect(iterations.includes(false)).toBe(collection.fails ?? false)
    expect(warnings).toEqual(collection.warns === undefined ? [] : [expect.stringMatching(collection.warns)])
  })

  it.each([
    ['rows.csv', 'zip\n01067\n', '1067'],
    ['rows.json', '[{"zip":[1,2]}]', '1,2'],
  ])('sends a column of %s as newman does', async (file, rows, body) => {
    const request = { method: 'POST', body: { mode: 'raw', raw: '{{zip}}' } }
    const document = (base: string) => JSON.stringify({ variable: pairs({ base }), item: [item('/', {}, request)] })
    const { sent, warnings } = await visit({ document, files: { [file]: rows } }, change)
    expect(sent[0].split(' | ').at(-1)).toBe(body)
    const isExact = file === 'rows.json'
    expect(warnings).toEqual(isExact ? [] : [expect.stringMatching(/^zip: .*newman/)])
  })
})

it('the manual lists the headers that are not compared', () => {
  const pages = ['imports', 'postman', 'bruno']
    .map((name) => readFileSync(new URL(`../../../../docs/reference/${name}.md`, import.meta.url), 'utf8'))
    .join()
  expect(Object.keys(INTENDED_DIFFERENCES).filter((name) => !pages.includes(`\`${name}\``))).toEqual([])
})

it.each([
  ["rows.sortBy('n'); 'a'.padLeft(2); new Date().beginningOfDay()", ['.sortBy()', '.padLeft()', '.beginningOfDay()']],
  ["_.sortBy(rows); _(rows).sortBy('n'); Object.assign({}, {}); rows.each(f); moment().add(1, 'd')", []],
  ['pm.expect(1).to.be.at.most(2).and.at.least(0); pm.expect([]).to.have.lengthOf.at.most(5)', []],
  ['const tools = { words(text) {}, pad: () => {} }; tools.words(); tools.pad()', []],
])('names the methods of Sugar.js that scripts lack: %s', async (test, names) => {
  const { skipped } = await importCollection({
    variable: pairs({ base: 'http://shop.test' }),
    item: [item('/', { test })],
  })
  expect(skipped.map(({ what }) => what)).toEqual(names.map((name) => `${name} (/: test, line 1)`))
})
