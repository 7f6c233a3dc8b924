import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { taskYaml } from '../../../../src/shared/task-text/task-yaml.ts'
import { skippedOf } from '../imported.ts'
import { pre } from './code-plans.ts'
import { element, group, http, importGroup, importPlan, plan, rawBody, readerOf } from './plan-text.ts'
import { csv, get } from './thread-elements.ts'

it('keeps the line ends of a JSON body, also in the saved task', async () => {
  const text = plan({}, group({}, http('Save', 'POST /', rawBody('{CR\n  "a": 1CR\n}'))))
  const { spec } = await importPlan(text.replaceAll('CR', '&#13;'))
  expect(JSON.stringify(parse(taskYaml(spec)))).toContain(JSON.stringify('{\r\n  "a": 1\r\n}'))
})

it.each([
  ['a\nb\n\n', {}, ['empty-line']],
  ['a\n\nb\n', {}, ['empty-line']],
  ['\r\na\r\n', {}, ['empty-line']],
  ['\r\na\r\nb\r\n', { ignoreFirstLine: true }, []],
  ['"a\n\nb"\nc\n', { quotedData: true }, []],
])('reports the empty lines of %j that JMeter reads as rows', async (rows, settings, notes) => {
  const text = plan({}, group({}, csv('rows.csv', 'word', settings), get('${word}')))
  expect(Object.values(skippedOf(await importPlan(text, {}, readerOf({ 'rows.csv': rows }))))).toEqual(notes)
})

it.each([
  ['1,2\n3\n', {}, ['short-row']],
  ['1,2\n3,\n4,5,6', {}, []],
  ['title\n1,2\n', { ignoreFirstLine: true }, []],
  ['1,2\n"3,4"\n', { quotedData: true }, ['short-row']],
])('reports the rows of %j for which JMeter keeps earlier values', async (rows, settings, notes) => {
  const text = plan({}, group({}, csv('rows.csv', 'a,b', settings), get('/${a}/${b}')))
  expect(Object.values(skippedOf(await importPlan(text, {}, readerOf({ 'rows.csv': rows }))))).toEqual(notes)
})

it.each(['', pre('if (vars.get("a") == null) vars.put("a", "1");')])(
  'names an unknown element that sets a variable (%#)',
  async (code) => {
    const listing = element('DirectoryListingConfig', 'Photos', { directory: 'photos', variableName: 'photo' })
    const notes = Object.entries(skippedOf(await importGroup(code, listing, get('${photo}'))))
    expect(notes.filter(([what]) => what.includes('Photos')).map(([, why]) => why)).toEqual(['unsupported'])
  },
)

it('says that the path of an upload has a variable', async () => {
  const files = { 'HTTPFileArgs.files': [{ 'File.path': 'photos/${photo}', 'File.paramname': 'photo' }] }
  const result = await importGroup(http('Upload', 'POST /', { 'HTTPsampler.Files': files }))
  expect(skippedOf(result)).toEqual({ 'Users / Upload: photos/${photo}': 'computed-upload' })
})

it('says that rows in random order can repeat', async () => {
  const rows = element('RandomCSVDataSetConfig', 'Rows', { filename: 'rows.csv', randomOrder: true })
  const text = plan({}, group({ loops: 3 }, rows, get('${word}')))
  const result = await importPlan(text, {}, readerOf({ 'rows.csv': 'word\na\nb\n' }))
  expect(Object.values(skippedOf(result))).toEqual(['rows-drawn'])
})
