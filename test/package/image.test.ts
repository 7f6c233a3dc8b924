import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const work = temporaryFolder()
afterAll(() => work.remove())

const env: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name))),
  PATH: [dirname(process.execPath), process.env['PATH']].join(delimiter),
}

test('the build steps of deploy/Containerfile install a command that starts', () => {
  const file = readFileSync(join(root, 'deploy', 'Containerfile'), 'utf8').replaceAll('\\\n', '')
  const steps = /^RUN npm ci && (.*)$/m.exec(file)![1]!
  const installed = /^COPY --from=build (\S+) \/usr\/local$/m.exec(file)![1]!
  const command = /^ENTRYPOINT \["(\w+)"\]$/m.exec(file)![1]!
  mkdirSync(join(work.path, 'tmp'))
  // Runs the steps in a folder of this test instead of a container.
  const script = steps.replaceAll(/(?<= )\/(?=tmp|opt)/g, `${work.path}/`)
  execFileSync('sh', ['-c', script], { cwd: root, env, stdio: ['ignore', 'ignore', 'pipe'] })
  const started = execFileSync(join(work.path, installed, 'bin', command), ['--version'], { env, encoding: 'utf8' })
  expect(started).toMatch(/^\d+\.\d+\.\d+\n$/)
})
