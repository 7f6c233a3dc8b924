import type { Language } from '../../shared/messages/message.ts'

/** Language of the terminal: `--lang`, else the locale of the environment, else English. */
export function terminalLanguage(flag: string | undefined, env: NodeJS.ProcessEnv = process.env): Language {
  const wanted = flag ?? [env['LC_ALL'], env['LC_MESSAGES'], env['LANG']].find(Boolean) ?? ''
  return /^zh/i.test(wanted) ? 'zh-CN' : 'en'
}
