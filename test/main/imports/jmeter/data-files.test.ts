import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openData } from '../../../../src/main/data/open-data.ts'
import { readData } from '../../../../src/main/data/read-data.ts'
import { RowTable } from '../../../../src/main/data/row-table.ts'
import { SharedSequences } from '../../../../src/main/imports/jmeter/flow/shared-sequences.ts'
import { elementWith } from '../../../../src/main/imports/jmeter/document/plan.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { importedFrom } from '../../../../src/main/task-files/sources/imported.ts'
import { element, planText, type Settings } from '../../../../src/main/imports/taurus/elements.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'

let folder = ''

/** Imports a plan that sends `${name}` from a CSV file beside it. */
async function importedPlan(file: string | Buffer, settings: Settings = {}, name = 'name') {
  const own = (folder = mkdtempSync(join(tmpdir(), 'stampede-plan-')))
  onTestFinished(() => rmSync(own, { recursive: true }))
  writeFileSync(join(folder, 'rows.csv'), file)
  const group = element('ThreadGroup', 'users', { 'ThreadGroup.num_threads': 1 }, [
    element('CSVDataSet', 'rows', { filename: 'rows.csv', ...settings }),
    element('HTTPSamplerProxy', 'page', { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.path': `/?n=\${${name}}` }),
  ])
  return importedFrom(planText('plan', {}, [group]), join(folder, 'plan.jmx'), {})
}

const imported = async (...given): Promise<TaskSpec> => (await importedPlan(...given)).spec

it.each([
  ['of more than 4 MiB', `id,name\n${`1,${'a'.repeat(1000)}\n`.repeat(4200)}`],
  ['in UTF-16', Buffer.from('\ufeffid,name\r\n1,Ada\r\n', 'utf16le')],
])('finds the columns of a file %s', async (_, file) => {
  expect(JSON.stringify(await imported(file))).toContain('?n={{rows.name}}')
})

it('finds a column with a space in its name', async () => {
  expect(JSON.stringify(await imported('id,Full Name\n1,Ada\n', {}, 'Full Name'))).toContain('{{rows.Full_Name}}')
})

it.each([
  ['in windows-1252 with rows of different lengths', Buffer.from('1,Zürich\n2,Köln,x\n', 'latin1'), ',', 'ISO-8859-1'],
  ['with an unusual delimiter', '1:Zürich\n2:Köln\n', ':', ''],
])('keeps the values of a file %s', async (_, file, delimiter, fileEncoding) => {
  const { data } = await imported(file, { variableNames: 'id,name', delimiter, fileEncoding })
  expect(await readData(data, folder, [])).toMatchObject({ rows: { content: 'id,name\n1,Zürich\n2,Köln\n' } })
})

it.each([
  ['Cp1250', 'windows-1250'],
  ['ISO-8859-2', 'iso-8859-2'],
  ['GB18030', 'gbk'],
  ['MS932', 'shift_jis'],
  ['MS1252', 'windows-1252'],
  ['ISO8859_1', 'windows-1252'],
  ['EUC_KR', 'euc-kr'],
  ['${__P(enc,windows-1251)}', 'windows-1251'],
])('takes the file encoding %s', async (fileEncoding, encoding) => {
  expect((await imported('id,name\n1,Ada\n', { fileEncoding })).data?.['rows']?.encoding).toBe(encoding)
})

it('says once that it lacks a file encoding', async () => {
  const { skipped } = await importedPlan('id,name\n1,Ada\n', { fileEncoding: 'IBM850' })
  expect(skipped.filter(({ what }) => what.endsWith('fileEncoding'))).toHaveLength(1)
})

it('leaves a file in an unstated encoding to the task, unless it needs the names in it', async () => {
  const spec = await imported(Buffer.from('1,Zürich\n1,Zürich,x\n', 'latin1'), { variableNames: 'id,name' })
  expect(JSON.stringify(spec)).not.toContain('\ufffd')
  const data = { rows: { ...spec.data!['rows'], encoding: 'windows-1252' } }
  expect(await readData(data, folder, [])).toMatchObject({ rows: { content: 'id,name\n1,Zürich\n1,Zürich\n' } })
  await expect(imported(Buffer.from('größe,name\n1,Ada\n', 'latin1'))).rejects.toMatchObject({
    message: 'Line 1 of rows.csv is not text in UTF-8.',
    hint: expect.stringContaining('“File encoding” of rows'),
  })
})

it.each([
  ['keeps quotes and spaces', false, 'id,name\n1,"""Ada"""\n2," Bob"\n'],
  ['removes only the quotes with "Allow quoted data"', true, 'id,name\n1,Ada\n2," Bob"\n'],
])('%s', async (_, quotedData, content) => {
  const { data } = await imported('"id","name"\n1,"Ada"\n2, Bob\n', { quotedData })
  expect(await readData(data, folder, [])).toMatchObject({ rows: { content } })
})

it('does not copy a file that only has quotes in its header or inside values', async () => {
  const { data } = await imported('"id","name"\n1,{"a":1}\n')
  expect(data?.['rows']?.content).toBeUndefined()
})

it('does not mistake the beginning of a large file for the whole file', async () => {
  const { data } = await imported(`${'名'.repeat(1000)},a\n`.repeat(400), { variableNames: 'id,name' })
  expect(data?.['rows']?.content).toBeUndefined()
})

it.each(['', ' ', ',', 'title', 'a,b'].flatMap((line) => [[line, false] as const, [line, true] as const]))(
  'ignores only the first line if it is %j (quoted data: %s)',
  async (line, quotedData) => {
    const spec = await imported(`${line}\r\n1,Ada\r\n2,Bob\r\n`, {
      variableNames: 'id,name',
      ignoreFirstLine: true,
      quotedData,
    })
    expect(JSON.stringify(spec)).toContain('{{rows.name}}')
    const task = requireTaskSpec({ ...spec, data: await readData(JSON.parse(JSON.stringify(spec.data)), folder, []) })
    const table = new RowTable((await openData(task))[0]!)
    expect([table.shared.rows, table.row(0)[1]]).toEqual([2, 'Ada'])
    table.close()
  },
)

const ODD_ROWS: [string, Settings, string, string[]][] = [
  ['quotes and spaces', {}, '1,"a\n \n2, b \n,\n', ['"a', ' b ', '']],
  ['uneven rows', { quotedData: true }, '1\n2,"b,c",d\n', ['', 'b,c']],
  ['a long delimiter', { delimiter: '§§' }, '1§§a,b\r\n2§§c§d', ['a,b', 'c§d']],
  ['quotes around an unusual delimiter', { delimiter: ':', quotedData: true }, '1:"a:\nb"\n2:c\n', ['a:\nb', 'c']],
]

it.each(ODD_ROWS.flatMap((one) => [0, 11, 42].map((filler) => [filler, ...one] as const)))(
  'after %i rows of 100 kB, a saved import reads %s as JMeter does',
  async (filler, _, settings, rows, names) => {
    const start = `id,name\n${`0,${'a'.repeat(100_000)}\n`.repeat(filler)}`
    const spec = await imported(
      start.replaceAll(',', (settings['delimiter'] as string | undefined) ?? ',') + rows,
      settings,
    )
    const task = requireTaskSpec({ ...spec, data: await readData(JSON.parse(JSON.stringify(spec.data)), folder, []) })
    // Only a file that does not fit into the task needs new workers.
    expect('loose' in task.data!['rows']!).toBe(filler === 42)
    // A worker has its own copy of the file.
    copyFileSync(join(folder, 'rows.csv'), (task.data!['rows']!.csv = join(folder, 'copy')))
    const table = new RowTable((await openData(task))[0]!)
    expect(table.shared.rows).toBe(filler + names.length)
    expect(names.map((__, i) => table.row(filler + i)[1])).toEqual(names)
    table.close()
  },
)

it.each([
  [6, 3],
  [3, 3],
  [10, 4],
  [7, 3],
  [2, 4],
])('all %i rows of a shared file reach each of %i endless thread groups', (rows, groups) => {
  const shared = new SharedSequences(elementWith('TestPlan', {}))
  const read = Array.from({ length: groups }, () => shared.take('file', Infinity, groups, rows)).map(({ first, by }) =>
    Array.from({ length: rows }, (_, i) => (first + by * i) % rows),
  )
  for (const one of read) expect(new Set(one).size).toBe(rows)
  const firstRound = read.flatMap((one) => one.slice(0, Math.floor(rows / groups)))
  expect(new Set(firstRound).size).toBe(firstRound.length)
})
