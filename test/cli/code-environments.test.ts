import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { summaryOf } from '../support/cli.ts'
import { runCommand } from '../support/command.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startSite } from '../support/site.ts'

async function site(): Promise<{ url: string; seen: string[] }> {
  const seen: string[] = []
  return { url: await startSite(({ asked }) => ({ json: seen.push(asked) })), seen }
}

test('in an environment, code of both scenarios reads its variables and sends nothing to the former servers', async () => {
  const [shop, login, staging, stagingLogin, other] = await Promise.all([site(), site(), site(), site(), site()])
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const load = { users: 1, iterations: 3 }
  const imported = {
    request: { url: `${shop.url}/api/books/{{pm id}}` },
    postman: { base: { url: `${shop.url}/api`, text: '{{base}}' } },
  }
  const elsewhere = `pm.sendRequest('http://127.0.0.1:' + ${new URL(other.url).port} + '/' + pm.environment.get('PAGE'))`
  const files = {
    'login.js': `await pm.sendRequest('${login.url}/token/' + pm.environment.get('region') + '/' + pm.environment.get('KEY'))`,
    'books.csv': 'id\n7\n8\n',
    'task.json': {
      code: { file: 'login.js' },
      data: { books: { csv: 'books.csv', mode: 'unique' } },
      scenarios: {
        buy: { load, steps: [{ request: { url: `${shop.url}/orders` }, after: elsewhere }] },
        read: { load, steps: [imported], code: { shared: '', variables: { collection: { base: `${shop.url}/api` } } } },
      },
    },
    'stampede.environments.yaml': {
      schema: 'stampede.environments/1',
      environments: {
        staging: {
          target: staging.url,
          servers: { [login.url]: stagingLogin.url },
          variables: { region: 'eu' },
          secrets: ['KEY'],
        },
      },
    },
  }
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  const flags = ['--environment', 'staging', '-e', 'PAGE=help', '--json']
  const options = { cwd: folder.path, dataDir: join(folder.path, 'data'), env: { KEY: 'staging-key' } }
  const ended = await runCommand(['run', 'task.json', ...flags], options)
  expect(
    [shop, login, staging, stagingLogin, other].map(({ seen }) => seen.toSorted()),
    ended.stderr,
  ).toEqual([
    [],
    [],
    ['GET /api/books/7', 'GET /api/books/8', 'GET /orders', 'GET /orders', 'GET /orders'],
    ['GET /token/eu/staging-key'],
    ['GET /help', 'GET /help', 'GET /help'],
  ])
  expect(ended.stderr).toContain(`Requests go to ${staging.url}. The code also names ${stagingLogin.url}`)
  expect(JSON.stringify(summaryOf(ended).ending)).toContain(`Requests went to ${other.url}, which`)
  expect(ended.stdout + ended.stderr).not.toContain('staging-key')
})
