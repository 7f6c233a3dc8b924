import { expect, test } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { isForeignPlan } from '../../../../src/shared/imports/foreign-plan.ts'
import { notesByReason } from '../../../../src/shared/imports/notes-by-reason.ts'
import { serve } from '../../../support/answering-server.ts'
import { runFlow } from '../../../support/flow-run.ts'

const numbers = Array.from({ length: 600 }, (_, i) => i)
const load = { connections: 1, requests: numbers.length }

test.for([
  ['URLs', 'URLp/N?a=1,2'],
  ['vegeta targets', 'GET URLp/N?a=1,2'],
  ['log entries', '127.0.0.1 - - [01/Jan/2026:10:00:00 +0000] "GET /p/N?a=1,2 HTTP/1.1" 200 12 "-" "-"'],
])('a long list of %s runs whole and in order', async ([, line]) => {
  const { url, seen } = await serve()
  const text = numbers.map((i) => line!.replace('URL', url).replace('N', String(i))).join('\n')
  expect(isForeignPlan(text)).toBe(true)
  const { spec, skipped } = await importText({ format: 'auto', text, server: url })
  await runFlow({ ...spec, load })
  expect([skipped, seen.map(({ path }) => path)]).toEqual([[], numbers.map((i) => `/p/${i}?a=1,2`)])
})

test('each request of a long list keeps its headers and its body', async () => {
  const { url, seen } = await serve()
  const sent = numbers.map(
    (i) => [`${i % 5 === 0 ? '/' : ''}/${i}`, `a=${i}; b=1`, i % 3 === 0 ? '' : `{"a":"{{${i}}}"}\n`] as const,
  )
  const targets = sent.map(([path, cookie, body]) => ({
    method: body === '' ? 'GET' : 'PUT',
    url: url + path.slice(1),
    header: { Cookie: [cookie] },
    body: btoa(body),
  }))
  const { spec } = await importText({ format: 'auto', text: targets.map((one) => JSON.stringify(one)).join('\n') })
  await runFlow({ ...spec, load })
  expect(seen.map(({ path, headers, body }) => [path, headers.cookie, body])).toEqual(sent)
})

test('rows that do not fit into a task are saved as a file', async () => {
  const input = {
    format: 'auto',
    text: numbers.map((i) => `http://a.test/${'x'.repeat(7000)}${i}`).join('\n'),
  } as const
  const { spec } = await importText(input, undefined, { saveRows: (rows) => `${rows.trim().split('\n').length}.csv` })
  expect(spec.data).toMatchObject({ list: { csv: '601.csv' } })
  await expect(importText(input)).rejects.toThrow('4 MiB')
})

test('a short list becomes steps, and a note counts all that is left out', async () => {
  const text = numbers.map((i) => `http://a.test/${i}`).join('\n')
  const { spec, skipped } = await importText({ format: 'auto', text, select: ['/1', '/2'] })
  expect(spec.steps).toHaveLength(2)
  expect(notesByReason(skipped, 'en')[0]!.what).toMatch(/, \+590$/)
})

test('a file of Bruno is no list of requests', async () => {
  const text = 'meta {\n  name: items\n}\n\nget {\n  url: http://a.test/items\n}\n'
  expect(isForeignPlan(text)).toBe(true)
  expect((await importText({ format: 'auto', text })).format).toBe('bruno')
})
