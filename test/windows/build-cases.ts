import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { root } from '../../scripts/process.mjs'
import { checkout } from './debian.ts'
import { cmd, drive, expectEnd, type Cases } from './wine.ts'

const HASH_IN_NAME = /\.[\w-]{8}(?=(?:\.lean)?\.js\b)/g

/** The names of bundled files contain a hash of their content. Those of the manual can differ for equal scripts, so these are read. */
function builtFiles(folder: string): string[] {
  const out = join(folder, 'out')
  return readdirSync(out, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(out, join(parentPath, name)))
    .map((file) => {
      if (!/^renderer\/manual\/assets\/.*\.js$/.test(file)) return file
      const content = readFileSync(join(out, file), 'utf8').replace(HASH_IN_NAME, '')
      return `${file.replace(HASH_IN_NAME, '')} ${hash('sha1', content)}`
    })
    .sort()
}

export const buildCases: Cases = {
  async 'build: a checkout with autocrlf has CRLF only where cmd needs it'() {
    const hasCrlf = (path: string): boolean => readFileSync(join(checkout, path), 'utf8').includes('\r\n')
    const files = ['README.md', 'src/main/cli.ts', 'resources/bin/stampede', 'resources/bin/stampede.cmd']
    assert.deepEqual(files.filter(hasCrlf), ['resources/bin/stampede.cmd'])
  },

  async 'build: Node for Windows makes the same files as on Linux'() {
    rmSync(join(checkout, 'out'), { recursive: true, force: true })
    // Not a link, because the tools treat files below a node_modules differently.
    const cwd = join(drive, 'checkout')
    mkdirSync(cwd)
    execFileSync('mount', ['--bind', checkout, cwd])
    await expectEnd(cmd('node scripts\\up.mjs build', { cwd }), 0)
    assert.deepEqual(builtFiles(checkout), builtFiles(root))
  },
}
