import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { runCommand } from '../support/command.ts'
import { ACCOUNT, describedShop } from '../support/described-shop.ts'
import { temporaryFolder } from '../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

const file = (name: string) => join(folder.path, name)
const stampede = (words: string[], env: Record<string, string> = {}) =>
  runCommand(words, {
    dataDir: file('data'),
    cwd: folder.path,
    env: { STAMPEDE_RECORD_PASSWORD: ACCOUNT.password, ...env },
  })

test('a description behind a login becomes users who leave no record, although their reads fail', async () => {
  let [fails, reads] = [false, 0]
  const shop = await describedShop(({ method }) => (fails && method === 'GET' && ++reads % 3 === 0 ? [503] : undefined))
  const before = shop.records()
  const made = await stampede(['import', `${shop.url}openapi.json`, '--user', ACCOUNT.name, '--try', '-o', 'shop.yaml'])
  expect(made.stderr).toMatch(
    /Imported Shop: 11 of 15 operations[^]*GET \/reports: Disabled: 403 Only in the enterprise plan/,
  )
  expect(made.stderr).not.toMatch(/warning/)
  const task = readFileSync(file('shop.yaml'), 'utf8')
  expect(task).not.toContain(ACCOUNT.password)
  expect(readFileSync(file('users.csv'), 'utf8')).toContain(ACCOUNT.password)
  expect((await stampede(['try', 'shop.yaml'])).code).toBe(0)

  writeFileSync(file('shop.yaml'), task.replace('pause: 1s-2s', 'pause: 1ms').replaceAll('weight: 4', 'weight: 1'))
  const run = ['run', 'shop.yaml', '--users', '5', '-n', '60']
  expect((await stampede(run)).code).toBe(0)
  fails = true
  expect((await stampede(run)).code).toBe(99)
  expect(shop.records()).toEqual(before)
})

test('a header downloads the description, and stays a variable in the task', async () => {
  const shop = await describedShop()
  const words = ['import', `${shop.url}openapi.json`, '-H', 'Authorization: Bearer {{env.TOKEN}}']
  const { stdout } = await stampede(words, { TOKEN: 'a-token-of-the-login-1' })
  expect(parse(stdout).headers).toMatchObject({ Authorization: 'Bearer {{env.TOKEN}}' })
  expect(stdout).toContain('transaction: write articles notes')
  expect(stdout).not.toContain('a-token')
  expect(shop.seen.map(({ path }) => path)).toEqual(['/openapi.json'])
  expect(await stampede(words)).toMatchObject({ code: 2, stderr: expect.stringContaining('TOKEN has no value') })
})

test('accounts come from a file, and --single keeps the single requests', async () => {
  const shop = await describedShop()
  writeFileSync(file('api.json'), shop.document())
  writeFileSync(file('people.csv'), `Password;E-Mail\n${ACCOUNT.password};${ACCOUNT.name}\n`)
  expect((await stampede(['import', 'api.json', '--csv', 'people.csv', '--try', '-o', 'people.yaml'])).code).toBe(0)
  expect(parse(readFileSync(file('people.yaml'), 'utf8')).data.users).toMatchObject({
    csv: 'people.csv',
    secret: ['Password'],
  })
  expect((await stampede(['try', 'people.yaml'])).code).toBe(0)
  expect(parse((await stampede(['import', 'api.json', '--single'])).stdout).stepOrder).toBe('weighted')
})
