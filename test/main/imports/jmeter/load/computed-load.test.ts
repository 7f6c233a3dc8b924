import { expect, it } from 'vitest'
import { environmentOf } from '../../../../../src/shared/imports/properties.ts'
import { skippedOf } from '../../imported.ts'
import { pre, stage } from '../code-plans.ts'
import { element, group, importPlan, plan } from '../plan-text.ts'
import { controller, extractor, get } from '../thread-elements.ts'

const afterSetup = (script: string) => {
  const sampler = element('JSR223Sampler', 'Script', { scriptLanguage: 'groovy', script })
  const users = group({ name: 'Shop', users: '${__P(users_shop,1)}' }, get('/a'))
  return importPlan(plan({}, stage('Setup', 1, get('/size'), sampler), users))
}
const SIZE = 'prev.getResponseDataAsString()'

it.each([
  `props.put('users_shop', ${SIZE})`,
  `props.put('users_' + vars.get('part'), ${SIZE})`,
  `props.put("users_\${prev.getResponseMessage()}", ${SIZE})`,
  `new Thread().start(); props['users_shop'] = ${SIZE}`,
  `new Thread().start(); props.users_shop = ${SIZE}`,
  '${__setProperty(users_${part},${size})}',
])('a load that a setUp script decides is refused: %s', async (script) => {
  await expect(afterSetup(script)).rejects.toThrow('depends on the property users_shop')
})

it.each([`props.put(vars.get('name'), ${SIZE})`, "props.load(new FileReader('sizes.properties'))"])(
  'a script that may set any property is named: %s',
  async (script) => {
    expect(skippedOf(await afterSetup(script))).toMatchObject({ 'Shop: users_shop': 'open-property' })
  },
)

it('a computed name that cannot be the one of the load is no reason to warn', async () => {
  expect(skippedOf(await afterSetup(`props.put('token_' + vars.get('part'), ${SIZE})`))).toEqual({})
})

const pacing = (throughput: string): string => element('ConstantThroughputTimer', 'Pacing', { throughput, calcMode: 0 })
const paced = (rate: string, script: string, variables = {}): string =>
  plan(variables, group({ users: 2, loops: 3 }, get('/a', pre(script), pacing(rate))))
const withValue = (text: string, name: string, value: string) =>
  importPlan(text, { environments: [environmentOf([[name, value]])] })
const PER_USER = 'vars.put("rate", "" + Integer.parseInt(vars.get("rate")) * 6);'
const FROM_ITSELF = 'props.put("rate", props.get("rate") + "0");'

it.each<[string, string, (value: string) => string, RegExp]>([
  ['a rate from a script', '${rate}', (one) => paced(one, 'vars.put("rate", "6" + vars.get("x"));'), /^computed_rate$/],
  ['a rate that a script changes', '${rate}', (one) => paced(one, PER_USER, { rate: '100' }), /^computed_rate$/],
  ['a property that a script sets', '${__P(rate,5)}', (one) => paced(one, 'props.put("rate", "600");'), /^rate$/],
  ['the same without a default', '${__P(rate)}', (one) => paced(one, 'props.put("rate", "600");'), /^rate$/],
  ['a property that a script changes', '${__P(rate,5)}', (one) => paced(one, FROM_ITSELF), /^computed_rate$/],
  [
    'a rate of the plan that its second group extracts',
    '${rate}',
    (one) => plan({ rate: '9' }, pacing(one), group({}, get('/a')), group({}, get('/b', extractor('rate', '(.+)')))),
    /^computed_rate$/,
  ],
  ['users that nothing defines', '${users}', (users) => plan({}, group({ users }, get('/a'))), /^users$/],
  ['users at random', '${__Random(5,9)}', (users) => plan({}, group({ users }, get('/a'))), /^computed_\w+$/],
  ['a part of a number', '${__P(n)}0', (users) => plan({}, group({ users }, get('/a'))), /^computed_\w+$/],
  ['loops', '${__property(loops)}', (loops) => plan({}, group({ loops }, get('/a'))), /^loops$/],
  [
    'a share',
    '${share}',
    (percentThroughput) =>
      plan({}, group({}, get('/a'), controller('ThroughputController', { style: 1, percentThroughput }, get('/b')))),
    /^share$/,
  ],
])('an unknown number of the load is one gap, until it is given: %s', async (_, written, planWith, named) => {
  const { skipped, spec } = await importPlan(planWith(written))
  expect(skipped).toMatchObject([{ what: written, gap: 'verdict', sentence: { key: 'imports.skipped.load-unknown' } }])
  const name = String(skipped[0]!.sentence.params['name'])
  expect(name).toMatch(named)
  expect(spec.imported?.fixed).toContain(name)
  const given = await withValue(planWith(written), name, '30')
  const { load, rateLimits } = (await importPlan(planWith('30'))).spec
  expect([given.skipped, given.spec.load, given.spec.rateLimits]).toEqual([[], load, rateLimits])
})

it('the input from which a script computes a rate is not taken for that rate', async () => {
  for (const text of [paced('${rate}', PER_USER, { rate: '${__P(rate,100)}' }), paced('${__P(rate)}', FROM_ITSELF)])
    expect((await withValue(text, 'rate', '50')).skipped).toMatchObject([{ gap: 'verdict' }])
})

it('a given text that is no number leaves the gap', async () => {
  const { skipped } = await withValue(paced('${rate}', PER_USER, { rate: '100' }), 'computed_rate', 'fast')
  expect(skipped).toMatchObject([{ gap: 'verdict' }])
})

it('a property without a value is 1, as in JMeter', async () => {
  const { spec, skipped } = await importPlan(paced('${rate}', 'log.info("a");', { rate: '${__P(rate)}' }))
  expect(spec.rateLimits).toMatchObject({ pacing: { rate: '1/m' } })
  expect(skipped.filter(({ gap }) => gap !== undefined)).toEqual([])
})

it('a script that computes the names of its properties leaves loops and schedules alone', async () => {
  const rows = { load_profile: [['${__P(rate,4)}', '${__P(rate,4)}', '60']] }
  const shaping = element('kg.apc.jmeter.timers.VariableThroughputTimer', 'Shape', rows)
  const request = get('/a', pre('props.put("token_" + vars.get("x"), "a");'), shaping)
  const { skipped } = await importPlan(plan({}, group({ users: 2, loops: '${__P(loops,3)}' }, request)))
  expect(skipped).toEqual([])
})
