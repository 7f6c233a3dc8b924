import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { serve } from '../support/answering-server.ts'
import { runCli, startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

const folder = temporaryFolder()
const options = { dataDir: folder.path, cwd: folder.path }
afterAll(() => folder.remove())

const HELPERS = `async function total(prices) {
  const sum = await Promise.resolve(prices[0] + prices[1])
  debugger
  return sum
}`

async function writeTask(): Promise<{ url: string; seen: { path: string }[] }> {
  const server = await serve()
  const step = (name: string, prices: string) => ({
    name,
    before: `pm.variables.set('sum', await total(${prices}))`,
    request: { url: `${server.url}${name}/{{sum}}` },
  })
  const task = { load: { users: 1, iterations: 1 }, code: { file: 'helpers.js' } }
  const steps = [{ ...step('prepare', '[1, 2]'), once: 'setup' }, step('order', '[40, 2]')]
  writeFileSync(join(folder.path, 'helpers.js'), HELPERS)
  writeFileSync(join(folder.path, 'task.json'), JSON.stringify({ ...task, steps }))
  return server
}

/** Attaches as an editor does, evaluates an expression at the first pause, and lets the code continue. */
async function atBreakpoint(url: string, expression: string): Promise<object> {
  const socket = new WebSocket(url)
  // The process ends without a goodbye.
  socket.on('error', () => {})
  const messages = []
  socket.on('message', (text) => messages.push(JSON.parse(String(text))))
  const received = async (matches: (message) => boolean) => {
    while (!messages.some(matches)) await once(socket, 'message')
    return messages.find(matches)
  }
  const send = (id: number, method: string, params = {}): void => socket.send(JSON.stringify({ id, method, params }))
  await once(socket, 'open')
  send(1, 'Debugger.enable')
  send(2, 'Runtime.runIfWaitingForDebugger')
  const [{ callFrameId, location }] = (await received(({ method }) => method === 'Debugger.paused')).params.callFrames
  const script = await received(({ params }) => params?.scriptId === location.scriptId)
  send(3, 'Debugger.evaluateOnCallFrame', { callFrameId, expression, returnByValue: true })
  const { value } = (await received(({ id }) => id === 3)).result.result
  send(4, 'Debugger.resume')
  await once(socket, 'close')
  return { file: script.params.url, line: location.lineNumber + 1, value }
}

test('a debugger stops in the setup and in the iteration, and reads variables', async () => {
  const { seen } = await writeTask()
  const { child, ended } = startCli(['try', 'task.json', '--inspect', '0'], options)
  onTestFinished(() => void child.kill())
  let printed = ''
  child.stderr!.on('data', (text) => (printed += text))
  const stops = []
  for (const stage of [0, 1]) {
    const url = () => printed.match(/ws:\/\/127\.0\.0\.1:\S+(?= )/g)?.[stage]
    while (url() === undefined) await once(child.stderr!, 'data')
    stops.push(await atBreakpoint(url()!, '[sum, pm.info.requestName]'))
  }
  expect(stops).toEqual([
    { file: 'helpers.js', line: 3, value: [3, 'prepare'] },
    { file: 'helpers.js', line: 3, value: [42, 'order'] },
  ])
  expect(await ended).toMatchObject({ code: 0 })
  expect(seen.map(({ path }) => path)).toEqual(['/prepare/3', '/order/42'])
})

test('a port that is taken, and a task without code, are named', async () => {
  const { url } = await writeTask()
  const { port } = new URL(url)
  const taken = await runCli(['try', 'task.json', '--inspect', port], options)
  expect(taken.code).not.toBe(0)
  expect(taken.stderr).toContain(`Port ${port} cannot be opened`)
  const plain = await runCli(['try', url, '--inspect', '0'], options)
  expect(plain).toMatchObject({ code: 0, stderr: expect.stringContaining('--inspect: No effect') })
})

test('without the flag nothing waits, and a run does not have it', async () => {
  await writeTask()
  expect(await runCli(['try', 'task.json'], options)).toMatchObject({ code: 0 })
  expect((await runCli(['run', 'task.json', '--inspect', '0'], options)).stderr).toContain('--inspect')
})
