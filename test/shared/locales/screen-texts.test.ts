import { globSync, readFileSync } from 'node:fs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { dictionary } from '../../../src/renderer/src/locales/index.ts'
import { problem } from '../../../src/shared/errors.ts'
import { onScreen, screenTexts, screenWording } from '../../../src/shared/locales/screen-texts.ts'
import { addLanguage, translateField } from '../../../src/shared/locales/translate.ts'
import { english } from '../../../src/shared/messages/en/all.ts'
import { msg } from '../../../src/shared/messages/en/task.ts'
import { texts, type Catalog } from '../../../src/shared/messages/message.ts'
import { chinese } from '../../../src/shared/messages/zh-CN/all.ts'
import { warningText } from '../../../src/shared/task/running/prepared-task.ts'

const LANGUAGES = ['en', 'zh-CN'] as const
const ORIGINAL: Record<string, Catalog> = { en: english, 'zh-CN': chinese }
/** A flag, also as a value, a variable of the command, a command, or the advice to use one. */
const OF_COMMAND =
  /(?<![\w-])--[a-z]|(?<![\w-])-[a-zA-Z](?![\w-])|\{flag\}|STAMPEDE_|K6_|(?<![.\w])stampede [a-z]|command line|run the command|命令行/

const sources = globSync('src/**/*.{ts,vue}')
  .map((path) => path.replaceAll('\\', '/'))
  .filter((path) => !/\/(?:messages|locales)\//.test(path))
  .map((path) => ({ path, text: readFileSync(path, 'utf8') }))

/** Code that only the command line and the library execute. */
const COMMAND_LINE_CODE = [
  'src/main/cli/',
  'src/main/app/single-run/',
  'src/main/app/cluster/cluster-client.ts',
  'src/main/task-files/fields/flag-warnings.ts',
  'src/main/task-files/sources/imported.ts',
]

function isOnlyInCommandLine(key: string): boolean {
  const users = sources.filter(({ text }) => text.includes(`'${key}'`))
  return users.length > 0 && users.every(({ path }) => COMMAND_LINE_CODE.some((start) => path.startsWith(start)))
}

/** Messages and labels that keep their flag or command, by reason. All others need a text in `messages/screens`. */
const EXCEPTIONS: Record<string, string[]> = {
  'only the command line can cause it': [
    'code.givenHeaderChanged',
    'compare.leftOut',
    'k6.rpsFlag',
    'secretSource.invalid',
    'secretSource.line',
    'secretSource.twice',
    'start.keepLength',
    'start.replaceScenarios',
    'start.useProxy',
  ],
  'it is about how this program was started': [
    'api.choosePort',
    'api.hostFlag',
    'api.token',
    'body.serveFolder',
    'cluster.startWithout',
    'joinCode.checkVariables',
    'joinCode.notAPath',
    'joinCode.otherVariable',
    'page.paste',
    'project.fixed',
  ],
  'it is done on another machine, which may have no screen': [
    'admission.allowScripts',
    'admission.restartConsole',
    'admission.noCode',
    'admission.noScripts',
    'files.freeDisk',
    'handOver.useCommand',
    'join.showCode',
    'joinCode.checkHost',
    'joinCode.copyAgain',
    'joinCode.joinAgain',
    'node.startMayLead',
    'record.own',
    'record.useOwnMachine',
    'redis.sameSecret',
    'redis.setSecret',
  ],
  'no list has a damaged run, so no button can delete it': ['run.deleteDamaged', 'run.skipped'],
  'it explains the command that the user has asked for': ['export.scriptOnly', 'handOver.target', 'join.commandsToo'],
  'it quotes another program': [
    'curl.example',
    'curl.partExample',
    'curl.partFileExample',
    'curl.partInvalid',
    'curl.valueMissing',
    'data.linesExample',
    'imports.skipped.not-proxied',
    'imports.skipped.processor-package',
    'sockets.moreFiles',
    'sockets.moreFilesOnMac',
    'verdict.generator.sockets',
  ],
}

describe.each(LANGUAGES)('in %s', (language) => {
  const labels = Object.entries(dictionary).map(([key, one]) => [key, one[language]] as const)
  const reworded = Object.entries(screenWording).map(([key, one]) => [key, one[language]] as const)

  test('no message or label of a screen names a flag or a command, unless no field or button can do it', () => {
    const excepted = Object.values(EXCEPTIONS).flat()
    const naming = [...Object.entries(screenTexts[language]), ...labels].filter(([, text]) => OF_COMMAND.test(text))
    expect(naming.filter(([key]) => !excepted.includes(key) && !isOnlyInCommandLine(key))).toEqual([])
  })

  test('the wording of the screens names only fields and buttons that exist', () => {
    const quoted = (text: string): string[] => text.match(/(?<=“)[^”]+/g) ?? []
    // A label can go on with an explanation.
    const exists = (name: string): boolean =>
      labels.some(([, label]) => label.startsWith(name) && /^(?:$|[:：（…]| for )/.test(label.slice(name.length)))
    const named = reworded.flatMap(([key, text]) =>
      quoted(text).filter((name) => !quoted(ORIGINAL[language]![key]!).includes(name)),
    )
    expect(named.length).toBeGreaterThan(50)
    expect(named.filter((name) => !exists(name))).toEqual([])
  })

  test('the wording of the screens differs from its message, and needs no other values', () => {
    for (const [key, text] of reworded) {
      const original = ORIGINAL[language]![key]!
      expect(text, key).not.toBe(original)
      for (const value of text.match(/\{\w+\}/g) ?? []) expect(original, key).toContain(value)
    }
  })
})

test('every exception is a text that exists', () => {
  const keys = Object.values(EXCEPTIONS).flat()
  expect(keys.filter((key) => !Object.hasOwn(english, key) && !Object.hasOwn(dictionary, key))).toEqual([])
})

test('texts outside the catalogs name a flag or a command only in a few known places', () => {
  const ofScreens = /^src\/(?:renderer|main\/(?:api|data|desktop|engine|imports|monitor|node|project|record|script))\//
  const inSentence = /(?:['`>]|\w )stampede [a-z]|[a-z:,] (?:--[a-z][a-z-]*|-e)[ .'`]/
  const naming = sources.filter(
    ({ path, text }) =>
      ofScreens.test(path) &&
      text
        .split('\n')
        .some(
          (line) =>
            !/^\s*(?:\/[/*]|\*)/.test(line) &&
            inSentence.test(line.replace(/ \/\/ .*/, '').match(/['`>].*/)?.[0] ?? ''),
        ),
  )
  const excepted = [
    // Commands to copy, for another machine or a pipeline.
    'src/main/api/cluster-watch.ts',
    'src/main/project/hand-over-readme.ts',
    'src/renderer/src/project/HandOverDialog.vue',
    'src/renderer/src/record/StartCard.vue',
    'src/renderer/src/run/ShareDialog.vue',
    // Errors in a script are plain text, so they name both the flag and the field.
    'src/main/script/api/environment.ts',
    'src/main/script/library/secrets.ts',
  ]
  expect(naming.map(({ path }) => path).filter((path) => !excepted.includes(path))).toEqual([])
  expect(naming.length).toBeGreaterThan(0)
})

test('a window rewords a stored warning, whose own text still names the flag', () => {
  const warning = warningText(
    problem('url', msg('variable.varMissing', { name: 'id' }), msg('variable.addVar', { name: 'id' })),
  )
  const stored = JSON.parse(JSON.stringify(texts({ text: warning, old: msg('variable.unknown', { name: 'id' }) })))
  expect(translateField('en', stored, 'text')).toContain('--var id=')
  expect(onScreen('zh-CN', warning)).toContain('请在“变量”页（可用 + 添加）中添加 id。')

  addLanguage('en', screenTexts.en)
  onTestFinished(() => addLanguage('en', english))
  expect(translateField('en', stored, 'text')).toBe(
    'url: vars has no "id". Add id under “Variables” (+ adds that page).',
  )
  expect(translateField('en', { ...stored, old: 'As it was stored.' }, 'old')).toBe('As it was stored.')
})
