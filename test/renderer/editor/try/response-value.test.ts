import { expect, test } from 'vitest'
import { checkText } from '../../../../src/renderer/src/editor/checks/check-form.ts'
import {
  cookiesIn,
  cookieValue,
  headersIn,
  headerValue,
  jsonValue,
  markedText,
  checkWithVariables,
} from '../../../../src/renderer/src/editor/try/response-value.ts'
import { parseCheck } from '../../../../src/shared/task/expressions/check.ts'
import { parseExtraction } from '../../../../src/shared/task/expressions/extraction.ts'

const PAGE = `<form action="/pay">
  <input type="hidden" name="csrf" value="a1b2+c3">
  <input type="hidden" name="cart" value="77">
  <a href="/orders/12?from=list">Order 12</a>
</form>`

/** Returns what the regular expression of `value` extracts from a response body. */
const extracted = (value, body) => new RegExp(value.extract.where).exec(body)?.[1]

test('marked text becomes an expression that finds the new value in the next response', () => {
  const csrf = markedText(PAGE, '<input type="hidden" name="csrf" value="', 'a1b2+c3')
  expect(csrf.extract.source).toBe('body')
  expect(extracted(csrf, PAGE)).toBe('a1b2+c3')
  expect(extracted(csrf, PAGE.replace('a1b2+c3', 'zz/9=').replace('77', '78'))).toBe('zz/9=')
  const cart = markedText(PAGE, '<input type="hidden" name="cart" value="', '77')
  expect(extracted(cart, PAGE.replace('77', '1234'))).toBe('1234')
  const order = markedText(PAGE, '<a href="/orders/', '12')
  expect(extracted(order, PAGE)).toBe('12')
})

test('marked text whose prefix occurs several times is extracted by its match number', () => {
  const body = 'id=1\nid=2\nid=3'
  const { extract } = markedText(body, 'id=', '1')
  expect(extracted({ extract }, body)).toBe('1')
  const third = markedText(`${body}\n`, 'id=', '3')
  expect(parseExtraction(third.extract.where)).toMatchObject({ ok: true, extraction: { source: 'body', which: 3 } })
})

test('marked text with spaces or at the end of the body is found as a whole', () => {
  const body = 'name: Ada Lovelace; role: admin'
  expect(extracted(markedText(body, 'name: ', 'Ada Lovelace'), body)).toBe('Ada Lovelace')
  expect(extracted(markedText(body, 'name: Ada Lovelace; role:', ' admin'), body)).toBe('admin')
})

test('all checks of a selected value can be parsed', () => {
  const values = [
    jsonValue('$.items[0].sku', '"A-1"'),
    headerValue('ETag', 'W/"1"'),
    cookieValue('session', 'abc'),
    markedText(PAGE, '', 'Order "12"'),
  ]
  for (const check of values.flatMap(({ same, exists }) => [same, exists ?? same]))
    expect(parseCheck(checkText(check))).toMatchObject({ ok: true })
})

test('a masked value can only be checked to exist', () => {
  expect(jsonValue('$.token', '"•••"')).toMatchObject({ same: null, exists: { operator: 'exists' } })
  expect(markedText('token=•••', 'token=', '•••')).toMatchObject({ same: null, extract: null })
})

test('lists the headers and cookies of a response', () => {
  const headers = headersIn(
    'HTTP/1.1 200 OK\r\nETag: "a:b"\r\nSet-Cookie: sid=a=b; Path=/; HttpOnly\r\nset-cookie: lang=en\r\n\r\n',
  )
  expect(headers[0]).toEqual({ name: 'ETag', value: '"a:b"' })
  expect(cookiesIn(headers)).toEqual([
    { name: 'sid', value: 'a=b', attributes: 'Path=/; HttpOnly' },
    { name: 'lang', value: 'en', attributes: '' },
  ])
  expect(headersIn('')).toEqual([])
})

test('a check names the variables whose values it would hold', () => {
  const values = { 'draw.title': 'A "lamp" 1705712036', 'step.id': '43', 'users.name': 'ada', 'step.page': '1' }
  const inBody = (text) => checkWithVariables(markedText(text, '', text).same, values).value
  expect(inBody('Saved A "lamp" 1705712036 as #43')).toBe('Saved {{draw.title}} as #{{step.id}}')
  expect(inBody('1705712036')).toBe('{{draw.title}}')
  expect(inBody('lamp')).toBe('lamp')
  expect(inBody('Page 1: ada, adam, 143 and 9.43')).toBe('Page 1: {{users.name}}, adam, 143 and 9.43')
  const inJson = (text) => checkText(checkWithVariables(jsonValue('$.a', text).same, values))
  expect(inJson(JSON.stringify(values['draw.title']))).toBe('$.a == "{{draw.title}}"')
  expect(inJson('43')).toBe('$.a == {{step.id}}')
})
