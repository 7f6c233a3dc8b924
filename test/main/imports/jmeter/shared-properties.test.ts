import { expect, it } from 'vitest'
import { keptTogether } from '../../../../src/shared/task/scenarios/kept-together.ts'
import { pre, sampler, stage } from './code-plans.ts'
import { element, group, importPlan, plan } from './plan-text.ts'
import { get } from './thread-elements.ts'

const groovy = (script: string): string => element('JSR223PreProcessor', 'Before', { script, scriptLanguage: 'groovy' })
const users = (name: string, ...children: string[]): string => group({ name, users: 3, loops: 2 }, ...children)
const CODE = pre('if (vars.get("other") == null) vars.put("other", "1");')
const READER = users('Reader', get('r', pre('if (props.get("token") != null) vars.put("t", props.get("token"));')))

async function kept(groups: string, variables = {}) {
  const { spec } = await importPlan(plan(variables, groups), { server: 'http://shop.test' })
  return { ...keptTogether(spec), spec }
}

it.each([
  ['BeanShell', get('w', pre('if (vars.get("a") == null) props.put("token", "a");'))],
  ['Groovy', get('w', groovy('if (vars.get("a") == null) props["token"] = "a"'))],
  ['a field in Groovy', get('w', groovy('if (vars.get("a") == null) props.token = "a"'))],
  ['a function', get('${__setProperty(token,${__UUID})}', CODE)],
])('a group that sets a property with %s stays on one machine with its readers', async (_, writer) => {
  const other = users('Other', get('${__P(host,a)}', CODE))
  expect((await kept(users('Writer', writer) + READER + other)).scenarios).toHaveLength(2)
})

it('a counter in code stays on one machine, unless each user has its own', async () => {
  const counting = (isOfUser: string) =>
    kept(users('A', get('a', pre(`if (vars.get("a") == null) vars.put("n", "\${__counter(${isOfUser})}");`))))
  expect([(await counting('FALSE')).scenarios, (await counting('TRUE')).scenarios]).toEqual([[''], []])
})

it('what a setUp group or the plan sets once reaches all machines', async () => {
  const setUp = stage('Setup', 1, sampler('if (vars.get("a") == null) props.put("token", "a");'))
  expect((await kept(setUp + READER)).scenarios).toEqual([])
  const { scenarios, spec } = await kept(
    users('A', get('${id}', pre('if (vars.get("id") == null) vars.put("id", "1");'))),
    { id: '${__UUID}' },
  )
  expect([scenarios, spec.steps!.some(({ once }) => once === 'setup'), JSON.stringify(spec.code)]).toEqual([
    [],
    true,
    expect.stringContaining('defineOnce'),
  ])
})
