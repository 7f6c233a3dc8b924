import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { createProgram } from '../../../src/main/script/api/program.ts'
import { compileSpec } from '../../../src/main/script/load/compile-spec.ts'
import { readGivenScript } from '../../../src/main/script/load/given-script.ts'
import { fileReader } from '../../../src/main/script/load/script-program.ts'
import { runCommand } from '../../support/command.ts'
import { folderWith } from '../../support/script-project.ts'
import { ScriptedHost } from './api/scripted-host.ts'
import { BLOCKING } from './like-k6/blocking.ts'
import { CONNECTIONS, seenDuring } from './like-k6/connections.ts'
import { MODULES } from './like-k6/modules.ts'
import { ENTRY, filesOf, type ScriptCase } from './like-k6/script-case.ts'
import { VALUES } from './like-k6/values.ts'

/** Two users run at the same time, compiled from the task as on a worker. */
async function seenByUsers(one: ScriptCase): Promise<unknown[]> {
  const env = { BASE: 'http://shop.test' }
  const { script } = await readGivenScript({ file: ENTRY, modules: filesOf(one), env })
  const program = await createProgram(compileSpec(script), { env, options: {}, readFile: fileReader(script) })
  return Promise.all(
    [1, 2].map(async (id) => {
      const host = Object.assign(new ScriptedHost(({ body }) => ({ body })), { pause: sleep })
      const user = await program.createUser(id, host)
      const { error } = await user.iterate({ ofUser: 0, ofRun: 0 })
      user.stop()
      return error ?? host.requests.at(-1)?.body
    }),
  )
}

test.each(Object.entries({ ...MODULES, ...VALUES, ...BLOCKING }))('%s', async (_, one) => {
  expect(await seenByUsers(one)).toEqual([one.seen, one.seen])
})

// k6 1.2 crashes on this.
test('a module that has not begun has its functions, but not its constants', async () => {
  const files = {
    'all.js': `export * from './a.js'; export * from './b.js'`,
    'a.js': `import { name, LATE } from './all.js'; export let a = name(); try { LATE } catch (error) { a += error.name }`,
    'b.js': `export function name() { return 'b ' }; export const LATE = 1`,
  }
  const seen = 'b ReferenceError'
  expect(await seenByUsers({ files, init: `import { a } from '../all.js'`, body: 'see(a)', seen })).toEqual([
    seen,
    seen,
  ])
})

test('async generators and for await, which k6 lacks, wait for blocking calls too', async () => {
  const body = `async function* pages() { yield slow('page'); yield }
    queueMicrotask(() => slow('task'))
    const reading = (async () => { for await (const _ of pages()) see('read') })()
    slow('a')
    await reading`
  const seen = '(page page) (a a) (task task) read read'
  expect(await seenByUsers({ body, seen })).toEqual([seen, seen])
})

test.each(Object.entries(CONNECTIONS))('%s', async (_, one) => {
  const cwd = folderWith(filesOf(one))
  const seen = await seenDuring(async (env) => {
    const { code, stdout, stderr } = await runCommand(['run', ENTRY], { cwd, env, dataDir: join(cwd, 'data') })
    expect(code, stdout + stderr).toBe(0)
  })
  expect(seen).toEqual([one.seen])
})
