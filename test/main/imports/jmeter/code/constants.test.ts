import { expect, it } from 'vitest'
import { constantOf } from '../../../../../src/main/imports/jmeter/code/constants.ts'
import type { Language } from '../../../../../src/main/java/syntax.ts'
import { skippedOf } from '../../imported.ts'
import { group, importPlan, plan, readerOf } from '../plan-text.ts'
import { controller, csv, get, timer } from '../thread-elements.ts'

const fixed = (written: string): string | null => ({ '${n}': '7', '${env}': 'test' })[written] ?? null
const FOLDER = 'org.apache.jmeter.services.FileServer.getFileServer().getBaseDir()'

it.each<[Language, string, string | null]>([
  ['groovy', '5 + ThreadLocalRandom.current().nextInt(10, 20)', null],
  ['javascript', 'Math.floor((Math.random() * 10) + 1)', null],
  ['beanshell', 'System.currentTimeMillis() / 1000', null],
  ['groovy', '1 + 2 + "a" + vars.get("x")', null],
  ['groovy', '1 + 2 + "a\\\\" + vars.get("n")', '3a\\7'],
  ['beanshell', 'int a = 10; a * ${n}', '70'],
  ['groovy', '${n} / 2', '3.5'],
  ['beanshell', '${n} / 2', '3'],
  ['beanshell', '${n} * 2.0', '14.0'],
  ['jexl', '${n} / 2 * -60', '-180'],
  ['javascript', 'Math.ceil(${n} / 2)', '4'],
  ['groovy', '(vars.get("n") as int) * Math.max(2, "3".toInteger())', '21'],
  ['beanshell', 'Boolean.parseBoolean("true") ? Integer.parseInt("${n}") : 1', '7'],
  ['jexl', '"${env}" == "live" ? 100 : 1', '1'],
  ['jexl', '${x} * 2', null],
  ['beanshell', '1 / 0', null],
  ['groovy', '"a" * 2000000000', null],
  ['groovy', 'def f(a) { f(a) + f(a) }\nf(1)', null],
  ['groovy', `def a = "ab"\n${'a = a + a\n'.repeat(40)}a`, null],
  ['beanshell', 'import org.apache.jmeter.services.FileServer; FileServer.getFileServer().getBaseDir();', '.'],
  ['beanshell', `return ${FOLDER} + java.io.File.separator + "data";`, './data'],
  ['beanshell', `new File(${FOLDER}, "a").getAbsolutePath()`, './a'],
  ['groovy', 'FileServer.fileServer.baseDir + System.getProperty("file.separator")', './'],
  ['groovy', 'FileServer.getFileServer().getScriptName().replace(".jmx", ".csv")', 'shop.csv'],
  ['groovy', `${FOLDER}.length()`, null],
])('in %s, %j is %s', (language, code, text) => {
  expect(constantOf(code, { language, fixed, fileName: 'shop.jmx' })).toBe(text)
})

it('constants give the load, the pauses and the paths of a plan', async () => {
  const variables = { minutes: '2', folder: `\${__groovy(${FOLDER})}\${__BeanShell(File.separator,)}` }
  const load = { users: '${__groovy(${__P(users,3)} * 2)}', loops: -1, seconds: '${__jexl3(${minutes}*60)}' }
  const steps = [csv('${folder}a.csv', 'x'), get('/${x}'), get('/b', timer('${__BeanShell(2000 * ${minutes})}'))]
  expect(await importPlan(plan(variables, group(load, ...steps)), {}, readerOf({ './a.csv': '1\n' }))).toMatchObject({
    spec: {
      load: { connections: 6, duration: '2m' },
      steps: [{ thinkTime: '4s' }, {}],
      data: { a: { csv: './a.csv' } },
    },
    skipped: [],
  })
})

it.each([
  ['"${n}" == "1"', false, true],
  ['${__jexl3(${n} > 6)}', true, false],
  ['${yes} && ${yes}', false, true],
  ['${yes} && ${yes}', true, false],
])('the constant condition %s needs no code; as a variable expression: %s', async (condition, useExpression, holds) => {
  const branch = controller('IfController', { condition, useExpression }, get('/b'))
  const { spec } = await importPlan(plan({ n: '1', yes: 'true' }, group({}, get('/a'), branch)))
  expect(spec.code).toBeUndefined()
  expect(JSON.stringify(spec).includes('/b')).toBe(holds)
})

it('a comparison that JMeter takes as a variable expression never holds', async () => {
  const branch = controller('IfController', { condition: '${n} == 1', useExpression: true }, get('/b'))
  const result = await importPlan(plan({ n: '1' }, group({}, get('/a'), branch)))
  expect(JSON.stringify(result.spec)).not.toContain('/b')
  expect(Object.values(skippedOf(result))).toEqual(['text-condition'])
})
