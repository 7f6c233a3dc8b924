// Builds the manual with VitePress into the folder that the argument names. The Markdown and its index go along, for `stampede docs`.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'
import { brotliCompressSync, constants } from 'node:zlib'
import { build } from 'vitepress'
import { INDEX_FILE, textOfIndex } from '../../src/main/cli/input/manual-index.ts'
import { termsOfManual } from '../../src/main/cli/input/manual-search.ts'
import { readSections } from '../../src/main/cli/input/manual-topic.ts'

const root = join(import.meta.dirname, '..', '..')
const outDir = resolve(process.argv[2]!)
/** A copy of `docs/` with the changelog. It is as deep in the checkout as `docs/`, so the imports of its settings work. */
const copy = join(root, `.manual-${process.pid}`)

try {
  cpSync(join(root, 'docs'), copy, { recursive: true })
  writeFileSync(
    join(copy, 'changelog.md'),
    readFileSync(join(root, 'CHANGELOG.md'), 'utf8').replaceAll('](docs/', ']('),
  )
  const pages = readdirSync(copy, { recursive: true, encoding: 'utf8' }).filter((page) => page.endsWith('.md'))
  for (const page of pages) writeFileSync(join(copy, page), withInnerLinks(join(copy, page)))
  await build(copy, { outDir })
  for (const page of pages) {
    mkdirSync(dirname(join(outDir, page)), { recursive: true })
    cpSync(join(copy, page), join(outDir, page))
  }
  const index = textOfIndex(termsOfManual(readSections(outDir)))
  writeFileSync(
    join(outDir, INDEX_FILE),
    brotliCompressSync(index, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }),
  )
} finally {
  rmSync(copy, { recursive: true, force: true })
}

/** An installation lacks the other files of the repository, so links to them become plain text. */
function withInnerLinks(file: string): string {
  return readFileSync(file, 'utf8')
    .replaceAll('../CHANGELOG.md', 'changelog.md')
    .replace(/\[([^[\]]+)\]\((\.\.\/[^)]+)\)/g, (link, label: string, path: string) =>
      resolve(dirname(file), path).startsWith(copy + sep) ? link : label,
    )
}
