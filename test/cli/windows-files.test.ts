import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())
mkdirSync(join(folder.path, 'data'))
writeFileSync(join(folder.path, 'data', 'users.csv'), 'name\nann\nbob\n')

const URL = 'http://127.0.0.1:8080/'
const command = (args: string[], input = '') => runCommand(args, { dataDir: folder.path, cwd: folder.path, input })
const explain = (task: string) => command(['run', '-', '-r', '1', '-n', '1', '--explain'], task)

test.each([
  `data: { users: { csv: data\\users.csv } }\nrequest: { url: '${URL}{{users.name}}' }`,
  `request: { url: '${URL}', method: POST, bodyFile: data\\users.csv }`,
  `request: { url: '${URL}', method: POST, multipart: [{ name: f, file: .\\data\\users.csv }] }`,
])('a path with backslashes is found in %j', async (task) => {
  const { code, stderr } = await explain(task)
  expect(code, stderr).toBe(0)
})

test('a backslash within double quotes gets a hint', async () => {
  const { stderr } = await explain('data: { users: { csv: "data\\users.csv" } }')
  expect(stderr).toMatch(/Use single quotes.*write \//s)
})

test.each(['-d @data\\users.csv', '--data-binary @.\\data\\users.csv', '-T data\\users.csv'])(
  'curl %s reads the file',
  async (flag) => {
    const { stdout, stderr } = await command(['import', '-'], `curl ${URL} ${flag}`)
    expect(stdout, stderr).toMatch(/name\s*ann/)
  },
)

test.each([['import'], ['run', '--explain']])('%s takes a host from a data file', async (...args) => {
  const plan = `<jmeterTestPlan><hashTree><TestPlan/><hashTree><ThreadGroup>
    <stringProp name="ThreadGroup.num_threads">1</stringProp></ThreadGroup><hashTree>
    <CSVDataSet><stringProp name="filename">data/users.csv</stringProp></CSVDataSet><hashTree/>
    <HTTPSamplerProxy><stringProp name="HTTPSampler.domain">\${name}</stringProp></HTTPSamplerProxy><hashTree/>
    </hashTree></hashTree></hashTree></jmeterTestPlan>`
  const { stdout, stderr } = await command([...args, '-'], plan)
  expect(stdout + stderr).toContain('http://{{users.name}}')
})
