import { expect, test } from 'vitest'
import { answerOf } from '../../../../src/main/record/traffic/recorded-request.ts'
import { yieldsValue, isDistinct, sourcesOf } from '../../../../src/main/record/values/sources.ts'

test.each(['BFrQ/MNxwfPvStJu&x', '/fm3schLAqNV8YBc', '1d557849ff', '20261224002236', '997dd2301b9d60caf74ac1ea'])(
  '%s is a token or an id',
  (value) => expect(isDistinct(value)).toBe(true),
)

test.each([
  'Save page',
  'createNonceMiddleware',
  '/wp-admin/edit.php',
  '/notes/1000',
  'https://a.test/x1',
  '14',
  'first-words',
])('%s can occur in any response', (value) => expect(isDistinct(value)).toBe(false))

const [HEX, DASHED] = ['71a826ca4c', '71a826ca-4c1d-4b1e-9a55-0c8e5f1d2b3a']

test.each([
  [HEX, 'before', (link: string) => `<td>${link}</td><td>Broken lamp</td>`],
  [DASHED, 'before', (link: string) => `<td>${link}</td><td>Broken lamp</td>`],
  [HEX, 'after', (link: string) => `<td>Broken lamp</td><td><b>${HEX}</b> ${link}</td>`],
])('takes the id %s %s a typed text from the address of a link, not from its text', (id, side, rowOf) => {
  const place = { where: 'path', name: '', value: id, before: 'tickets/', raw: id } as const
  const searched = { text: id, path: `/tickets/${id}`, isToken: true, entered: ['Broken lamp'], isEntered: () => false }
  const page = answerOf(200, [], rowOf(`<a href="/tickets/${id}">${id}</a>`))
  expect(sourcesOf(place, searched, page, '/all').map(({ expression }) => expression)[0]).toBe(
    String.raw`body "tickets/([\\w-]+)" ${side} "Broken lamp"`,
  )
})

test('takes a field from a text area and from a select with single-quoted attributes', () => {
  const page = answerOf(
    200,
    [],
    `<form><textarea name="to" rows="2">David Lin &lt;david@site.test&gt;</textarea>
      <select name='tree_id'><option value='1'>A</option><option value='7' selected>B</option></select></form>`,
  )
  const valueOf = (name: string, value: string) => {
    const place = { where: 'form', name, value, before: `${name}=`, raw: value } as const
    const searched = { text: value, path: '/', isToken: false, entered: [], isEntered: () => false }
    return sourcesOf(place, searched, page, '/new').find((source) => yieldsValue(page, source, value))?.rank
  }
  expect(valueOf('to', 'David Lin <david@site.test>')).toBe(1)
  expect(valueOf('tree_id', '7')).toBe(1)
  expect(valueOf('tree_id', '5')).toBeUndefined()
})

test('takes the id of a typed text from the same record in a script, if the parameter has a generic name', () => {
  const script = String.raw`{"exec":"row(7,{\"subject\":\"Late ships\",\"html\":\"<b></b>\"});row(8,{\"subject\":\"A garden\"})"}`
  const page = answerOf(200, [], script)
  const sourceOf = (name: string) => {
    const place = { where: 'query', name, value: '8', before: `${name}=`, raw: '8' } as const
    const searched = { text: '8', path: '/', isToken: false, entered: ['A garden'], isEntered: () => false }
    return sourcesOf(place, searched, page, '/list').map(({ expression }) => expression)
  }
  expect(sourceOf('_uid')).toEqual([String.raw`body "row\\(([\\w-]+)" before "A garden"`])
  expect(sourceOf('folder_id')).toEqual([])
})

test('takes the id of a typed text from a script in JSON that repeats the text, for a name like _cid', () => {
  const script = String.raw`{"exec":"clear();row(\"1\",{\"name\":\"Greta L.\"},{\"label\":\"Greta L.\"});"}`
  const place = { where: 'query', name: '_cid', value: '1', before: '_cid=', raw: '1' } as const
  const searched = { text: '1', path: '/', isToken: false, entered: ['Greta'], isEntered: () => false }
  const sources = sourcesOf(place, searched, answerOf(200, [], script), '/list')
  expect(sources.map(({ expression }) => expression)).toEqual([String.raw`body "row\\(\\\\\"([\\w-]+)" before "Greta"`])
})

test('takes the id of the user from the script of a page, where it is next to the user name', () => {
  const page = answerOf(
    200,
    [],
    '<script>init({"item":{"id":"10","name":"Pump"},"owner":{"id":"10","name":"ada (Ada L.)"}})</script>',
  )
  const sourceOf = (name: string) => {
    const place = { where: 'json', name, value: '10', before: `"${name}":`, raw: '"10"' } as const
    const searched = { text: '10', path: '/', isToken: false, entered: [], isEntered: (one: string) => one === 'ada' }
    return sourcesOf(place, searched, page, '/new').map(({ expression }) => expression)
  }
  expect(sourceOf('userid')).toEqual([String.raw`body "owner\":\\{\"id\":\"([\\w-]+)"`])
  expect(sourceOf('hostid')).toEqual([])
})
