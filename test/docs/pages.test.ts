import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { FIELDS_BY_SECTION } from '../../scripts/manual/field-rules.ts'
import { anchorOf } from '../../src/main/cli/input/manual-topic.ts'
import { ERROR_KINDS } from '../../src/shared/errors.ts'
import { EXAMPLES, filesOfExample } from '../../src/shared/examples.ts'
import { MANUAL_PAGES } from '../support/manual-pages.ts'

const root = new URL('../../', import.meta.url)
const read = (name: string) => ({ name, text: readFileSync(new URL(name, root), 'utf8') })
const pages = MANUAL_PAGES.map(read)
const guide = pages.filter(({ name }) => name.startsWith('docs/guide/'))
const forUsers = pages.filter(({ name }) => !name.startsWith('docs/internals/'))
const namesOf = (list: typeof pages): string[] => list.map(({ name }) => name)

const withoutBlocks = (text: string): string => text.replace(/^```[^]*?^```/gm, '')
const found = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, part]) => part!)

function exists(link: URL): boolean {
  if (!existsSync(link)) return false
  if (link.hash === '') return true
  return found(withoutBlocks(readFileSync(link, 'utf8')), /^#+ (.*)/gm)
    .map(anchorOf)
    .includes(decodeURIComponent(link.hash.slice(1)))
}

test('every link leads to a file and a heading that exist', () => {
  const others = readdirSync(root)
    .filter((name) => name.endsWith('.md'))
    .map(read)
  const broken = [...pages, ...others].flatMap(({ name, text }) =>
    found(withoutBlocks(text), /\]\((?!https?:)([^)\s]+)\)/g)
      .filter((link) => !exists(new URL(link, new URL(name, root))))
      .map((link) => `${name}: ${link}`),
  )
  expect(broken).toEqual([])
})

test('the sections with the rules of fields exist (scripts/manual/field-rules.ts)', () => {
  const reference = new URL('docs/reference/', root)
  expect(Object.keys(FIELDS_BY_SECTION).filter((link) => !exists(new URL(link, reference)))).toEqual([])
})

test('the index leads to every page, and no two pages have the same name', () => {
  const lists = read('docs/index.md').text + read('docs/internals/decisions.md').text
  const names = MANUAL_PAGES.map((path) => basename(path))
  expect(names.filter((name) => !lists.includes(`/${name})`))).toEqual(['index.md'])
  expect(new Set(names).size).toBe(names.length)
})

test('the guide has fewer than 8,000 words, and each page begins with an example or a picture', () => {
  expect(guide.flatMap(({ text }) => text.split(/\s+/)).length).toBeLessThan(8000)
  expect(namesOf(guide.filter(({ text }) => !/^# .*\n\n(```|!\[)/.test(text)))).toEqual([])
})

test.each(['load', 'login', 'form', 'script'])('the guide shows the example %s as init writes it', (name) => {
  const [file] = filesOfExample(EXAMPLES.find((example) => example.name === name)!)
  const shown = file!.text.replace(/^(?:(?:#|\/\/|schema:).*\n)+/, '')
  expect(guide.filter(({ text }) => text.includes(shown))).toHaveLength(1)
})

test('Troubleshooting explains every kind of error', () => {
  const { text } = read('docs/guide/troubleshooting.md')
  expect(ERROR_KINDS.filter((kind) => !text.includes(`\`${kind}\``))).toEqual([])
})

test('only the pages on versions mention other releases', () => {
  const { version } = JSON.parse(read('package.json').text)
  const other = /(?<![\d.])0\.\d+\.0(?![\d/]|\.\d)|protocol 1\.|(older|earlier)\s(release|version|worker|master|node)/i
  // The page on signals has the versions of exporters.
  expect(namesOf(forUsers.filter(({ text }) => other.test(text.replaceAll(version, '')))).sort()).toEqual([
    'docs/reference/signals.md',
    'docs/reference/versions.md',
  ])
})

test('the changelog begins with this version, and each release has its date, its upgrade and at most seven highlights', () => {
  const sections = read('CHANGELOG.md').text.split(/^## /m).slice(1)
  const releases = sections.filter((section) => !section.startsWith('Unreleased\n'))
  expect(releases[0]).toMatch(`${JSON.parse(read('package.json').text).version} (`)
  for (const release of releases) {
    expect(release).toMatch(/^\S+ \(\d{4}-\d\d-\d\d\)\n\n### /)
    expect(found(release, /^### (.*)/gm)).toEqual(['Upgrade', 'Highlights'])
    expect(found(release.split('### Highlights\n')[1]!, /^(-) /gm).length).toBeLessThanOrEqual(7)
  }
})

/** Whether sh, cmd and PowerShell pass the same arguments. In cmd, `#` starts no comment and `'` no text. */
function isPortable(command: string): boolean {
  const expands = /[$`]|\\"|%\w+%|^export |^\w+=/.test(command)
  return !expands && !/['#<>&;~*(){}\\]| @/.test(command.replace(/"[^"]*"/g, ''))
}

/** The commands and flags of a page, except where the page or the paragraph names a shell or cURL. */
function commandsOf(text: string): string[] {
  if (/commands of this page in a POSIX shell/.test(text)) return []
  const namesShell = /POSIX shell|\b(bash|PowerShell|cmd|cURL)\b/
  const inBlocks = [...text.matchAll(/^```sh\n([^]*?)^```/gm)]
    .filter(({ index }) => !namesShell.test(text.slice(0, index).trimEnd().split('\n\n').at(-1)!))
    .flatMap(([, block]) => block!.split('\n').filter((line) => /^[^#]/.test(line)))
  const inline = withoutBlocks(text)
    .split(/\n(?=\n|\||- )/)
    .filter((paragraph) => !namesShell.test(paragraph))
    .flatMap((paragraph) => found(paragraph, /`([^`]+)`/g))
    .filter((code) => /^(stampede |np[mx] |--?[a-z])/i.test(code))
  return [...inBlocks, ...inline]
}

test.each([
  "-l 'p99<1s'",
  '-l p99<1s',
  'demo # a test',
  '-H "a: $B"',
  '--key ~/key',
  'A=1 stampede',
  '-b "{\\"a\\":1}"',
])('%s does not count as portable', (command) => expect(isPortable(command)).toBe(false))

test('commands work in sh, cmd and PowerShell, unless the page names a shell', () => {
  const commands = forUsers
    .filter(({ name }) => !name.endsWith('/commands.md'))
    .flatMap(({ name, text }) => commandsOf(text).map((command) => ({ name, command })))
  expect(commands.length).toBeGreaterThan(100)
  expect(commands.filter(({ command }) => !isPortable(command))).toEqual([])
})
