import type { NeededFile, TaskNeeds } from '../../shared/contract/hand-over.ts'
import { wordsIn, type Words } from '../../shared/locales/words.ts'
import type { Language } from '../../shared/messages/message.ts'

const TEXTS = {
  intro: {
    en: 'A load test for Stampede. It needs the `stampede` command or the desktop app.',
    'zh-CN': '这是一个 Stampede 负载测试，需要 `stampede` 命令或桌面应用。',
  },
  supply: { en: 'Supply the secrets', 'zh-CN': '提供密钥' },
  why: {
    en: 'They are not in this folder. Ask the author of the test, or use your own.',
    'zh-CN': '此文件夹不含这些内容。请向测试的作者索取，或使用你自己的。',
  },
  data: {
    en: 'Put the file `{path}` into this folder. Its columns are `{columns}`. Rows in the original: {rows}.',
    'zh-CN': '把文件 `{path}` 放入此文件夹。它的列为 `{columns}`，原文件有 {rows} 行。',
  },
  text: { en: 'Put the file `{path}` into this folder.', 'zh-CN': '把文件 `{path}` 放入此文件夹。' },
  key: {
    en: 'Put the client certificate with its key into this folder, as `{path}`.',
    'zh-CN': '把客户端证书及其私钥以 `{path}` 为名放入此文件夹。',
  },
  variables: {
    en: "Set these environment variables (in PowerShell: `$env:{name} = '…'`):",
    'zh-CN': "设置这些环境变量（PowerShell 中为 `$env:{name} = '…'`）：",
  },
  run: { en: 'Run it', 'zh-CN': '运行' },
  here: { en: 'In a terminal in this folder:', 'zh-CN': '在此文件夹的终端中：' },
  target: { en: 'Against another address:', 'zh-CN': '发往其他地址：' },
  pipeline: {
    en: 'In a pipeline, with reports. The exit code is 99 if a threshold is missed:',
    'zh-CN': '在流水线中运行并生成报告。未达到通过标准时退出码为 99：',
  },
  ofPipeline: {
    en: "Keep the secrets in the pipeline's secret variables and files, not in git.",
    'zh-CN': '请把密钥保存在流水线的机密变量和机密文件中，不要放入 git。',
  },
  environments: {
    en: '`--environment NAME` chooses the addresses and variables from `stampede.environments.yaml`:',
    'zh-CN': '`--environment NAME` 从 `stampede.environments.yaml` 中选择地址和变量：',
  },
  needs: { en: '`{name}` needs {variables}', 'zh-CN': '`{name}` 需要 {variables}' },
  app: { en: 'Open it in the app', 'zh-CN': '在应用中打开' },
  open: { en: 'Choose *Open folder…*, and this folder.', 'zh-CN': '选择“打开文件夹…”，再选择此文件夹。' },
  enter: {
    en: 'Enter the secrets of an environment under *Environments*, and other variables on the tab *Variables* of the task.',
    'zh-CN': '环境的密钥在“环境”页面输入，其他变量在任务的“变量”标签页输入。',
  },
}

type Word = Words<keyof typeof TEXTS>

/** Tells the receiver of a task how to run it. */
export function readmeOf(name: string, needs: TaskNeeds, language: Language): string {
  const word = wordsIn(language, TEXTS)
  const { command, files, variables, environments } = needs
  const hasSecrets = files.length + variables.length > 0
  const hasVariables = [needs, ...environments].some((one) => one.variables.length > 0)
  const listed = environments.map((one) =>
    one.variables.length === 0
      ? `- \`${one.name}\``
      : `- ${word('needs', { name: one.name, variables: one.variables.map((each) => `\`${each}\``).join(', ') })}`,
  )
  const blocks = [
    `# ${name}`,
    word('intro'),
    ...(hasSecrets ? [`## ${word('supply')}`, word('why'), ...supplied(needs, word)] : []),
    `## ${word('run')}`,
    ...[word('here'), shell([command])],
    ...[word('target'), shell([`${command} --target https://other.example`])],
    ...[word('pipeline'), shell([`${command} -o junit=junit.xml -o report.html`])],
    ...(hasSecrets ? [word('ofPipeline')] : []),
    ...(listed.length > 0 ? [word('environments'), listed.join('\n')] : []),
    `## ${word('app')}`,
    hasVariables ? `${word('open')}\n${word('enter')}` : word('open'),
  ]
  return `${blocks.join('\n\n')}\n`
}

function supplied({ files, variables }: TaskNeeds, word: Word): string[] {
  const ofFile = ({ path, kind, columns = [], rows = 0 }: NeededFile): string =>
    word(kind, { path, columns: columns.join(','), rows })
  const [name] = variables
  const lines = variables.map((one) => `export ${one}='…'`)
  return [...files.map(ofFile), ...(name === undefined ? [] : [word('variables', { name }), shell(lines)])]
}

function shell(lines: readonly string[]): string {
  return ['```sh', ...lines, '```'].join('\n')
}
