import { expect, it } from 'vitest'
import { skippedOf } from '../imported.ts'
import { group, http, importPlan, plan, readerOf } from './plan-text.ts'
import { csv, get } from './thread-elements.ts'

const home = http('Home', 'GET /', { 'HTTPSampler.domain': '${host}' })
const imported = (rows: string, ...groups: string[]) =>
  importPlan(plan({}, csv('a.csv', 'host,n'), ...groups), {}, readerOf({ 'a.csv': rows }))

it('a file of one row gives the host', async () => {
  const { spec, skipped } = await imported('one.test,7\n', group({}, home))
  expect([spec.request.url, skipped]).toEqual(['http://one.test:8080/', []])
})

it('a column with several hosts gives each iteration its own', async () => {
  const { spec, skipped } = await imported('one.test,7\ntwo.test,7\n', group({}, home))
  expect([spec.steps![0]!.request.url, skipped]).toEqual(['http://{{a.host}}:8080/', []])
})

it('a scheme that changes during the run is reported', async () => {
  const sampler = http('Home', 'GET /', { 'HTTPSampler.protocol': '${host}' })
  expect(skippedOf(await imported('http,7\nhttps,7\n', group({}, sampler)))).toEqual({ '${host}': 'variable-host' })
})

it.each([
  '${__BeanShell(System.getenv("ROWS") != null ? System.getenv("ROWS") : "a" + ".csv")}',
  '${__groovy(System.getenv("ROWS") ?: "a.csv")}',
  '${__env(ROWS,,a.csv)}',
])('%s names a file', async (file) => {
  const text = plan({ file }, group({}, csv('${file}', 'x'), get('/${x}')))
  const files = readerOf({ 'a.csv': '1\n', 'b.csv': '2\n' })
  const unset = await importPlan(text, {}, files)
  expect([unset.spec.data?.['a']?.csv, skippedOf(unset)]).toEqual(['a.csv', { ROWS: 'taken-as-unset' }])
  const environments = [JSON.stringify({ values: [{ key: 'ROWS', value: 'b.csv' }] })]
  expect(await importPlan(text, { environments }, files)).toMatchObject({ spec: { data: { b: {} } }, skipped: [] })
})
