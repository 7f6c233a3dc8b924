// Finds the tests of `npm run test:quick` by what they import, so that no list has to be kept.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'

const TESTS = join(import.meta.dirname, '..', 'test')

/** Starts other programs, or the threads and processes of the product, which are slow without a build. */
const NEEDS_MORE =
  /from '(?:node:child_process|node:worker_threads|playwright-core|vite|[./\w]*\/entries\.ts)'|['/]out\/main/

/** The files that match, except those that need a build or another program, also through a helper. */
export function quickTests(include: string[], exclude: string[]): string[] {
  const root = dirname(TESTS)
  return globSync(include, { cwd: root, exclude })
    .filter((file) => isQuick(join(root, file)))
    .map((file) => file.replaceAll(sep, '/'))
}

function isQuick(test: string): boolean {
  const files = new Set([test])
  for (const file of files) {
    const text = readFileSync(file, 'utf8').replace(/^import type [^']*'[^']*'/gm, '')
    if (NEEDS_MORE.test(text)) return false
    for (const [, name] of text.matchAll(/from '(\.[^']+\.ts)'/g)) {
      const helper = join(dirname(file), name!)
      if (helper.startsWith(TESTS) && existsSync(helper)) files.add(helper)
    }
  }
  return true
}
