import { expect, it } from 'vitest'
import { bruFiles, bruRequest } from '../../../support/bruno-collections.ts'
import { importBruno } from '../../../support/bruno-import.ts'
import { importCollection, item, pairs } from './collections.ts'

const variable = pairs({ base: 'http://shop.test' })
const gapsOf = ({ skipped }) => Object.fromEntries(skipped.map(({ what, gap }) => [what, gap ?? 'no gap']))

it.each([
  ['POST', 'write'],
  ['GET', 'no gap'],
])('a login that is left out of %s is: %s', async (method, gap) => {
  const document = { variable, auth: { type: 'hawk' }, item: [item('/a', {}, { method })] }
  expect(gapsOf(await importCollection(document))).toEqual({ 'collection: hawk': gap })
})

it('a login that no selected request uses is not named', async () => {
  const document = { variable, item: [item('/a', {}, { method: 'POST', auth: { type: 'hawk' } }), item('/b')] }
  expect(gapsOf(await importCollection(document, { select: ['/b'] }))).toEqual({ '/a': 'no gap' })
})

it('what a script lacks is a gap, unless Postman lacks it too', async () => {
  const scripts = { prerequest: "pm.vault.get('a')", test: "require('cheerio'); require('left-pad')" }
  expect(gapsOf(await importCollection({ variable, item: [item('/a', scripts)] }))).toEqual({
    'pm.vault (/a: prerequest, line 1)': 'write',
    "require('cheerio') (/a: test, line 1)": 'verdict',
  })
})

it('the gaps of a Bruno request count only if it is selected', async () => {
  const files = bruFiles({ 'f/a': bruRequest('post /a', { tests: "require('gone')" }), b: bruRequest('get /b') })
  const gaps = async (select?: string[]) =>
    Object.values(gapsOf(await importBruno(files('http://shop.test'), { select })))
  expect([await gaps(), await gaps(['/b'])]).toEqual([['verdict'], ['no gap']])
})

it('a tag of a plugin is a gap in a request of Insomnia that writes', async () => {
  const headers = [{ name: 'X-Off', value: '{% off %}', disabled: true }]
  const collection = [{ name: 'a', method: 'POST', url: 'http://shop.test/', headers, body: { text: '{% mine %}' } }]
  expect(gapsOf(await importCollection({ type: 'collection.insomnia.rest/5.0', collection }))).toEqual({
    '{% mine %}': 'write',
  })
})

it('a request without a URL is left out with a warning, and is a gap only with scripts of its own', async () => {
  const prepare = item('Prepare', { prerequest: "pm.variables.set('id', 7)" }, { url: '' })
  const document = { variable, item: [{ name: 'New', request: {} }, prepare, item('/b')] }
  const imported = await importCollection(document)
  expect(imported.spec.request.url).toBe('http://shop.test/b')
  expect(gapsOf(imported)).toEqual({ New: 'no gap', Prepare: 'write' })
  expect(imported.spec.imported.leftOut).toMatchObject([{ why: 'no-url' }, { why: 'no-url' }])
  expect((await importCollection(document, { select: ['/b'] })).spec.imported?.leftOut).toBeUndefined()
})

it('a Bruno request without a URL is left out in the same way', async () => {
  const prepare = bruRequest('get ', { 'script:pre-request': "bru.setVar('id', 7)" })
  const files = bruFiles({ a: bruRequest('get '), b: prepare, c: bruRequest('get /c') })
  const imported = await importBruno(files('http://shop.test'))
  expect(gapsOf(imported)).toEqual({ 'a.bru': 'no gap', 'b.bru': 'write' })
  expect(imported.spec.imported.leftOut).toMatchObject([{ why: 'no-url' }, { why: 'no-url' }])
})
