import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { queryPairs, withQuery } from '../../../../src/renderer/src/editor/fields/pairs.ts'

test('edits the query and leaves the rest of the URL unchanged', () => {
  expect(queryPairs('https://h/p?a=1&b=x%20y&flag#top')).toEqual([
    { name: 'a', value: '1' },
    { name: 'b', value: 'x y' },
    { name: 'flag', value: '' },
  ])
  expect(
    withQuery('https://h/p?a=1#top', [
      { name: 'q', value: 'a&b' },
      { name: '', value: '' },
    ]),
  ).toBe('https://h/p?q=a%26b#top')
  expect(withQuery('https://h/p?a=1', [])).toBe('https://h/p')
  expect(queryPairs('https://h/?bad=%zz')).toEqual([{ name: 'bad', value: '%zz' }])
})

test('reads back the same parameters from the URL, whatever is typed', async () => {
  const rows = fc.array(fc.record({ name: fc.string({ minLength: 1 }), value: fc.string() }), { maxLength: 5 })
  await fc.assert(
    fc.property(rows, (typed) => {
      expect(queryPairs(withQuery('http://h/', typed))).toEqual(typed)
    }),
  )
})

test('keeps variables with spaces, quotes and signs in the query', () => {
  const url = 'http://h/?a={{int 1 5}}&{{pick "b&c" d}}={{date +1d}}&e=1+2#f'
  const pairs = queryPairs(url)
  expect(pairs).toEqual([
    { name: 'a', value: '{{int 1 5}}' },
    { name: '{{pick "b&c" d}}', value: '{{date +1d}}' },
    { name: 'e', value: '1 2' },
  ])
  expect(withQuery(url, pairs)).toBe(url)
})

test('leaves the parameters that were not changed as they are written', () => {
  const url = 'http://h/?a=1&empty=&sum=1+2'
  const [, ...others] = queryPairs(url)
  expect(withQuery(url, [{ name: 'a', value: '2' }, ...others])).toBe('http://h/?a=2&empty=&sum=1+2')
})
