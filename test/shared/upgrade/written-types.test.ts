import { expect, test } from 'vitest'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { upgradeTask } from '../../../src/shared/upgrade/task.ts'
import { serve } from '../../support/answering-server.ts'
import { runCode } from '../../support/code-run.ts'

test('a stored task sends its own values as the JSON that they look like, and its code gets texts', async () => {
  const { url, seen } = await serve('{}')
  const names =
    'vars.zip vars.city vars.list env.ON draw.n draw.price draw.age draw.name draw.one step.zip step.k step.i'
  const stored = requireTaskSpec({
    load: { users: 1, iterations: 1 },
    vars: { zip: '12345', city: 'Köln', list: '[1,"a"]' },
    env: { ON: 'true' },
    data: { users: { csv: 'users.csv', content: 'name,age\nAnn,30\n' } },
    draw: {
      n: '{{int 7 7}}',
      price: '{{draw.n}}.5',
      age: '{{users.age}}',
      name: '{{users.name}}',
      one: '{{pick "1"}}',
    },
    steps: [
      {
        name: 'send',
        request: {
          url,
          body: `[${names
            .split(' ')
            .map((name) => `{{json ${name}}}`)
            .join()}]`,
        },
        after:
          "console.log(['draw.n', 'draw.age', 'age', 'zip', 'k', 'i'].map((name) => typeof pm.variables.get(name)).join())",
      },
    ],
    flow: [{ set: 'zip', value: '{{vars.zip}}' }, { set: 'k', value: '{{seq}}' }, { count: 'i' }, 'send'],
  })
  const { log } = await runCode(upgradeTask(stored))
  expect(seen[0].body).toBe('[12345,"Köln",[1,"a"],true,7,7.5,30,"Ann",1,12345,1,1]')
  expect(log).toEqual(['string,string,string,string,string,string'])
})

test('a value that the flow sets first and a step extracts later keeps both types', async () => {
  const { url, seen } = await serve('{"next":"abc"}')
  const stored = requireTaskSpec({
    load: { users: 1, iterations: 1 },
    steps: [{ name: 'page', request: { url, body: '[{{json step.from}}]' }, extract: { from: '$.next' } }],
    flow: [
      { set: 'from', value: '0' },
      { repeat: 2, do: ['page'] },
    ],
  })
  await runCode(upgradeTask(stored))
  expect(seen.map(({ body }) => body)).toEqual(['[0]', '["abc"]'])
})
