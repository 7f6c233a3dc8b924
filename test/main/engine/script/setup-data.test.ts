import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { callScript } from '../../../../src/main/engine/script/call-script.ts'
import { checkGroupsOf } from '../../../../src/main/report/k6-data.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { closing, portOf } from '../../../support/closing.ts'

/** What the users get if `setup()` returns this expression. */
async function passedOn(expression) {
  const code = `import http from 'k6/http'
    export const setup = () => (${expression})
    export default () => {}`
  const spec = requireTaskSpec({
    load: { connections: 1, requests: 1 },
    script: { file: 'a.js', modules: { 'a.js': code } },
  })
  const { value, error } = await callScript({ spec, name: 'setup', allowedHosts: [] }, () => {})
  expect(error).toBeNull()
  return value
}

test.each([
  ['undefined', undefined],
  ['{ user: { token: undefined } }', { user: { token: null } }],
  ['{ ids: new Set([4, 5]) }', { ids: [4, 5] }],
  ['new Map([["ada", new Set([1])]])', [['ada', [1]]]],
  ['{ key: new Uint8Array([1, 2]) }', { key: 'AQI=' }],
])('setup() passes on %s as k6 does', async (expression, expected) => {
  expect(await passedOn(expression)).toStrictEqual(expected)
})

test('cookies of a response also get the field names that they have in k6 after setup()', async () => {
  const port = await portOf(
    closing(createServer((_, response) => response.setHeader('Set-Cookie', 'sid=7; HttpOnly').end())),
  )
  const { sid } = await passedOn(`http.get('http://127.0.0.1:${port}/').cookies`)
  expect(sid).toMatchObject([{ Name: 'sid', Value: '7', HTTPOnly: true, value: '7' }])
})

test('checks of setup() keep their groups in the summary of k6', async () => {
  const code = `import { check, group } from 'k6'
    export const setup = () => group('accounts', () => check(1, { 'admin: exists': true }))
    export default () => {}`
  const spec = requireTaskSpec({
    load: { connections: 1, requests: 1 },
    script: { file: 'a.js', modules: { 'a.js': code } },
  })
  const { results } = await callScript({ spec, name: 'setup', allowedHosts: [] }, () => {})
  const root = checkGroupsOf({ run: { method: 'SCRIPT' }, steps: [], checks: results.checks })
  expect(root.groups[0].groups[0].checks).toMatchObject([{ path: '::setup::accounts::admin: exists', passes: 1 }])
})
