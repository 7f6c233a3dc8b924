import { expect, test } from 'vitest'
import { checkRow, checkText } from '../../../../src/renderer/src/editor/checks/check-form.ts'
import { selectorProblem } from '../../../../src/renderer/src/editor/checks/selector-syntax.ts'
import { extractFields, extractText } from '../../../../src/renderer/src/editor/steps/extract-form.ts'

test.each([
  'css "#list a" @href all or "[]"',
  'xpath "//m:id" xmlns:m="urn:shop" last',
  '$.items[*].id random as json or keep',
  'body "id=(.+?);" before "{{vars.name}}"',
  'header location "/(.+)" 2 decoded or ""',
  'cookie session decoded',
  'input "a b" 3',
])('the extraction %s has fields', (text) => {
  const row = extractFields(text)
  expect(row.source).not.toBe('text')
  expect(extractText(row)).toBe(text)
})

test('options that another source lacks are left out', () => {
  expect(extractText({ ...extractFields('$.a all as string or keep'), source: 'cookie', where: 'a' })).toBe(
    'cookie a or keep',
  )
})

test.each([
  'css "a" @href contains "/cart"',
  'xpath "count(//m:item)" xmlns:m="urn:shop" > 0',
  '$.id is not number',
  '$.items length > 0',
  '$.tags not includes "new"',
])('the check %s has fields', (text) => {
  const row = checkRow(text)
  expect(row.subject).not.toBe('text')
  expect(checkText(row)).toBe(text)
})

test.each([
  ['css', 'a:contains(Cart)', 'a[href'],
  ['xpath', '//m:a/@id', '//a['],
  ['json', '$[?length(@.a) > 1]', '$[?size(@.a) > 1]'],
] as const)('finds syntax errors in %s', async (language, valid, invalid) => {
  expect(await selectorProblem(language, valid)).toBeUndefined()
  expect((await selectorProblem(language, invalid))?.message).toContain('is not valid')
})

test('an option that the new source of an extraction does not offer is not written', () => {
  const fields = extractFields('header x-count as json')
  expect(extractText({ ...fields, source: 'status' })).toBe('status')
})
