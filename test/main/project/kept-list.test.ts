import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { recordPath } from '../../../src/main/project/folder-record.ts'
import { MIN_KEPT } from '../../../src/main/project/kept-list.ts'
import * as readFile from '../../../src/main/project/read-file.ts'
import { openFolder, openProject } from '../../support/project-folder.ts'

const task = (name: string, request = ''): string =>
  `name: ${name}\nload: { rate: 1, duration: 1s }\nrequest: { url: 'http://127.0.0.1:9/'${request} }\n`

test('a large folder is listed again without parsing the files that have not changed', async () => {
  // Unlike `vi.mock`, this also reaches the modules that an earlier file of the process has loaded.
  const listedSpec = vi.spyOn(readFile, 'listedSpec')
  onTestFinished(() => listedSpec.mockRestore())
  const first = await openProject({
    ...Object.fromEntries(Array.from({ length: MIN_KEPT }, (_, i) => [`t${i}.yaml`, task(`t${i}`)])),
    'body.yaml': task('body', ', method: POST, bodyFile: body.txt'),
    'body.txt': 'old',
    'token.yaml': `${task('token')}env: { TOKEN: s3cret }\n`,
  })
  const { root, dataDir, write } = first
  const kept = join(dataDir, `${recordPath(root)}.list`)
  const before = await first.list()
  await first.stop()
  expect(readFileSync(kept, 'latin1')).not.toContain('s3cret')
  async function reopen() {
    listedSpec.mockClear()
    const project = await openFolder(root, dataDir)
    const list = await project.list()
    const parsed = listedSpec.mock.calls.map(([, { path }]) => path)
    return { ...project, list, parsed: parsed.sort() }
  }

  const same = await reopen()
  expect([same.list, same.parsed]).toEqual([before, []])
  const saved = await same.save(await same.get('t1.yaml'), { name: 'edited' })
  expect(same.read(saved.file!.path)).toBe(task('edited'))
  await same.stop()

  write('body.txt', 'newer')
  rmSync(join(root, 't2.yaml'))
  const changed = await reopen()
  expect(changed.parsed).toEqual(['body.yaml', 't1.yaml'])
  expect([changed.list.length, changed.list[0]!.spec.request.body]).toEqual([MIN_KEPT + 1, 'newer'])
  await changed.stop()

  writeFileSync(kept, readFileSync(kept, 'latin1').replace('edited', 'Edited'), 'latin1')
  const damaged = await reopen()
  expect([damaged.list, damaged.parsed.length]).toEqual([changed.list, MIN_KEPT + 1])
  await damaged.api['environment.save']({ environment: { name: 'staging', variables: { a: 'b' } } })
  await damaged.stop()

  expect((await reopen()).parsed).toHaveLength(MIN_KEPT + 1)
})
