import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { plan } from '../main/imports/jmeter/plan-text.ts'
import * as plans from '../main/imports/jmeter/run-plans.ts'
import { serve } from '../support/answering-server.ts'
import { summaryOf } from '../support/cli.ts'
import { runCommand } from '../support/command.ts'
import { temporaryFolder } from '../support/folder.ts'

// The expected requests are those of JMeter 5.6.3. How short the gap between scenarios is, `test/cluster` shows.

/** `answered` lists each request when its answer leaves. */
async function given() {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const answered: string[] = []
  const server = await serve(async ({ path }) => {
    if (path.startsWith('/slow')) await sleep(600)
    answered.push(path)
    return '{"token":"a"}'
  })
  const { port } = new URL(server.url)
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder.path, name), text.replace('shop.test', '127.0.0.1').replace('>8080<', `>${port}<`))
    return join(folder.path, name)
  }
  const command = (...args: string[]) => runCommand(args, { dataDir: folder.path, cwd: folder.path })
  return { ...server, answered, port, write, command }
}

const times = (count: number, path: string): string[] => Array<string>(count).fill(path)

test('consecutive thread groups follow each other, however slow the first is', async () => {
  const { answered, write, command } = await given()
  const file = write('plan.jmx', plans.consecutive(plan({}, plans.createThenRead('/slow'))))
  const summary = summaryOf(await command('run', file, '--json'))
  expect(answered).toEqual([...times(8, '/slow'), ...times(8, '/read')])
  expect(summary.ending!.warnings.filter(({ kind }) => kind.startsWith('start'))).toEqual([])
  expect(summary.events.filter(({ kind }) => kind === 'scenario-started')).toMatchObject([
    { detail: { scenario: 'Read' } },
  ])
})

test('setUp and tearDown groups with several users run before and after the others', async () => {
  const { answered, write, command } = await given()
  await command('run', write('plan.jmx', plan({}, plans.largerStages('/slow'))))
  expect(answered).toEqual([...times(2, '/slow'), ...times(3, '/slow?users'), ...times(2, '/after')])
})

test.each(['run', 'try'])('%s takes the port that a script chooses', async (how) => {
  const { answered, port, write, command } = await given()
  const { stderr } = await command(how, write('plan.jmx', plan({}, plans.portFromScript(port))))
  expect(answered, stderr).toEqual(['/a'])
})

test('a plan takes its servers from a CSV file, also as a saved import', async () => {
  const [{ answered, port, write, command }, other] = [await given(), await serve()]
  write('servers.csv', `127.0.0.1,${port}\n127.0.0.1,${new URL(other.url).port}\n`)
  await command('import', write('plan.jmx', plan({}, plans.SERVERS_FROM_FILE)), '-o', 'plan.yaml')
  const { stderr } = await command('run', 'plan.yaml')
  expect([answered.length, other.seen.length], stderr).toEqual([2, 2])
})

test.each([undefined, ''])('a number of users from a setUp script must be given (%j)', async (first) => {
  const { answered, write, command } = await given()
  const file = write('plan.jmx', plan({}, plans.usersFromSetup(first)))
  const refused = await command('run', file)
  expect([refused.code, answered, refused.stderr]).toEqual([2, [], expect.stringContaining('--env shoppers=VALUE')])
  const { stderr } = await command(
    'run',
    file,
    '--env',
    'shoppers=6',
    ...(first === '' ? [] : ['--drop', 'Setup / Script']),
  )
  expect(answered, stderr).toEqual(times(6, '/a'))
})

test('users who log in, pause and have code begin after the scenario that they wait for', async () => {
  const { answered, url, write, command } = await given()
  const task = {
    scenarios: {
      read: {
        load: { users: 2, iterationsPerUser: 2, after: 'create' },
        steps: [
          { name: 'login', once: 'user', request: { url: `${url}login` }, extract: { token: '$.token' } },
          {
            name: 'get',
            before: 'pm.variables.set("id", 7)',
            request: { url: `${url}{{step.id}}` },
            thinkTime: '10ms',
          },
        ],
      },
      create: { load: { users: 1, iterations: 2 }, request: { url: `${url}slow` } },
    },
  }
  const file = write('task.json', JSON.stringify(task))
  await command('try', file)
  expect(answered.splice(0)).toEqual(['/slow', '/login', '/7'])
  const { scenarios } = summaryOf(await command('run', file, '--json'))
  expect([answered.slice(0, 2), answered.slice(2).sort()]).toEqual([
    times(2, '/slow'),
    [...times(4, '/7'), ...times(2, '/login')],
  ])
  expect(scenarios![0]!.ledger).toMatchObject({ completed: 4, failed: 0, lost: 0 })
})
