import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, expect, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { closing, portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

const PASSWORD = 'correct-horse'
const TASK = `
name: shop
vars: { base: 'http://127.0.0.1:1' }
data: { accounts: { csv: accounts.csv, mode: user } }
scenarios:
  visitors:
    load: { users: 3, iterationsPerUser: 4 }
    steps:
      - &login
        name: login
        once: user
        request: { url: '{{vars.base}}/login', form: { user: '{{accounts.user}}', password: '{{env.PASSWORD}}' } }
        extract: { token: $.token }
      - &browse
        name: browse
        request: { url: '{{vars.base}}/items', headers: { authorization: 'Bearer {{step.token}}' } }
        thinkTime: 50ms
  buyers:
    load: { users: 2, iterationsPerUser: 3 }
    steps:
      - *login
      - *browse
      - name: buy
        request: { method: POST, url: '{{vars.base}}/orders', headers: { authorization: 'Bearer {{step.token}}' } }
        checks: [status == 201]
thresholds: ['errors<1%']
`

test('users of two scenarios log in, pause and buy in an environment; the result has the counts of the server', async () => {
  const received: Record<string, number> = {}
  const usersOfTokens = new Map<string, string>()
  const server = createServer(async (request, response) => {
    received[request.url!] = (received[request.url!] ?? 0) + 1
    if (request.url === '/login') {
      const { user, password } = Object.fromEntries(new URLSearchParams(await text(request)))
      const token = `token-${usersOfTokens.size}`
      usersOfTokens.set(token, user)
      return response.writeHead(password === PASSWORD ? 200 : 401).end(JSON.stringify({ token }))
    }
    const isKnown = usersOfTokens.has(request.headers.authorization!.replace('Bearer ', ''))
    return response.writeHead(!isKnown ? 401 : request.method === 'POST' ? 201 : 200).end('{}')
  })
  const base = `http://127.0.0.1:${await portOf(closing(server))}`
  const environments = { staging: { variables: { base }, secrets: ['PASSWORD'] } }
  const files = {
    'shop.yaml': TASK,
    'accounts.csv': 'user\nada\nbob\ncleo\ndan\neve\n',
    'stampede.environments.yaml': JSON.stringify({ schema: 'stampede.environments/1', environments }),
  }
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder.path, name), content)
  const stampede = (line: string) =>
    runCli(line.split(' '), { dataDir: join(folder.path, 'data'), cwd: folder.path, env: { PASSWORD } })

  const ended = await stampede('run shop.yaml --environment staging --allow-saturated --json -o report.html')

  const { verdict, scenarios, run } = summaryOf(ended)
  expect([ended.code, verdict, run.environment]).toEqual([0, 'passed', 'staging'])
  expect(received).toEqual({ '/login': 5, '/items': 18, '/orders': 6 })
  expect([...usersOfTokens.values()].sort()).toEqual(['ada', 'bob', 'cleo', 'dan', 'eve'])
  expect(scenarios.map(({ steps }) => steps.map(({ name, requests }) => `${name} ${requests}`))).toEqual([
    ['login 3', 'browse 12'],
    ['login 2', 'browse 6', 'buy 6'],
  ])
  expect(scenarios.map(({ name, ledger }) => [name, ledger.completed, ledger.failed])).toEqual([
    ['visitors', 12, 0],
    ['buyers', 6, 0],
  ])
  const report = readFileSync(join(folder.path, 'report.html'), 'utf8')
  expect(report).toContain('buyers')
  expect(report + ended.stdout + ended.stderr).not.toContain(PASSWORD)
  expect(JSON.parse((await stampede('history --json')).stdout)).toMatchObject([{ id: run.id, verdict: 'passed' }])
})
