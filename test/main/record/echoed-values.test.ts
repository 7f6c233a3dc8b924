import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test.each([
  ['a name that pages repeat from their address is extracted once', ['oak', 'elm', 'fir'], ['id']],
  [
    'a number is extracted from each page, because another object can have it too',
    ['51', '52', '53'],
    ['id', 'id2', 'id3'],
  ],
])('%s', async (_, ids, extracted) => {
  let created = 0
  const site = await startSite(({ query }) => ({
    html: `<form><input type="hidden" name="id" value="${query.get('id') ?? ids[created++]}"></form>`,
  }))
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/new`)
  for (const path of ['show', 'history', 'links']) await visitor.send('GET', `${site}/${path}?id=${ids[0]}`)
  const { spec } = await playAsBob(visitor)
  expect(spec.steps!.flatMap(({ extract = {} }) => Object.keys(extract))).toEqual(extracted)
})
