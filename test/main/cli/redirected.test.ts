import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { serve } from '../../support/answering-server.ts'
import { closing, portOf } from '../../support/closing.ts'
import { runCommand } from '../../support/command.ts'
import { folderWith } from '../../support/script-project.ts'

/** Results show where requests were sent: after their redirects, and with the values of their variables. */

const SESSION = '0A1B2C3D4E5F'

async function site(places = {}) {
  const server = createServer(({ url }, response) => {
    const location = { '/account': `/login;jsessionid=${SESSION}`, ...places }[url]
    response.writeHead(location ? 302 : url.startsWith('/missing') ? 404 : 200, location && { location }).end()
  })
  return `http://127.0.0.1:${await portOf(closing(server))}`
}

async function run(args, files = {}) {
  const cwd = folderWith(files)
  const outputs = ['-o', 'r.json', '-o', 'r.md', '-o', 'r.html', '--request-log', 'log.csv']
  const ended = await runCommand(['run', ...args, ...outputs], { dataDir: join(cwd, 'data'), cwd })
  expect(ended.code, ended.stderr).toBe(0)
  const [json, markdown, html, log] = ['r.json', 'r.md', 'r.html', 'log.csv'].map((name) =>
    readFileSync(join(cwd, name), 'utf8'),
  )
  return { summary: JSON.parse(json), shown: [ended.stdout, markdown, html], html, log, all: json + html + log }
}

test('every result says where a request was redirected to, without the session', async () => {
  const { summary, shown, log, all } = await run([`${await site()}/account`, '--follow', '-c', '1', '-n', '3'])
  expect(summary.requests).toMatchObject({ sent: 6, redirects: [{ step: '', to: '/login', count: 3 }] })
  for (const text of shown) expect(text).toContain('→ /login')
  expect(log).toContain('/login;jsessionid=•••')
  expect(all).not.toContain(SESSION)
})

test('a chain counts once, under its step, and another server is named', async () => {
  const other = (await serve()).url
  const url = await site({ '/in/ada': '/hop', '/hop': '/home/17', '/in/bob': '/login?error&next=/a', '/sso': other })
  const task = {
    transport: { follow: true },
    data: { users: { csv: 'users.csv', mode: 'user' } },
    scenarios: {
      members: {
        load: { users: 2, iterationsPerUser: 2 },
        steps: [{ name: 'Log in', request: { url: `${url}/in/{{users.name}}` }, thinkTime: '5ms' }],
      },
      guests: { load: { users: 1, iterations: 1 }, steps: [{ name: 'Sign on', request: { url: `${url}/sso` } }] },
    },
  }
  const { summary } = await run(['t.json'], { 't.json': JSON.stringify(task), 'users.csv': 'name\nada\nbob' })
  expect(summary.requests.redirects.toSorted((a, b) => a.to.localeCompare(b.to))).toEqual([
    { step: 'Log in', to: '/home/{id}', count: 2 },
    { step: 'Log in', to: '/login?error&next=…', count: 2 },
    { step: 'Sign on', to: other, count: 1 },
  ])
  expect(summary.run.servers).toEqual([url, other.slice(0, -1)])
})

test('a script counts the redirects that it follows', async () => {
  const url = await site({ '/start': '/account' })
  const script = `import http from 'k6/http'
    export default () => { http.get('${url}/start'); http.get('${url}/account', { redirects: 0 }) }`
  const { summary, all } = await run(['s.js'], { 's.js': script })
  expect(summary.requests.redirects).toEqual([{ step: 'GET /start', to: '/login', count: 1 }])
  expect(all).not.toContain(SESSION)
})

test.each(['request', 'steps'])('an error sample has the value that failed, but no secret: %s', async (kind) => {
  const url = await site()
  const request = { url: `${url}/missing/{{ids.password}}?id={{ids.id}}` }
  const task = {
    load: { users: 1, iterations: 1 },
    data: { ids: { csv: 'ids.csv' } },
    [kind]: kind === 'steps' ? [{ name: 'Look up', request }] : request,
  }
  const { html, all } = await run(['t.json'], {
    't.json': JSON.stringify(task),
    'ids.csv': 'id,password\n4711,opensesame',
  })
  expect(html.slice(html.indexOf('id="errors"')).split('</section>')[0]).toContain(`${url}/missing/•••?id=4711`)
  expect(all).not.toContain('opensesame')
})
