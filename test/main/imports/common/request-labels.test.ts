import { expect, test } from 'vitest'
import { requestLabels } from '../../../../src/main/imports/common/request-labels.ts'

const post = (path: string) => ({ method: 'POST', url: new URL(path, 'http://127.0.0.1') })
const labels = (...paths: string[]) => requestLabels(paths.map(post))

test('a name keeps the route', () => {
  expect(labels('/index?route=/note/check', '/index?n=1&route=%2Fnote%2F7')).toEqual([
    'POST /index?route=/note/check',
    'POST /index?route=/note/{id}',
  ])
})

test('a name keeps other words only if they tell requests apart, and never ids or secrets', () => {
  expect(labels('/?lang=en&tab=mail', '/?lang=en&tab=files')).toEqual(['POST /?tab=mail', 'POST /?tab=files'])
  expect(labels('/?id=1&token=abc', '/?id=2&token=xyz')).toEqual(['POST /?id={}&token={}', 'POST /?id={}&token={}'])
})

test('a name keeps the operation in the body, and the end of a long path', () => {
  expect(requestLabels([{ ...post('/api'), fields: [['operationName', 'addItem']] }])).toEqual(['POST /api (addItem)'])
  expect(requestLabels([{ ...post('/?do=edit'), fields: [['do[save]', '1']] }])).toEqual(['POST /?do=edit (save)'])
  expect(labels(`${'/administration'.repeat(9)}/save`)[0]).toMatch(/^POST .{80}\/save$/)
})
