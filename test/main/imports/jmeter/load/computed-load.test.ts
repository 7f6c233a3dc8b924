import { expect, it } from 'vitest'
import { skippedOf } from '../../imported.ts'
import { stage } from '../code-plans.ts'
import { element, group, importPlan, plan } from '../plan-text.ts'
import { get } from '../thread-elements.ts'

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
