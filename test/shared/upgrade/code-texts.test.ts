import { expect, test } from 'vitest'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { upgradeTask } from '../../../src/shared/upgrade/task.ts'
import { serve } from '../../support/answering-server.ts'
import { runCode } from '../../support/code-run.ts'

const load = { users: 1, iterations: 1 }

test('the code of a stored task gets as text what it got as text', async () => {
  const { url } = await serve('{"item":{"sku":"tea"},"total":20,"ids":[7]}')
  const code = "console.log(['item', 'total', 'one', 'n'].map((name) => typeof pm.variables.get(name)).join())"
  const stored = requireTaskSpec({
    load,
    data: { rows: { jsonl: 'rows.jsonl', content: '{"n":1}\n' } },
    steps: [
      { name: 'get', request: { url }, extract: { item: '$.item', total: '$.total', ids: '$.ids' } },
      { name: 'pay', request: { url, body: '{{json total}}' } },
    ],
    flow: ['get', { forEach: 'step.ids', as: 'one', do: ['pay', { code }] }],
  })
  expect((await runCode(upgradeTask(stored))).log).toEqual(['string,number,string,string'])
})

test('a stored task sends a text from a page as the JSON that it looks like, and its code gets the text', async () => {
  const { url, seen } = await serve('id=7')
  const stored = requireTaskSpec({
    load,
    steps: [
      {
        request: { url },
        extract: { id: 'body "id=(.)" or "none"' },
        after: "console.log(typeof pm.variables.get('id'))",
      },
      { request: { url, body: '[{{json id}}]' } },
    ],
  })
  expect([(await runCode(upgradeTask(stored))).log, seen[1].body]).toEqual([['string'], '[7]'])
})

test('a task without code gets none', () => {
  const stored = requireTaskSpec({ load, steps: [{ request: { url: 'http://127.0.0.1/' }, extract: { id: '$.id' } }] })
  expect(upgradeTask(stored)).toEqual(stored)
})
