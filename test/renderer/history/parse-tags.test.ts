import { expect, test } from 'vitest'
import { parseTags } from '../../../src/renderer/src/history/parse-tags.ts'

test('reads pairs, and names without a value', () => {
  expect(parseTags(' git = 8f21c,, nightly, q=a=b', {})).toEqual({ git: '8f21c', nightly: 'true', q: 'a=b' })
})

test('a tag with commas stays whole while others are added or removed', () => {
  const former = { git: '8f21c', folder: 'Cart, checkout' }
  expect(parseTags('git=8f21c, folder=Cart, checkout', former)).toEqual(former)
  expect(parseTags('folder=Cart, checkout, nightly', former)).toEqual({ folder: 'Cart, checkout', nightly: 'true' })
})
