import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

const JSON_RESULT = ['--json']

function folderWith(name: string, text: string) {
  const cwd = temporaryFolder().path
  writeFileSync(join(cwd, name), text)
  const options = { cwd, dataDir: join(cwd, 'data') }
  return { options, stampede: (...args: string[]) => runCli(args, options) }
}

test('a scaled script has more users, each with its iterations, and sees them in its options', async () => {
  const { url, seen } = await serve()
  const { stampede } = folderWith(
    'shop.js',
    `import http from 'k6/http'
    import exec from 'k6/execution'
    export const options = { scenarios: {
      people: { executor: 'per-vu-iterations', vus: 1, iterations: 2 },
      api: { executor: 'constant-arrival-rate', rate: 2, duration: '1s', preAllocatedVUs: 2 },
    } }
    export default function () {
      const { vus, maxVUs } = exec.test.options.scenarios[exec.scenario.name]
      http.get('${new URL(url).origin}/' + (vus ? __VU + '-of-' + vus : 'max-' + maxVUs))
    }`,
  )
  const ended = await stampede('run', 'shop.js', '--scale', '2', ...JSON_RESULT)
  expect(ended.stderr).toContain('Load × 2\n  people: 2 users, 4 iterations\n  api: 4 iter/s for 1s\n')
  expect(summaryOf(ended).run.scale).toBe(2)
  expect(
    seen
      .map(({ path }) => path)
      .sort()
      .join(''),
  ).toBe('/1-of-2/1-of-2/2-of-2/2-of-2' + '/max-4'.repeat(4))
})

test('profiles and factors are named, have their own baseline and trend, and leave the stored task alone', async () => {
  const { url, seen } = await serve()
  const { stampede, options } = folderWith(
    'shop.yaml',
    `{ name: shop, load: { users: 2, iterations: 4 }, request: { url: '${url}' } }`,
  )
  await stampede('task', 'create', 'shop.yaml')
  await stampede('task', 'start', 'shop', '--scale', '3')
  const own = summaryOf(await stampede('task', 'start', 'shop', '--json'))
  expect(seen).toHaveLength(12 + 4)

  const smoke = ['run', 'shop.yaml', '--profile', 'smoke', '--baseline']
  const { stdout, stderr } = await stampede(...smoke, 'last', '-o', 'report.html', '--lang', 'zh-CN')
  expect(stderr).toContain('no earlier run of "shop" (Smoke test)')
  expect(stdout).toContain('冒烟测试')
  expect(readFileSync(join(options.cwd, 'report.html'), 'utf8')).toContain('<span>冒烟测试</span>')
  expect((await stampede(...smoke, own.run.id)).stderr).toContain('that run was "Planned load"')
  expect((await stampede('history')).stdout).toMatch(/\[Smoke test\]\n.*shop\n.*\[Load × 3\]\n/)
  expect(JSON.parse((await stampede('trend', 'shop', '--json')).stdout)).toMatchObject({
    runs: [{ id: own.run.id }],
    variants: [{}, { profile: 'smoke' }, { scale: 3 }],
  })
})

test("users and scale change a run of another terminal, and the factor refers to the task's own load", async () => {
  const { url, seen } = await serve()
  const { stampede, options } = folderWith(
    'shop.yaml',
    `{ name: shop, load: { users: 2, duration: 10m }, steps: [
      { name: login, once: user, request: { url: '${new URL(url).origin}/login' } },
      { name: list, request: { url: '${url}' }, thinkTime: 200ms } ] }`,
  )
  const run = startCli(['run', 'shop.yaml', '--scale', '2', ...JSON_RESULT], options)
  const logins = (count: number) => expect.poll(() => seen.filter(({ path }) => path === '/login').length).toBe(count)
  await logins(4)
  expect((await stampede('users', 'shop', '2.5')).code).toBe(2)
  expect((await stampede('users', 'shop', '7')).stdout).toBe('Changing shop to 7 users.\n')
  await logins(7)
  await stampede('scale', 'shop', '5')
  await logins(10)
  await stampede('stop')
  expect(summaryOf(await run.ended).run.users).toBe(10)
})
