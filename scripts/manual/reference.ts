import { readFileSync } from 'node:fs'
import { EXPORTERS } from '../../src/main/monitor/exporters/recognize.ts'
import { EXAMPLES } from '../../src/shared/examples.ts'
import { commandsPage } from './commands.ts'
import { endingsPage } from './endings.ts'
import { httpApiPage } from './http-api.ts'
import { code, plain, table } from './markdown.ts'
import { taskFieldsPage } from './task-fields.ts'
import { warningsPage } from './warnings.ts'

const PAGES: Record<string, () => string[]> = {
  commands: commandsPage,
  'task-fields': taskFieldsPage,
  endings: endingsPage,
  warnings: warningsPage,
  'http-api': httpApiPage,
  signals: signalsPage,
  examples: examplesPage,
}

const GENERATED_MARK = '<!-- Written by npm run generate. Change the source instead of this page. -->'

/** The pages of the manual that are generated from the code, with their paths below `docs/`. */
export function generatedPages(): { path: string; text: string }[] {
  return Object.entries(PAGES).map(([name, blocks]) => ({
    path: `reference/${name}.md`,
    text: `${[GENERATED_MARK, ...blocks()].join('\n\n')}\n`,
  }))
}

function signalsPage(): string[] {
  const rows = [...Map.groupBy(EXPORTERS, ({ name }) => name)].map(([name, exporters]) => [
    plain(name),
    [...new Set(exporters.flatMap(({ signals }) => Object.keys(signals)))].map(code).join(', '),
    plain([...new Set(exporters.map(({ source }) => source))].join('; ')),
  ])
  return [
    '# Signals',
    'What [monitors](monitors.md#what-is-recognized) recognize without any settings.',
    table(['source', 'signals', 'checked against'], rows),
  ]
}

/** Each example is described by the comment with which its file begins. */
function examplesPage(): string[] {
  return [
    '# Examples',
    '`stampede init --example NAME` writes an example with the files that it reads, and the app offers them on its first ' +
      'screen and under *Tasks*. All run against `stampede demo-server`.',
    ...EXAMPLES.flatMap(({ name, files: [file] }) => {
      const [comment] = /^(?:(?:#|\/\/) .*\n)+/.exec(
        readFileSync(new URL(`../../examples/${file}`, import.meta.url), 'utf8'),
      )!
      const description = comment.replace(/^\S+ /gm, '').trim().replaceAll('\n', ' ')
      return [`## ${name}`, `${plain(description)} ([${code(file)}](../../examples/${file}))`]
    }),
  ]
}
