import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { collectModules } from '../../../../src/main/script/load/collect-modules.ts'
import { CompileCache } from '../../../../src/main/script/load/compile-cache.ts'
import { RemoteModules } from '../../../../src/main/script/load/remote-modules.ts'
import { foldersOf } from '../../../../src/main/script/load/script-folders.ts'
import { temporaryFolder } from '../../../support/folder.ts'

function project() {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const kept = join(folder.path, 'compiled')
  const write = (name, text) => writeFileSync(join(folder.path, name), text)
  write('a.js', `import './b.js'; import 'https://example.test/c.js'; try { require('./optional.js') } catch {}`)
  write('b.js', 'export const b = 1')
  const launch = async (version = '1') => {
    const cache = new CompileCache(kept, [version])
    const fill = vi.spyOn(cache, 'fill')
    const remote = new RemoteModules(join(folder.path, 'modules'), async () => new Response('export const c = 1'))
    const collected = await collectModules('a.js', foldersOf('a.js', folder.path).folders, remote, undefined, cache)
    return { ...collected, wasCompiled: fill.mock.calls.length > 0 }
  }
  return { kept, write, launch }
}

test('a script is compiled once for each version of the program', async () => {
  const { launch } = project()
  const first = await launch()
  expect(await launch()).toEqual({ ...first, wasCompiled: false })
  expect(await launch('2')).toEqual({ ...first, wasCompiled: true })
})

test.each(['a.js', 'b.js', 'optional.js'])('a script is compiled again when %s is written', async (name) => {
  const { launch, write } = project()
  await launch()
  write(name, 'console.log("changed")')
  expect(JSON.stringify((await launch()).script)).toContain('changed')
})

test('a damaged entry is replaced, and old entries are removed', async () => {
  const { launch, kept } = project()
  const first = await launch()
  for (const name of [...readdirSync(kept), ...Array(40).keys()]) writeFileSync(join(kept, String(name)), '{"reads":')
  expect(await launch()).toEqual(first)
  expect(readdirSync(kept)).toHaveLength(30)
})
