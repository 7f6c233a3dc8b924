import { expect, test } from 'vitest'
import { firstRedirects, mergeRedirects, redirectedRequests } from '../../../src/shared/results/redirects.ts'

test('a place that appears late is named although each earlier request had its own, and no count is lost', () => {
  let merged = []
  for (let i = 0; i < 100; i++) merged = mergeRedirects(merged, [{ step: 'Save', to: `/posts/p${i}`, count: 1 }])
  for (let i = 0; i < 20; i++) merged = mergeRedirects(merged, [{ step: 'Save', to: '/login', count: 1 }])
  expect(merged).toHaveLength(6)
  expect(merged).toContainEqual({ step: 'Save', to: '/login', count: 20 })
  expect(redirectedRequests(merged)).toBe(120)
})

test('a short summary adds up what it does not name', () => {
  const many = Array.from({ length: 30 }, (_, i) => ({ step: `s${i}`, to: '/', count: 2 }))
  expect(firstRedirects(many).slice(7)).toEqual([many[7], { step: '', to: '', count: 44 }])
})
