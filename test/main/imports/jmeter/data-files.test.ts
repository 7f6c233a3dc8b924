import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { importedFrom } from '../../../../src/main/task-files/sources/imported.ts'
import { element, planText, type Settings } from '../../../../src/main/imports/taurus/elements.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'

/** Imports a plan that sends `${name}` from a CSV file beside it. */
async function imported(file: string | Buffer, settings: Settings = {}, name = 'name'): Promise<TaskSpec> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-plan-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'rows.csv'), file)
  const group = element('ThreadGroup', 'users', { 'ThreadGroup.num_threads': 1 }, [
    element('CSVDataSet', 'rows', { filename: 'rows.csv', ...settings }),
    element('HTTPSamplerProxy', 'page', { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.path': `/?n=\${${name}}` }),
  ])
  return (await importedFrom(planText('plan', {}, [group]), join(folder, 'plan.jmx'), {})).spec
}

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
  ['in windows-1252 with rows of different lengths', Buffer.from('1,Zürich\n2,Köln,x\n', 'latin1'), ','],
  ['with an unusual delimiter', '1:Zürich\n2:Köln\n', ':'],
])('keeps the values of a file %s', async (_, file, delimiter) => {
  const { data } = await imported(file, { variableNames: 'id,name', delimiter })
  expect(data?.['rows']?.content).toBe('id,name\n1,Zürich\n2,Köln\n')
})

it.each([
  ['keeps quotes and spaces', false, 'id,name\n1,"""Ada"""\n2," Bob"\n'],
  ['removes them with "Allow quoted data"', true, undefined],
])('%s', async (_, quotedData, content) => {
  const { data } = await imported('"id","name"\n1,"Ada"\n2, Bob\n', { quotedData })
  expect(data?.['rows']?.content).toBe(content)
})

it('does not copy a file that only has quotes in its header or inside values', async () => {
  const { data } = await imported('"id","name"\n1,{"a":1}\n')
  expect(data?.['rows']?.content).toBeUndefined()
})

it('does not mistake the beginning of a large file for the whole file', async () => {
  const { data } = await imported(`${'名'.repeat(1000)},a\n`.repeat(400), { variableNames: 'id,name' })
  expect(data?.['rows']?.content).toBeUndefined()
})
