import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const root = fileURLToPath(new URL('../../', import.meta.url))
const page = readFileSync(`${root}docs/reference/ci.md`, 'utf8')

test.each(readdirSync(`${root}examples/ci`))('docs/reference/ci.md shows examples/ci/%s', (name) => {
  expect(page).toContain(readFileSync(`${root}examples/ci/${name}`, 'utf8'))
})

test('the GitLab job ends although its service still runs, because the service does not write to the log', () => {
  expect(readFileSync(`${root}examples/ci/gitlab.yml`, 'utf8')).toMatch(/- node server\.mjs > \S+ 2>&1 &$/m)
})
