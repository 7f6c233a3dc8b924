import { expect, it } from 'vitest'
import { readControllerCondition } from '../../../../src/main/imports/jmeter/plain/conditions.ts'
import { textOfExpression } from '../../../../src/main/imports/jmeter/plain/evaluator.ts'
import { plainScript } from '../../../../src/main/imports/jmeter/plain/scripts.ts'
import { elementWith } from '../../../../src/main/imports/jmeter/document/plan.ts'
import type { Language } from '../../../../src/main/java/syntax.ts'
import { skippedOf } from '../imported.ts'
import { group, importPlan, plan, readerOf } from './plan-text.ts'
import { controller, csv, get, timer } from './thread-elements.ts'

const fixed = (written: string): string | null => ({ '${n}': '7', '${env}': 'test' })[written] ?? null
const FOLDER = 'org.apache.jmeter.services.FileServer.getFileServer().getBaseDir()'

it.each<[Language, string, string | null]>([
  ['groovy', '5 + ThreadLocalRandom.current().nextInt(10, 20)', '${__Random(15,24)}'],
  ['beanshell', '(int) (Math.random() * 10)', '${__Random(0,9)}'],
  ['beanshell', 'Random r = new Random(); int a = 10; int z = 99; a + r.nextInt(z - a + 1)', '${__Random(10,99)}'],
  ['beanshell', 'String[] all = {"a", "b,c"}; all[new Random().nextInt(all.length)]', '${__chooseRandom(a,b\\,c,)}'],
  ['javascript', 'Math.floor((Math.random() * 10) + 1)', '${__Random(1,10)}'],
  [
    'javascript',
    'function f(a, z) { return Math.floor(Math.random() * (z - a + 1)) + a }\nf(1, 6)',
    '${__Random(1,6)}',
  ],
  ['groovy', 'Math.floor(Math.random() * 10)', null],
  ['groovy', 'def id = UUID.randomUUID(); "$id/$id"', null],
  ['groovy', '"" + UUID.randomUUID() + UUID.randomUUID()', '${__UUID()}${__UUID()}'],
  ['beanshell', 'System.currentTimeMillis() / 1000', '${__time(/1000,)}'],
  ['groovy', 'System.currentTimeMillis() / 1000', null],
  ['groovy', '(new Date() - 2).format("yyyy")', '${__timeShift(yyyy,,-P2D,,)}'],
  ['groovy', '1 + 2 + "a" + vars.get("x")', '3a${x}'],
  ['groovy', '"a\\\\" + vars.get("x")', 'a\\\\${x}'],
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
  expect(textOfExpression(code, { language, fixed, fileName: 'shop.jmx' })).toBe(text)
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

const SHARED = { shares: [{ property: 'p', variable: 'x' }] }

it.each([
  ['BeanShellPostProcessor', 'JMeterUtils.setProperty("p", vars.get("x"));', SHARED],
  ['JSR223PostProcessor', '${__setProperty(p, ${x},)};', SHARED],
  ['JSR223PostProcessor', 'if (vars.get("x") == "1") log.info("${x}: " + prev.getTime())', { sets: [] }],
  ['BeanShellPreProcessor', 'vars.put("y", "${x}"); return;', { sets: [{ name: 'y', text: '${x}' }] }],
  ['JSR223Assertion', 'assert "200" == prev.responseCode', { checks: ['status == 200'] }],
])('a %s needs no code for %s', (type, script, found) => {
  expect(plainScript(elementWith(type, { script }))).toMatchObject(found)
})

it.each([
  ['JSR223PreProcessor', 'log.info(vars.remove("x"))'],
  ['JSR223PreProcessor', 'log.info("${vars.remove(\'x\')}")'],
  ['JSR223PreProcessor', 'log.info("${__Random(1,9,x)}")'],
  ['JSR223PreProcessor', 'return\nvars.put("x", "1")'],
  ['JSR223PreProcessor', 'def r = new Random().nextInt(9); vars.put("a", "" + r); vars.put("b", "" + r)'],
  ['JSR223PreProcessor', 'def old = vars.get("x"); vars.put("x", "1"); vars.put("y", old)'],
  ['JSR223PreProcessor', 'vars.put("x", 1)'],
  ['JSR223PreProcessor', 'vars.put("x", "${__UUID()}")'],
  ['JSR223PreProcessor', '${__setProperty(p,1)}'],
  ['JSR223PostProcessor', 'assert prev.getResponseCode() == "200"'],
  ['JSR223Assertion', 'assert prev.getResponseCode() == 200'],
  ['JSR223Timer', 'delay = 500'],
  ['BeanShellAssertion', 'if (prev.getResponseCode() != "200") prev.setSuccessful(false);'],
  ['BeanShellAssertion', 'Failure = true;'],
])('a %s needs code for %j', (type, script) => {
  expect(plainScript(elementWith(type, { script }))).toBeNull()
})

it.each([
  ['"${x}" == ""', '== ""'],
  ['"${x}" != "\\${x}"', 'exists'],
  ['${__groovy(!"a".equals(vars.get("x")))}', '!= "a"'],
  ['${__jexl3(${n} > ${x})}', '< 7'],
  ['"${x}" == "${n}"', '== "7"'],
  ['${x} < ${y}', '< "{{step.y}}"'],
  ['${__jexl3("${env}" == "test" && ${n} > 6)}', true],
  ['${__BeanShell(vars.get("x") == "a")}', null],
  ['${__groovy(vars.get("x") == 1)}', null],
  ['"${x}" === 1', null],
  ['"${x}" < "10"', null],
  ['"${x}" != null', null],
])('the condition %s is %s', (text, comparison) => {
  const condition = readControllerCondition(text, { fixed }, (name) => (/^[xy]$/.test(name) ? `step.${name}` : null))
  expect(condition).toEqual(typeof comparison === 'string' ? { name: 'x', comparison } : comparison)
})

it('a comparison that JMeter takes as a variable expression never holds', async () => {
  const branch = controller('IfController', { condition: '${n} == 1', useExpression: true }, get('/b'))
  const result = await importPlan(plan({ n: '1' }, group({}, get('/a'), branch)))
  expect(JSON.stringify(result.spec)).not.toContain('/b')
  expect(Object.values(skippedOf(result))).toEqual(['text-condition'])
})
