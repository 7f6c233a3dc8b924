import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { tryOnce } from '../../../src/main/engine/try/try-once.ts'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { taskYaml } from '../../../src/shared/task-text/task-yaml.ts'
import { shareableSpec } from '../../../src/shared/task/secrets/mask-spec.ts'
import { runGenerated, sharingEngine } from '../../generated/execute.ts'
import { entries } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { executed } from '../../support/prepared.ts'
import { startSite, type Visit } from '../../support/site.ts'

const load = { users: 1, iterations: 2 }
const FILES = { 'ä.png': Buffer.of(0, 255, 13, 10, 34), 'b.txt': Buffer.from('{{title}} ü') }
const bodyFile = 'docs/{{f.file}}'
const dataOf = (names: string[], more = {}) => ({
  f: { csv: 'f.csv', content: ['file', ...names].join('\n'), ...more },
})

async function project(files: Record<string, Buffer> = FILES) {
  const folder = join(temporaryFolder().path, 'project')
  mkdirSync(join(folder, 'docs'), { recursive: true })
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, 'docs', name), bytes)
  const visits: Visit[] = []
  const url = await startSite((visit) => ({ json: visits.push(visit) }))
  const prepare = (task: object, names = Object.keys(files)) =>
    prepareRun(
      { fields: { load, data: dataOf(names), ...task }, files: { folder, confined: { root: folder, variables: {} } } },
      { process: entries.process },
    )
  return { folder, url, visits, prepare }
}

it('sends another file in each iteration, also from an exported task', async () => {
  const { url, visits, prepare } = await project()
  const { spec, warnings } = await prepare({ request: { url, multipart: [{ name: 'doc', file: bodyFile }] } })
  await runGenerated(sharingEngine(), parse(taskYaml(spec)) as never, 1, 1)
  const received = visits.map(async ({ bytes, headers }) => {
    const form = await new Response(new Uint8Array(bytes), {
      headers: { 'content-type': headers['content-type']! },
    }).formData()
    const file = form.get('doc') as File
    return [file.name, file.type, Buffer.from(await file.arrayBuffer())]
  })
  expect(await Promise.all(received)).toEqual([
    ['ä.png', 'image/png', FILES['ä.png']],
    ['b.txt', 'text/plain', FILES['b.txt']],
  ])
  expect([warnings, shareableSpec(spec).data!['f']!.files]).toEqual([[], undefined])
})

it('sends a body in each round, and reads from the disk what exceeds 4 MiB', async () => {
  const files = { a: Buffer.alloc(9, 200), b: Buffer.alloc(4 << 20, 2), c: Buffer.alloc(0) }
  const { folder, url, visits, prepare } = await project(files)
  const { spec, warnings } = await prepare({
    steps: [{ name: 'put', request: { url, bodyFile } }],
    flow: [{ repeat: 3, nextRow: 'f', do: ['put'] }],
  })
  await tryOnce(spec)
  expect(Object.values(files).map((bytes, i) => bytes.equals(visits[i]!.bytes))).toEqual([true, true, true])
  expect(warnings).toEqual([])
  writeFileSync(join(folder, 'docs/b'), 'other')
  await expect(tryOnce(spec)).rejects.toThrow('different content')
})

it.each([
  [['b.txt', 'none'], 'Row 2 names the upload "docs/none"'],
  [['.'], 'not a readable file'],
  [['../../private'], 'outside'],
  [['link'], 'outside'],
  [Array.from({ length: 1001 }, (_, i) => `f${i}`), 'more than 1,000'],
])('refuses wrong files before the run (%#)', async (names, message) => {
  const { folder, url, prepare } = await project()
  writeFileSync(join(folder, '../private'), 'x')
  symlinkSync(join(folder, '../private'), join(folder, 'docs/link'))
  await expect(prepare({ request: { url, bodyFile } }, names)).rejects.toThrow(message)
})

it('lets a stored task send only the files that it contains', async () => {
  const { folder, url } = await project()
  const task = (names: string[], path = bodyFile) =>
    executed({ load, request: { url, bodyFile: path }, data: dataOf(names, { files: { a: 'AAAA' } }) })
  expect((await task(['a'])).data!['f']!.files).toEqual({ 'docs/a': 'AAAA' })
  await expect(task(['x/a', 'y/a'])).rejects.toThrow('not part of the task')
  await expect(task(['b.txt'], join(folder, bodyFile))).rejects.toThrow('not part of the task')
  await expect(task(['a'], '{{f.file}}{{seq}}')).rejects.toMatchObject({ problems: [{ path: 'request.bodyFile' }] })
})
