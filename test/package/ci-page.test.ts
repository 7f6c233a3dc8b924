import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { freePort } from '../support/ports.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const work = temporaryFolder()
afterAll(() => work.remove())

/** The environment of a user's terminal: the same Node, without the variables that npm has set for this process. */
const env: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name))),
  STAMPEDE_DATA_DIR: join(work.path, 'data'),
  npm_config_prefer_offline: 'true',
}

/** Most of it is `npm install`, which depends on the registry. */
const LIMIT = { timeout: 900_000 }

test('the commands of docs/reference/ci.md pass for an equal version and fail for a slower one', LIMIT, async () => {
  const packed = execFileSync('npm', ['pack', '--silent', '--pack-destination', work.path], { cwd: root, env })
  const tarball = join(work.path, packed.toString().trim().split('\n').at(-1)!)
  const page = readFileSync(join(root, 'docs', 'reference', 'ci.md'), 'utf8').split('\n## GitHub')[0]!
  const port = await freePort()
  const changes = [
    // Uses the tarball from above. Building the package from Git is covered by install.test.ts.
    ['npm pack git+https://github.com/OWNER/stampede.git', `cp ${tarball} .`],
    ['8080', String(port)],
    ['duration: 20s', 'duration: 7s'],
    // For a busy machine: its delays do not count, and are small beside both versions. Otherwise nothing could be judged.
    ['stampede run load.yaml', 'stampede run load.yaml --allow-saturated'],
    ['DELAY ?? 20', 'DELAY ?? 2000'],
    ['DELAY=400', 'DELAY=7000'],
  ] as const
  const commands = [...page.matchAll(/```sh\n([^]*?)```/g)].map(([, block]) =>
    changes.reduce((text, [from, to]) => text.replaceAll(from, to), block!),
  )
  expect(commands).toHaveLength(5)
  const folder = mkdtempSync(join(work.path, 'empty-'))
  const script = `${commands.map((block) => `${block}echo "exit code $?"\n`).join('')}kill $!\n`
  const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', script], { cwd: folder, env, encoding: 'utf8' })
  expect(stdout.match(/^exit code \d+$/gm), stdout + stderr).toEqual(
    [0, 0, 0, 0, 97].map((code) => `exit code ${code}`),
  )
})
