import { expect, it } from 'vitest'
import { parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { certificates } from '../../support/certificates.ts'
import { prepared } from '../../support/prepared.ts'

const load = { users: 1, iterations: 1 }
const request = { url: 'https://shop.test:8443/' }

async function warningsOf(
  hosts: string[],
  { transport = {}, ...fields }: Record<string, object> = {},
  target?: string,
) {
  const task = {
    ...(!('scenarios' in fields) && { load }),
    env: { PFX: 'MAA=' },
    transport: { certificates: hosts.map((host) => ({ host, pfx: '{{env.PFX}}' })), ...transport },
    ...('steps' in fields || 'scenarios' in fields ? {} : { request }),
    ...fields,
  }
  const { warnings } = await prepared(task, target === undefined ? null : { name: 'e', target })
  return warnings.map(({ message }) => message)
}

it('names a certificate that fits no server', async () => {
  expect(await warningsOf(['shop.test:844'])).toEqual([
    'The client certificate for shop.test:844 is not sent: it fits none of https://shop.test:8443.',
  ])
  expect(await warningsOf(['shop.test'], { request: { url: 'http://shop.test/' } })).toHaveLength(1)
})

it('names one whose server is replaced, also if the run may find further servers', async () => {
  for (const follow of [false, true])
    expect(await warningsOf(['shop.test'], { transport: { follow } }, 'https://qa.test')).toHaveLength(1)
})

it.each<[string, Record<string, object>]>([
  ['a redirect', { transport: { follow: true } }],
  ['a value', { steps: [{ request: { url: 'https://s{{seq}}.test/' } }] }],
  ['code', { steps: [{ request, before: 'console.log(1)' }] }],
  ['another scenario', { scenarios: { a: { load, request }, b: { load, request: { url: 'wss://login.test/' } } } }],
  [
    'a login',
    { auth: { type: 'oauth2', tokenUrl: 'https://login.test/', clientId: 'a', clientSecret: '{{env.PFX}}' } },
  ],
])('is silent if %s can lead to its host', async (_, fields) => {
  expect(await warningsOf(['login.test'], fields)).toEqual([])
})

it('is silent if each server has another one', async () => {
  expect(await warningsOf(['shop.test', 'qa.test'])).toEqual([])
})

it.each(['key', 'pfx'])('a variable in transport.%s is refused with a form that works', (name) => {
  const fields = { ...(name === 'key' && { cert: certificates().client.cert }), [name]: '{{env.SECRET}}' }
  const task = { load, request, env: { SECRET: name === 'key' ? certificates().client.key : 'MAA=' } }
  expect(parseTaskSpec({ ...task, transport: fields })).toMatchObject({
    problems: [{ path: `transport.${name}`, hint: expect.stringContaining("certificates: [{ host: '*', ") }],
  })
  expect(parseTaskSpec({ ...task, transport: { certificates: [{ host: '*', ...fields }] } }).ok).toBe(true)
})
